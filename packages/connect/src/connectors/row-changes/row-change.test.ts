/** What sinks make of records: envelopes, plain rows, deletes and new versions of a table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder, parseType, placeholderPredicate } from "@samsa/values";
import { RecordRefused, type SinkRecord } from "../../connector/index.ts";
import { sinkRecordToRowChange } from "../../connector/rows/row-change.ts";
import { listedTypesLossOf } from "../../connector/values/types.ts";
import { formatSourceColumnsField } from "../debezium/envelope-schema.ts";
import { changesWithRowNames } from "../row-names/row-writes.ts";
import { formatRowKey, rowToDocument } from "./document.ts";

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
    ambiguous: [],
    withRepeatedNames: [],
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

test("a database sink uses source.columns if JSON without a schema has a column such as _1", () => {
  const after = { _1: 1, data: "[1]", day: null };
  assert.deepEqual(changeOf(record(null, { after, source, op: "c" }))?.row?.get("data")?.sourceType, "jsonb");
});

for (const name of ["2024", "_2024"])
  test(`a database sink ignores source.columns if a record with a schema has the column ${name}`, () => {
    const value = { after: { [name]: 1, text: "1.50", day: null }, source, op: "c" };
    const row = changeOf({ ...record(null, null), value: { value, schema: { type: "struct", fields: [] } } })?.row;
    assert.equal(rowToDocument(row ?? new Map()).fields.text, "1.50");
  });

test("a column such as 2024 is reported if only source.columns has the types, and these differ", () => {
  const value = { after: { id: 1, data: "1", 2024: null }, source, op: "c" };
  assert.match(String(listedTypesLossOf({ value })), /column 2024 at another position/);
  for (const data of [
    { value, logical: parseType("struct<op string>") },
    { value: { ...value, source: { columns: "text|text|text" } } },
    { value: { ...value, after: { _1: 1, data: "1", day: null } } },
  ])
    assert.equal(listedTypesLossOf(data), undefined);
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

function documentOf(value: unknown, given: Partial<SinkRecord["value"]> = {}) {
  const row = changeOf({ ...record(null, null), value: { value, ...given } })?.row;
  const { fields, ambiguous } = rowToDocument(row ?? new Map());
  return [fields.n, ambiguous];
}

test("a decimal whose base64 is digits is decoded if an envelope or a type shows that it is one", () => {
  const n = { scale: 2, value: "1234" };
  assert.deepEqual(documentOf({ after: { n }, source: {}, op: "c" }), ["-26588.24", []]);
  assert.deepEqual(documentOf({ after: { n: [n] }, source: {}, op: "c" }), [["-26588.24"], []]);
  const logical = parseType("struct<n numeric as message>");
  assert.deepEqual(documentOf({ n }, { logical }), ["-26588.24", []]);
});

test("an object of scale and value without a type is reported if its text may be a word or a number", () => {
  assert.deepEqual(documentOf({ n: { scale: 2, value: "1234" } }), [{ scale: 2, value: "1234" }, ["n"]]);
  assert.deepEqual(documentOf({ n: { in: [{ scale: 2, value: "good" }] } }), [{ in: ["-82221.79"] }, ["n"]]);
  assert.deepEqual(documentOf({ n: { scale: 2, value: "BNI=" } }), ["12.34", []]);
});

test("an object of scale and value stays an object if its schema says that the value is text", () => {
  const n = { scale: 5, value: "good" };
  const fields = [
    { field: "scale", type: "int32" },
    { field: "value", type: "string" },
  ] as const;
  const schema = { type: "struct", fields: [{ field: "n", type: "struct", fields }] } as const;
  assert.deepEqual(documentOf({ n }, { schema }), [n, []]);
});

test("a document reports an object of scale and value that is the whole value of a free-form field", () => {
  const schema = { type: "struct", fields: [{ field: "n", type: "map" }] } as const;
  assert.deepEqual(documentOf({ n: { scale: 2, value: "good" } }, { schema }), ["-82221.79", ["n"]]);
});

test("a document has the number of Protobuf's Decimal message in a value without a schema", () => {
  const price = { value: Buffer.from([4, 206]), precision: 4, scale: 2 };
  assert.deepEqual(documentOf({ n: { price } }), [{ price: "12.30" }, []]);
});

test("a time that is a number gets no type from source.columns, which lacks its unit", () => {
  const after = { a: 1000, b: [null, 1000], c: "2020-01-01T00:00:00Z", d: 1 };
  const columns = "timestamp(3)|time[]|timestamp(3)|date";
  const row = changeOf(record(null, { before: null, after, source: { columns }, op: "c" }))?.row;
  assert.deepEqual(
    Array.from(row?.values() ?? [], ({ type }) => type?.kind),
    [undefined, undefined, "timestamp", "date"],
  );
});

test("a date that is a number gets Debezium's encoding from source.columns, which has numbers for infinity", () => {
  const after = { a: 2_147_483_647, b: [2_147_483_647], c: "infinity" };
  const row = changeOf(record(null, { before: null, after, source: { columns: "date|date[]|date" }, op: "c" }))?.row;
  assert.deepEqual(
    Array.from(row?.values() ?? [], ({ type }) => type),
    ["date as debezium", "list<date as debezium>", "date as text"].map((text) => parseType(text)),
  );
});

test("a document lists the JSON columns in which an object has a name twice", () => {
  const row = new Map([
    ["twice", { value: '{"a":1,"a":2}', sourceType: "json", schema: undefined, type: undefined }],
    ["once", { value: '{"a":{"a":2}}', sourceType: "json", schema: undefined, type: undefined }],
  ]);
  assert.deepEqual(rowToDocument(row).withRepeatedNames, ["twice"]);
});

test("a MongoDB envelope in Protobuf is applied if its texts are in wrappers, or empty in place of null", () => {
  const source = { connector: "mongodb", db: "shop", collection: "items" };
  const rowOf = (op: unknown, after: unknown) => changeOf(record({ id: "1" }, { after, source, op }))?.row;
  assert.equal(rowOf("d", ""), undefined);
  assert.equal(rowOf("c", { value: "x" })?.get("value")?.value, "x");
  assert.throws(() => rowOf("u", ""), /has no row/);
  assert.equal(rowOf({ value: "d" }, null), undefined);
  assert.equal(rowOf({ value: "c" }, { value: '{"_id":1}' })?.get("document")?.value, '{"_id":1}');
});
