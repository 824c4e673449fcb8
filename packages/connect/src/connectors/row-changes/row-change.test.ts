/** What sinks make of records: envelopes, plain rows, deletes and new versions of a table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder, placeholderPredicate } from "@samsa/values";
import { RecordRefused, type SinkRecord } from "../../connector/index.ts";
import { formatSourceColumnsField } from "../debezium/envelope-schema.ts";
import { changesWithRowNames } from "../row-names/row-writes.ts";
import { formatRowKey, rowToDocument } from "./document.ts";
import { sinkRecordToRowChange } from "./row-change.ts";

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

const changeOf = (given: SinkRecord) => sinkRecordToRowChange(given, false);

const source = { schema: "public", table: "items", columns: "integer|jsonb|date" };

test("a Debezium envelope is parsed as an upsert, a delete or a tombstone", () => {
  const after = { id: 1, data: '{"a": 0.10}', day: "2026-12-20Z" };
  const change = changeOf(record({ id: 1 }, { before: null, after, source, op: "c" }));
  assert.deepEqual(change?.source, { schema: "public", table: "items" });
  assert(change?.row !== undefined && change.key !== undefined);
  assert.equal(formatRowKey(change.key), "1");
  const { fields } = rowToDocument(change.row, placeholderPredicate());
  assert.equal(JSON.stringify(fields), '{"id":1,"data":{"a":0.10},"day":"2026-12-20"}');
  assert.equal(changeOf(record({ id: 1 }, { before: after, after: null, source, op: "d" }))?.row, undefined);
  assert.equal(changeOf(record({ id: 1 }, null))?.row, undefined);
  assert.equal(changeOf(record(null, null)), undefined);
});

test("a database sink does not write a column whose TOAST value Debezium marks as unchanged", () => {
  const change = changeOf(
    record("a", { name: "x", text: defaultUnavailablePlaceholder, list: [defaultUnavailablePlaceholder] }),
  );
  assert(change?.row !== undefined);
  assert.deepEqual(rowToDocument(change.row, placeholderPredicate()), {
    fields: { name: "x" },
    unchanged: ["text", "list"],
  });
});

test("a database sink rejects a record whose value has no columns", () => {
  assert.throws(() => changeOf(record("a", "text")), RecordRefused);
});

test("a database sink recognizes a truncate record, and rejects a change event with an unknown operation", () => {
  const change = changeOf(record(null, { before: null, after: null, source, op: "t" }));
  assert.deepEqual([change?.isTruncate, change?.row], [true, undefined]);
  assert.throws(() => changeOf(record(null, { after: null, source, op: "x" })), /unknown operation x/);
  assert.throws(() => changeOf(record({ id: 1 }, { after: null, source, op: "u" })), /no row/);
});

test("a database sink gives each column its type from source.columns, even if a column has a numeric name such as 2024", () => {
  const columns = formatSourceColumnsField([
    ["id", "integer"],
    ["2024", "date"],
  ]);
  const row = changeOf(record(null, { after: { id: 1, 2024: "x" }, source: { columns }, op: "c" }))?.row;
  assert.deepEqual([row?.get("id")?.sourceType, row?.get("2024")?.sourceType], ["integer", "date"]);
});

test("a database sink unquotes a JSON string key only with decode.keys", () => {
  const textOf = (key: string, decodesKeys: boolean) =>
    formatRowKey(sinkRecordToRowChange(record(key, {}), decodesKeys)?.key ?? new Map());
  assert.deepEqual([textOf('"Oslo"', true), textOf('"Oslo"', false)], ["Oslo", '"Oslo"']);
  assert.equal(textOf('"a" or "b"', true), '"a" or "b"');
});

test("a database sink converts numbers with a logical date or time schema to dates and times", () => {
  const timestamp = "io.debezium.time.MicroTimestamp";
  for (const [name, value, expected] of [
    [timestamp, 1797761472123456, "2026-12-20T10:11:12.123456Z"],
    [timestamp, -1, "1969-12-31T23:59:59.999999Z"],
    [timestamp, 9223372036854775807n, "infinity"],
    ["org.apache.kafka.connect.data.Timestamp", 951782400000, "2000-02-29T00:00:00.000Z"],
    ["io.debezium.time.MicroTime", 86400000000, "24:00:00.000000"],
    ["io.debezium.time.Date", -719163, "0001-12-31 BC"],
    ["org.apache.kafka.connect.data.Date", -2147472691, "-infinity"],
    ["shop.Amount", 5, 5],
  ] as const) {
    const column = { value, schema: { type: "int64", name }, type: undefined, sourceType: undefined } as const;
    assert.equal(rowToDocument(new Map([["c", column]])).fields.c, expected);
  }
});

test('with decode.keys, a database sink stores the keys Oslo and "Oslo" as different rows', () => {
  const texts = ["Oslo", '"Oslo"', JSON.stringify('"Oslo"')];
  const all = texts.flatMap((text) => {
    const change = sinkRecordToRowChange(record(JSON.stringify(text), {}), true);
    assert(change?.key !== undefined);
    return changesWithRowNames(change, change.key, String);
  });
  assert.equal(new Set(all.map(({ name }) => name)).size, all.length);
  assert.equal(all.filter(({ change }) => change.row !== undefined).length, texts.length);
});
