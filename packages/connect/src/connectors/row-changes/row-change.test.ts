/** What sinks make of records: envelopes, plain rows, deletes and new versions of a table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RecordRefused, type SinkRecord } from "../../connector/index.ts";
import { columnTypesText } from "../debezium/envelope-schema.ts";
import { defaultPlaceholder, documentOf, keyText } from "./document.ts";
import { rowChangeOf } from "./row-change.ts";

const record = (key: unknown, value: unknown): SinkRecord =>
  ({
    topic: "shop.public.items",
    originalTopic: "shop.public.items",
    topicId: "first",
    partition: 0,
    offset: 7,
    timestampMs: 0,
    headers: [],
    key: { value: key },
    value: { value },
  }) as SinkRecord;

const source = { schema: "public", table: "items", columns: "integer|jsonb|date" };

test("an envelope is a row, a deletion or a tombstone", () => {
  const after = { id: 1, data: '{"a": 0.10}', day: "2026-12-20Z" };
  const change = rowChangeOf(record({ id: 1 }, { before: null, after, source, op: "c" }));
  assert.deepEqual(change?.source, { schema: "public", table: "items" });
  assert(change?.row !== undefined && change.key !== undefined);
  assert.equal(keyText(change.key), "1");
  const { fields } = documentOf(change.row, defaultPlaceholder);
  assert.equal(JSON.stringify(fields), '{"id":1,"data":{"a":0.10},"day":"2026-12-20"}');
  assert.equal(rowChangeOf(record({ id: 1 }, { before: after, after: null, source, op: "d" }))?.row, undefined);
  assert.equal(rowChangeOf(record({ id: 1 }, null))?.row, undefined);
  assert.equal(rowChangeOf(record(null, null)), undefined);
});

test("large values that did not change are named, not written", () => {
  const change = rowChangeOf(record("a", { name: "x", text: defaultPlaceholder, list: [defaultPlaceholder] }));
  assert(change?.row !== undefined);
  assert.deepEqual(documentOf(change.row, defaultPlaceholder), { fields: { name: "x" }, unchanged: ["text", "list"] });
});

test("a value without columns is refused", () => {
  assert.throws(() => rowChangeOf(record("a", "text")), RecordRefused);
});

test("a truncate record is no row, and an unknown operation is refused", () => {
  const change = rowChangeOf(record(null, { before: null, after: null, source, op: "t" }));
  assert.deepEqual([change?.isTruncate, change?.row], [true, undefined]);
  assert.throws(() => rowChangeOf(record(null, { after: null, source, op: "x" })), /unknown operation x/);
  assert.throws(() => rowChangeOf(record({ id: 1 }, { after: null, source, op: "u" })), /no row/);
});

test("a column named 2024 has its own type", () => {
  const columns = columnTypesText([
    ["id", "integer"],
    ["2024", "date"],
  ]);
  const row = rowChangeOf(record(null, { after: { id: 1, 2024: "x" }, source: { columns }, op: "c" }))?.row;
  assert.deepEqual([row?.get("id")?.sourceType, row?.get("2024")?.sourceType], ["integer", "date"]);
});
