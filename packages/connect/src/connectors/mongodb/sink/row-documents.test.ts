/** The columns of rows as the values of documents. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType, type Type } from "@samsa/values";
import * as driver from "mongodb";
import type { Data, SinkRecord } from "../../../connector/index.ts";
import { sinkRecordToRowChange } from "../../../connector/rows/row-change.ts";
import { RowToDocumentConverter } from "./row-documents.ts";

function convert(value: Data, writesDates = true, key: Data = { value: "k" }) {
  const problems = new Set<string>();
  const position = { topic: "orders", originalTopic: "orders", topicId: "id", partition: 0, offset: 0 };
  const record: SinkRecord = { ...position, key, value, headers: [], timestampMs: 0 };
  const change = sinkRecordToRowChange(record, true);
  assert.ok(change);
  const { document } = new RowToDocumentConverter(driver, {
    writesDates,
    isPlaceholder: () => false,
    report: (problem) => void problems.add(problem.details.join()),
  }).writeOf(change);
  return { document, problems };
}

function rowOfTimes(value: Readonly<Record<string, string>>): Data {
  const time = { type: "string", name: "io.debezium.time.ZonedTimestamp" } as const;
  return { schema: { type: "struct", fields: Object.keys(value).map((field) => ({ ...time, field })) }, value };
}

test("the MongoDB sink reports the cut times of all columns in one line of its status, and logs each column", () => {
  const time = "2020-01-01T00:00:00.123456Z";
  const { problems } = convert(rowOfTimes({ placed: time, paid: time }));
  assert.match([...problems].join(), /placed of orders.*paid of orders/);
});

test("the MongoDB sink keeps or reports the nanoseconds of a ZonedTimestamp", () => {
  const times = { fine: "2020-01-01T00:00:00.123000789Z", usual: "2020-01-01T00:00:00.123456Z" };
  assert.deepEqual(Object.fromEntries(convert(rowOfTimes(times), false).document ?? []), { _id: "k", ...times });
  assert.equal(convert(rowOfTimes({ fine: times.fine })).problems.size, 1);
});

test("the MongoDB sink decodes an object of scale and value without a type only in an envelope", () => {
  const price = { scale: 2, value: "BM4=" };
  const after = { price, prices: [price, null] };
  const { document } = convert({ value: { before: null, after, source: {}, op: "c" } });
  const decimal = driver.Decimal128.fromString("12.30");
  assert.deepEqual([document?.get("price"), document?.get("prices")], [decimal, [decimal, null]]);
  assert.deepEqual(convert({ value: after }).document?.get("price"), new Map(Object.entries(price)));
});

test("the MongoDB sink keeps the nanoseconds of a ZonedTimestamp in a list of structs", () => {
  const at = "2020-01-01T00:00:00.123000789Z";
  const schema = { type: "struct", fields: [{ field: "log", type: "array", items: rowOfTimes({ at }).schema }] };
  const { document } = convert({ schema, value: { log: [{ at }] } } as Data, false);
  assert.deepEqual(document?.get("log"), [new Map([["at", at]])]);
});

test("the MongoDB sink writes a JSON column as text if one of its objects has a name twice", () => {
  const schema = {
    type: "struct",
    fields: [{ field: "json", type: "string", name: "io.debezium.data.Json" }],
  } as const;
  const written = (json: string): unknown => convert({ schema, value: { json } }).document?.get("json");
  assert.equal(written('[{"a": 1, "a": 2}]'), '[{"a": 1, "a": 2}]');
  assert.deepEqual(written('[{"a": 1}, {"a": 2}]'), [new Map([["a", 1]]), new Map([["a", 2]])]);
});

function convertColumn(logical: Type, column: unknown): unknown {
  const schema = { type: "struct", fields: [{ field: "column", type: "string", logical }] } as const;
  return convert({ schema, value: { column } }).document?.get("column");
}

const documentOf = (fields: object) => new Map(Object.entries(fields));

test("the MongoDB sink writes the properties of a nested object, whichever its schema names", () => {
  const type = parseType("map<string,list<struct<day date,absent string>>>");
  assert.deepEqual(
    convertColumn(type, { a: [{ day: 0, extra: 2 }] }),
    documentOf({ a: [documentOf({ day: new Date(0), extra: 2 })] }),
  );
});

test("the MongoDB sink names the branch of a union only if the record names it", () => {
  const type = parseType("struct<day date>");
  const branches = ["Placed", "Cancelled"].map((name) => ({ name, property: `shop.${name}`, type }));
  const written = documentOf({ day: new Date(0) });
  assert.deepEqual(
    convertColumn({ kind: "union", branches, encoding: "named" }, { "shop.Cancelled": { day: 0 } }),
    documentOf({ Cancelled: written }),
  );
  assert.deepEqual(convertColumn({ kind: "union", branches }, { day: 0 }), written);
});

test("the MongoDB sink keeps the types of the members beside an invalid one", () => {
  assert.deepEqual(
    convertColumn(parseType("struct<id uuid,day date>"), { id: "", day: 0 }),
    documentOf({ id: "", day: new Date(0) }),
  );
});

test("the MongoDB sink writes an array with more dimensions than its type as arrays", () => {
  assert.deepEqual(convertColumn(parseType("list<string>"), [["a"], [null]]), [["a"], [null]]);
});

test("the MongoDB sink writes the numbers of 24:00 and infinity as text, and refuses a negative time", () => {
  assert.match(String(convertColumn({ kind: "time", digits: 3 }, 86_400_000)), /^24:00:00/);
  assert.equal(convertColumn({ kind: "timestamp", digits: 6, encoding: "debezium" }, 9223372036825200000n), "infinity");
  assert.throws(() => convertColumn({ kind: "time", digits: 3 }, -1), /column/);
});

test("the MongoDB sink writes each form of a map as a document", () => {
  for (const map of [{ 1: 0 }, new Map([[1, 0]]), [[1, 0]], [{ key: 1, value: 0 }]])
    assert.deepEqual(convertColumn(parseType("map<date,date>"), map), documentOf({ "1970-01-02": new Date(0) }));
});

test("the MongoDB sink names the column and the value of invalid JSON", () => {
  assert.throws(() => convertColumn({ kind: "json" }, "1x"), /column: "1x" is not valid JSON/);
});

test("the MongoDB sink gives a time of day the same _id if the precision of its type changes", () => {
  for (const digits of [3, 6]) {
    const key = { value: { opens: "10:30:00Z" }, logical: parseType(`struct<opens time(${digits}) as text>`) };
    assert.equal(convert({ value: {} }, true, key).document?.get("_id"), "10:30:00.000000");
  }
});
