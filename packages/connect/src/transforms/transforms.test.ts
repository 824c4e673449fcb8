/** Kafka's transforms, by the settings that name them, with and without schemas. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { transformChain } from "../configuration/record-chain.ts";
import type { Schema, SinkRecord } from "../connector/index.ts";
import { rowChangeOf } from "../connectors/row-changes/row-change.ts";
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

function chainOf(settings: Readonly<Record<string, string>>) {
  const texts = Object.fromEntries(Object.entries(settings).map(([name, value]) => [`transforms.it.${name}`, value]));
  const chain = transformChain({ transforms: ["it"], predicates: [] }, { written: texts, texts }, Date.now);
  assert.deepEqual(chain.errors, []);
  return chain.apply;
}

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

test("the unwrap transform keeps the truncate record of a restarted snapshot for sinks, unless the rows get a key", () => {
  const truncate = (snapshot: string) => recordOf({ op: "t", before: null, after: null, source: { snapshot } });
  const unwrapped = chainOf({ type: "unwrap" })(truncate("true"));
  assert(unwrapped !== undefined);
  assert.equal(rowChangeOf(unwrapped as SinkRecord, false)?.isTruncate, true);
  assert.equal(chainOf({ type: "ValueToKey", fields: "id" })(unwrapped), undefined);
  assert.equal(chainOf({ type: "unwrap" })(truncate("false")), undefined);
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

test("Cast to string keeps the placeholder of an unchanged list, so that sinks keep their value", () => {
  const placeholder = "__debezium_unavailable_value";
  const cast = chainOf({ type: "Cast", spec: "tags:string,counts:string" });
  const unchanged = recordOf({ tags: [placeholder], counts: [...Buffer.from(placeholder)] });
  assert.deepEqual(cast(unchanged)?.value.value, { tags: placeholder, counts: placeholder });
});
