/** Connect's values through the registry's formats and back, with a registry of the test. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { createDecoder } from "@samsa/values";
import type { Data, Schema, SettingDefinitions, Settings } from "../../connector/index.ts";
import { sinkRecordTypesOf } from "../../connector/values/types.ts";
import { DeclaredTypesReader, TypesHeaderCache } from "../../tasks/types-header.ts";
import { type Converter, ConverterUnavailableError } from "../converter.ts";
import { plainConverter } from "../plain-converter.ts";
import { RegistrationQueue } from "../registration-queue.ts";
import { registryConverters } from "./index.ts";

const registry = new FakeRegistry();
const warnings: string[] = [];
const world = createRealWorld({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
const queue = new RegistrationQueue();
let port = 0;
before(async () => {
  port = await registry.listen(world);
});
after(() => registry.close());

function converterNamed(name: string, more: Readonly<Record<string, unknown>> = {}, registrations = queue): Converter {
  const plugin = registryConverters.find(({ names }) => names[0] === name);
  assert.ok(plugin);
  const defaultValue = Object.entries(plugin.config).map(([setting, definition]) => [
    setting,
    typeof definition === "string" ? undefined : definition.default,
  ]);
  const config = { ...Object.fromEntries(defaultValue), "schema.registry.url": `http://127.0.0.1:${port}`, ...more };
  return plugin.create(config as Settings<SettingDefinitions>, { isKey: false, world, registrations });
}

const connect = "org.apache.kafka.connect.data.";
const row: Schema = {
  type: "struct",
  name: "shop.public.orders.Value",
  fields: [
    { field: "id", type: "int64", optional: false },
    { field: "small", type: "int16", optional: true },
    {
      field: "price",
      type: "bytes",
      name: `${connect}Decimal`,
      version: 1,
      parameters: { scale: "2" },
      optional: true,
    },
    { field: "day", type: "int32", name: `${connect}Date`, version: 1, optional: true },
    { field: "opens", type: "int32", name: `${connect}Time`, version: 1, optional: true },
    { field: "at", type: "int64", name: `${connect}Timestamp`, version: 1, optional: true },
    { field: "changed_at", type: "int64", name: "io.debezium.time.MicroTimestamp", version: 1, optional: true },
    { field: "raw", type: "bytes", optional: true },
    { field: "tags", type: "array", items: { type: "string", optional: true }, optional: true },
    { field: "_note", type: "string", optional: true, default: "none" },
  ],
};
const envelope: Schema = {
  type: "struct",
  name: "shop.public.orders.Envelope",
  fields: [
    { ...row, optional: true, field: "before" },
    { ...row, optional: true, field: "after" },
    { type: "string", field: "op" },
  ],
};
const order = {
  id: 9007199254740993n,
  small: -7,
  price: "-12345678901234567890.30",
  day: -1,
  opens: 34_200_001,
  at: 1_700_000_000_123,
  changed_at: 1_700_000_000_123_456,
  raw: Buffer.from([0, 255]),
  tags: ["a", "b"],
  _note: null,
};

for (const name of ["avro", "json-schema", "protobuf"])
  test(`the ${name} converter keeps a change event's values and logical types`, async () => {
    const converter = converterNamed(name);
    const value = { before: null, after: order, op: "c" };
    const bytes = await converter.toBytes("orders", { schema: envelope, value });
    const read = await converter.fromBytes("orders", bytes);
    assert.deepEqual(read.value, value);
    assert.deepEqual(meaningOf(read), meaningOf({ schema: envelope, value }));
    assert.equal(await converter.toBytes("orders", { schema: envelope, value: null }), null);
  });

/** The names and types of the fields of `after`, by which sinks know what a number stands for. */
function meaningOf({ schema }: Data): unknown {
  const after = schema?.fields?.find(({ field }) => field === "after");
  return [schema?.name, after?.name, after?.fields?.map(({ field, type, name }) => [field, type, name])];
}

test("the Protobuf converter writes a null list or map as empty, and logs this once for each field", async () => {
  const converter = converterNamed("protobuf");
  const schema = struct({
    tags: { type: "array", items: { type: "string" }, optional: true },
    sizes: { type: "map", keys: { type: "string" }, values: { type: "int32", optional: true }, optional: true },
    note: { type: "string", optional: true },
  });
  const through = async (value: object) =>
    (await converter.fromBytes("nulls", await converter.toBytes("nulls", { schema, value }))).value;
  warnings.length = 0;
  const kept = { tags: [], sizes: { a: 0 }, note: null };
  assert.deepEqual([await through(kept), warnings.length], [kept, 0]);
  for (const note of ["a", "b"])
    assert.deepEqual(await through({ tags: null, sizes: null, note }), { tags: [], sizes: {}, note });
  assert.match(warnings.join("\n"), /^The field tags of nulls is null[^\n]*\nThe field sizes of nulls is null[^\n]*$/);
  await converter.toBytes("deleted", {
    schema: struct({ before: schema }),
    value: { before: { ...kept, tags: null } },
  });
  assert.match(String(warnings.at(-1)), /^The field before\.tags of deleted is null/);
});

test("the registry converter replaces null with the field's default only if configured to", async () => {
  const schema: Schema = {
    type: "struct",
    fields: [{ type: "string", field: "note", optional: true, default: "none" }],
  };
  for (const [keepsNull, note] of [
    [true, null],
    [false, "none"],
  ] as const) {
    const converter = converterNamed("avro", { "ignore.default.for.nullables": keepsNull });
    const bytes = await converter.toBytes("notes", { schema, value: { note: null } });
    assert.deepEqual((await converter.fromBytes("notes", bytes)).value, { note });
  }
});

test("the registry converter infers one evolving schema for schemaless values, also after a restart", async () => {
  const bytes: (Buffer | null)[] = [];
  const values = [
    { id: 1, price: 8, note: null },
    { id: 2, price: 8.5, place: { city: "Turin" } },
    { id: 3, note: "a" },
    { id: 4, price: 9, place: null },
  ];
  for (const value of values) {
    // Each converter begins with what the registry has.
    const converter = converterNamed("avro");
    bytes.push(await converter.toBytes("grown", { value }), await converter.toBytes("grown", { value: { id: 0 } }));
  }
  const versions = registry.versions.filter(({ subject }) => subject === "grown-value");
  assert.equal(versions.length, 3);
  const read = await Promise.all(bytes.map(async (each) => (await converterNamed("avro").fromBytes("", each)).value));
  assert.partialDeepStrictEqual(read, [{ id: 1, price: 8 }, { id: 0 }, { price: 8.5, place: { city: "Turin" } }]);
  assert.deepEqual(read[6], { id: 4, price: 9, place: null, note: null });
});

test("a JSON Schema inferred from schemaless values can gain fields later", async () => {
  await converterNamed("json-schema").toBytes("closed", { value: { place: { city: "Turin" } } });
  const [{ schema = "" } = {}] = registry.versions.filter(({ subject }) => subject === "closed-value");
  assert.equal(schema.match(/"additionalProperties":false/g)?.length, 2);
});

test("the registry converter uses an already registered schema for schemaless values", async () => {
  const fields = [
    { name: "size", type: { type: "enum", name: "Size", symbols: ["S", "M"] } },
    { name: "price", type: { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 } },
  ];
  registry.add("shirts-value", JSON.stringify({ type: "record", name: "Shirt", namespace: "shop", fields }));
  const converter = converterNamed("avro");
  const bytes = await converter.toBytes("shirts", { value: { size: "M", price: 12.3 } });
  const { value, schema } = await converter.fromBytes("shirts", bytes);
  assert.deepEqual(value, { size: "M", price: "12.30" });
  assert.equal(schema?.name, "shop.Shirt");
  await assert.rejects(async () => converter.toBytes("shirts", { value: { size: "XL", price: 1 } }), /size is "XL"/);
});

test("an unreachable schema registry is a retriable error, and a rejected schema is not", async () => {
  const converter = converterNamed("avro");
  registry.intercept = () => [401, { error_code: 401, message: "Unauthorized" }];
  const value = { schema: { type: "struct", fields: [{ type: "string", field: "a" }] } as const, value: { a: "b" } };
  await assert.rejects(async () => converter.toBytes("down", value), ConverterUnavailableError);
  registry.intercept = () => [409, { error_code: 409, message: "Schema being registered is incompatible" }];
  await assert.rejects(async () => converter.toBytes("down", value), /incompatible/);
  registry.intercept = () => undefined;
  assert.ok(await converter.toBytes("down", value));
});

const struct = (fields: Readonly<Record<string, Schema>>): Schema => ({
  type: "struct",
  fields: Object.entries(fields).map(([field, schema]) => ({ ...schema, field })),
});
const decimal: Schema = { type: "bytes", name: `${connect}Decimal`, parameters: { scale: "12" } };

for (const [name, settings] of [
  ["avro"],
  ["protobuf"],
  ["json-schema"],
  ["json-schema", { "decimal.format": "NUMERIC" }],
] as const)
  test(`the ${name} converter${settings ? " with numbers" : ""} round-trips values exactly, or names the field that it cannot write`, async () => {
    const converter = converterNamed(name, settings);
    const topic = `exact-${name}-${settings === undefined}`;
    const schema = struct({
      amounts: { type: "array", items: decimal },
      ratio: { type: "float" },
      size: { type: "double" },
    });
    const value = { amounts: ["1234567890.123456789012", "-0.500000000000"], ratio: 12.3, size: 1e20 };
    const through = async (data: Data, to = topic) =>
      (await converter.fromBytes(to, await converter.toBytes(to, data))).value;
    assert.deepEqual(await through({ schema, value }), value);
    await assert.rejects(through({ schema, value: { ...value, amounts: ["1", "NaN"] } }), /amounts\[1\]: "NaN" is not/);
    await assert.rejects(
      through({ schema, value: { ...value, size: 2n ** 53n + 1n } }),
      /size: 9007199254740993 does not/,
    );
    const own = { at: new Date(1_700_000_000_123), tags: new Map([["a", "b"]]) };
    assert.deepEqual(await through({ value: own }, `${topic}-own`), { at: 1_700_000_000_123, tags: { a: "b" } });
  });

test("in the registry converter, a union field does not change how other fields are converted", async () => {
  const fields = [
    { name: "choice", type: ["int", "string"] },
    { name: "price", type: { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 } },
  ];
  const id = registry.add("unions-value", JSON.stringify({ type: "record", name: "Offer", fields }));
  const bytes = Buffer.from([0, 0, 0, 0, id, 0, 14, 4, 0x04, 0xce]);
  const read = await converterNamed("avro").fromBytes("unions", bytes);
  assert.deepEqual(read.value, { choice: 7, price: "12.30" });
  assert.deepEqual(createDecoder(read.logical!)(read.value), [[0, 7], 1230n]);
});

for (const name of ["avro", "protobuf", "json-schema"])
  test(`${name}: the types header restores a string's logical type and the scale of decimals in a map`, async () => {
    const [converter, topic] = [converterNamed(name), `typed-${name}`];
    const logical = { kind: "decimal", precision: 10, scale: 2, encoding: "text" } as const;
    const schema = struct({ "net price": { type: "string", logical }, taxes: { type: "map", values: decimal } });
    const value = { schema, value: { "net price": "12.30", taxes: { vat: "0.000000000001" } } };
    const converters = { key: converter, value: converter, header: converter };
    const header = new TypesHeaderCache({ converters, own: {} }).of({ topic, key: { value: null }, value });
    const read = await converter.fromBytes(topic, await converter.toBytes(topic, value));
    const typed = new DeclaredTypesReader().apply(header?.value, topic, { value: null }, read);
    assert.deepEqual(createDecoder(sinkRecordTypesOf(typed).value!)(typed.value.value), [
      1230n,
      new Map([["vat", 1n]]),
    ]);
  });

for (const name of ["avro", "json-schema", "protobuf"])
  test(`${name}: a sink gets the type of a list of Debezium's dates`, async () => {
    const converter = converterNamed(name);
    const items: Schema = { type: "int32", name: "io.debezium.time.Date", optional: true };
    const schema: Schema = { type: "struct", name: "Stay", fields: [{ field: "days", type: "array", items }] };
    const [topic, key, value] = [`stays-${name}`, { value: null }, { schema, value: { days: [19_723] } }];
    const converters = { key: converter, value: converter, header: converter };
    const header = new TypesHeaderCache({ converters, own: {} }).of({ topic, key, value });
    const read = await converter.fromBytes(topic, await converter.toBytes(topic, value));
    const typed = new DeclaredTypesReader().apply(header?.value, topic, key, read);
    assert.deepEqual(sinkRecordTypesOf(typed), sinkRecordTypesOf({ key, value }));
    assert.equal(header !== undefined, name === "protobuf");
  });

test("the registry converter reports dropping a property unknown to the JSON Schema, or microseconds of Protobuf timestamps", async () => {
  const lossOf = async (name: string, id: number, data: Buffer | number[]) =>
    (await converterNamed(name).fromBytes("lossy", Buffer.from([0, 0, 0, 0, id, ...data]))).loss;
  const items = { type: "object", properties: { id: { type: "integer" } } };
  const schema = { type: "object", properties: { lines: { type: "array", items } } };
  const open = registry.add("open-value", JSON.stringify(schema), { schemaType: "JSON" });
  assert.equal(await lossOf("json-schema", open, Buffer.from('{"lines":[{"id":1}]}')), undefined);
  assert.match(String(await lossOf("json-schema", open, Buffer.from('{"lines":[{"id":1,"note":"a"}]}'))), /lines.note/);
  const text =
    'syntax="proto3"; import "google/protobuf/timestamp.proto"; message M { google.protobuf.Timestamp at = 1; }';
  const timed = registry.add("timed-value", text, { schemaType: "PROTOBUF" });
  assert.equal(await lossOf("protobuf", timed, [0, 10, 4, 16, 0xc0, 0x84, 0x3d]), undefined);
  assert.match(String(await lossOf("protobuf", timed, [0, 10, 2, 16, 1])), /digits of at below/);
});

test("invalid UTF-8 in a string of Avro or proto2 is reported, and a valid U+FFFD is not", async () => {
  const avro = registry.add("latin-value", '"string"');
  const raw = registry.add("raw-value", '"bytes"');
  const text = 'syntax="proto2"; message M { optional string s = 1; }';
  const proto2 = registry.add("proto2-value", text, { schemaType: "PROTOBUF" });
  const lossOf = async (name: string, id: number, data: number[]) =>
    (await converterNamed(name).fromBytes("latin", Buffer.from([0, 0, 0, 0, id, ...data]))).loss;
  assert.match(String(await lossOf("avro", avro, [2, 0xe9])), /not valid UTF-8/);
  assert.equal(await lossOf("avro", raw, [0xe9]), undefined);
  assert.equal(await lossOf("avro", avro, [6, 0xef, 0xbf, 0xbd]), undefined);
  assert.match(String(await lossOf("protobuf", proto2, [0, 10, 1, 0xe9])), /not valid UTF-8/);
  assert.equal(await lossOf("protobuf", proto2, [0, 10, 3, 0xef, 0xbf, 0xbd]), undefined);
});

const readWithId = async (name: string, id: number, data: readonly number[]): Promise<Data> =>
  converterNamed(name).fromBytes("foreign", Buffer.from([0, 0, 0, 0, id, ...data]));

test("the Avro converter reads decimals in the branches of a union with their scale", async () => {
  const price = { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 };
  const recordOf = (name: string, type: unknown) => ({ type: "record", name, fields: [{ name: "total", type }] });
  const bytes = [4, 4, 206];
  const cases = [
    [["null", "string", price], [4, ...bytes], "12.30"],
    [["null", "string", price], [2, 2, 65], "A"],
    [["string", recordOf("Card", price)], [2, ...bytes], { total: "12.30" }],
    [["string", { type: "array", items: price }], [2, 2, ...bytes, 0], ["12.30"]],
    [[recordOf("Cash", "int"), recordOf("Card", price)], [2, ...bytes], { Card: { total: "12.30" } }],
  ] as const;
  for (const [at, [union, data, total]] of cases.entries()) {
    const id = registry.add(`union-${at}-value`, JSON.stringify(recordOf("Order", union)));
    assert.deepEqual((await readWithId("avro", id, data)).value, { total });
  }
});

test("the Avro converter reports decimals that it leaves as bytes because they are in a recursive record", async () => {
  const price = { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 };
  const fields = [
    { name: "price", type: price },
    { name: "parts", type: ["string", { type: "array", items: "Part" }] },
  ];
  const id = registry.add("parts-value", JSON.stringify({ type: "record", name: "Part", fields }));
  assert.equal((await readWithId("avro", id, [2, 1, 2, 0])).loss, undefined);
  assert.match(String((await readWithId("avro", id, [2, 1, 2, 2, 2, 1, 2, 0, 0])).loss), /decimals within parts/);
});

test("the Protobuf converter keeps field numbers when it extends a schema for schemaless values, and does not extend a recursive schema", async () => {
  const written = async (topic: string, fields: string, value: object) => {
    registry.add(`${topic}-value`, `syntax="proto3"; message M { ${fields} }`, { schemaType: "PROTOBUF" });
    return (await converterNamed("protobuf").toBytes(topic, { value }))?.subarray(6);
  };
  const swapped = "int32 a = 2; int32 b = 1;";
  assert.deepEqual(await written("ordered", "int32 a = 1;", { c: 3, a: 7 }), Buffer.of(8, 7, 16, 3));
  assert.deepEqual(await written("fitting", swapped, { a: 7 }), Buffer.of(16, 7));
  assert.deepEqual(await written("swapped", swapped, { a: 7, c: 3 }), Buffer.of(16, 7, 24, 3));
  await assert.rejects(written("recursive", "int32 a = 1; int32 b = 2; M next = 3;", { b: 7 }), /other numbers/);
});

test("a schemaless value that the registry converter refuses does not change the schema of later values", async () => {
  const converter = converterNamed("avro");
  await assert.rejects(async () => converter.toBytes("refused", { value: { "a b": 1, a_b: 2 } }), /exists already/);
  assert.ok(await converter.toBytes("refused", { value: { id: 1 } }));
});

test("the registry converter refuses a Date or bytes in place of a struct", async () => {
  for (const other of [new Date(5), Buffer.of(1)]) {
    const value = { items: [other, { id: 1 }] };
    await assert.rejects(async () => converterNamed("avro").toBytes("mixed", { value }), /is not an object/);
  }
});

const structOfIntegers = (names: string): Schema => ({
  type: "struct",
  fields: [...names].map((field) => ({ field, type: "int32", optional: true })),
});
const newestSchemaOf = (topic: string): string =>
  registry.versions.findLast(({ subject }) => subject === `${topic}-value`)?.schema ?? "";

test("Protobuf fields keep their numbers when columns are dropped, and new columns get unused numbers", async () => {
  const numbersOf = async (names: string) => {
    const items = structOfIntegers(names);
    const schema: Schema = { type: "struct", fields: [{ field: "rows", type: "array", items }] };
    const bytes = await converterNamed("protobuf").toBytes("altered", { schema, value: { rows: [] } });
    const text = registry.versions.find(({ id }) => id === bytes?.readInt32BE(1))?.schema ?? "";
    return Array.from(text.matchAll(/int32 (\w) = (\d)/g), ([, name, number]) => `${name}${number}`).join(" ");
  };
  assert.equal(await numbersOf("abc"), "a1 b2 c3");
  assert.equal(await numbersOf("ac"), "a1 c3");
  assert.equal(await numbersOf("a"), "a1");
  assert.equal(await numbersOf("da"), "d4 a1");
  assert.equal(await numbersOf("abc"), "a1 b2 c3");
});

test("the Protobuf converter writes a record with its registered schema version, even if a later version has other field numbers", async () => {
  for (const names of ["xyz", "xz"]) {
    await converterNamed("protobuf").toBytes(names, { schema: structOfIntegers(names), value: {} });
    registry.add("shifted-value", newestSchemaOf(names), { schemaType: "PROTOBUF" });
  }
  const converter = converterNamed("protobuf", { "auto.register.schemas": false });
  for (const names of ["xyz", "xz"])
    assert.ok(await converter.toBytes("shifted", { schema: structOfIntegers(names), value: {} }));
});

test("a restarted registry converter writes the same bytes for schemaless values whose field names it must sanitize", async () => {
  for (const name of ["avro", "protobuf"]) {
    const written = () => converterNamed(name).toBytes(`${name}-names`, { value: { "a-b": { "@c": 1 }, d: 2 } });
    const [first, second] = [await written(), await written()];
    assert.deepEqual(second?.subarray(5), first?.subarray(5));
  }
});

test("the registry converter serializes an object in a schemaless value by its toJSON method", async () => {
  for (const name of ["avro", "json-schema", "protobuf"]) {
    const converter = converterNamed(name);
    const bytes = await converter.toBytes(`${name}-links`, { value: { links: [new URL("http://shop.example/")] } });
    assert.deepEqual((await converter.fromBytes("", bytes)).value, { links: ["http://shop.example/"] });
  }
});

test("converters ignore a toJSON method that a schemaless object inherits, if the method returns an object", async () => {
  class User {
    readonly id = 7;
    toJSON(): unknown {
      return { id: "u7" };
    }
  }
  const value = { by: new User(), own: { id: 1, secret: 2, toJSON: () => ({ id: 1 }) } };
  const converters = [plainConverter, ...["avro", "json-schema", "protobuf"].map((name) => converterNamed(name))];
  for (const [index, converter] of converters.entries()) {
    const bytes = await converter.toBytes(`authors-${index}`, { value });
    assert.deepEqual((await converter.fromBytes("", bytes)).value, { by: { id: 7 }, own: { id: 1 } });
  }
});

class Cart {
  readonly id = 7;
  *[Symbol.iterator](): Iterator<number> {
    yield 1;
  }
}

class Stock extends Map<string, number> {
  readonly label = "a";
  toJSON(): unknown {
    return Object.fromEntries(this);
  }
}

const user = {
  id: 7,
  secret: "x",
  toJSON(): unknown {
    const { secret: _, ...rest } = this;
    return rest;
  },
};

for (const [index, [title, object]] of (
  [
    ["the properties of an iterable class", new Cart()],
    ["the properties of an iterable object", { id: 7, [Symbol.iterator]: () => [1].values() }],
    ["the entries of a Map with properties and toJSON", new Stock([["id", 7]])],
    [
      "the properties of an object whose toJSON returns null",
      Object.assign(Object.create({ toJSON: () => null }), { id: 7 }),
    ],
    ["a Map that a toJSON among the properties returns", { id: 1, toJSON: () => new Map([["id", 7]]) }],
    ["the result of a toJSON that copies itself", user],
  ] as const
).entries())
  test(`converters write ${title}`, async () => {
    const converters = [plainConverter, ...["avro", "json-schema", "protobuf"].map((name) => converterNamed(name))];
    for (const [format, converter] of converters.entries()) {
      const bytes = await converter.toBytes(`objects-${index}-${format}`, { value: { object } });
      assert.deepEqual((await converter.fromBytes("", bytes)).value, { object: { id: 7 } });
    }
  });

test("converters refuse schemaless values that are not data, such as errors, promises and symbols", async () => {
  class Secret {
    readonly #id = 7;
    read(): number {
      return this.#id;
    }
  }
  const error = Object.assign(new Error("a"), { code: 7 });
  for (const object of [
    error,
    new Blob(["a"]),
    Promise.resolve(),
    /a/,
    Symbol("a"),
    [1].values(),
    new Secret(),
    [() => 1],
  ])
    for (const converter of [plainConverter, converterNamed("avro")])
      await assert.rejects(async () => converter.toBytes("refused", { value: { object } }), /cannot be written/);
});

test("converters write Sets and Float32Arrays as lists, and use toJSON for objects with private fields", async () => {
  class Order {
    readonly id = 7;
    readonly #total = 5;
    toJSON(): unknown {
      return { id: this.id, total: this.#total };
    }
  }
  const value = { tags: new Set(["a"]), vector: Float32Array.of(1.5), order: new Order(), method: () => 1 };
  for (const converter of [plainConverter, converterNamed("avro")]) {
    const read = await converter.fromBytes("", await converter.toBytes("plain-forms", { value }));
    assert.deepEqual(read.value, { tags: ["a"], vector: [1.5], order: { id: 7, total: 5 } });
  }
});

test("converters write an ArrayBuffer in a schemaless value as bytes", async () => {
  const [value, avro] = [{ body: Uint8Array.of(255).buffer }, converterNamed("avro")];
  assert.equal(String(plainConverter.toBytes("", { value })), '{"body":"/w=="}');
  assert.deepEqual((await avro.fromBytes("", await avro.toBytes("bodies", { value }))).value, { body: Buffer.of(255) });
});

test("the registry converter refuses a Map whose keys are objects, or collide when converted to strings", async () => {
  const schema: Schema = { type: "map", keys: { type: "string" }, values: { type: "int32" } };
  for (const keys of [[{ id: 1 }], [1, "1"]])
    for (const data of [{}, { schema }]) {
      const value = new Map(keys.map((key, index) => [key, index]));
      await assert.rejects(async () => converterNamed("avro").toBytes("counts", { ...data, value }), /distinct text/);
    }
});

test("an Avro schema that is extended for schemaless values keeps its logical types", async () => {
  const names = ["timestamp-micros", "timestamp-nanos", "local-timestamp-millis", "time-micros", "uuid"];
  const fields = names.map((logicalType, index) => ({
    name: `f${index}`,
    type: ["null", { type: logicalType === "uuid" ? "string" : "long", logicalType }],
    default: null,
  }));
  registry.add("logical-value", JSON.stringify({ type: "record", name: "R", fields }));
  await converterNamed("avro").toBytes("logical", { value: { f0: 5, added: 1 } });
  assert.deepEqual(JSON.parse(newestSchemaOf("logical")).fields.slice(0, -1), fields);
});

test("the Avro and Protobuf converters write the fields a-b and a_b as a_b, and refuse a value that has both", async () => {
  for (const name of ["avro", "protobuf"]) {
    const converter = converterNamed(name);
    const written = async (...rows: object[]) =>
      (await converter.fromBytes("", await converter.toBytes(`${name}-spellings`, { value: { rows } }))).value;
    assert.deepEqual(await written({ a_b: 1 }, { "a-b": 2 }), { rows: [{ a_b: 1 }, { a_b: 2 }] });
    assert.deepEqual(await written({ a_b: 3 }), { rows: [{ a_b: 3 }] });
    await assert.rejects(written({ a_b: 1, "a-b": 2 }), /exists already|duplicate name/);
  }
});

test("the Avro converter writes an object's properties, not its toJSON string, if the registered field is a record", async () => {
  class Price {
    readonly cents = 5;
    toJSON(): string {
      return "0.05";
    }
  }
  const converter = converterNamed("avro");
  await converter.toBytes("prices", { value: { price: { cents: 1 } } });
  const bytes = await converter.toBytes("prices", { value: { price: new Price() } });
  assert.deepEqual((await converter.fromBytes("", bytes)).value, { price: { cents: 5 } });
});

test("the JSON Schema converter refuses a schemaless list that mixes strings and bytes", async () => {
  const value = { parts: ["AAAA", Buffer.of(1)] };
  await assert.rejects(async () => converterNamed("json-schema").toBytes("parts-mixed", { value }), /is not bytes/);
});

test("the Protobuf converter skips reserved field numbers when it adds a field to a schema", async () => {
  const text = 'syntax="proto3"; message M { int32 a = 1; reserved 4 to 5, 2, 3, 100 to max; reserved "old"; }';
  registry.add("reserved-value", text, { schemaType: "PROTOBUF" });
  await converterNamed("protobuf").toBytes("reserved", { value: { a: 1, b: 2 } });
  assert.match(newestSchemaOf("reserved"), / b = 6;/);
});

test("the Protobuf converter reports fields that the record's schema lacks, only for the records that have them", async () => {
  const text = 'syntax="proto2"; message M { optional int32 a = 1; optional M m = 2; optional string s = 3; }';
  const id = registry.add("lacking-value", text, { schemaType: "PROTOBUF" });
  const converter = converterNamed("protobuf");
  const lossOf = async (...data: number[]) =>
    (await converter.fromBytes("lacking", Buffer.from([0, 0, 0, 0, id, 0, ...data]))).loss;
  assert.match(String(await lossOf(8, 1, 80, 5)), /fields that their schema lacks/);
  assert.equal(await lossOf(8, 1), undefined);
  assert.match(String(await lossOf(18, 2, 80, 5)), /fields that their schema lacks/);
  assert.match(String(await lossOf(80, 5, 26, 1, 0xe9)), /schema lacks.*not valid UTF-8/);
  await assert.rejects(lossOf(80, 5, 10, 0), /the field a has another type/);
  assert.equal(await lossOf(8, 1), undefined);
});

test("the JSON Schema converter reads decimals and large integers in a union exactly, and keeps the rest as it is", async () => {
  const price = { type: "string", title: `${connect}Decimal`, "connect.parameters": { scale: "2" } };
  const [text, integer] = [{ type: "string" }, { type: "integer" }];
  const card = { type: "object", properties: { price, id: integer } };
  const large = 1_790_000_000_123_457_000n;
  const cases = [
    [[price, integer], '"1234"', "-26588.24", [0, -2658824n]],
    [[price, integer], "1.790000000123457e18", large, [1, large]],
    [[{ ...price, type: "number" }, text], "12.3", 12.3, [0, 1230n]],
    [[{ ...price, type: "number" }, text], '"007"', "007", [1, "007"]],
    [[text, { type: "array", items: integer }], "[1.790000000123457e18]", [large], [1, [large]]],
    [[text, card], '{"price":"BM4=","note":null}', { price: "12.30", note: null }, [1, [1230n, null]]],
    [
      [text, { type: "object", additionalProperties: price }],
      '{"a":"BM4="}',
      { a: "12.30" },
      [1, new Map([["a", 1230n]])],
    ],
  ] as const;
  for (const [at, [oneOf, json, value, decoded]] of cases.entries()) {
    const id = registry.add(`one-of-${at}-value`, JSON.stringify({ oneOf }), { schemaType: "JSON" });
    const read = await readWithId("json-schema", id, [...Buffer.from(json)]);
    assert.deepEqual([read.value, createDecoder(read.logical!)(read.value)], [value, decoded]);
  }
});

test("the Avro converter does not declare a string as a decimal if their union has both", async () => {
  const price = { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 };
  const read = await readWithId("avro", registry.add("codes-value", JSON.stringify([price, "string"])), [2, 4, 48, 55]);
  assert.deepEqual(createDecoder(read.logical!, { kind: "string" })(read.value), "07");
});

test("the Avro converter keeps the sign of -0 in a new field of a schemaless value", async () => {
  const converter = converterNamed("avro");
  const bytes = await converter.toBytes("signed-zero", { value: { change: -0 } });
  assert.deepEqual((await converter.fromBytes("signed-zero", bytes)).value, { change: -0 });
});

test("the JSON Schema converter reports exactly the decimals that stay base64", async () => {
  const price = { type: "string", title: `${connect}Decimal`, "connect.parameters": { scale: "2" } };
  const [text, flag] = [{ type: "string" }, { type: "boolean" }];
  const object = (properties: object) => ({ type: "object", properties });
  const cases = [
    [object({ price, next: { $ref: "#/properties/v" } }), '{"next":{"price":"1234"}}', '{"price":"1234","next":{}}'],
    [{ type: "array", items: [text, price] }, '["a","1234"]', '["1234"]'],
    [{ oneOf: [price, text] }, '"1234"', '"not base64"'],
    [{ allOf: [text, price] }, '"1234"', "null"],
    [{ anyOf: [object({ price }), object({ note: text })] }, '{"price":"1234"}', '{"note":"1234"}'],
    [{ type: "object", patternProperties: { "^p": price } }, '{"p":"1234"}', '{"q":"1234"}'],
    [{ oneOf: [flag, { ...object({ price }), additionalProperties: price }] }, '{"tax":"1234"}', '{"price":"1234"}'],
    [{ type: "array", items: { type: "array", items: [price, { ...price, type: "number" }] } }, '[["1234"]]', "[[]]"],
    [{ type: "object", additionalProperties: { oneOf: [price, text] } }, '{"a":"1234"}', '{"a":"b"}'],
  ] as const;
  for (const [at, [v, lossy, whole]] of cases.entries()) {
    const id = registry.add(`base64-${at}-value`, JSON.stringify(object({ v })), { schemaType: "JSON" });
    const lossOf = async (json: string) =>
      (await readWithId("json-schema", id, [...Buffer.from(`{"v":${json}}`)])).loss;
    assert.match(String(await lossOf(lossy)), /decimals within v.*base64/, lossy);
    assert.equal(await lossOf(whole), undefined, whole);
  }
});

test("the Avro converter reads and writes the decimal keys of a map as their numbers", async () => {
  const key = { type: "bytes", logicalType: "decimal", precision: 9, scale: 0 };
  const fields = Object.entries({ key, value: "int" }).map(([name, type]) => ({ name, type }));
  const type = { type: "array", items: { type: "record", name: "Tier", "connect.internal.type": "MapEntry", fields } };
  const id = registry.add("tiers-value", JSON.stringify({ type: "record", name: "R", fields: [{ name: "m", type }] }));
  const [value, data] = [{ m: { 1234: 1 } }, [2, 4, 4, 210, 2, 0]];
  assert.deepEqual((await readWithId("avro", id, data)).value, value);
  assert.deepEqual([...((await converterNamed("avro").toBytes("tiers", { value })) ?? [])].slice(5), data);
});

test("the Protobuf converter logs once that a field has got another type under its number", async () => {
  const converter = converterNamed("protobuf");
  warnings.length = 0;
  for (const row of [{ a: 5 }, { a: 5, b: "x" }, { a: true }, { a: false }])
    await converter.toBytes("retyped", { value: { rows: [row] } });
  assert.equal(warnings.length, 1);
  assert.match(String(warnings[0]), /rows\.a of retyped-value changes from int64 to boolean/);
});

test("the JSON Schema converter reads a large integer that ends with .0 as a bigint", async () => {
  const id = registry.add("pointed-value", '{"type":"integer"}', { schemaType: "JSON" });
  const read = await readWithId("json-schema", id, [...Buffer.from("1790000000123456789.0")]);
  assert.equal(read.value, 1_790_000_000_123_456_789n);
});

test("converters keep a list of entries as a list, unless Avro marks its records as those of a map", async () => {
  const fields = ["key", "value"].map((name) => ({ name, type: "int" }));
  const avro = { type: "array", items: { type: "record", name: "io.confluent.connect.avro.MapEntry", fields } };
  const properties = { key: { type: "integer" }, value: { type: "integer" } };
  const json = { type: "array", "connect.type": "map", items: { type: "object", properties } };
  const value = [1, 2].map((each) => ({ key: 5, value: each }));
  for (const [name, schema, schemaType] of [
    ["avro", avro, "AVRO"],
    ["json-schema", json, "JSON"],
  ] as const) {
    registry.add(`pairs-${name}-value`, JSON.stringify(schema), { schemaType });
    const converter = converterNamed(name);
    assert.deepEqual((await converter.fromBytes("", await converter.toBytes(`pairs-${name}`, { value }))).value, value);
  }
});

test("the Avro converter keeps marked entries as a list if their keys are nested or the record has a union", async () => {
  const price = { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 };
  const fieldsOf = (types: object) => Object.entries(types).map(([name, type]) => ({ name, type }));
  const cases = [
    [{ type: "array", items: price }, "int", [2, 2, 4, 4, 206, 0, 2, 0], [["12.30"]]],
    [["long", "string"], "int", [4, 0, 14, 2, 2, 2, 55, 2, 0], [7, "7"]],
    ["int", ["int", "string"], [2, 14, 0, 2, 0], [7]],
  ] as const;
  for (const [index, [key, value, data, keys]] of cases.entries()) {
    const items = { type: "record", name: "E", "connect.internal.type": "MapEntry", fields: fieldsOf({ key, value }) };
    const schema = { type: "record", name: "R", fields: fieldsOf({ m: { type: "array", items } }) };
    const read = await readWithId("avro", registry.add(`marked-${index}-value`, JSON.stringify(schema)), [...data]);
    assert.deepEqual(read.value, { m: keys.map((key) => ({ key, value: 1 })) });
  }
});

test("the JSON Schema converter neither drops nor adds properties if the schema has a union", async () => {
  const price = { type: "string", title: `${connect}Decimal`, "connect.parameters": { scale: "2" } };
  const row = { type: "object", properties: { price, note: { type: "string" } }, patternProperties: { "^tax": price } };
  const properties = { id: { type: ["integer", "string"] }, rows: { type: "array", items: row } };
  const id = registry.add("open-union-value", JSON.stringify({ type: "object", properties }), { schemaType: "JSON" });
  const read = (value: object) => readWithId("json-schema", id, [...Buffer.from(JSON.stringify(value))]);
  const { value, loss } = await read({ more: 1, rows: [{ price: "BM4=", other: "1234" }] });
  assert.deepEqual([value, loss], [{ more: 1, rows: [{ price: "12.30", other: "1234" }] }, undefined]);
  assert.match(String((await read({ rows: [{ tax: "1234" }] })).loss), /decimals within rows/);
});

test("the JSON Schema converter neither drops nor adds properties if a part of the schema has no type keyword", async () => {
  for (const [index, size] of [{ $ref: "#/properties/note" }, { enum: ["S"] }].entries()) {
    const schema = JSON.stringify({ type: "object", properties: { size, note: { type: "string" } } });
    const id = registry.add(`typeless-${index}-value`, schema, { schemaType: "JSON" });
    const { value, loss } = await readWithId("json-schema", id, [...Buffer.from('{"size":"S","more":1}')]);
    assert.deepEqual([value, loss], [{ size: "S", more: 1 }, undefined]);
  }
});

test("the Protobuf converter names fields in camel case at all levels only if the schema is recursive", async () => {
  const cases = [
    ["M next_card = 2;", { cardNumber: 7, nextCard: { cardNumber: 8 } }],
    ["N next_card = 2;", { card_number: 7, next_card: { card_number: 8 } }],
    ["N next_card = 2; google.protobuf.Struct tags = 3;", { cardNumber: 7, nextCard: { cardNumber: 8 }, tags: null }],
  ] as const;
  for (const [index, [fields, value]] of cases.entries()) {
    const schema = `syntax = "proto3"; import "google/protobuf/struct.proto";
      message M { int32 card_number = 1; ${fields} } message N { int32 card_number = 1; }`;
    const id = registry.add(`names-${index}-value`, schema, { schemaType: "PROTOBUF" });
    assert.deepEqual((await readWithId("protobuf", id, [0, 8, 7, 18, 2, 8, 8])).value, value);
  }
});

test("the Protobuf converter keeps the declared field names in the parts of a schema that are too large for a type", async () => {
  const messageOf = (name: string, type: string, count: number) =>
    `message ${name} { ${Array.from({ length: count }, (_, at) => `repeated ${type} card_n${at} = ${at + 1};`).join(" ")} }`;
  const schema = `syntax = "proto3"; ${messageOf("A", "B", 3)} ${messageOf("B", "C", 45)} ${messageOf("C", "int32", 45)}`;
  const id = registry.add("large-names-value", schema, { schemaType: "PROTOBUF" });
  const text = JSON.stringify((await readWithId("protobuf", id, [0, 26, 4, 10, 2, 8, 7])).value);
  assert.match(text, /"card_n2":\[\{"card_n0":\[\{"card_n0":\[7\]/);
  assert.doesNotMatch(text, /cardN/);
});

test("the JSON Schema converter neither drops nor adds properties if the branches of a union have the same type", async () => {
  const size = { anyOf: ["S", "M"].map((name) => ({ type: "string", const: name })) };
  const schema = JSON.stringify({ type: "object", properties: { size, note: { type: "string" } } });
  const id = registry.add("like-branches-value", schema, { schemaType: "JSON" });
  const { value, loss } = await readWithId("json-schema", id, [...Buffer.from('{"size":"S","more":1}')]);
  assert.deepEqual([value, loss], [{ size: "S", more: 1 }, undefined]);
});

test("the Avro converter reports a loss in a union only for the branch that has the value", async () => {
  const price = { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 };
  const cases = [
    [[price, { type: "array", items: ["int", "string"] }], [0, 4, 4, 206], "12.30"],
    [[price, { type: "map", values: "R" }], [0, 4, 4, 206], "12.30"],
    [[price, "R"], [0, 4, 4, 206], "12.30"],
    [[{ type: "array", items: price }, "R"], [0, 2, 4, 4, 206, 0], ["12.30"]],
    [[price, "R"], [2, 0, 4, 4, 206], undefined],
  ] as const;
  for (const [index, [type, data, total]] of cases.entries()) {
    const schema = JSON.stringify({ type: "record", name: "R", fields: [{ name: "total", type }] });
    const { value, loss } = await readWithId("avro", registry.add(`branch-${index}-value`, schema), data);
    if (total === undefined) assert.match(String(loss), /decimals within total/);
    else assert.deepEqual([value, loss], [{ total }, undefined]);
  }
});

test("the JSON Schema converter keeps the digits of a number that a double holds but prints differently", async () => {
  const id = registry.add("printed-value", '{"type":"array","items":{"type":"number"}}', { schemaType: "JSON" });
  const text = "[1790000000123456768,1790000000123456768.0,1790000000123456800,0.10000000000000001]";
  const read = await readWithId("json-schema", id, [...Buffer.from(text)]);
  assert.equal(String(plainConverter.toBytes("", read)), text.replace("0.10000000000000001", "0.1"));
});

test("the JSON Schema converter keeps the Connect schema of a record with a free-form object, and that object's content", async () => {
  const price = { type: "number", title: `${connect}Decimal`, "connect.parameters": { scale: "2" } };
  const free = { type: "object" };
  for (const [index, tags] of [free, { type: ["object", "null"] }, { oneOf: [{ type: "null" }, free] }].entries()) {
    const schema = JSON.stringify({ type: "object", properties: { price, note: { type: "string" }, tags } });
    const id = registry.add(`free-${index}-value`, schema, { schemaType: "JSON" });
    const read = await readWithId("json-schema", id, [...Buffer.from('{"price":12.3,"tags":{"a":[1,{"b":"c"}]}}')]);
    assert.equal(String(plainConverter.toBytes("", read)), '{"price":12.30,"note":null,"tags":{"a":[1,{"b":"c"}]}}');
    assert.equal(read.loss, undefined);
  }
});

test("the Protobuf converter keeps a time as its message, with all digits, if the schema is recursive", async () => {
  const schema = `syntax = "proto3"; import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto";
    message M { google.protobuf.Timestamp at = 1; google.protobuf.Struct tags = 2; }`;
  const id = registry.add("recursive-times-value", schema, { schemaType: "PROTOBUF" });
  const { value, loss } = await readWithId("protobuf", id, [0, 10, 4, 8, 7, 16, 5]);
  assert.deepEqual([value, loss], [{ at: { seconds: 7, nanos: 5 }, tags: null }, undefined]);
});

test("the Protobuf converter writes and reads the time 24:00:00, and refuses later ones", async () => {
  const converter = converterNamed("protobuf");
  const schema: Schema = { type: "struct", fields: [{ field: "closes", type: "int32", name: `${connect}Time` }] };
  const write = async (closes: number) => converter.toBytes("hours", { schema, value: { closes } });
  const bytes = await write(86_400_000);
  assert.deepEqual((await converter.fromBytes("hours", bytes)).value, { closes: 86_400_000 });
  await assert.rejects(write(86_400_001), /outside the range/);
  const id = bytes?.readInt32BE(1) ?? 0;
  assert.deepEqual((await readWithId("protobuf", id, [0, 10, 2, 8, 24])).value, { closes: 86_400_000 });
  await assert.rejects(readWithId("protobuf", id, [0, 10, 4, 8, 24, 16, 1]), /outside the range/);
});

test("a Protobuf decimal without a scale keeps its fractions when a record extends the schema", async () => {
  const schema =
    'syntax = "proto3"; import "confluent/type/decimal.proto"; message M { confluent.type.Decimal price = 1; }';
  registry.add("unscaled-value", schema, { schemaType: "PROTOBUF" });
  const converter = converterNamed("protobuf");
  const bytes = await converter.toBytes("unscaled", { value: { price: 12.3, note: "new" } });
  assert.deepEqual((await converter.fromBytes("unscaled", bytes)).value, { price: "12.3", note: "new" });
});

function schemaOfEntries(key: unknown): string {
  const fields = [
    { name: "key", type: key },
    { name: "value", type: "int" },
  ];
  const items = { type: "record", name: "Entry", fields, "connect.internal.type": "MapEntry" };
  return JSON.stringify({ type: "record", name: "R", fields: [{ name: "counts", type: { type: "array", items } }] });
}

test("the Avro converter reports a map's null key, which becomes text", async () => {
  const id = registry.add("null-keys-value", schemaOfEntries(["null", "string"]));
  const named = [2, 8, ...Buffer.from("null"), 4];
  assert.equal((await readWithId("avro", id, [2, ...named, 0])).loss, undefined);
  assert.match(String((await readWithId("avro", id, [4, 0, 2, ...named, 0])).loss), /null key of counts/);
});

test("the Avro converter refuses properties that are the same key of a map of numbers", async () => {
  registry.add("number-keys-value", schemaOfEntries("int"));
  const write = async (counts: object) => converterNamed("avro").toBytes("number-keys", { value: { counts } });
  assert.ok(await write({ 1: 2, "02": 3 }));
  await assert.rejects(write({ 1: 2, "01": 3 }), /counts: .* has two properties that are the same key/);
});

test("Protobuf converters of one worker give a field the same number if they register at the same time", async () => {
  const write = (names: string) =>
    converterNamed("protobuf").toBytes("shared", { schema: structOfIntegers(names), value: {} });
  await Promise.all(["ab", "ba", "ac"].map(write));
  const versions = registry.versions.filter(({ subject }) => subject === "shared-value");
  const fields = new Set(versions.flatMap(({ schema }) => schema.match(/\w = \d/g) ?? []));
  assert.deepEqual([...fields], ["a = 1", "b = 2", "c = 3"]);
});

test("the Protobuf converter warns if a version of another worker gives its field numbers to other fields", async () => {
  const write = (names: string) => {
    const other = new RegistrationQueue();
    return converterNamed("protobuf", {}, other).toBytes("raced", { schema: structOfIntegers(names), value: {} });
  };
  await Promise.all(["ab", "ba"].map(write));
  assert.match(warnings.join(), /raced-value .* at the same time/);
});

test("a field whose name has only digits is written with its registered schema after a restart", async () => {
  for (const format of ["avro", "protobuf"]) {
    const write = () => converterNamed(format).toBytes(`years-${format}`, { value: { id: 1, 2024: 2 } });
    assert.deepEqual(await write(), await write());
  }
});
