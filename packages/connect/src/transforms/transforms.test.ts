/** Kafka's transforms, by the settings that name them, with and without schemas. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseLosslessJson, parseType } from "@samsa/values";
import { createTransformChain } from "../configuration/transform-chain.ts";
import type { Schema, SinkRecord } from "../connector/index.ts";
import { sinkRecordToRowChange } from "../connector/rows/row-change.ts";
import { truncateHeaderName } from "../connector/rows/truncate-header.ts";
import { rowToDocument } from "../connectors/row-changes/document.ts";
import { simpleHeaderConverter } from "../converters/header-converter.ts";
import { plainConverter } from "../converters/plain-converter.ts";
import { customTransformPlugin, transform, withPlainValues } from "./custom-transform.ts";
import { parseDatePattern } from "./date-patterns/date-pattern.ts";
import { parseTime } from "./date-patterns/parse-time.ts";
import { builtInTransforms } from "./index.ts";
import type { ConnectRecord } from "./transform.ts";

const text: Schema = { type: "string", optional: true };
const schema: Schema = {
  type: "struct",
  fields: [
    { ...text, field: "id" },
    { ...text, field: "price" },
    { type: "struct", fields: [{ ...text, field: "city" }], optional: true, field: "place" },
  ],
};
const order = { id: "7", price: "12.30", place: { city: "Turin" } };

function recordOf(value: unknown, hasSchema = false): ConnectRecord {
  const key = { value: null };
  const rest = { topic: "orders", partition: 0, offset: 5, headers: [], timestampMs: Date.UTC(2024, 1, 29, 12) };
  return { ...rest, key, value: hasSchema ? { schema, value } : { value } };
}

function chainOf(...steps: readonly Readonly<Record<string, string>>[]) {
  const texts = Object.fromEntries(
    steps.flatMap((step, index) => Object.entries(step).map(([name, value]) => [`transforms.${index}.${name}`, value])),
  );
  const transforms = Object.keys(steps);
  const chain = createTransformChain({ transforms, predicates: [] }, { written: texts, texts }, Date.now);
  assert.deepEqual(chain.errors, []);
  return chain.apply;
}

const written = (record: ConnectRecord | undefined) => String(record && plainConverter.toBytes("", record.value));

type Expected = Partial<Record<"topic" | "key" | "value" | "headers", unknown>>;
const expectations: readonly (readonly [settings: Readonly<Record<string, string>>, expected: Expected])[] = [
  [{ type: "Cast", spec: "id:int32,price:float64" }, { value: { ...order, id: 7, price: 12.3 } }],
  [{ type: "ExtractField", field: "place" }, { value: order.place }],
  [{ type: "ExtractField", field: "place.city", "field.syntax.version": "V2" }, { value: "Turin" }],
  [{ type: "HoistField", field: "order" }, { value: { order } }],
  [
    { type: "InsertField", "offset.field": "at!", "static.field": "by", "static.value": "us" },
    { value: { ...order, at: 5, by: "us" } },
  ],
  [{ type: "MaskField", fields: "id", replacement: "*" }, { value: { ...order, id: "*" } }],
  [{ type: "ReplaceField", exclude: "place", renames: "id:number" }, { value: { number: "7", price: "12.30" } }],
  [{ type: "ValueToKey", fields: "id" }, { key: { id: "7" } }],
  [{ type: "Flatten", delimiter: "_" }, { value: { id: "7", price: "12.30", place_city: "Turin" } }],
  [
    { type: "HeaderFrom", fields: "id", headers: "number", operation: "move" },
    { headers: ["number", "7"], value: { price: "12.30", place: order.place } },
  ],
  [{ type: "RegexRouter", regex: "(.*)s", replacement: "new.$1" }, { topic: "new.order" }],
  [{ type: "TimestampRouter", "timestamp.format": "yyyy-MM-dd" }, { topic: "orders-2024-02-29" }],
  [{ type: "Filter" }, {}],
];

for (const [settings, expected] of expectations)
  test(`${settings.type} transforms records with and without a schema alike, and passes tombstones through`, () => {
    for (const hasSchema of [false, true]) {
      const changed = chainOf(settings)(recordOf(order, hasSchema));
      const { topic, key, value, headers } = changed ?? {};
      const found = {
        topic,
        key: key?.value,
        value: value?.value,
        headers: headers?.flatMap((header) => [header.key, header.value]),
      };
      assert.partialDeepStrictEqual(found, expected, `schema: ${hasSchema}`);
      const fields = value?.schema?.fields?.map(({ field }) => field);
      if (fields !== undefined) assert.deepEqual(fields, Object.keys(value?.value as object));
      if (settings.type === "Filter" || settings.type === "HoistField") continue;
      assert.equal(chainOf(settings)(recordOf(null, hasSchema))?.value.value, null);
    }
  });

test("Cast and TimestampConverter do not convert an empty string to a number or timestamp, and reject other invalid text", () => {
  const cast = chainOf({ type: "Cast", spec: "id:int64,price:float64" });
  assert.deepEqual(cast(recordOf({ id: "", price: " " }))?.value.value, { id: null, price: null });
  assert.throws(() => cast(recordOf({ id: "12.5" })), /12.5 is not a whole number/);
  assert.throws(() => cast(recordOf({ price: "1,5" })), /1,5 is not a number/);
  const since = chainOf({ type: "TimestampConverter", field: "since", "target.type": "Date", format: "dd.MM.yyyy" });
  assert.deepEqual(since(recordOf({ since: "02.01.1970" }))?.value.value, { since: 1 });
  assert.deepEqual(since(recordOf({ since: "" }))?.value.value, { since: null });
});

test("the unwrap transform passes on the truncate record of a restarted snapshot, and ValueToKey drops that record", () => {
  const truncate = (snapshot: unknown) => recordOf({ op: "t", before: null, after: null, source: { snapshot } });
  const unwrapped = chainOf({ type: "unwrap" })(truncate("true"));
  assert(unwrapped !== undefined);
  assert.equal(sinkRecordToRowChange(unwrapped as SinkRecord, false)?.isTruncate, true);
  assert.equal(chainOf({ type: "ValueToKey", fields: "id" })(unwrapped), undefined);
  assert.equal(chainOf({ type: "unwrap" })(truncate("false")), undefined);
  assert.equal(chainOf({ type: "unwrap" })(truncate({ value: "false" })), undefined);
  const statement = recordOf({ op: "t", before: null, after: null, source: { snapshot: "false", columns: "integer" } });
  assert.deepEqual(chainOf({ type: "unwrap" })(statement)?.headers, unwrapped.headers);
});

test("the unwrap transform replaces null with the column's default only if replace.null.with.default is set", () => {
  const after = { type: "struct", fields: [{ ...text, default: "new", field: "state" }], field: "after" } as const;
  const value = { op: "c", source: {}, after: { state: null } };
  const record = { ...recordOf(null), value: { schema: { type: "struct", fields: [after] }, value } } as const;
  assert.deepEqual(chainOf({ type: "unwrap" })(record)?.value.value, { state: null });
  assert.deepEqual(chainOf({ type: "unwrap", "replace.null.with.default": "true" })(record)?.value.value, {
    state: "new",
  });
});

test("TimestampConverter reads a number as days if only the samsa.types header marks the field as a date", () => {
  const convert = chainOf({ type: "TimestampConverter", field: "day", "target.type": "string", format: "yyyy-MM-dd" });
  const days: Schema = { type: "struct", fields: [{ field: "day", type: "int32", logical: { kind: "date" } }] };
  const record = { ...recordOf(null), value: { schema: days, value: { day: 19_724 } } };
  assert.deepEqual(convert(record)?.value.value, { day: "2024-01-02" });
});

test("Cast to string keeps Debezium's placeholder for an unchanged array value recognizable", () => {
  const placeholder = "__debezium_unavailable_value";
  const cast = chainOf({ type: "Cast", spec: "tags:string,counts:string" });
  const unchanged = recordOf({ tags: [placeholder], counts: [...Buffer.from(placeholder)] });
  assert.deepEqual(cast(unchanged)?.value.value, { tags: placeholder, counts: placeholder });
});

/** Returns the results of one transform, and the problems that it reports. */
function applied(settings: Readonly<Record<string, string>>, ...records: readonly ConnectRecord[]) {
  const [apply, problems] = [chainOf(settings), [] as string[]];
  const results = records.map((record) => apply(record, (problem) => problems.push(problem)));
  return { results, problems: problems.join("\n") };
}

const keyed = (id: unknown, value: unknown): ConnectRecord => ({ ...recordOf(value), key: { value: id } });
const deletion = (id: number, before: unknown) => keyed({ id }, { op: "d", source: {}, before, after: null });
const tombstone = (id: number) => keyed({ id }, null);
const declared = (type: string, value: unknown): ConnectRecord => ({
  ...recordOf(null),
  value: { logical: parseType(type), value },
});

test("the unwrap transform routes deletions and their tombstones like the rows, and reports those that it cannot route", () => {
  const byRegion = { type: "unwrap", "route.by.field": "region" };
  for (const mode of [{}, { "delete.handling.mode": "drop", "drop.tombstones": "false" }]) {
    const { results, problems } = applied({ ...byRegion, ...mode }, deletion(1, { region: "east" }), tombstone(1));
    assert.deepEqual([results.flatMap((each) => each?.topic ?? []), problems], [["east"], ""]);
  }
  for (const record of [deletion(1, { region: null }), deletion(1, { region: "" }), tombstone(1)]) {
    const { results, problems } = applied(byRegion, record);
    assert.equal(results[0]?.topic, "orders");
    assert.match(problems, /no value for route.by.field/);
  }
});

test("the unwrap transform in a sink keeps or reports a tombstone that has no preceding delete event", () => {
  const records = [deletion(1, { id: 1 }), tombstone(1), tombstone(2)];
  const keys = applied({ type: "unwrap" }, ...records).results.map((each) => each?.key.value);
  assert.deepEqual(keys, [{ id: 1 }, undefined, { id: 2 }]);
  const rewrite = { type: "unwrap", "delete.tombstone.handling.mode": "rewrite" };
  assert.equal(applied(rewrite, ...records.slice(0, 2)).problems, "");
  for (const record of [tombstone(2), deletion(2, null)]) assert.match(applied(rewrite, record).problems, /old row/);
});

test("the unwrap transform with add.fields throws if the row is a JSON string instead of a struct", () => {
  const document = recordOf({ op: "c", source: {}, after: '{"a":1}' });
  assert.throws(() => chainOf({ type: "unwrap", "add.fields": "op" })(document), /is a string/);
});

test("the route transform warns if it cannot add the table name to a key, because rows of several tables may then share a key", () => {
  const route = { type: "route", "topic.regex": ".*", "topic.replacement": "all" };
  const problemsOf = (key: unknown, more = {}) => applied({ ...route, ...more }, keyed(key, order)).problems;
  assert.match(problemsOf(7), /same key/);
  assert.match(problemsOf({ id: 7 }, { "key.field.regex": ".*" }), /same key/);
  assert.equal(problemsOf({ id: 7 }) + problemsOf(null) + problemsOf(7, { "key.enforce.uniqueness": "false" }), "");
});

test("ValueToKey and ExtractField report a problem if the fields for the key are missing", () => {
  const problemsOf = (fields: string) => applied({ type: "ValueToKey", fields }, recordOf(order)).problems;
  assert.match(problemsOf("number"), /none of the fields number/);
  assert.equal(problemsOf("id,number"), "");
  assert.match(applied({ type: "ExtractField$Key", field: "number" }, tombstone(1)).problems, /no field number/);
});

test("Flatten and ReplaceField report a field that overwrites another field", () => {
  const record = recordOf({ a_b: 1, a: { b: 2 } });
  assert.match(applied({ type: "Flatten", delimiter: "_" }, record).problems, /same name/);
  assert.equal(applied({ type: "Flatten" }, record).problems, "");
  const both = declared("struct<new date,old string>", { new: 1, old: "a" });
  const { results, problems } = applied({ type: "ReplaceField", renames: "new:old" }, both);
  assert.deepEqual(results[0]?.value, { ...declared("struct<old date>", { old: 1 }).value, schema: undefined });
  assert.match(problems, /same name/);
});

test("Flatten sets the fields of a null struct to null if the samsa.types header names them", () => {
  const record = declared("struct<place struct<city string>>", { place: null });
  assert.deepEqual(chainOf({ type: "Flatten" })(record)?.value.value, { "place.city": null });
});

test("HoistField leaves a truncate record unchanged", () => {
  const truncate = { ...recordOf(null), headers: [{ key: truncateHeaderName, value: true }] };
  for (const type of ["HoistField$Key", "HoistField$Value"])
    assert.deepEqual(chainOf({ type, field: "id" })(truncate), truncate);
});

test("TimestampConverter reads a time in the unit and form that the field's type declares", () => {
  const converted = (type: string, at: unknown, settings: Record<string, string>) =>
    chainOf({ type: "TimestampConverter", field: "at", ...settings })(declared(`struct<at ${type}>`, { at }))?.value
      .value;
  const text = "2023-11-14T22:13:20.123456Z";
  for (const [type, at] of [
    ["timestamptz(3)", 1_700_000_000_123],
    ["timestamp(6)", 1_700_000_000_123_456],
    ["timestamp(9)", 1_700_000_000_123_456_789n],
    ["timestamptz(6) as text", text],
  ] as const) {
    assert.deepEqual(converted(type, at, { "target.type": "string", format: "yyyyMMdd" }), { at: "20231114" });
    assert.deepEqual(converted(type, at, { "target.type": "unix", "unix.precision": "seconds" }), { at: 1.7e9 });
  }
  const withFormat = (format: string) => converted("timestamp(6) as text", text, { "target.type": "unix", format });
  assert.deepEqual(withFormat("yyyy-MM-dd"), { at: Date.UTC(2023, 10, 14) });
  assert.deepEqual(withFormat("yyyy-MM-dd HH:mm"), { at: 1_700_000_000_123 });
});

test("Cast reads a decimal in the encoding that the field's type declares", () => {
  const cast = (type: string, price: unknown, to: string) =>
    chainOf({ type: "Cast", spec: `price:${to}` })(declared(`struct<price ${type}>`, { price }))?.value.value;
  assert.deepEqual(cast("decimal(10,2) as bytes", "BM4=", "string"), { price: "12.30" });
  assert.deepEqual(cast("decimal(10,2) as bytes", "1234", "float64"), { price: -26588.24 });
  assert.deepEqual(cast("decimal(10,2) as number", 12_345_678.9, "string"), { price: "12345678.90" });
  assert.deepEqual(cast("decimal as message", { scale: 2, value: "BM4=" }, "int32"), { price: 12 });
});

test("MaskField and ReplaceField refuse an envelope whose row has the field that they should hide", () => {
  const mask = { type: "MaskField", fields: "price" };
  for (const settings of [mask, { type: "ReplaceField", exclude: "source,price" }])
    assert.throws(() => applied(settings, deletion(1, order)), /cannot hide price/);
  assert.match(applied({ ...mask, fields: "card" }, deletion(1, order)).problems, /not masked card/);
  assert.equal(applied({ type: "ReplaceField", exclude: "source,card" }, deletion(1, order)).problems, "");
  assert.equal(applied(mask, recordOf(order)).problems, "");
});

test("the unwrap transform warns that a PostgreSQL delete may go to the wrong topic if its route.by.field is unreliable", () => {
  const isReported = (shop: unknown, field?: Partial<Schema>, more = {}, connector = "postgresql") => {
    const before = { id: 1, shop, code: "in the identity's index", note: null };
    const fields = [{ type: "string", ...field, field: "shop" }] as const;
    const schema: Schema | undefined = field && {
      type: "struct",
      fields: [{ type: "struct", field: "before", fields }],
    };
    const value = { schema, value: { op: "d", source: { connector }, before, after: null } };
    const record = { ...keyed({ id: 1 }, null), value, ...more };
    return /wrong topic/.test(applied({ type: "unwrap", "route.by.field": "shop" }, record).problems);
  };
  const inSource = { offset: undefined };
  assert.equal(isReported("east"), true, "without a schema");
  assert.equal(isReported("east", {}), true, "with a schema that may have lost its defaults");
  assert.equal(isReported("east", { default: "east" }), true);
  assert.equal(isReported(0, {}, inSource), true);
  assert.equal(isReported("west", { default: "east" }), false);
  assert.equal(isReported("east", {}, inSource), false);
  assert.equal(isReported("east", undefined, { key: { value: { shop: "east" } } }), false);
  assert.equal(isReported(0, undefined, {}, "mariadb"), false);
});

test("the unwrap transform reports a truncate record that it drops because of route.by.field", () => {
  const truncate = recordOf({ op: "t", before: null, after: null, source: { snapshot: "true" } });
  const { results, problems } = applied({ type: "unwrap", "route.by.field": "shop" }, truncate);
  assert.deepEqual(results, [undefined]);
  assert.match(problems, /truncate record/);
});

test("Cast of an empty string in a binary decimal field gives an empty string or null, not 0", () => {
  const record = declared("struct<price decimal(10,2) as bytes>", { price: "" });
  assert.deepEqual(chainOf({ type: "Cast", spec: "price:string" })(record)?.value.value, { price: "" });
  assert.deepEqual(chainOf({ type: "Cast", spec: "price:int32" })(record)?.value.value, { price: null });
});

test("TimestampConverter converts a timestamp just before 1970 to the date 1969-12-31", () => {
  const convert = chainOf({ type: "TimestampConverter", field: "at", "target.type": "Date" });
  assert.deepEqual(convert(declared("struct<at timestamp(6)>", { at: -1 }))?.value.value, { at: -1 });
});

test("the outbox transform converts a date column from epoch days to the record's timestamp", () => {
  const after = { id: 1, aggregateid: 1, aggregatetype: "order", payload: "{}", day: 2 };
  const event = declared("struct<after struct<day date>>", { op: "c", source: {}, after });
  const published = chainOf({ type: "outbox", "table.field.event.timestamp": "day" })(event);
  assert.equal(published?.timestampMs, Date.UTC(1970, 0, 3));
});

test("a custom transform gets copies of Maps, Sets, Dates and bytes", () => {
  const create = () => ({ map: new Map([["a", [1]]]), set: new Set([1]), at: new Date(5), raw: Uint8Array.of(1) });
  const custom = transform((record) => {
    const { map, set, at, raw } = record.value.value as ReturnType<typeof create>;
    assert.deepEqual(record.value.value, create());
    map.get("a")?.pop();
    set.clear();
    at.setTime(6);
    raw.fill(0);
    return record;
  });
  const record = recordOf(create());
  customTransformPlugin("custom", custom).create({}, "value", Date.now)(record);
  assert.deepEqual(record.value.value, create());
});

test("transforms preserve the values that objects expose through getters and toJSON", () => {
  class Order {
    readonly #id = "7";
    get id(): string {
      return this.#id;
    }
  }
  class Price {
    readonly #text = "12.30";
    toJSON(): string {
      return this.#text;
    }
  }
  const unchanged = transform((record) => record);
  const custom = customTransformPlugin("custom", unchanged).create({}, "value", Date.now);
  for (const apply of [custom, chainOf({ type: "Flatten" }), chainOf({ type: "ReplaceField", exclude: "other" })]) {
    assert.match(written(apply(recordOf(new Order(), true))), /"id":"7"/);
    assert.equal(written(apply(recordOf({ price: new Price() }))), '{"price":"12.30"}');
  }
});

test("transforms read the properties that their settings name, even if toJSON omits or changes them", () => {
  for (const json of [{}, { id: "u7" }, "user 7"]) {
    class User {
      readonly id = 7;
      toJSON(): unknown {
        return json;
      }
    }
    const resultOf = (settings: Readonly<Record<string, string>>) => chainOf(settings)(recordOf(new User()));
    assert.deepEqual(resultOf({ type: "ValueToKey", fields: "id" })?.key.value, { id: 7 });
    assert.equal(
      resultOf({ type: "HeaderFrom", fields: "id", headers: "id", operation: "copy" })?.headers[0]?.value,
      7,
    );
    for (const [settings, expected] of [
      [{ type: "ExtractField", field: "id" }, 7],
      [{ type: "Cast", spec: "id:string" }, { id: "7" }],
      [{ type: "ReplaceField", renames: "id:number" }, { number: 7 }],
      [{ type: "ReplaceField", include: "id" }, { id: 7 }],
      [{ type: "TimestampConverter", field: "id", "target.type": "unix" }, { id: 7 }],
    ] as const)
      assert.deepEqual(resultOf(settings)?.value.value, expected);
  }
});

test("transforms use the properties of a schemaless object whose toJSON returns an object", () => {
  class User {
    readonly id = 7;
    readonly name = "Ada";
    toJSON(): unknown {
      return { user: this.name };
    }
  }
  assert.deepEqual(chainOf({ type: "Flatten" })(recordOf({ by: new User() }))?.value.value, {
    "by.id": 7,
    "by.name": "Ada",
  });
  assert.deepEqual(chainOf({ type: "MaskField", fields: "name" })(recordOf(new User()))?.value.value, {
    id: 7,
    name: "",
  });
  const route = chainOf({ type: "route", "topic.regex": ".*", "topic.replacement": "all", "key.field.name": "table" });
  assert.deepEqual(route({ ...recordOf({}), key: { value: new User() } })?.key.value, {
    id: 7,
    name: "Ada",
    table: "orders",
  });
});

test("transforms read fields from Maps, from getters and from objects with a Symbol.toStringTag", () => {
  class Row {
    readonly #code = 7;
    get code(): number {
      return this.#code;
    }
  }
  for (const row of [{ code: 7, [Symbol.toStringTag]: "Row" }, new Map([["code", 7]]), new Row()]) {
    assert.deepEqual(chainOf({ type: "ValueToKey", fields: "code" })(recordOf(row))?.key.value, { code: 7 });
    const cast = () => chainOf({ type: "Cast", spec: "code:string" })(recordOf(row));
    if (row instanceof Row) assert.throws(cast, /type Row cannot be written/);
    else assert.equal(written(cast()), '{"code":"7"}');
  }
});

test("ValueToKey takes a field's original value, not the one that the record's own toJSON returns", () => {
  const record = recordOf({ id: 7, toJSON: () => ({ id: "u7" }) });
  assert.deepEqual(chainOf({ type: "ValueToKey", fields: "id" })(record)?.key.value, { id: 7 });
});

test("MaskField also masks a value that the record's toJSON copies to another field", () => {
  const mask = chainOf({ type: "MaskField", fields: "card" });
  const problems: string[] = [];
  const value = {
    card: "4111",
    toJSON(): unknown {
      return { number: this.card };
    },
  };
  assert.equal(written(mask(recordOf(value), (problem) => problems.push(problem))), '{"number":""}');
  assert.match(problems.join(), /MaskField does not find card/);
  assert.throws(() => mask(recordOf({ card: "4111", toJSON: () => "4111" })), /needs a record with fields/);
});

test("Flatten flattens the result of a nested toJSON", () => {
  const record = recordOf({ by: { id: 7, secret: "x", toJSON: () => ({ id: 7 }) } });
  assert.equal(written(chainOf({ type: "Flatten" })(record)), '{"by.id":7}');
});

test("TimestampConverter reads a Date", () => {
  const convert = chainOf({ type: "TimestampConverter", field: "at", "target.type": "unix" });
  assert.equal(written(convert(recordOf({ at: new Date(5) }))), '{"at":5}');
});

test("the route transform warns if key.field.name overwrites an existing field of the key", () => {
  const route = chainOf({ type: "route", "topic.regex": ".*", "topic.replacement": "all", "key.field.name": "id" });
  const problems: string[] = [];
  route({ ...recordOf({}), key: { value: { id: 7 } } }, (problem) => problems.push(problem));
  assert.match(problems.join(), /replaces a field/);
});

test("a custom transform's result is converted to plain arrays and objects, and an unchanged key is not copied", () => {
  const given = recordOf({});
  const result = withPlainValues(given, { ...given, value: { value: { tags: new Set(["a"]) } } });
  assert.deepEqual(result.value.value, { tags: ["a"] });
  assert.equal(result.key, given.key);
  assert.throws(() => withPlainValues(given, { ...given, value: { value: [new Error("a")] } }), /type Error/);
});

test("a record's own toJSON function does not undo the changes of a transform", () => {
  const user = { id: 7, secret: "x", toJSON: () => ({ id: 7 }) };
  for (const [settings, expected] of [
    [{ type: "MaskField", fields: "id,secret" }, '{"id":0}'],
    [{ type: "InsertField", "topic.field": "at" }, '{"id":7,"at":"orders"}'],
    [{ type: "ReplaceField", renames: "id:number" }, '{"number":7}'],
  ] as const) {
    const record = chainOf(settings)(recordOf(user));
    assert.equal(String(record && plainConverter.toBytes("", record.value)), expected);
  }
});

test("a record's own toJSON function cannot reveal a field that a transform has masked or removed", () => {
  const user = { card: 4111, toJSON: () => ({ card: "4111" }) };
  for (const [settings, expected] of [
    [{ type: "MaskField", fields: "card" }, '{"card":""}'],
    [{ type: "ReplaceField", exclude: "card" }, "{}"],
  ] as const) {
    const record = chainOf(settings)(recordOf(user));
    assert.equal(String(record && plainConverter.toBytes("", record.value)), expected);
  }
});

test("Flatten flattens the object that a record's own toJSON function returns", () => {
  const value = {
    ...order,
    toJSON(): unknown {
      return { place: this.place };
    },
  };
  const record = chainOf({ type: "Flatten" })(recordOf(value));
  assert.equal(String(record && plainConverter.toBytes("", record.value)), '{"place.city":"Turin"}');
});

test("a date pattern resolves a two-digit year to between 80 years ago and 20 years ahead", () => {
  const timeOf = (text: string) => parseTime(text, parseDatePattern("yyMMdd"), Date.UTC(2026, 5, 15));
  assert.equal(timeOf("460614"), Date.UTC(2046, 5, 14));
  assert.equal(timeOf("460616"), Date.UTC(1946, 5, 16));
});

test("an instance with methods but without state is written as an empty object", () => {
  class Interval {
    readonly days?: number;
    isEmpty(): boolean {
      return this.days === undefined;
    }
  }
  assert.equal(written(recordOf({ wait: Object.create(Interval.prototype) })), '{"wait":{}}');
});

test("transforms report that they cannot hide a getter whose value stays in a property", () => {
  class Row {
    readonly dataValues = { card: "4111" };
    readonly #pin = 7;
    get card(): string {
      return this.dataValues.card;
    }
    get pin(): number {
      return this.#pin;
    }
  }
  for (const [name, expected] of [
    ["card", /cannot hide card/],
    ["pin", /^$/],
  ] as const)
    for (const settings of [
      { type: "MaskField", fields: name },
      { type: "ReplaceField", exclude: name },
      { type: "HeaderFrom", fields: name, headers: name, operation: "move" },
    ])
      assert.match(applied(settings, recordOf(new Row())).problems, expected);
  assert.equal(applied({ type: "ReplaceField", include: "card" }, recordOf(new Row())).problems, "");
});

class Decimal {
  readonly digits: string;
  constructor(digits: string) {
    this.digits = digits;
  }
  toString(): string {
    return this.digits;
  }
}
const libraryTime = { valueOf: () => 5, toJSON: () => "1970-01-01T00:00:00.005Z" };

test("Cast reads a Date and an object that stands for a number", () => {
  const cast = chainOf({ type: "Cast", spec: "price:float64,id:int64,at:int64,day:int64" });
  const value = { price: new Decimal("12.30"), id: new Decimal("9007199254740993"), at: new Date(5), day: libraryTime };
  assert.equal(written(cast(recordOf(value))), '{"price":12.3,"id":9007199254740993,"at":5,"day":5}');
  for (const price of [{}, [], [1], Buffer.from("1")]) assert.throws(() => cast(recordOf({ price })), /only be cast/);
});

test("TimestampConverter reads seconds with nine decimals, and objects that stand for a time or a number", () => {
  const settings = { type: "TimestampConverter", field: "at", "target.type": "Timestamp", "unix.precision": "seconds" };
  const converted = (value: unknown) => written(chainOf(settings)(recordOf(value)));
  for (const [seconds, timeMs] of [
    ["1700000000.123456789", 1_700_000_000_123],
    ["1700000000.999999999", 1_700_000_000_999],
    ["1700000000.001000000", 1_700_000_000_001],
    ["1.001", 1001],
  ])
    assert.equal(converted(parseLosslessJson(`{"at":${seconds}}`)), `{"at":${timeMs}}`);
  assert.equal(converted({ at: libraryTime }), '{"at":5}');
  assert.equal(converted({ at: new Decimal("2") }), '{"at":2000}');
});

test("MaskField keeps the type of a Date and of an object that is written as text", () => {
  const record = recordOf({ at: new Date(5), price: { toJSON: () => "12.30" } });
  const masked = chainOf({ type: "MaskField", fields: "at,price" })(record);
  assert.equal(written(masked), '{"at":"1970-01-01T00:00:00.000Z","price":""}');
});

test("unwrap gives an added field its declared type if the first event lacks its parent", () => {
  const row: Schema = { type: "struct", optional: true, fields: [{ type: "int32", field: "count" }] };
  const fields = ["before", "after"].map((field) => ({ ...row, field }));
  const value = { op: "c", source: {}, before: null, after: { count: 1 } };
  const unwrapped = (data: ConnectRecord["value"]) =>
    chainOf({ type: "unwrap", "add.fields": "before.count:old" })({ ...recordOf(null), value: data })?.value;
  assert.equal(unwrapped({ schema: { type: "struct", fields }, value })?.schema?.fields?.[1]?.type, "int32");
  const logical = parseType("struct<before struct<count int32>,after struct<count int32>>");
  assert.deepEqual(unwrapped({ logical, value })?.logical, parseType("struct<count int32,__old int32>"));
});

test("unwrap takes id and total_order from the transaction, as Debezium does", () => {
  const event = { op: "c", source: {}, after: {}, transaction: { id: "9", total_order: 4 } };
  const unwrap = chainOf({ type: "unwrap", "add.fields": "id,total_order" });
  assert.equal(written(unwrap(recordOf(event))), '{"__id":"9","__total_order":4}');
});

test("unwrap and InsertField report an added field that replaces a column", () => {
  const event = recordOf({ op: "c", source: { name: "shop" }, after: { name: "Ada" } });
  assert.match(applied({ type: "unwrap", "add.fields": "name", "add.fields.prefix": "" }, event).problems, /same name/);
  assert.equal(applied({ type: "unwrap", "add.fields": "name" }, event).problems, "");
  assert.match(applied({ type: "InsertField", "topic.field": "place" }, recordOf(order, true)).problems, /same name/);
});

test("unwrap reports a name in add.fields or add.headers that the event's source lacks", () => {
  const event = recordOf({ op: "c", source: { table: "orders", lsn: null }, after: {} });
  for (const setting of ["add.fields", "add.headers"]) {
    for (const name of ["tabel", "source.tabel", "sorce.table"])
      assert.match(applied({ type: "unwrap", [setting]: name }, event).problems, /finds no field/);
    assert.equal(applied({ type: "unwrap", [setting]: "op,table,lsn,id,before.id" }, event).problems, "");
  }
});

test("unwrap adds the header for op to a tombstone that it keeps, as Debezium does", () => {
  const unwrap = chainOf({ type: "unwrap", "drop.tombstones": "false", "add.headers": "op,table" });
  assert.deepEqual(unwrap(recordOf(null))?.headers, [{ key: "__op", schema: { type: "string" }, value: "d" }]);
});

test("Cast and TimestampConverter read all digits of a library's decimal", () => {
  const cast = chainOf({ type: "Cast", spec: "id:int64" });
  assert.equal(written(cast(recordOf({ id: new Decimal("12345678901234567.00") }))), '{"id":12345678901234567}');
  const convert = chainOf({ type: "TimestampConverter", "target.type": "Timestamp", "unix.precision": "seconds" });
  assert.equal(written(convert(recordOf(new Decimal("1700000000.999999999")))), "1700000000999");
});

test("TimestampConverter reads the fraction of a declared time as a fraction if the format has fewer than three S", () => {
  const convert = chainOf({ type: "TimestampConverter", "target.type": "string", format: "yyyy-MM-dd'T'HH:mm:ss.S" });
  const value = { logical: parseType("timestamptz(6) as text"), value: "2024-01-02T10:04:05.123456Z" };
  assert.equal(written(convert({ ...recordOf(null), value })), "2024-01-02T10:04:05.123");
});

test("Cast reads a Date by the time type of its schema", () => {
  const cast = (spec: string, name: string) =>
    chainOf({ type: "Cast", spec })({
      ...recordOf(null),
      value: { schema: { type: "int64", name }, value: new Date("2024-02-29") },
    })?.value.value;
  assert.equal(cast("int32", "org.apache.kafka.connect.data.Date"), 19_782);
  assert.equal(cast("string", "org.apache.kafka.connect.data.Date"), "2024-02-29");
  assert.equal(cast("int64", "io.debezium.time.MicroTimestamp"), 1_709_164_800_000_000);
});

test("TimestampConverter reads an object that is written as text by the format, even if that text is a number", () => {
  const convert = chainOf({ type: "TimestampConverter", "target.type": "unix", format: "yyyyMMdd" });
  const day = { toJSON: () => "20240229", toString: () => "20240229" };
  for (const value of [day, { ...day, valueOf: () => assert.fail("It has no number.") }])
    assert.equal(written(convert(recordOf(value))), "1709164800000");
});

test("Cast reads a Date as a timestamp if its schema has no number for it", () => {
  const value = new Date("2024-02-29T01:02:03.004Z");
  const cast = (spec: string, type: "int64" | "string", name: string) =>
    chainOf({ type: "Cast", spec })({ ...recordOf(null), value: { schema: { type, name }, value } })?.value.value;
  assert.equal(cast("int64", "string", "io.debezium.time.ZonedTimestamp"), Number(value));
  assert.equal(cast("int64", "int64", "shop.Placed"), Number(value));
  for (const name of ["org.apache.kafka.connect.data.Date", "org.apache.kafka.connect.data.Time", "shop.Placed"])
    assert.equal(cast("string", "int64", name), value.toJSON());
});

test("TimestampConverter reads a decimal object as a number if its text does not have the form of the format", () => {
  const decimal = { toJSON: () => "1709164800000", toString: () => "1709164800000" };
  for (const format of ["yyyyMMdd", "yyyy-MM-dd"]) {
    const convert = chainOf({ type: "TimestampConverter", "target.type": "unix", format });
    assert.equal(written(convert(recordOf(decimal))), "1709164800000");
  }
});

test("a masked JSON field is text in a sink's document, unless its replacement is JSON", () => {
  const fields = [{ ...text, name: "io.debezium.data.Json", field: "data" }];
  const value = { schema: { type: "struct", fields }, value: { data: '{"card":1}' } } as const;
  const masked = (settings: Readonly<Record<string, string>>) => {
    const record = chainOf({ type: "MaskField", fields: "data", ...settings })({ ...recordOf(null), value });
    const row = sinkRecordToRowChange(record as SinkRecord, true)!.row!;
    return [row.get("data")?.type?.kind, rowToDocument(row).fields.data];
  };
  assert.deepEqual(masked({}), ["string", ""]);
  assert.deepEqual(masked({ replacement: "[hidden]" }), ["string", "[hidden]"]);
  assert.deepEqual(masked({ replacement: "{}" }), ["json", {}]);
});

test("Cast omits a default that cannot be cast, and casts the values of that field", () => {
  const fields = [{ ...text, default: "unknown", field: "id" }];
  const value = { schema: { type: "struct", fields }, value: { id: "7" } } as const;
  assert.deepEqual(chainOf({ type: "Cast", spec: "id:int32" })({ ...recordOf(null), value })?.value, {
    schema: { type: "struct", fields: [{ type: "int32", optional: true, field: "id" }] },
    value: { id: 7 },
  });
});

test("Cast gives a Date the same integer as its milliseconds", () => {
  const cast = chainOf({ type: "Cast", spec: "int32" });
  assert.equal(written(cast(recordOf(new Date(5)))), "5");
  assert.throws(() => cast(recordOf(new Date(2 ** 40 + 5))), /1099511627781 is outside the range of int32/);
});

test("TimestampConverter reads nanoseconds that JSON has with an exponent by their digits", () => {
  const convert = chainOf({ type: "TimestampConverter", "target.type": "Timestamp", "unix.precision": "nanoseconds" });
  assert.equal(written(convert(recordOf(parseLosslessJson("1.790000000121e18")))), "1790000000121");
});

test("TimestampConverter rounds nanoseconds before 1970 in the same way with and without an exponent", () => {
  const convert = chainOf({ type: "TimestampConverter", "target.type": "Timestamp", "unix.precision": "nanoseconds" });
  for (const json of ["-1.7900000001215e18", "-1790000000121500000"])
    assert.equal(written(convert(recordOf(parseLosslessJson(json)))), "-1790000000121");
});

test("a map of timestamps loses its schema if TimestampConverter gives one of its values another unit", () => {
  const convert = chainOf({
    type: "TimestampConverter",
    field: "a",
    "target.type": "unix",
    "unix.precision": "seconds",
  });
  const values = { type: "int64", name: "org.apache.kafka.connect.data.Timestamp" } as const;
  const { value } =
    convert({ ...recordOf(null), value: { schema: { type: "map", values }, value: { a: 5000 } } }) ?? {};
  assert.deepEqual([value?.schema, value?.value], [undefined, { a: 5 }]);
  assert.deepEqual(value?.logical, { kind: "struct", fields: [{ name: "a", type: { kind: "int64" } }] });
});

test("a map loses its schema if a transform adds a value that readers would decode by the map's type", () => {
  const micros = { type: "int64", logical: { kind: "timestamp", digits: 6 } } as const;
  const decimal = { type: "bytes", name: "org.apache.kafka.connect.data.Decimal", parameters: { scale: "2" } } as const;
  const cases = [
    [micros, 5_000_000, { type: "TimestampConverter", field: "a", "target.type": "unix" }, undefined, '{"a":5000}'],
    [micros, 5, { type: "MaskField", fields: "a" }, "map", '{"a":0}'],
    [{ type: "bytes" }, Buffer.of(1, 2), { type: "Cast", spec: "a:string" }, undefined, '{"a":"AQI="}'],
    [decimal, "1.50", { type: "InsertField", "static.field": "a", "static.value": "007" }, undefined, '{"a":"007"}'],
    [decimal, "1.50", { type: "Cast", spec: "a:int32" }, "map", '{"a":1}'],
  ] as const;
  for (const [values, a, settings, type, json] of cases) {
    const record = chainOf(settings)({ ...recordOf(null), value: { schema: { type: "map", values }, value: { a } } });
    assert.deepEqual([record?.value.schema?.type, written(record)], [type, json]);
  }
});

test("TimestampConverter counts the spaces that pad a number toward its width in a format without separators", () => {
  const convert = chainOf({ type: "TimestampConverter", "target.type": "unix", format: "yyyyMMdd HHmm" });
  for (const text of ["20240112  930", "2024 112 0930", " 20240112  0930"])
    assert.equal(written(convert(recordOf(text))), String(Date.UTC(2024, 0, 12, 9, 30)), text);
});

test("transforms find the properties of a free-form object that was extracted from a struct", () => {
  const free: Schema = { type: "map", keys: { type: "string" }, logical: { kind: "json", encoding: "inline" } };
  const record = {
    ...recordOf(null),
    value: {
      schema: { type: "struct", fields: [{ ...free, field: "payload" }] } satisfies Schema,
      value: { payload: { card: "4111" } },
    },
  };
  const extracted = chainOf({ type: "ExtractField", field: "payload" })(record);
  const unwrapped = chainOf({ type: "unwrap" })({
    ...record,
    value: {
      schema: {
        type: "struct",
        name: "shop.Envelope",
        fields: [
          { ...free, field: "after" },
          { ...text, field: "op" },
        ],
      },
      value: { before: null, after: { card: "4111" }, source: {}, op: "c" },
    },
  });
  assert.ok(extracted && unwrapped);
  assert.equal(written(chainOf({ type: "MaskField", fields: "card" })(unwrapped)), '{"card":""}');
  assert.equal(written(chainOf({ type: "MaskField", fields: "card" })(extracted)), '{"card":""}');
  assert.equal(written(chainOf({ type: "Cast", spec: "card:int32" })(extracted)), '{"card":4111}');
  assert.deepEqual(chainOf({ type: "ValueToKey", fields: "card" })(extracted)?.key.value, { card: "4111" });
  assert.equal(
    written(chainOf({ type: "ExtractField", field: "payload.card", "field.syntax.version": "V2" })(record)),
    "4111",
  );
});

const toDate = { type: "TimestampConverter", "target.type": "Date", format: "yyyy-MM-dd" };
const toSeconds = { type: "TimestampConverter", "target.type": "unix", "unix.precision": "seconds" };

test("TimestampConverter reads the time that an earlier transform has put into a value without a schema", () => {
  const renamed = chainOf(
    { ...toDate, field: "day" },
    { type: "ReplaceField", renames: "day:at" },
    { ...toDate, field: "at", "target.type": "string", format: "dd.MM.yyyy" },
  );
  assert.equal(written(renamed(recordOf({ id: 1, day: "2024-02-29" }))), '{"id":1,"at":"29.02.2024"}');
  const inserted = chainOf({ type: "InsertField", "timestamp.field": "at" }, { ...toSeconds, field: "at" });
  assert.equal(written(inserted(recordOf({}))), '{"at":1709208000}');
  assert.equal(written(chainOf(toDate, toSeconds)(recordOf("2024-02-29"))), "1709164800");
});

test("a key or value without a type has none after a transform has put a time into it", () => {
  const hoist = { type: "HoistField", field: "row" };
  const chain = chainOf({ ...toDate, field: "day" }, { type: "ValueToKey", fields: "id,day" }, hoist);
  const { key, value } = chain(recordOf({ id: 1, day: "1970-01-03" })) ?? {};
  const row = { id: 1, day: 2 };
  assert.deepEqual([key, value], [{ value: row }, { value: { row } }]);
  assert.deepEqual(chainOf(toDate, hoist)(recordOf("1970-01-03"))?.value, { value: { row: 2 } });
});

test("TimestampConverter reads the time that an earlier transform has put into a map, which keeps its schema", () => {
  const schema: Schema = { type: "map", keys: { type: "string" }, values: { type: "string" } };
  const record = { ...recordOf(null), value: { schema, value: { day: "2024-02-29" } } };
  const toText = { ...toDate, "target.type": "string", format: "dd.MM.yyyy" };
  const day = { ...toDate, field: "day" };
  const renamed = chainOf(day, { type: "ReplaceField", renames: "day:at" }, { ...toText, field: "at" });
  assert.deepEqual(renamed(record)?.value, { schema, value: { at: "29.02.2024" } });
  assert.equal(chainOf(day, { type: "ExtractField", field: "day" }, toText)(record)?.value.value, "29.02.2024");
  const inserted = chainOf({ type: "InsertField", "timestamp.field": "at" }, { ...toSeconds, field: "at" });
  assert.equal(written(inserted(record)), '{"day":"2024-02-29","at":1709208000}');
});

test("a converted time of a value without a type has none after it was extracted and wrapped again", () => {
  const [extract, hoist] = [
    { type: "ExtractField", field: "day" },
    { type: "HoistField", field: "id" },
  ];
  const chain = chainOf({ ...toDate, field: "day" }, extract, hoist);
  assert.deepEqual(chain(recordOf({ day: "1970-01-03" }))?.value, { value: { id: 2 } });
});

test("a value keeps the schema that a custom transform gives it after a time was inserted", () => {
  const schema: Schema = { type: "struct", fields: [{ field: "at", type: "int64" }] };
  const custom = transform((record) => ({ ...record, value: { ...record.value, schema } }));
  const plugins = [...builtInTransforms, customTransformPlugin("own", custom)];
  const texts = {
    "transforms.a.type": "InsertField",
    "transforms.a.timestamp.field": "at",
    "transforms.b.type": "own",
  };
  const requested = { transforms: ["a", "b"], predicates: [] };
  const { apply } = createTransformChain(requested, { written: texts, texts }, Date.now, plugins);
  assert.equal(apply(recordOf({}))?.value.schema, schema);
});

test("TimestampConverter reads an inserted time by the schema that a custom transform has given it", () => {
  const schema: Schema = { type: "struct", fields: [{ field: "at", type: "int64" }] };
  const custom = transform((record) => ({ ...record, value: { ...record.value, schema, value: { at: 86_400 } } }));
  const plugins = [...builtInTransforms, customTransformPlugin("own", custom)];
  const texts = {
    "transforms.a.type": "InsertField",
    "transforms.a.timestamp.field": "at",
    "transforms.b.type": "own",
    "transforms.c.type": "TimestampConverter",
    "transforms.c.field": "at",
    "transforms.c.target.type": "Date",
    "transforms.c.unix.precision": "seconds",
  };
  const requested = { transforms: ["a", "b", "c"], predicates: [] };
  const { apply } = createTransformChain(requested, { written: texts, texts }, Date.now, plugins);
  assert.equal(written(apply(recordOf({}))), '{"at":1}');
});

test("without a schema, HeaderFrom writes a converted time as ISO text and an inserted one as a number", () => {
  const headerAfter = (step: Readonly<Record<string, string>>): string => {
    const chain = chainOf(step, { type: "HeaderFrom", fields: "at", headers: "at", operation: "copy" });
    return String(
      chain(recordOf({ at: 1_709_209_800_000 }))?.headers.map((each) => simpleHeaderConverter.toBytes("", each)),
    );
  };
  assert.deepEqual(
    ["Date", "Time", "Timestamp", "unix"].map((target) =>
      headerAfter({ ...toDate, field: "at", "target.type": target }),
    ),
    ["2024-02-29", "12:30:00.000Z", "2024-02-29T12:30:00.000Z", "1709209800000"],
  );
  assert.equal(headerAfter({ type: "InsertField", "timestamp.field": "at" }), "1709208000000");
});

test("without a schema, Cast reads the float32 of an earlier Cast by its bits", () => {
  const chain = chainOf({ type: "Cast", spec: "a:float32" }, { type: "Cast", spec: "a:int64" });
  assert.deepEqual(chain(recordOf({ a: 2 ** 31 }))?.value, { value: { a: 2 ** 31 } });
});

test("Cast does not turn an empty text into the default of its required field", () => {
  const schema: Schema = { type: "struct", fields: [{ field: "a", type: "string", default: "5" }] };
  const chain = chainOf({ type: "Cast", spec: "a:int32" });
  const cast = (a: string) => chain({ ...recordOf(null), value: { schema, value: { a } } });
  assert.equal(written(cast("7")), '{"a":7}');
  assert.deepEqual(cast("")?.value.value, { a: null });
  assert.throws(() => written(cast("")), /a: null is not allowed/);
  assert.equal(cast("7")?.value.schema?.fields?.[0]?.default, 5);
});

test("without a schema, a field that ReplaceField renames does not get the type of the field that it replaces", () => {
  const rename = { type: "ReplaceField", renames: "b:a" };
  const chain = chainOf({ type: "Cast", spec: "a:float32" }, rename, { type: "Cast", spec: "a:int64" });
  assert.deepEqual(chain(recordOf({ a: 1, b: 16_777_217 }))?.value, { value: { a: 16_777_217 } });
  assert.deepEqual(chain(recordOf({ a: 2 ** 31 }))?.value, { value: { a: 2 ** 31 } });
});
