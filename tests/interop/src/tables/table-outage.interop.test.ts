/** The S3 server of the tables is away while their topic fills the broker's disk. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { TableFixture } from "./table-fixture.ts";

test("during an object store outage, the table's status reports when the disk will be full", {
  timeout: 240_000,
}, async () => {
  await using fixture = await TableFixture.open({ "samsa.tables.commit.interval.ms": "200" });
  const { store, broker, kafka } = fixture;
  assert(store !== undefined, "needs SAMSA_TABLE_STORE=bucket");
  await fixture.topics("create", "orders", "--table");
  await store.kill();
  const producer = kafka.producer();
  const forecast = /Retention waits for .*: the disk of \S+ is full in \d+ \w+/;
  while (!forecast.test(broker.daemon.output()) || !forecast.test(await fixture.tables())) {
    await producer.send("orders", { value: Buffer.alloc(500_000) });
    await sleep(50);
  }
  await store.start();
  while ((await fixture.shown("orders")).lag !== 0);
  assert.doesNotMatch(await fixture.tables(), forecast);
});
