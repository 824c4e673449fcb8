/** The client with the loggers and schemas of other libraries. */
import assert from "node:assert/strict";
import { Console } from "node:console";
import { PassThrough } from "node:stream";
import { after, before, test } from "node:test";
import { inspect } from "node:util";
import { json, Kafka, KafkaError, silentLogger, type ValueType } from "@samsa/client";
import { Registry } from "@samsa/registry";
import Fastify from "fastify";
import { pino } from "pino";
import { type RunningNode, startNode } from "samsa";
import { z } from "zod";

let node: RunningNode;
let registry: Registry;
before(async () => {
  node = await startNode({ registry: true, logger: pino({ level: "silent" }) });
  registry = new Registry({ url: node.registryAddress ?? "", logger: silentLogger });
});
after(() => node?.stop());

const loggers = {
  pino: (stream: PassThrough) => pino(stream).child({ service: "mails" }),
  fastify: (stream: PassThrough) => Fastify({ logger: { stream } }).log,
  console: (stream: PassThrough) => new Console(stream),
};

for (const [name, create] of Object.entries(loggers))
  test(`the logger of ${name} gets the id, the stack and the cause of a dead job`, async () => {
    const stream = new PassThrough();
    await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: create(stream) });
    const queue = kafka.queue(name);
    const id = await queue.add("mail");
    const sendMail = (): never => {
      void queue.close();
      throw new Error("fetch failed", { cause: new Error("no route") });
    };
    await queue.work(sendMail, { attempts: 1 });
    const log = (await stream.end().toArray()).join("");
    for (const part of ["A job is dead", id, "at sendMail", "no route"]) assert(log.includes(part), log);
  });

async function read<T>(type: ValueType<T>, written: string | Uint8Array): Promise<T> {
  await type.prepare?.(Buffer.from(written));
  return type.decode(Buffer.from(written));
}

test("a zod schema is registered with its fields, and two versions read each other's records", async () => {
  const Order = z.object({ cents: z.number().refine((cents) => cents > 0), at: z.date() });
  const first = await registry.json("orders-value", Order);
  const second = await registry.json("orders-value", Order.extend({ note: z.string().default("none") }));
  const order = { cents: 5, at: new Date(0) };
  assert.throws(() => first.encode({ ...order, cents: 0 }), /cents/);
  assert.equal((await read(second, first.encode(order))).note, "none");
  assert.deepEqual(await read(first, second.encode({ ...order, note: "x" })), order);
  await assert.rejects(registry.json("orders-value", Order.extend({ cents: z.string() })), { code: 409 });
});

test("a transformation of a zod schema is applied once", async () => {
  const type = await registry.json("prices-value", z.object({ cents: z.number().transform((euros) => euros * 100) }));
  assert.deepEqual(await read(type, type.encode({ cents: 2 })), { cents: 200 });
});

test("a zod schema with a transformation does not store the fields that it strips", async () => {
  const type = await registry.json("tags-value", z.object({ tags: z.string().transform((tags) => tags.split(",")) }));
  const written = type.encode({ tags: "a,b", password: "made-up" } as never);
  assert.equal(Buffer.from(written as Buffer).toString("utf8", 5), '{"tags":"a,b"}');
});

test("a subject with zod's internals, as 0.6 registered them, stays usable", async () => {
  const User = z.object({ name: z.string() });
  const earlier = await registry.json("users-value", JSON.parse(JSON.stringify(User)));
  assert.deepEqual(await read(await registry.json("users-value", User), earlier.encode({ name: "a" })), { name: "a" });
});

test("the errors of send, add and reading have the issues of a failed zod check, and logs do not print them", async () => {
  const Payment = z.object({ cents: z.number(), card: z.string() });
  const invalid = { cents: "5" } as never;
  const hasIssues = (error: unknown): boolean => {
    assert(KafkaError.is(error) && error.code === "BAD_VALUE");
    assert.deepEqual(error.issues, Payment.safeParse(invalid).error?.issues);
    return !inspect(error).includes("invalid_type");
  };
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "payments", partitions: 1 }]);
  for (const value of [json(Payment), await registry.json("payments-value", Payment)]) {
    await assert.rejects(async () => kafka.producer({ value }).send("payments", { value: invalid }), hasIssues);
    await assert.rejects(async () => kafka.topic("payments", { value }).send([{ value: invalid }]), hasIssues);
    await assert.rejects(kafka.queue("payouts", { value }).add(invalid), hasIssues);
  }
  await kafka.producer({ value: json() }).send("payments", { key: "a", value: invalid });
  const payments = kafka.topic("payments", { value: json(Payment) });
  await assert.rejects(
    payments.consumer({ from: "earliest" }).run(() => {}),
    hasIssues,
  );
  await assert.rejects(payments.table({ allowExpiry: true }), hasIssues);
  const isWithoutIssues = (error: KafkaError): boolean => error.issues === undefined;
  await assert.rejects(
    async () => kafka.producer({ value: json() }).send("payments", { value: 1 / 0 }),
    isWithoutIssues,
  );
});

test("bigints, large numbers, dates, bytes and Maps of a zod schema are read as they were written", async () => {
  const Row = z.object({
    ids: z.array(z.bigint().nullable()),
    count: z.number(),
    large: z.number(),
    at: z.date(),
    hash: z.instanceof(Uint8Array),
    name: z.string(),
    stock: z.map(z.string(), z.object({ left: z.number() })),
  });
  const row = {
    ids: [5n, null, -(2n ** 63n), 2n ** 60n + 1n],
    count: 5,
    large: 2 ** 60,
    at: new Date(0),
    hash: Buffer.of(1, 255),
    name: "abcd",
    stock: new Map([["pen", { left: 1 }]]),
  };
  const type = await registry.json("rows-value", Row);
  assert.deepEqual(await read(type, type.encode(row)), row);
});

test("a value that its zod schema could not read is refused, and an invalid record keeps its own issue", async () => {
  const unreadable = [
    [z.map(z.number(), z.string()), new Map([[1, "a"]])],
    [z.union([z.object({ id: z.bigint() }), z.object({ id: z.bigint(), name: z.string() })]), { id: 1n }],
    [z.instanceof(URL), new URL("http://localhost/")],
  ] as const;
  for (const [index, [schema, part]] of unreadable.entries()) {
    const type = await registry.json(`unreadable-${index}`, z.object({ part: schema }));
    assert.throws(() => type.encode({ part }), /would reject its JSON/);
  }
  const any = await registry.json("counts-value", z.object({ count: z.number() }));
  const strict = await registry.json("large-counts-value", z.object({ count: z.number().min(10) }));
  await assert.rejects(read(strict, any.encode({ count: 5 })), /count: Too small/);
  const exact = await registry.json("exact-counts-value", z.object({ count: z.bigint() }));
  await assert.rejects(read(any, exact.encode({ count: 2n ** 60n + 1n })), /expected number/);
});
