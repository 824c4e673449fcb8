/** Which changes of a table need a snapshot, and what its definition remembers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { outdatedColumnsOf, parseDefinitionNote } from "../../connector/rows/table-definition.ts";
import { createEnvelopeSchema, createKeySchema, createSchemaField } from "./envelope-schema.ts";
import { PublishedDefinitions } from "./published-definitions.ts";

function mappingOf(columns: Record<string, string>, key = ["id"]) {
  const types = { id: "integer", ...columns };
  const fields = Object.keys(types).map((name) => createSchemaField(name, "string", true));
  const envelope = createEnvelopeSchema("t", fields, createSchemaField("source", "struct", false));
  return {
    topic: "t",
    envelope,
    keySchema: createKeySchema("t", fields, key),
    columnTypes: Object.values(types).join("|"),
  };
}

const read = new Set(["t"]);

test("a change needs a snapshot unless it adds, drops or widens a column, also across restarts", () => {
  let offsets: { partition: Record<string, unknown>; offset: Record<string, unknown> }[] = [];
  for (const [mapping, expected] of [
    [mappingOf({}), undefined],
    [mappingOf({ a: "numeric(5,2)" }), undefined],
    [mappingOf({ a: "numeric(9,2)" }), undefined],
    [mappingOf({ a: "numeric(9,3)" }), ["a"]],
    [mappingOf({ a: "numeric(9,3)" }), undefined],
    [mappingOf({}), undefined],
    [mappingOf({ a: "text" }), ["a"]],
    [mappingOf({}), undefined],
    [mappingOf({ a: "text" }), ["a"]],
    [mappingOf({ id: "uuid" }), "keys"],
    [mappingOf({ id: "uuid" }, []), "keys"],
  ] as const) {
    const definitions = new PublishedDefinitions({ offsets, publishesDefinitions: true }, true);
    assert.deepEqual(definitions.define("t", mapping), expected, mapping.columnTypes);
    offsets = definitions.store(read).map(({ partition = {}, offset }) => ({ partition, offset }));
  }
});

for (const takesSnapshots of [true, false])
  test(`a type that only changes have is ${takesSnapshots ? "outdated" : "not outdated without snapshots"}`, () => {
    const definitions = new PublishedDefinitions({ publishesDefinitions: true }, takesSnapshots);
    definitions.define("t", mappingOf({ a: "text" }));
    assert.deepEqual(definitions.noteChanges("t", mappingOf({ a: "boolean" })), takesSnapshots ? ["a"] : undefined);
    const stored = parseDefinitionNote(definitions.store(read).at(-1)?.offset);
    assert.deepEqual(
      stored && outdatedColumnsOf(stored).map(({ sqlType }) => sqlType),
      takesSnapshots ? ["boolean"] : [],
    );
  });
