/** A server is killed at each step of DROP CONSTRAINT of a PRIMARY KEY, and the table is then used further. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { WritingServers } from "./writing-servers.ts";

/** The topic's rows once compaction has removed all tombstones. It compares the bytes of keys, within a partition. */
async function compactedValues(servers: WritingServers): Promise<string[]> {
  await using kafka = servers.client();
  const latest = new Map<string, Buffer | null>();
  for await (const { partition, key, value } of kafka.consumer({ topics: ["items"], from: "earliest", until: "end" }))
    latest.set(`${partition} ${key?.toString("hex")}`, value);
  return [...latest.values()].flatMap((value) => (value === null ? [] : String(JSON.parse(String(value)).n))).sort();
}

/** Each resolves when the statement has reached that step. */
const steps = {
  "before it is logged": (servers: WritingServers) => sleep(servers.clock, 100),
  "after it is logged": (servers: WritingServers) => untilRecord(servers, /command|statement/, /with records/),
  "before the new keys are committed": (servers: WritingServers) => untilRecord(servers, /^items$/, /^"[\da-f-]{36}"/),
};

async function untilRecord(servers: WritingServers, topic: RegExp, text: RegExp): Promise<void> {
  await using kafka = servers.client();
  const topics = (await kafka.admin().topics.list()).flatMap(({ name }) => (topic.test(name) ? name : []));
  for await (const { key, value } of kafka.consumer({ topics, from: "earliest", isolation: "read_uncommitted" }))
    if (text.test(`${key} ${value}`)) return;
}

for (const [step, key, partitions, ending] of [
  ["before it is logged", "id", 3, "delete"],
  ["after it is logged", "id", 3, "delete"],
  ["after it is logged", "id", 1, "delete"],
  ["after it is logged", "id", 1, "truncate"],
  ["after it is logged", "id", 3, "add the key"],
  ["after it is logged", "id, name", 1, "add the key"],
  ["before the new keys are committed", "id, name", 3, "delete"],
] as const)
  test(`a kill ${step} lets no row come back: (${key}), ${partitions} partitions, ${ending}`, () =>
    new WritingServers(testSeed).play(async (servers) => {
      await servers.define(
        `CREATE TABLE items (id int, name text, n int, PRIMARY KEY (${key})) WITH (PARTITIONS = ${partitions})`,
        "INSERT INTO items VALUES (1, 'a', 1), (2, 'b', 2), (3, 'c', 3), (4, 'd', 4)",
        "DELETE FROM items WHERE n = 4",
      );
      const dropping = servers.connect("two")("ALTER TABLE items DROP CONSTRAINT items_pkey");
      await Promise.race([steps[step](servers), dropping]);
      servers.kill("two");
      await assert.rejects(dropping, { code: "lost" });
      const sql = servers.connect("one");
      await sql("SET samsa.fresh = on");
      // The brokers abort the open transaction of the killed server after 30 seconds.
      if (step === "before the new keys are committed") await sleep(servers.clock, 15_000);
      const assertRows = async (...rows: string[]) =>
        assert.deepEqual(await sql("SELECT n FROM items ORDER BY n"), rows);
      await sql(`UPDATE items SET ${step === "before it is logged" ? "" : "id = 7, "}n = 5 WHERE n = 1`);
      await assertRows("2", "3", "5");
      await sql("DELETE FROM items WHERE n = 2");
      await assertRows("3", "5");
      if (ending === "add the key") {
        await sql(`ALTER TABLE items ADD PRIMARY KEY (${key})`);
        await assertRows("3", "5");
        assert.deepEqual(await compactedValues(servers), ["3", "5"]);
      }
      await sql(ending === "truncate" ? "TRUNCATE items" : "DELETE FROM items");
      await assertRows();
      assert.deepEqual(await compactedValues(servers), []);
    }));
