/** Values with schemas: how they are serialized and deserialized, and which requests the registry gets. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { KafkaError, nullable, type ValueType } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { Registry, RegistryError, type RegistryOptions } from "./index.ts";
import { FakeRegistry } from "./testing/fake-registry.ts";

const world = createRealWorld({ logger: silentLogger });

async function start(context: TestContext, options: Partial<RegistryOptions> = {}) {
  const server = new FakeRegistry();
  const port = await server.listen(world);
  context.after(() => server.close());
  const registry = new Registry({ url: `http://127.0.0.1:${port}`, logger: silentLogger, ...options });
  return { server, registry, port };
}

/** Deserializes a value like a consumer. */
async function read<T>(
  type: ValueType<T>,
  written: string | Uint8Array,
  origin?: Parameters<ValueType<T>["decode"]>[1],
) {
  const bytes = Buffer.from(written as Uint8Array);
  await type.prepare?.(bytes, origin);
  return type.decode(bytes, origin);
}

const order = { type: "record", name: "Order", namespace: "shop", fields: [{ name: "id", type: "long" }] };
const noted = {
  ...order,
  fields: [...order.fields, { name: "note", type: ["null", "string"], default: null }],
};

test("Avro values are serialized to the same bytes as by Confluent's clients, and are read back", async (context) => {
  const { server, registry } = await start(context);
  server.add("other", "{}", { id: 1 });
  const type = await registry.avro<{ id: number | bigint; note: string | null }>("orders-value", noted);
  const written = type.encode({ id: 7, note: "new" });
  assert.equal(Buffer.from(written as Uint8Array).toString("hex"), "00000000020e02066e6577");
  assert.deepEqual({ ...(await read(type, written)) }, { id: 7, note: "new" });
  const large = type.encode({ id: 9007199254740993n, note: null });
  assert.equal(Buffer.from(large as Uint8Array).toString("hex"), "0000000002828080808080802000");
  assert.deepEqual({ ...(await read(type, large)) }, { id: 9007199254740993n, note: null });
  assert.deepEqual({ ...(await read(type, written)) }, { id: 7, note: "new" }, "numbers that fit stay numbers");
  const wrong: readonly (readonly [object, RegExp])[] = [
    [{ id: "7", note: null }, /^Error: id is "7"; the schema has long there/],
    [{ id: 2 ** 53, note: null }, /^Error: id is 9007199254740992, which may be rounded \(a bigint is exact/],
    [{ id: 7, note: { string: "new" } }, /^Error: note is an object; the schema has null or string there/],
  ];
  for (const [value, message] of wrong) assert.throws(() => type.encode(value as never), message);
});

test("values of an older schema are resolved to the reader schema, and each schema is fetched once", async (context) => {
  const { server, registry, port } = await start(context);
  const old = await registry.avro<{ id: number }>("elsewhere", order);
  const type = await new Registry({ url: `http://127.0.0.1:${port}` }).avro("orders-value", noted);
  server.requests.length = 0;
  const bytes = old.encode({ id: 7 });
  const values = await Promise.all([read(type, bytes), read(type, bytes), read(type, bytes)]);
  assert.deepEqual(
    values.map((value) => ({ ...(value as object) })),
    Array(3).fill({ id: 7, note: null }),
  );
  assert.deepEqual(
    server.requests.map(({ path }) => path),
    ["/schemas/ids/1"],
  );
  assert.equal(type.prepare?.(Buffer.from(bytes as Uint8Array)), undefined, "nothing is awaited from now on");
});

test("the registry client reads values of all versions of a subject without waiting for a request", async (context) => {
  const { server, registry } = await start(context);
  server.add("orders-value", JSON.stringify(order));
  const old = Buffer.from("00000000010e", "hex");
  const type = await registry.avro("orders-value", noted);
  assert.deepEqual({ ...(type.decode(old) as object) }, { id: 7, note: null });
});

test("registry.value() decodes each value by the schema that its id refers to", async (context) => {
  const { registry } = await start(context);
  const sale =
    'syntax = "proto3"; package shop; message Sale { int64 cents = 1; } message Refund { message Reason { int32 code = 1; } }';
  const any = registry.value();
  const avro = await registry.avro("a", noted);
  const json = await registry.json("b", { type: "object", properties: { page: { type: "string" } } });
  const reason = await registry.protobuf("c", sale, { message: "shop.Refund.Reason" });
  assert.deepEqual({ ...((await read(any, avro.encode({ id: 1, note: "x" }))) as object) }, { id: 1, note: "x" });
  assert.deepEqual(await read(any, json.encode({ page: "home", more: 9007199254740993n })), {
    page: "home",
    more: 9007199254740993n,
  });
  const written = reason.encode({ code: 7 });
  assert.equal(Buffer.from(written as Uint8Array).toString("hex"), "00000000030402000807");
  assert.deepEqual(await read(any, written), { code: 7 });
  assert.throws(() => any.encode({}), /can only deserialize/);
});

test("Protobuf values round-trip with nested messages, maps, enums and 64-bit integers", async (context) => {
  const { registry } = await start(context);
  const schema = `syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
    message Order { message Line { string what = 1; uint64 unit_price = 2; } repeated Line lines = 1; State state = 2;
      map<int64, string> notes = 3; optional string coupon = 4; bytes proof = 5; google.protobuf.Timestamp at = 6; bool is_paid = 7; }
    enum State { OPEN = 0; CLOSED = 1; }`;
  const type = await registry.protobuf("orders-value", schema);
  const value = {
    lines: [
      { what: "lamp", unitPrice: 2n ** 64n - 1n },
      { what: "", unitPrice: 5 },
    ],
    state: "CLOSED",
    notes: { "9007199254740993": "x" },
    proof: Buffer.from([1, 2]),
    at: { seconds: 1_700_000_000, nanos: 0 },
    isPaid: false,
  };
  assert.deepEqual(await read(type, type.encode(value)), value);
  const underscored = { lines: [{ unit_price: 5 }], is_paid: true };
  assert.partialDeepStrictEqual(await read(type, type.encode(underscored)), {
    lines: [{ unitPrice: 5 }],
    isPaid: true,
  });
  assert.deepEqual(await read(type, type.encode({})), {
    lines: [],
    state: "OPEN",
    notes: {},
    proof: Buffer.alloc(0),
    isPaid: false,
  });
  const wrong: readonly (readonly [object, RegExp])[] = [
    [{ lines: [{ what: 5 }] }, /lines\.0\.what is 5; the schema has string there/],
    [{ lines: [{ unitPrice: -1 }] }, /lines\.0\.unitPrice is -1; the schema has a 64-bit number/],
    [{ state: "GONE" }, /state is "GONE"; the schema has a value of State/],
    [{ unit: 5 }, /the schema has no field unit/],
    [{ lines: [new Date()] }, /lines\.0 is an object of the class Date; the schema has Line there/],
  ];
  for (const [given, message] of wrong) assert.throws(() => type.encode(given), message);
});

test("JSON values are validated against their schema when they are written and read", async (context) => {
  const { server, registry } = await start(context);
  const customer = {
    type: "object",
    properties: { id: { type: "integer" }, at: { type: "string", format: "date-time" } },
    required: ["id"],
  };
  server.add("customer", JSON.stringify(customer), { schemaType: "JSON" });
  const schema = { type: "object", properties: { who: { $ref: "customer.json" } } };
  const references = [{ name: "customer.json", subject: "customer", version: 1 }];
  const type = await registry.json<object>("orders-value", schema, { references });
  const value = { who: { id: 9007199254740993n } };
  assert.deepEqual(await read(type, type.encode(value)), value);
  assert.deepEqual(await read(type, type.encode({ who: { id: 1, at: new Date(0) } })), {
    who: { id: 1, at: "1970-01-01T00:00:00.000Z" },
  });
  assert.throws(() => type.encode({ who: { id: "1" } }), /\/who\/id: must be integer/);
  assert.throws(() => type.encode({ who: { id: 1, at: "noon" } }), /\/who\/at: must match format/);
  const loose = await registry.json<object>("loose", {});
  const wrong = loose.encode({ who: {} });
  await assert.rejects(read(type, wrong), /its schema is \d+: \/who: must have required property 'id'/);
});

test("references of Avro schemas are resolved, also indirect ones", async (context) => {
  const { server, registry } = await start(context);
  server.add("city", JSON.stringify({ type: "enum", name: "people.City", symbols: ["OSLO", "ROME"] }));
  const user = { type: "record", name: "people.Person", fields: [{ name: "city", type: "City" }] };
  const cityReference = { name: "people.City", subject: "city", version: 1 };
  server.add("person", JSON.stringify(user), { references: [cityReference] });
  const schema = { type: "record", name: "Sale", fields: [{ name: "who", type: "people.Person" }] };
  const references = [{ name: "people.Person", subject: "person", version: 1 }];
  const type = await registry.avro("sales", schema, { references });
  const bytes = type.encode({ who: { city: "ROME" } });
  assert.equal(JSON.stringify(await read(registry.value(), bytes)), '{"who":{"city":"ROME"}}');
});

test("a schema GUID in a header or in the value's prefix identifies the schema", async (context) => {
  const { registry } = await start(context);
  const type = await registry.avro("orders-value", order);
  const guid = Buffer.from("0100000000000040008000000000000001", "hex");
  const origin = {
    part: "value" as const,
    header: (name: string) => (name === "__value_schema_id" ? guid : undefined),
  };
  const any = registry.value<object>();
  assert.deepEqual({ ...(await read(any, Buffer.from("0e", "hex"), origin)) }, { id: 7 });
  assert.deepEqual({ ...(await read(any, Buffer.concat([guid, Buffer.from("0e", "hex")]))) }, { id: 7 });
  assert.deepEqual({ ...((await read(type, Buffer.from("0e", "hex"), origin)) as object) }, { id: 7 });
  const sale = await registry.protobuf("s", 'syntax = "proto3"; message A {} message Sale { int64 cents = 1; }', {
    message: "Sale",
  });
  const ofSale = Buffer.concat([Buffer.from("0100000000000040008000000000000002", "hex"), Buffer.from([2, 2])]);
  const saleOrigin = {
    part: "key" as const,
    header: (name: string) => (name === "__key_schema_id" ? ofSale : undefined),
  };
  assert.deepEqual(await read(sale, Buffer.from("0807", "hex"), saleOrigin), { cents: 7 });
});

test("the registry client rejects bytes that a schema cannot decode, with the reason", async (context) => {
  const { registry } = await start(context);
  const any = registry.value();
  const type = await registry.avro("orders-value", order);
  await assert.rejects(read(any, Buffer.from("hello")), /neither a schema id nor a GUID/);
  await assert.rejects(read(any, Buffer.alloc(0)), /neither a schema id nor a GUID/);
  await assert.rejects(read(any, Buffer.from("000000006300", "hex")), /the schema 99 is not in the registry/);
  await assert.rejects(read(type, Buffer.from("0000000001", "hex")), /its schema is 1: the Avro data is truncated/);
  await assert.rejects(
    read(any, Buffer.from("00000000010e0e", "hex")),
    /its schema is 1: 1 unexpected bytes follow the Avro data/,
  );
  const json = await registry.json("clicks", {});
  await assert.rejects(
    read(type, json.encode({})),
    /its schema 2 is not the expected one: it is of the type JSON, not AVRO/,
  );
});

test("requests to an unreachable registry are retried, and cached schemas keep working", async (context) => {
  const { server, registry, port } = await start(context);
  const type = await registry.avro<{ id: number }>("orders-value", order);
  const bytes = type.encode({ id: 7 });
  const unknown = Buffer.from("00000000050e", "hex");
  await server.close();
  server.intercept = () => [503, "busy"];
  const any = registry.value<object>();
  assert.deepEqual({ ...(await read(type, bytes)) }, { id: 7 });
  let isRead = false;
  const reading = read(any, unknown).finally(() => {
    isRead = true;
  });
  const again = new FakeRegistry();
  again.add("orders-value", JSON.stringify(order), { id: 5 });
  again.intercept = () =>
    again.requests.length < 3 ? [500, { error_code: 50002, message: "Operation timed out" }] : undefined;
  assert.equal(isRead, false);
  await again.listen(world, port);
  context.after(() => again.close());
  assert.deepEqual({ ...(await reading) }, { id: 7 });
  assert.equal(again.requests.length, 3);
});

test("credentials are sent to the registry, and an authentication failure is not treated as a bad record", async (context) => {
  const { server, port } = await start(context);
  const url = `http://127.0.0.1:${port}`;
  const logins: readonly (readonly [Partial<RegistryOptions>, string])[] = [
    [{ username: "a", password: "b:c" }, `Basic ${Buffer.from("a:b:c").toString("base64")}`],
    [{ url: `http://a:b%3Ac@127.0.0.1:${port}` }, `Basic ${Buffer.from("a:b:c").toString("base64")}`],
    [{ token: async () => "secret" }, "Bearer secret"],
  ];
  for (const [options, expected] of logins) {
    await new Registry({ url, ...options }).avro("orders-value", order);
    assert.equal(server.requests.at(-1)?.headers.get("authorization"), expected);
  }
  server.intercept = () => [401, { error_code: 401, message: "Unauthorized" }];
  const refused = new Registry({ url, username: "a", password: "wrong" });
  await assert.rejects(refused.avro("orders-value", order), (error) => RegistryError.is(error) && error.code === 401);
  await assert.rejects(async () => refused.value().prepare?.(Buffer.from("00000000010e", "hex")), /Unauthorized/);
});

test("the registry URL may omit its scheme, and a server that is not a registry fails without retries", async (context) => {
  const { server, port } = await start(context);
  const registry = new Registry({ url: `127.0.0.1:${port}/` });
  await registry.avro("orders-value", `\ufeff// orders\r\n${JSON.stringify(order)}`);
  const sent = JSON.parse(server.requests.findLast(({ method }) => method === "POST")?.body ?? "");
  assert.deepEqual(JSON.parse(sent.schema), order, "other registries take no comments");
  for (const status of [200, 404]) {
    server.intercept = () => [status, "<html>"];
    await assert.rejects(registry.avro("other", order), /127.0.0.1:\d+\/ is not a schema registry/);
    // The record is not to blame.
    await assert.rejects(async () => registry.value().prepare?.(Buffer.from("00000000090e", "hex")), /not a schema/);
  }
});

test("new Registry throws for invalid options and names them", () => {
  const wrong: readonly (readonly [object, RegExp])[] = [
    [{}, /url is missing/],
    [{ url: "ftp://localhost:8081" }, /url is not a valid registry URL/],
    [{ url: "http://x", headers: { "a b": "c" } }, /the header "a b" is not valid/],
    [{ url: "http://x", headers: { a: "b\r\nc: d" } }, /the header "a" is not valid/],
  ];
  for (const [options, message] of wrong)
    assert.throws(
      () => new Registry(options as RegistryOptions),
      (error) => KafkaError.is(error) && error.code === "BAD_OPTION" && message.test(error.message),
    );
});

test("nullable(registry.value()) also fetches unknown schemas before decoding", async (context) => {
  const { registry } = await start(context);
  const type = nullable(registry.value());
  await registry.avro("orders-value", order);
  assert.deepEqual({ ...((await read(type, Buffer.from("00000000010e", "hex"))) as object) }, { id: 7 });
});

test("a record is read although the version to which its schema refers is deleted", async (context) => {
  const { server, registry } = await start(context);
  server.add("orders", JSON.stringify(order));
  const references = [{ name: "shop.Order", subject: "orders", version: 1 }];
  server.add("lists", '{"type":"array","items":"shop.Order"}', { references });
  server.intercept = ({ path }) =>
    path === "/subjects/orders/versions/1" ? [404, { error_code: 40401, message: "Subject not found." }] : undefined;
  assert.equal(JSON.stringify(await read(registry.value(), Buffer.from("0000000002020e00", "hex"))), '[{"id":7}]');
});

test("a program is warned if an indirect reference replaces the version that its schema names", async (context) => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message), child: () => logger };
  const { server, registry } = await start(context, { logger });
  for (const schema of [order, noted]) server.add("orders", JSON.stringify(schema));
  const orderAt = (version: number) => ({ name: "shop.Order", subject: "orders", version });
  const recordOf = (name: string) => ({ type: "record", name, fields: [{ name: "order", type: "shop.Order" }] });
  server.add("lines", JSON.stringify(recordOf("Line")), { references: [orderAt(1)] });
  const line = { name: "Line", subject: "lines", version: 1 };
  await registry.avro("same", recordOf("A"), { references: [line, orderAt(1)] });
  await registry.avro("first", recordOf("B"), { references: [orderAt(2), line] });
  assert.equal(warnings.length, 0);
  await registry.avro("sales", recordOf("Sale"), { references: [line, orderAt(2)] });
  await registry.avro("sales");
  assert.equal(warnings.length, 1);
  assert.match(warnings[0] ?? "", /sales uses version 1 of orders for shop\.Order, not version 2 of orders/);
});

test("a reader is warned once if a reference of a reference is replaced by an older version", async (context) => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message), child: () => logger };
  const { server, registry } = await start(context, { logger });
  for (const schema of [order, noted]) server.add("orders", JSON.stringify(schema));
  const orderAt = (version: number) => ({ name: "shop.Order", subject: "orders", version });
  const line = { type: "record", name: "Line", fields: [{ name: "order", type: "shop.Order" }] };
  server.add("lines", JSON.stringify(line), { references: [orderAt(2)] });
  const references = [orderAt(1), { name: "Line", subject: "lines", version: 1 }];
  server.add("sales", '{"type":"array","items":"Line"}', { references });
  await read(registry.value(), Buffer.from("000000000400", "hex"));
  assert.match(warnings.join(), /^The schema 4 uses version 1 of orders for shop\.Order, not version 2 of orders/);
  await registry.avro("sales");
  assert.equal(warnings.length, 1);
});

for (const canList of [true, false])
  test(`a subject's 20 versions are loaded ${canList ? "with one request" : "one by one if the registry cannot list them"}, and their reference once`, async (context) => {
    const { server, registry } = await start(context);
    server.add("money", JSON.stringify({ type: "fixed", name: "Money", size: 8 }));
    const references = [{ name: "Money", subject: "money", version: 1 }];
    for (let number = 0; number < 20; number++)
      server.add("orders-value", JSON.stringify({ ...order, doc: `${number}` }), { references });
    server.add("orders-value-old", '"string"');
    if (!canList) server.intercept = ({ path }) => (path.startsWith("/schemas?") ? [403, "Forbidden"] : undefined);
    const type = await registry.avro<{ id: number }>("orders-value", order);
    assert.equal(server.requests.length, canList ? 4 : 25);
    assert(server.connectionCount <= (canList ? 1 : 9), `${server.connectionCount} connections`);
    for (let id = 2; id <= 21; id++) assert.equal(type.decode(Buffer.of(0, 0, 0, 0, id, 14)).id, 7);
  });

test("Avro refuses an unknown field, digits that a float lacks, and a long that a reader's double would round", async (context) => {
  const { registry } = await start(context);
  const recordOf = (type: string) => ({ type: "record", name: "R", fields: [{ name: "n", type }] });
  const floats = await registry.avro("floats", recordOf("float"));
  assert.throws(() => floats.encode({ n: 1, m: 2 }), /^Error: m is not a field of the schema/);
  assert.throws(() => floats.encode({ n: 1234567.89 }), /n is 1234567.89, which a float would round to 1234567.9;/);
  for (const n of [0.1, Math.fround(1 / 3), Number.NaN, -0])
    assert.deepEqual({ ...Object(await read(floats, floats.encode({ n, m: undefined }))) }, { n: Math.fround(n) });
  class Reading {
    readonly stored = 2;
    get n(): number {
      return this.stored;
    }
  }
  assert.deepEqual(floats.encode(new Reading()), floats.encode({ n: 2 }));

  const longs = await registry.avro("longs", recordOf("long"));
  const doubles = await registry.avro("doubles", recordOf("double"));
  assert.deepEqual(await read(doubles, longs.encode({ n: 2n ** 60n })), { n: 2 ** 60 });
  await assert.rejects(read(doubles, longs.encode({ n: 2n ** 53n + 1n })), /9007199254740993 has more digits/);
});

test("Protobuf refuses digits that a float lacks, and an integer that a reader's narrower type would change", async (context) => {
  const { registry } = await start(context);
  const typeOf = (type: string) =>
    registry.protobuf(type, `syntax = "proto3"; message M { repeated M parts = 1; ${type} n = 2; }`);
  const [floats, wide, narrow] = [await typeOf("float"), await typeOf("int64"), await typeOf("int32")];
  assert.throws(() => floats.encode({ n: 0.1, parts: [{ n: 2 ** 24 + 1 }] }), /parts.n is 16777217, which a float/);
  const value = { n: -5, parts: [{ n: 7, parts: [] }] };
  assert.deepEqual(await read(narrow, wide.encode(value)), value);
  assert.deepEqual(await read(wide, narrow.encode(value)), value);
  await assert.rejects(read(narrow, wide.encode({ parts: [{ n: 2 ** 40 }] })), /parts.n is 1099511627776, which/);
});
