/** A table warns if its records show that a text such as "1234" may be a decimal in base64. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryTable, memoryTableTopic } from "../testing/memory-table.ts";
import { tableWarningsOf } from "./commit-warnings.ts";

const change = (v: unknown, columns = "numeric(9,0)") => ({
  key: String(v),
  value: JSON.stringify({ after: { v }, source: { columns }, op: "c" }),
});

function typedChange(v: string, encoding: string) {
  const types = { topic: memoryTableTopic, envelope: "debezium", value: `struct<v decimal(9,0) as ${encoding}>` };
  return { ...change(v), headers: { "samsa.types": JSON.stringify(types) } };
}

const warningsOf = async (table: MemoryTable) => tableWarningsOf(await table.metadata()).join();

for (const [neighbour, record, isReported] of [
  ["base64 without a type", change("BM4="), true],
  ["a header with base64", typedChange("BM4=", "bytes"), true],
  ["a header with text", typedChange("5678", "text"), false],
  ["other digits", change("5678"), false],
  ["Infinity", change("Infinity"), false],
] as const)
  test(`a table keeps digits before ${neighbour}, ${isReported ? "with" : "without"} a warning`, async () => {
    for (const isLatest of [true, false]) {
      const table = new MemoryTable({ isLatest });
      for (const each of [change("1234"), record, change("1")]) await table.send(each);
      if (isLatest) assert.deepEqual((await table.rows())[0], { v: 1234n });
      assert.match(await warningsOf(table), isReported ? /decimals in base64 for: (after\.)?v\./ : /^$/);
    }
  });

test("a table does not warn of base64 if all records have types", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(typedChange("5678", "text"), typedChange("1234", "bytes"), typedChange("BM4=", "bytes"));
  assert.equal(await warningsOf(table), "");
});

test("a table warns of base64 in listed columns of numbers, unless they are listed as bytes", async () => {
  const table = new MemoryTable({
    listedColumns: "a decimal(9,2), b list<decimal(9,2)>, c float64, d string, e decimal(9,2) as bytes",
  });
  for (const v of ["1234", "BM4="]) await table.send(JSON.stringify({ a: v, b: [v], c: v, d: v, e: v }));
  assert.match(await warningsOf(table), /decimals in base64 for: a, b, c\./);
});

test("a list of decimals without the fraction that source.columns lists is in kafka_unfit", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(...["1234", "1.23"].map((v) => change([v], "numeric(9,2)[]")));
  assert.deepEqual(await table.rows(), [{ kafka_unfit: '{"v":["1234"]}' }, { v: [123n] }]);
});
