/** Formatting and comparing schemas, and the positions of their errors. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { diffSchemas, formatSchema, locateSchemaError } from "./schema-text.ts";

const record = (fields: string) => formatSchema(`{"type":"record","name":"A","fields":[${fields}]}`);
const id = '{"name":"id","type":"long","default":9007199254740993}';

test("a formatted schema keeps its numbers and the spaces in its strings", () => {
  const doc = '{"name":"a","doc":"{\\n  two  spaces [","default":1.10}';
  assert.deepEqual(record(`${id},${doc}`).split("\n").slice(4, 6), [
    '    { "name": "id", "type": "long", "default": 9007199254740993 },',
    '    { "name": "a", "doc": "{\\n  two  spaces [", "default": 1.10 }',
  ]);
});

test("the schema diff shows a new last field as one added line", () => {
  const changed = diffSchemas(record(id), record(`${id},{"name":"b","type":"int"}`)).filter(
    ({ change }) => change !== "same",
  );
  assert.deepEqual(changed, [{ change: "added", text: '    { "name": "b", "type": "int" }' }]);
});

test("the schema editor finds the line and column that a schema registry's error message refers to", () => {
  const avro = '{ // a "b"\n"fields": [{"name": "a", "type": ["x"]},\n {"name": "b", "type": "x"}]}';
  const proto = 'syntax = "proto3";\nmessage A {\n  Foo a = ;\n}';
  for (const [type, schema, message, expected] of [
    ["AVRO", '{\n "a" 1}', "Invalid AVRO schema", "2:6"],
    ["AVRO", avro, 'Invalid AVRO schema: /fields/1/type: the type "x" is not defined', "3:24"],
    ["AVRO", avro, "Invalid schema, details: Undefined name: x", "2:35"],
    ["PROTOBUF", proto, "Invalid PROTOBUF schema: illegal id ';' (line 3)", "3:11"],
    ["PROTOBUF", proto, "Invalid PROTOBUF schema: no such Type or Enum 'Foo' in Type .A", "3:3"],
    ["PROTOBUF", proto, "Could not parse Protobuf - Syntax error in :3:11: expected a word", "3:11"],
  ] as const) {
    const { position } = locateSchemaError(message, schema, type);
    assert.equal(`${position?.line}:${position?.column}`, expected, message);
  }
});
