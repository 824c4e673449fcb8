/** The way of a column's type from a source, through a format and the header, to a sink's transforms and the sink. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createDecoder, printType } from "@samsa/values";
import { createTransformChain } from "../configuration/transform-chain.ts";
import type { Data, Schema } from "../connector/index.ts";
import { sinkRecordTypesOf } from "../connector/values/types.ts";
import { createEnvelopeSchema, createKeySchema } from "../connectors/debezium/envelope-schema.ts";
import { type Converter, plainConverter } from "../converters/index.ts";
import { JsonConverter } from "../converters/json-converter.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { DeclaredTypesReader, TypesHeaderCache } from "./types-header.ts";

const price: Schema = { type: "string", logical: { kind: "decimal", precision: 10, scale: 2, encoding: "text" } };
const tax: Schema = {
  type: "bytes",
  name: "org.apache.kafka.connect.data.Decimal",
  parameters: { scale: "2", "connect.decimal.precision": "30" },
};
const columns = [
  { type: "int64", field: "id" },
  { ...price, field: "price" },
  { ...tax, field: "tax" },
] as const;
const row = { id: 1, price: "12.30", tax: "1234567890123456789.10" };
const change: ConnectRecord = {
  ...{ topic: "orders", partition: 0, offset: 0, timestampMs: 0, headers: [] },
  key: { schema: createKeySchema("orders", columns, ["id"]), value: { id: 1 } },
  value: {
    schema: createEnvelopeSchema("orders", columns, { type: "struct", fields: [], field: "source" }),
    value: { before: null, after: row, source: {}, op: "c" },
  },
};
const json = (hasSchemas: boolean): Converter =>
  new JsonConverter({ hasSchemas, decimals: "BASE64", replacesNull: false });

const headersOf = (converter: Converter, own = {}): TypesHeaderCache =>
  new TypesHeaderCache({ converters: { key: converter, value: converter, header: converter }, own });

function transformed(record: ConnectRecord, ...steps: Readonly<Record<string, string>>[]): ConnectRecord {
  const texts = Object.fromEntries(
    steps.flatMap((step, at) => Object.entries(step).map(([name, text]) => [`transforms.${at}.${name}`, text])),
  );
  const chain = createTransformChain(
    { transforms: Object.keys(steps), predicates: [] },
    { written: texts, texts },
    Date.now,
  );
  assert.deepEqual(chain.errors, []);
  return chain.apply(record)!;
}

async function received(record: ConnectRecord, converter: Converter, topic = record.topic): Promise<ConnectRecord> {
  const read = async (data: Data) => converter.fromBytes(topic, await converter.toBytes(topic, data));
  const header = headersOf(converter).of(record)?.value;
  return {
    ...record,
    ...new DeclaredTypesReader().apply(header, topic, await read(record.key), await read(record.value)),
  };
}

const typeTexts = (record: ConnectRecord) =>
  Object.values(sinkRecordTypesOf(record)).map((type) => type && printType(type));

test("the samsa.types header describes a record's key and value, and is computed once per schema", () => {
  const headers = headersOf(plainConverter, { "unavailable.value.placeholder": "same" });
  assert.deepEqual(JSON.parse(String(headers.of(change)?.value)), {
    ...{ topic: "orders", envelope: "debezium", key: "struct<id int64>", placeholder: "same" },
    value: "struct<id int64,price decimal(10,2) as text,tax decimal(30,2) as number>",
  });
  assert.equal(headers.of(change), headers.of({ ...change }));
  const tombstone = headersOf(plainConverter).of({ ...change, value: { value: null } });
  assert.equal(String(tombstone?.value), '{"topic":"orders","key":"struct<id int64>"}');
});

test("a source record gets no samsa.types header if its format preserves all types", async () => {
  const record = (field: Schema): ConnectRecord => ({
    ...change,
    key: { value: null },
    value: { schema: { type: "struct", fields: [{ ...field, field: "a" }] }, value: { a: "1" } },
  });
  assert.equal(headersOf(plainConverter).of(record({ type: "string" })), undefined);
  assert.equal(headersOf(json(true)).of(record(tax)), undefined);
  assert.notEqual(headersOf(json(true)).of(record(price)), undefined);
  assert.doesNotMatch(String(await json(true).toBytes("orders", record(price).value)), /logical|decimal/);
});

test("a change gets the samsa.types header for a custom placeholder, although its format preserves all types", () => {
  const source: Schema & { field: string } = { type: "struct", fields: [], field: "source" };
  const schema = createEnvelopeSchema("orders", [{ type: "string", field: "note" }], source);
  const record: ConnectRecord = { ...change, key: { value: null }, value: { ...change.value, schema } };
  assert.equal(headersOf(json(true)).of(record), undefined);
  const header = headersOf(json(true), { "unavailable.value.placeholder": "same" }).of(record);
  assert.equal(JSON.parse(String(header?.value ?? "{}")).placeholder, "same");
});

for (const [name, converter] of Object.entries({ plain: plainConverter, bare: json(false), schemas: json(true) }))
  test(`${name} JSON: a sink gets the source's column types and values, whether the source or the sink unwraps the envelope`, async () => {
    const unwrap = { type: "unwrap" };
    const envelope = await received(change, converter);
    const rows = [transformed(envelope, unwrap), await received(transformed(change, unwrap), converter)];
    for (const record of rows) {
      assert.deepEqual(typeTexts(record), typeTexts(envelope));
      assert.deepEqual(createDecoder(sinkRecordTypesOf(record).value!)(record.value.value), [
        1,
        1230n,
        123456789012345678910n,
      ]);
    }
  });

test("a samsa.types header that was written for another topic is ignored", async () => {
  assert.deepEqual(typeTexts(await received(change, plainConverter, "results")), [undefined, undefined]);
});

test("transforms move a field's type with the field, and replace the type if they change the value", async () => {
  const steps = [{ type: "unwrap" }, { type: "ReplaceField", exclude: "tax", renames: "price:cost" }];
  const decimal = "decimal(10,2) as text";
  const expectations = [
    [[], `struct<id int64,cost ${decimal}>`],
    [[{ type: "Cast", spec: "cost:float64" }], "struct<id int64,cost float64>"],
    [[{ type: "Cast", spec: "cost:string" }], "struct<id int64,cost string>"],
    [[{ type: "MaskField", fields: "cost", replacement: "*" }], "struct<id int64,cost string>"],
    [[{ type: "TimestampConverter", field: "id", "target.type": "Date" }], `struct<id date,cost ${decimal}>`],
    [
      [
        { type: "HoistField", field: "a" },
        { type: "Flatten", delimiter: "_" },
      ],
      `struct<a_id int64,a_cost ${decimal}>`,
    ],
    [[{ type: "ExtractField", field: "cost" }], decimal],
  ] as const;
  for (const record of [change, await received(change, plainConverter)]) {
    for (const [more, type] of expectations) assert.equal(typeTexts(transformed(record, ...steps, ...more))[1], type);
    const keyed = transformed(record, ...steps, { type: "ValueToKey", fields: "cost" });
    assert.equal(typeTexts(keyed)[0], `struct<cost ${decimal}>`);
  }
});

test("a sink takes column types from source.columns if a record has neither a samsa.types header nor a schema", () => {
  const value = { after: { id: 1, price: "12.30" }, source: { columns: "bigint|numeric(10,2)" }, op: "c" };
  const record = { ...change, key: { value: { id: 1 } }, value: { value } };
  assert.deepEqual(typeTexts(record), ["struct<id int64>", "struct<id int64,price decimal(10,2) as text>"]);
  assert.equal(sinkRecordTypesOf(record).value, sinkRecordTypesOf(structuredClone(record)).value);
});

test("a sink gets the types of the columns in an outbox's envelope, whether the source or the sink expands the payload", async () => {
  const fields = [...columns, { type: "string", field: "payload" }] as const;
  const event: ConnectRecord = {
    ...change,
    value: {
      schema: createEnvelopeSchema("orders", fields, { type: "struct", fields: [], field: "source" }),
      value: { before: null, after: { ...row, payload: '{"a":1}' }, source: {}, op: "c" },
    },
  };
  const outbox = {
    ...{ type: "outbox", "route.by.field": "id", "table.field.event.key": "id", "table.expand.json.payload": "true" },
    "table.fields.additional.placement": "price:envelope,tax:envelope",
  };
  for (const record of [
    await received(transformed(event, outbox), plainConverter),
    transformed(await received(event, plainConverter), outbox),
  ])
    assert.match(String(typeTexts(record)[1]), /price decimal\(10,2\) as text,tax decimal\(30,2\) as number/);
});

test("a key converter gets a windowed key without its window, and the sink gets both as columns", async () => {
  const header = Buffer.from(JSON.stringify({ topic: "sums", key: "struct<CITY string>", window: "time" }));
  const bytes = Buffer.concat([Buffer.from('"Oslo"'), Buffer.from("00000000000003e8", "hex")]);
  const reader = new DeclaredTypesReader();
  const read = await reader.readKey(json(false), "sums", bytes, () => header);
  const { key } = reader.apply(header, "sums", read, { value: null }, bytes);
  assert.deepEqual(key.value, { CITY: "Oslo", WINDOWSTART: 1000 });
  assert.deepEqual(key.columns?.value, key.value);
});
