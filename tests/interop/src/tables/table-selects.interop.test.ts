/** A thousand records, and a SELECT after each, on a node with the default settings. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { TableFixture } from "./table-fixture.ts";
import { openReaders } from "./table-readers.ts";

const records = 1000;

test(`an Iceberg query sees each of ${records} new records at once`, { timeout: 1_200_000 }, async () => {
  await using fixture = await TableFixture.open();
  await using readers = openReaders();
  await fixture.topics("create", "orders", "--table", "--partitions", "3");
  const producer = fixture.kafka.producer();
  const sql = "SELECT count(*), max(cents) FROM samsa.kafka.orders";
  const timesMs: number[] = [];
  for (let cents = 1; cents <= records; cents++) {
    await producer.send("orders", { key: String(cents), value: JSON.stringify({ city: "Oslo", cents }) });
    const startedMs = performance.now();
    assert.deepEqual(await readers.query({ engine: "duckdb", catalog: fixture.catalog, sql }), [[cents, cents]]);
    timesMs.push(Math.round(performance.now() - startedMs));
  }
  timesMs.sort((a, b) => a - b);
  const { files } = await fixture.shown("orders");
  console.log(`median ${timesMs[records / 2]} ms, p99 ${timesMs[records * 0.99]} ms, ${files} files`);
  assert(files < 50, "files are merged while readers cause commits");
});
