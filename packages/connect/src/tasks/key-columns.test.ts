/** Keys with one column, which are a struct of a source or the bare value of a SQL result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import type { Data, Schema } from "../connector/index.ts";
import { decodeKeyColumns } from "./key-columns.ts";

const columnsOf = (bytes: string, converted: Data, type: string): unknown =>
  decodeKeyColumns(Buffer.from(bytes), converted, {
    topic: "orders",
    key: { kind: "struct", fields: [{ name: "order-id", type: parseType(type) }] },
  })?.value;

const schema: Schema = { type: "struct" };

for (const [type, id] of [
  ["int32", 7],
  ["struct<x int32>", { x: 7 }],
] as const) {
  test(`a key with one ${type} stays a struct if its JSON has a schema`, () => {
    const value = { "order-id": id };
    assert.equal(columnsOf(JSON.stringify({ schema, payload: value }), { schema, value }, type), undefined);
  });

  test(`a key with one ${type} stays a struct if Avro has renamed its field`, () => {
    assert.equal(columnsOf("\0", { schema, value: { order_id: id } }, type), undefined);
  });

  test(`a key that is a bare ${type} becomes its column`, () => {
    assert.deepEqual(columnsOf(JSON.stringify(id), { value: id }, type), { "order-id": id });
  });
}
