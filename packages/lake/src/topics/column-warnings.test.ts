/** A table warns if its records declare a type that their column cannot hold. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryTable, memoryTableTopic, tableWarningsOf } from "../testing/memory-table.ts";

const change = (v: unknown, columns = "numeric(9,0)") => ({
  key: String(v),
  value: JSON.stringify({ after: { v }, source: { columns }, op: "c" }),
});

function typedChange(v: string, encoding: string) {
  const types = { topic: memoryTableTopic, envelope: "debezium", value: `struct<v decimal(9,0) as ${encoding}>` };
  return { ...change(v), headers: { "samsa.types": JSON.stringify(types) } };
}

const warningsOf = async (table: MemoryTable) => tableWarningsOf(await table.metadata()).join();

for (const [neighbour, record] of [
  ["base64 without a type", change("BM4=")],
  ["a header with base64", typedChange("BM4=", "bytes")],
  ["a header with text", typedChange("5678", "text")],
  ["other digits", change("5678")],
  ["Infinity", change("Infinity")],
] as const)
  test(`a table keeps digits before ${neighbour}`, async () => {
    for (const isLatest of [true, false]) {
      const table = new MemoryTable({ isLatest });
      for (const each of [change("1234"), record, change("1")]) await table.send(each);
      if (isLatest) assert.deepEqual((await table.rows())[0], { v: 1234n });
      assert.equal(await warningsOf(table), "");
    }
  });

test("a table does not warn of base64 if all records have types", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(typedChange("5678", "text"), typedChange("1234", "bytes"), typedChange("BM4=", "bytes"));
  assert.equal(await warningsOf(table), "");
});

test("a list of decimals without the fraction that source.columns lists is in kafka_unfit", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(...["1234", "1.23"].map((v) => change([v], "numeric(9,2)[]")));
  assert.deepEqual(await table.rows(), [{ kafka_unfit: '{"v":["1234"]}' }, { v: [123n] }]);
});

const plain = (v: unknown) => ({ value: JSON.stringify({ v }) });
const typed = (v: unknown, fields: string) => ({
  ...plain(v),
  headers: { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value: `struct<${fields}>` }) },
});
const inBytes = typed("BM4=", "v decimal(9,2) as bytes");
const longInBytes = typed("BM4=", "v decimal(50,2) as bytes");
const ofText = /of text: v\./;

for (const [condition, listedColumns, commits, warning] of [
  ["numbers beside typed base64", "v decimal(9,2)", [[plain(1)], [plain(1234)], [inBytes]], undefined],
  ["a word among numbers", "v int64", [[plain(1234), plain("NONE")]], undefined],
  ["hex that is listed as hex", "v bytes as hex", [[plain("abcd")], [typed("abcd", "v bytes as hex")]], undefined],
  ["another listed unit if all records have types", "v timestamp", [[typed(1, "v timestamp(3)")]], undefined],
  ["the same listed scale", "v decimal(9,2) as bytes", [[plain("1234")], [inBytes]], undefined],
  ["base64 and digits in a column of text", "", [[plain("1234")], [inBytes]], ofText],
  ["decimals that are listed as text", "v string", [[inBytes]], undefined],
  ["decimals that are too long for Iceberg", "", [[longInBytes], [longInBytes]], undefined],
  ["digits in a listed long decimal", "v decimal(50,2)", [[plain("1234")], [plain("1.00")]], undefined],
  ["a long decimal that is listed as bytes", "v decimal(50,2) as bytes", [[plain("BM4=")], [longInBytes]], undefined],
] as const)
  test(`a table ${warning ? "warns" : "does not warn"} of ${condition}`, async () => {
    for (const isLatest of [false, true]) {
      const table = new MemoryTable({ isLatest, listedColumns });
      for (const records of commits) await table.send(...records);
      assert.match(await warningsOf(table), warning ?? /^$/);
    }
  });

for (const [type, v, isReported] of [
  ["timestamp(6)", 1, true],
  ["timestamp(6) as debezium", 1, true],
  ["timestamp(6) as text", "2024-01-02T03:04:05Z", false],
] as const)
  test(`a table ${isReported ? "warns" : "does not warn"} of ${type} in envelopes that had no types`, async () => {
    for (const mapping of [1, 2] as const) {
      const table = new MemoryTable({ mapping });
      const record = change(v, "timestamp(6) without time zone");
      const types = { topic: memoryTableTopic, envelope: "debezium", value: `struct<v ${type}>` };
      await table.send(record);
      await table.send({ ...record, headers: { "samsa.types": JSON.stringify(types) } });
      assert.match(await warningsOf(table), isReported ? /of text: .*after/ : /^$/);
    }
  });

test("a table warns of a number that only source.columns shows to be a time", async () => {
  for (const isLatest of [false, true]) {
    const table = new MemoryTable({ isLatest });
    await table.send(change(1, "timestamp(3) without time zone"));
    assert.match(await warningsOf(table), isLatest ? /columns of numbers: v\./ : /columns of text: .*after\.v\./);
  }
});

test("a table does not warn of a long decimal if only a truncate record has no types", async () => {
  const table = new MemoryTable({ isLatest: false });
  const types = { topic: memoryTableTopic, envelope: "debezium", value: "struct<v decimal(50,0) as bytes>" };
  const record = { ...change("BM4=", "numeric(50,0)"), headers: { "samsa.types": JSON.stringify(types) } };
  const truncation = { value: JSON.stringify({ before: null, after: null, source: {}, op: "t" }) };
  await table.send(record, truncation);
  await table.send(truncation);
  assert.equal(await warningsOf(table), "");
});
