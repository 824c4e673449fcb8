/** A planned promotion loses no record. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { commit, withPair } from "../testing/standby-pair.ts";

test("a planned promotion refuses while the source has clients, is unreachable or has a topic without a copy", () =>
  withPair(1, async (pair) => {
    for (const name of ["orders", "payments", "taken"]) await pair.create(name);
    await pair.to.admin().topics.create([{ name: "taken" }]);
    assert.match(await pair.promote(), /Nothing is promoted.*other topics with their names: taken/);
    let isWriting = true;
    const writing = (async () => {
      for (; isWriting; await pair.standby.pause(300)) await pair.write("payments", ["a"]);
    })();
    assert.match(await pair.promote("--topics", "orders,payments"), /still write to the source: payments-0/);
    await pair.write("orders", ["a"]);
    await commit(pair.from, "billing", "orders", 0);
    const consumer = pair.from.consumer({ topics: "orders", group: "billing" });
    await consumer[Symbol.asyncIterator]().next();
    assert.match(await pair.promote("--topics", "orders"), /members in the source: billing/);
    await consumer.close();
    assert.match(await pair.promote("--topics", "oders"), /did you mean orders/);
    assert.match(await pair.promote("--topics", "orders"), /Promoted: orders\./);
    isWriting = false;
    await writing;
    pair.source.kill(11);
    assert.match(await pair.promote("--topics", "payments"), /promoted. The source cannot be reached.*--force/s);
    assert.deepEqual(await pair.states(), ["orders promoted", "payments copying"]);
    const own = await pair.standby.samsa("standby", "follow", "--from", pair.standby.bootstrapServers.join());
    assert.match(own.stderr, /name the same cluster/);
  }));
