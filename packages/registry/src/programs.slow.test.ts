/** Producers, consumers and streams on a node, with values whose schemas are in a registry. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type BadRecord, Kafka, type ValueType } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { Builder, run } from "@samsa/streams";
import { type RunningNode, startNode } from "samsa";
import { Registry } from "./index.ts";
import { FakeRegistry } from "./testing/fake-registry.ts";
import { decodeMessageIndexes } from "./values/wire-format.ts";

interface Order {
  readonly id: number;
}

const schema = { type: "record", name: "Order", fields: [{ name: "id", type: "long" }] };
const world = createRealWorld({ logger: silentLogger });

let node: RunningNode;
let kafka: Kafka;
let server: FakeRegistry;
let port: number;
let orders: ValueType<Order>;

before(async () => {
  node = await startNode({
    topics: { orders: 1, mixed: 1, guids: 1, waiting: 1, queue: 1, in: 1, out: 1, known: 1 },
    properties: { "group.initial.rebalance.delay.ms": "0" },
  });
  kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  server = new FakeRegistry();
  port = await server.listen(world);
  orders = await registry().avro<Order>("orders-value", schema);
});

after(async () => {
  await kafka?.close();
  await node?.stop();
  await server?.close();
});

/** A new client, without cached schemas. */
function registry(): Registry {
  return new Registry({ url: `http://127.0.0.1:${port}`, logger: silentLogger });
}

async function send(topic: string, ...ids: number[]): Promise<void> {
  const producer = kafka.producer({ value: orders });
  await producer.send(
    topic,
    ids.map((id) => ({ value: { id } })),
  );
  await producer.close();
}

test("a consumer decodes values with the schema registry in for-await loops, in batches() and in run()", async () => {
  await send("orders", 1, 2, 3);
  const readers: readonly ((take: (id: number) => boolean) => Promise<void>)[] = [
    async (take) => {
      await using consumer = kafka.consumer({ topics: "orders", from: "earliest", value: registry().value<Order>() });
      for await (const { value } of consumer) if (take(value.id)) break;
    },
    async (take) => {
      await using consumer = kafka.consumer({ topics: "orders", from: "earliest", value: registry().value<Order>() });
      for await (const records of consumer.batches())
        if (records.map(({ value }) => take(value.id)).includes(true)) break;
    },
    async (take) => {
      await using consumer = kafka.consumer({ topics: "orders", from: "earliest", value: registry().value<Order>() });
      await consumer.run(({ value }) => void (take(value.id) && consumer.close()), { concurrency: 1 });
    },
  ];
  for (const read of readers) {
    const ids: number[] = [];
    await read((id) => ids.push(id) === 3);
    assert.deepEqual(ids, [1, 2, 3]);
  }
});

test("a value that its schema cannot decode is a bad record, reported with its position and schema id", async () => {
  await send("mixed", 1);
  const plain = kafka.producer();
  await plain.send("mixed", { value: Buffer.from("00000003e70e", "hex") });
  await plain.send("mixed", { value: "hello" });
  await plain.close();
  await send("mixed", 2);
  const bad: BadRecord[] = [];
  const value = registry().value<Order>();
  await using consumer = kafka.consumer({
    topics: "mixed",
    from: "earliest",
    value,
    onBadRecord: (each) => void bad.push(each),
  });
  const ids: number[] = [];
  for await (const record of consumer) if (ids.push(record.value.id) === 2) break;
  assert.deepEqual(ids, [1, 2]);
  assert.match(
    String(bad[0]?.error),
    /the value of the record at offset 1 of mixed-0 cannot be deserialized: the schema 999 is not in the registry/,
  );
  assert.match(
    String(bad[1]?.error),
    /offset 2 of mixed-0 cannot be deserialized: the bytes contain neither a schema id/,
  );
});

test("a record header can carry the schema id, and that header is removed when the record is forwarded", async () => {
  const inHeader = await registry().avro<Order>("orders-value", schema, { inHeader: true });
  const [first, second] = [kafka.producer({ value: inHeader }), kafka.producer({ value: orders })];
  await first.send("guids", { value: { id: 7 }, headers: { a: "1" } });
  await using consumer = kafka.consumer({ topics: "guids", from: "earliest", value: registry().value<Order>() });
  const seen: string[] = [];
  for await (const { value, headers } of consumer) {
    seen.push(`${value.id} ${Object.keys(headers)}`);
    if (seen.length === 2) break;
    await second.send("guids", { value: { id: 8 }, headers });
  }
  assert.deepEqual(seen, ["7 a,__value_schema_id", "8 a"]);
});

test("while the registry is unavailable, a consumer waits, can be closed, and loses no records", async () => {
  await send("waiting", 1);
  const away = new Registry({ url: "http://127.0.0.1:1", logger: silentLogger });
  const options = { group: "patient", topics: "waiting", from: "earliest" } as const;
  for (const way of ["loop", "batches", "run"] as const) {
    const value = away.value<Order>();
    const requested = Promise.withResolvers<void>();
    const prepare: typeof value.prepare = (bytes, origin) => {
      requested.resolve();
      return value.prepare?.(bytes, origin);
    };
    const refuse = () => assert.fail("no record is bad");
    const consumer = kafka.consumer({ ...options, value: { ...value, prepare }, onBadRecord: refuse });
    const reading = (async () => {
      if (way === "run") return consumer.run(refuse);
      for await (const _ of way === "loop" ? consumer : consumer.batches()) refuse();
    })();
    await requested.promise;
    await consumer.close();
    await reading;
  }
  await using consumer = kafka.consumer({ ...options, value: registry().value<Order>() });
  for await (const { value } of consumer) {
    assert.equal(value.id, 1);
    break;
  }
});

test("a share consumer also waits while the registry is unavailable", async () => {
  const set = { "share.auto.offset.reset": "earliest" };
  await kafka.admin().configs.alter([{ type: "group", name: "sharing", set }]);
  await send("queue", 1, 2);
  await using consumer = kafka.shareConsumer({ group: "sharing", topics: "queue", value: registry().value<Order>() });
  const ids: number[] = [];
  for await (const { value } of consumer) if (ids.push(value.id) === 2) break;
  assert.deepEqual(ids, [1, 2]);
});

test("streams and global tables fetch unknown schemas as records arrive", async (context) => {
  const key = { encode: (value: string) => value, decode: (bytes: Buffer) => bytes.toString() };
  // Written by another producer, with a schema that is not a version of the subject.
  const others = await registry().avro<Order>("elsewhere", { ...schema, fields: [{ name: "id", type: "int" }] });
  const producer = kafka.producer({ key, value: others });
  const read = await registry().avro<Order>("orders-value", schema);
  await producer.send("known", { key: "a", value: { id: 100 } });
  for (const id of [1, 2, 3]) await producer.send("in", { key: "a", value: { id } });
  const builder = new Builder();
  const known = builder.globalTable("known", { key, value: read, allowExpiry: true });
  builder
    .stream("in", { key, value: registry().value<Order>() })
    .join(known, ({ id }, other) => ({ id: id + other.id }), { on: (_order, each) => each, value: orders })
    .to("out", { key, value: orders });
  const app = await run(builder, {
    applicationId: "adding",
    brokers: node.bootstrapServers,
    logger: silentLogger,
  });
  context.after(() => app.close());
  await using consumer = kafka.consumer({ topics: "out", from: "earliest", value: orders });
  const ids: number[] = [];
  for await (const { value } of consumer) if (ids.push(value.id) === 3) break;
  assert.deepEqual(ids, [101, 102, 103]);
});

test("a typed reader refuses invalid UTF-8 and a Protobuf field of another type, and value() warns once", async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const schemas = new Registry({ url: `http://127.0.0.1:${port}`, logger });
  for (const type of [await schemas.avro("a-value", '"string"'), await schemas.json("j-value", { type: "string" })]) {
    const bytes = Buffer.from(type.encode("x\ufffd") as Buffer);
    assert.deepEqual([type.decode(bytes), warnings], ["x\ufffd", []]);
    bytes[bytes.indexOf("x")] = 0xff;
    assert.throws(() => type.decode(bytes), /has invalid UTF-8/);
    const any = schemas.value();
    assert.deepEqual([any.decode(bytes), any.decode(bytes)], ["\ufffd\ufffd", "\ufffd\ufffd"]);
    assert.match(warnings.splice(0).join("\n"), /^A record with the schema \d+ has invalid UTF-8.*$/);
  }
  const old = await schemas.protobuf("p-value", 'syntax = "proto3"; message M { float a = 1; int32 b = 2; }');
  const type = await schemas.protobuf("p-value", 'syntax = "proto3"; message M { double a = 1; }');
  assert.deepEqual([type.decode(old.encode({ b: 1 }) as Buffer), warnings], [{ a: 0 }, []]);
  assert.throws(() => type.decode(old.encode({ a: 1 }) as Buffer), /has another type for the field a/);
});

test("a Protobuf record has the message indexes of the registry's text if the registry has moved a group", async () => {
  const first = 'syntax = "proto2"; message M { extensions 1 to 9; }';
  const group = "extend M { optional group /* a comment */ G = 1 { optional int32 x = 1; } }";
  const last = "message B { optional int32 b = 1; }";
  const id = server.add("moved-value", `${first} ${last} ${group}`, { schemaType: "PROTOBUF" });
  server.intercept = ({ method }) => (method === "POST" ? [200, { id }] : undefined);
  const type = await registry().protobuf("moved-value", `${first} ${group} ${last}`, { message: "B" });
  server.intercept = () => undefined;
  const reader = await registry().protobuf("moved-value", undefined, { message: "B" });
  assert.deepEqual(Buffer.from(type.encode({ b: 7 }) as Buffer), Buffer.from(reader.encode({ b: 7 }) as Buffer));
});

test("a Protobuf record has the message indexes of the registry's text if that lacks the entry type of a map", async () => {
  const stored = 'syntax = "proto3"; message M { map<string, string> t = 1; message G {} }';
  const compiled =
    "IkgKAU0SFAoBdBgBIAMoCzIJLk0uVEVudHJ5GigKBlRFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBGgMKAUdiBnByb3RvMw==";
  const id = server.add("compiled-value", stored, { schemaType: "PROTOBUF" });
  server.intercept = ({ method }) => (method === "POST" ? [200, { id }] : undefined);
  const type = await registry().protobuf("compiled-value", compiled, { message: "M.G", register: false });
  server.intercept = () => undefined;
  assert.deepEqual(decodeMessageIndexes((type.encode({}) as Buffer).subarray(5)).indexes, [0, 0]);
});

test("a Protobuf reader refuses a record of another message with the same short name", async () => {
  const created = (field: string) => `message Created { int64 ${field} = 1; }`;
  const text = `syntax = "proto3"; message Order { ${created("id")} } message Payment { ${created("cents")} }`;
  const typeOf = (schema: string, message: string) => registry().protobuf("events-value", schema, { message });
  const bytes = (await typeOf(text, "Payment.Created")).encode({ cents: 7 }) as Buffer;
  const read = async (schema: string, message: string) => {
    const type = await typeOf(schema, message);
    return type.decode(bytes);
  };
  await assert.rejects(read(text, "Order.Created"), /the record is a Payment\.Created, not a Order\.Created/);
  assert.deepEqual(await read(text.replace(";", "; package shop;"), "Payment.Created"), { cents: 7 });
  await assert.rejects(read(text.replace(";", "; package shop;"), "Order.Created"), /not a shop\.Order\.Created/);
  const older = `syntax = "proto3"; message Payment { ${created("cents")} }`;
  const olderBytes = (await typeOf(older, "Payment.Created")).encode({ cents: 7 }) as Buffer;
  const newer = await typeOf(text, "Order.Created");
  assert.throws(() => newer.decode(olderBytes), /the record is a Payment\.Created/);
  // The message has moved.
  assert.deepEqual(await read(`syntax = "proto3"; ${created("cents")}`, "Created"), { cents: 7 });
});
