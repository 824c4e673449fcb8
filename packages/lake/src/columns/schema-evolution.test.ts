/** Iceberg names a nested field by its path with dots, and engines refuse a schema that has a name twice. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryTable, memoryTableTopic } from "../testing/memory-table.ts";

const typed = (fields: string, value: string) => ({
  headers: { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value: `struct<${fields}>` }) },
  value,
});

test("a field whose name is the path of a nested field goes to kafka_unfit", async () => {
  const table = new MemoryTable({ listedColumns: "log struct<level string>, tags list<int>, sizes map<string, int>" });
  await table.send('{"log":{"level":"a"},"log.level":"b","log.file":"c"}');
  await table.send('{"Log.Level":"d","tags.element":1,"sizes.key":2}');
  assert.deepEqual(await table.rows(), [
    { log: ["a"], "log.file": "c", kafka_unfit: '{"log.level":"b"}' },
    { kafka_unfit: '{"Log.Level":"d","tags.element":1,"sizes.key":2}' },
  ]);
});

test("a new struct becomes JSON text if the path of one of its fields is the name of a column", async () => {
  const table = new MemoryTable();
  await table.send('{"log.level":"a"}');
  await table.send(typed("log struct<level string>", '{"log":{"level":"b"}}'));
  assert.deepEqual(await table.rows(), [{ "log.level": "a" }, { log: '{"level":"b"}' }]);
});

test("a new field of a struct goes to kafka_unfit if its path is the name of a column", async () => {
  const table = new MemoryTable();
  await table.send(typed("log struct<file string>", '{"log.level":"a"}'));
  await table.send(typed("log struct<file string,level string>", '{"log":{"file":"b","level":"c"}}'));
  assert.deepEqual(await table.rows(), [{ "log.level": "a" }, { log: ["b"], kafka_unfit: '{"log":{"level":"c"}}' }]);
});
