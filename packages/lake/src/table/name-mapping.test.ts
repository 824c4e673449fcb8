/** The name mapping of imported files follows the columns that Samsa adds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { kafkaMetadataColumns } from "../columns/column.ts";
import { MemoryTable, tableWarningsOf } from "../testing/memory-table.ts";
import { commitAsOtherEngine, dropColumnUpdates } from "../testing/other-engine.ts";
import { nameMappingProperty } from "./name-mapping.ts";

const mapping = [...kafkaMetadataColumns, { id: 7, name: "n" }].map(({ id, name }) => ({
  "field-id": id,
  names: [name],
}));

async function tableWithMapping(text = JSON.stringify(mapping)): Promise<MemoryTable> {
  const table = new MemoryTable();
  await table.send('{"n":1}');
  await commitAsOtherEngine(table, [{ action: "set-properties", updates: { [nameMappingProperty]: text } }]);
  return table;
}

const mappingOf = async (table: MemoryTable) =>
  JSON.parse((await table.metadata()).properties[nameMappingProperty] ?? "");
const warningsOf = async (table: MemoryTable) => tableWarningsOf(await table.metadata()).join();

test("a commit adds new columns and nested fields to the name mapping", async () => {
  const table = await tableWithMapping();
  for (const names of [["a"], ["a", "b"]]) {
    const fields = names.map((field) => ({ field, type: "string" }));
    const schema = { type: "struct", fields: [{ field: "s", type: "struct", fields }] };
    await table.send(JSON.stringify({ schema, payload: { s: { a: "x" } } }));
  }
  const fields = ["a", "b"].map((name, index) => ({ "field-id": 9 + index, names: [name] }));
  assert.deepEqual(await mappingOf(table), [...mapping, { "field-id": 8, names: ["s"], fields }]);
  assert.equal(await warningsOf(table), "");
});

test("a table warns and keeps its name mapping if a new column has the name of a dropped one", async () => {
  const table = await tableWithMapping();
  await commitAsOtherEngine(table, await dropColumnUpdates(table, "n"));
  await table.send('{"n":2}');
  assert.deepEqual(await mappingOf(table), mapping);
  assert.match(await warningsOf(table), /Correct schema.name-mapping.default .*: n\./);
});

test("an invalid name mapping does not stop a table", async () => {
  for (const text of ["{", "[null]"]) {
    const table = await tableWithMapping(text);
    await table.send('{"z":2}');
    assert.equal(await warningsOf(table), "");
  }
});
