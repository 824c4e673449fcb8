/**
 * Avro values by a schema registry: the CPU time that a record costs a program, beside `@kafkajs/confluent-schema-registry`.
 * Both ask the same registry, write the same bytes and read the same values. The schema is known before the measurement.
 */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";
import { createRealWorld, silentLogger } from "@samsa/env";
import { install, paths } from "@samsa/interop-tests/install";
import { Registry } from "@samsa/registry";
import { FakeRegistry } from "@samsa/registry/testing";

/** Samsa's share of the other library's time. */
const ratioMax = 0.5;
const rounds = 15;
const recordsPerRound = 50_000;
const differentOrders = 1000;

const line = { sku: "string", count: "int", cents: "int" };
const order = { id: "long", customer: "string", city: ["null", "string"], paid: "boolean", at: "long" };
const fieldsOf = (types: object) => Object.entries(types).map(([name, type]) => ({ name, type }));
const schema = {
  type: "record",
  name: "Order",
  fields: [
    ...fieldsOf(order),
    { name: "lines", type: { type: "array", items: { type: "record", name: "Line", fields: fieldsOf(line) } } },
  ],
};

const orders = Array.from({ length: differentOrders }, (_, id) => ({
  id,
  customer: `customer-${id % 77}`,
  city: id % 3 === 0 ? null : "Reykjavík",
  paid: id % 2 === 0,
  at: 1_790_000_000_000 + id,
  lines: Array.from({ length: 1 + (id % 3) }, (_each, index) => ({
    sku: `SKU-${index}`,
    count: index + 1,
    cents: 995,
  })),
}));
type Order = (typeof orders)[number];

interface Subject {
  readonly name: string;
  write(value: Order): Buffer | Promise<Buffer>;
  read(bytes: Buffer): Order | Promise<Order>;
}

/** As a producer and a consumer call it. */
async function ofSamsa(url: string): Promise<Subject> {
  const type = await new Registry({ url }).avro<Order>("orders-value", schema);
  return {
    name: "samsa",
    write: (value) => type.encode(value) as Buffer,
    read: (bytes) => {
      const preparing = type.prepare?.(bytes);
      return preparing === undefined ? type.decode(bytes) : preparing.then(() => type.decode(bytes));
    },
  };
}

async function ofKafkaJs(host: string): Promise<Subject> {
  const require = createRequire(join(paths.registryClients, "node_modules", "x.js"));
  const { SchemaRegistry } = require("@kafkajs/confluent-schema-registry");
  const registry = new SchemaRegistry({ host });
  const id: number = await registry.getLatestSchemaId("orders-value");
  return {
    name: "@kafkajs/confluent-schema-registry",
    write: (value) => registry.encode(id, value),
    read: (bytes) => registry.decode(bytes),
  };
}

/** Returns microseconds of CPU per record. */
async function cpuPerRecord<Item>(items: readonly Item[], work: (item: Item) => unknown): Promise<number> {
  const before = process.cpuUsage();
  for (let done = 0; done < recordsPerRound; done += items.length)
    for (const item of items) {
      const result = work(item);
      if (result instanceof Promise) await result;
    }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / recordsPerRound;
}

/** Returns false if the limit is missed. */
export async function compareAvroByRegistry(): Promise<boolean> {
  install(["registry-clients"]);
  const server = new FakeRegistry();
  const url = `http://127.0.0.1:${await server.listen(createRealWorld({ logger: silentLogger }))}`;
  const subjects = [await ofSamsa(url), await ofKafkaJs(url)];
  const written: Buffer[] = [];
  for (const each of orders) {
    const [ours = Buffer.alloc(0), theirs] = await Promise.all(subjects.map((subject) => subject.write(each)));
    assert(theirs?.equals(ours), "both write the same bytes");
    for (const subject of subjects) assert.deepEqual(JSON.parse(JSON.stringify(await subject.read(ours))), each);
    written.push(Buffer.from(ours));
  }
  const best = subjects.map(() => ({ write: Number.POSITIVE_INFINITY, read: Number.POSITIVE_INFINITY }));
  for (let round = 0; round < rounds; round++)
    for (const [index, subject] of subjects.entries()) {
      const figures = best[index] as (typeof best)[number];
      figures.write = Math.min(figures.write, await cpuPerRecord(orders, (each) => subject.write(each)));
      figures.read = Math.min(figures.read, await cpuPerRecord(written, (each) => subject.read(each)));
    }
  await server.close();
  const bytes = Math.round(written.reduce((sum, { length }) => sum + length, 0) / written.length);
  console.log(`\nAvro by a schema registry, ${bytes} bytes a record: CPU microseconds per record (best round)`);
  for (const [index, { write, read }] of best.entries())
    console.log(
      `${subjects[index]?.name.padEnd(40)}written ${write.toFixed(2)}, read ${read.toFixed(2)}, both ${(write + read).toFixed(2)}`,
    );
  const [ours = Number.NaN, theirs = Number.NaN] = best.map(({ write, read }) => write + read);
  console.log(`${(ours / theirs).toFixed(2)} x, at most ${ratioMax} x`);
  return ours / theirs <= ratioMax;
}
