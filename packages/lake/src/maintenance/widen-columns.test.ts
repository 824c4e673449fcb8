/** Columns get wider types: in place where Iceberg allows it, otherwise with new files. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { currentSchema } from "../table/table-metadata.ts";
import { MemoryTable, memoryTableTopic } from "../testing/memory-table.ts";

const typed = (type: string, json: string) => ({
  value: `{"c":${json}}`,
  headers: { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value: `struct<c ${type}>` }) },
});

test("a record field named like a reserved kafka_ column does not change that Iceberg column", async () => {
  const table = new MemoryTable();
  await table.send('{"price":1}');
  await table.send('{"price":0.5,"kafka_offset":0.5}');
  assert.deepEqual(await table.rows("kafka_offset"), [
    { price: 1, kafka_offset: 0 },
    { price: 0.5, kafka_offset: 1, kafka_unfit: '{"kafka_offset":0.5}' },
  ]);
});

const changes = [
  ["int32", "1", "int64", "4294967296", "long", "in place", [1, 2 ** 32]],
  ["float32", "0.5", "float64", "0.1", "double", "in place", [0.5, 0.1]],
  ["decimal(4,2)", "1.5", "decimal(30,2)", "1000", "decimal(30, 2)", "in place", [150n, 100_000n]],
  [
    "list<struct<a int32>>",
    '[{"a":1}]',
    "list<struct<b date,a int64>>",
    '[{"a":4294967296,"b":2}]',
    "list<struct<a long, b date>>",
    "in place",
    [[[1, null]], [[2 ** 32, 2]]],
  ],
  ["numeric", "1", "decimal(30,0)", "2", "decimal(38, 18)", "in place", [10n ** 18n, 2n * 10n ** 18n]],
  ["int64", "1", "int32", "2", "long", "in place", [1, 2]],
  ["int64", "1", "float64", "0.5", "double", "with new files", [1, 0.5]],
  ["int32", "1", "decimal(4,2)", "0.25", "decimal(12, 2)", "with new files", [100n, 25n]],
  ["decimal(10,2)", "12.30", "decimal(6,4)", "0.0001", "decimal(12, 4)", "with new files", [123_000n, 1n]],
  [
    "string",
    '"1970-01-01T00:00:01Z"',
    "timestamptz as text",
    '"1970-01-01T00:00:02Z"',
    "timestamptz",
    "with new files",
    [1e6, 2e6],
  ],
  [
    "string",
    '"soon"',
    "timestamptz as text",
    '"1970-01-01T00:00:02Z"',
    "string",
    "in place",
    ["soon", "1970-01-01T00:00:02Z"],
  ],
] as const;

for (const [from, first, to, second, column, how, cells] of changes)
  test(`a ${from} column with ${first} is widened to ${column} for ${to} values, ${how}`, async () => {
    const table = new MemoryTable();
    await table.send(typed(from, first));
    await table.send(typed(to, second));
    assert.deepEqual(await table.columns(), { c: column });
    assert.deepEqual(
      await table.rows(),
      cells.map((c) => ({ c })),
    );
    assert.equal(currentSchema(await table.metadata()).fields[0]?.id === 7, how === "in place");
  });

test("a string column with nanoseconds is not widened to timestamptz, which would cut them", async () => {
  const [nanos, seconds] = ["1970-01-01T00:00:01.123456789Z", "1970-01-01T00:00:02Z"];
  const table = new MemoryTable();
  await table.send(JSON.stringify({ c: nanos }));
  await table.send(typed("timestamptz as text", JSON.stringify(seconds)));
  assert.deepEqual(await table.rows(), [{ c: nanos }, { c: seconds }]);
});

test("a long column is not widened to double if a value would be rounded, although the double prints like it", async () => {
  const table = new MemoryTable();
  await table.send('{"c":18014398509481990}');
  await table.send('{"c":0.5}');
  assert.deepEqual(await table.rows(), [{ c: 18_014_398_509_481_990n }, { kafka_unfit: '{"c":0.5}' }]);
});

test("a date column is widened to timestamp, and its nulls remain", async () => {
  const table = new MemoryTable();
  await table.send(typed("date", "-1"), typed("date", "null"));
  await table.send(typed("timestamp", "5"));
  assert.deepEqual(await table.rows(), [{ c: -86_400e6 }, {}, { c: 5 }]);
});
