/** The options with which an application replaces parts of the client: assignors, SASL, sockets and addresses. */
import assert from "node:assert/strict";
import { connect } from "node:net";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";
import { type CustomAssignor, type CustomLogin, type GroupJoin, Kafka, type KafkaOptions, text } from "./index.ts";

let node: RunningNode;
let kafka: Kafka;

const plainLogin = (password: string): CustomLogin => ({
  mechanism: "PLAIN",
  authenticate: async ({ send }) => void (await send(Buffer.from(`\0shop\0${password}`))),
});
const clientWith = (options: Partial<KafkaOptions> = {}) =>
  new Kafka({ brokers: node.bootstrapServers, sasl: plainLogin("secret"), logger: silentLogger, ...options });

async function readAll<Item>(consumer: AsyncIterable<Item>): Promise<Item[]> {
  const records: Item[] = [];
  for await (const record of consumer) records.push(record);
  return records;
}

before(async () => {
  const properties = { "group.initial.rebalance.delay.ms": "0" };
  node = await startNode({ topics: { orders: 3, old: 1, fresh: 1 }, users: { shop: "secret" }, properties });
  kafka = clientWith();
  const producer = kafka.producer();
  await producer.send(
    "orders",
    [0, 1, 2].map((partition) => ({ partition, value: `order ${partition}` })),
  );
  await Promise.all(["old", "fresh"].map((topic) => producer.send(topic, { value: `first of ${topic}` })));
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

test("a custom assignor gets the subscription bytes of each member, and onJoined gets the assignment", async () => {
  const assignor: CustomAssignor = {
    name: "chosen",
    subscription: async () => Buffer.from("2"),
    assign: async ({ members, partitionCounts }) => {
      assert.deepEqual([...partitionCounts], [["orders", 3]]);
      return new Map(
        members.map((each) => [each.memberId, [{ topic: "orders", partition: Number(each.subscription) }]]),
      );
    },
  };
  const joins: GroupJoin[] = [];
  const options = { group: "chosen", topics: "orders", from: "earliest", until: "end", value: text } as const;
  const records = await readAll(
    kafka.consumer({ ...options, assignors: [assignor], onJoined: (join) => joins.push(join) }),
  );
  assert.deepEqual(
    records.map(({ value }) => value),
    ["order 2"],
  );
  assert.deepEqual(
    joins.map(({ assignor: name, partitions, leaderId, memberId }) => [name, partitions, leaderId === memberId]),
    [["chosen", [{ topic: "orders", partition: 2 }], true]],
  );
});

test("an assignor that throws or returns an invalid assignment ends the consumer's loop with the reason", async () => {
  const first = { topic: "orders", partition: 0 };
  const cases: [CustomAssignor["assign"], RegExp][] = [
    [() => Promise.reject(new Error("no plan")), /no plan/],
    [({ members }) => new Map([[members[0]!.memberId, [first, first]]]), /orders-0 is assigned twice/],
    [({ members }) => new Map([[members[0]!.memberId, [{ ...first, partition: 3 }]]]), /orders-3 is not a partition/],
    [() => new Map([["other", []]]), /other is not a member/],
  ];
  for (const [index, [assign, message]] of cases.entries()) {
    await using consumer = kafka.consumer({
      group: `failing-${index}`,
      topics: "orders",
      assignors: [{ name: "own", assign }],
    });
    await assert.rejects(readAll(consumer), (error: Error) => message.test((error.cause as Error).message));
  }
  const assignors = [{ name: "own", assign: () => new Map() }];
  assert.throws(() => kafka.consumer({ group: "g", topics: "orders", protocol: "consumer", assignors }), /classic/);
});

test("the consumer option `from` sets the start position per topic, and unlisted topics start at their end", async () => {
  await using producer = kafka.producer();
  const onAssigned = () => producer.send("fresh", { value: "second of fresh" });
  const values: string[] = [];
  for await (const { value } of kafka.consumer({
    topics: ["old", "fresh"],
    from: { old: "earliest" },
    value: text,
    onAssigned,
  }))
    if (values.push(value) === 2) break;
  assert.deepEqual(values.sort(), ["first of old", "second of fresh"]);
  for (const from of [{ old: "first" }, new Date(), new Map()])
    assert.throws(() => kafka.consumer({ topics: "old", from: from as never }), { code: "BAD_OPTION" });
});

test("a custom SASL login fails if the mechanism ignores the broker's rejection or sends no message", async () => {
  const ignoring: CustomLogin = {
    mechanism: "PLAIN",
    authenticate: (exchange) =>
      plainLogin("wrong")
        .authenticate(exchange)
        .catch(() => {}),
  };
  for (const sasl of [plainLogin("wrong"), ignoring, { mechanism: "PLAIN", authenticate: async () => {} }]) {
    await using client = clientWith({ sasl });
    await assert.rejects(client.connect(), { code: "SASL_AUTHENTICATION_FAILED", retriable: false });
  }
});

test("the client calls the application's resolveBrokers, createSocket and onRequest callbacks", async () => {
  const ports = new Set<number>();
  const apis = new Set<string>();
  await using client = clientWith({
    brokers: "unused:1",
    resolveBrokers: async () => [node.bootstrapServers],
    createSocket: ({ port, onConnect }) => {
      ports.add(port);
      return connect({ host: "127.0.0.1", port: Number(node.bootstrapServers.split(":")[1]) }, onConnect);
    },
    onRequest: ({ api }) => {
      apis.add(api);
      throw new Error("a listener's error does not fail the request");
    },
  });
  assert.equal((await client.producer().send("orders", { partition: 0, value: "through" })).offset, 1);
  assert.deepEqual([...ports].map(String), [node.bootstrapServers.split(":")[1]]);
  assert(apis.has("Produce"));
  assert.throws(() => clientWith({ tls: true, createSocket: () => ({}) }), /createSocket cannot be combined/);
});
