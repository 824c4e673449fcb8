/** Clusters that lack APIs, have features disabled, or limit the creation of partitions. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, type KafkaOptions, text } from "@samsa/client";
import { hideApis } from "@samsa/client/missing-apis";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { Builder, run } from "@samsa/streams";
import { until } from "../cluster/node-faults.ts";
import { OutsideSystem } from "../connect/outside-system.ts";
import { SimulatedWorker } from "../connect/simulated-worker.ts";

const simulation = createSimulation({ seed: 1 });
const settings = { "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1" };
const cluster = new SimulatedCluster(simulation, { nodes: 3, settings });
const world = simulation.world("client");
const options = { brokers: cluster.bootstrapServers, world, logger: silentLogger };
const connect = (others: Partial<KafkaOptions> = {}): Kafka => new Kafka({ ...options, ...others });
const play = (task: () => Promise<void>): Promise<void> => simulation.settle(task(), { eventsMax: 1_000_000 });
const unsupported = (message: RegExp) => ({ code: "UNSUPPORTED_VERSION", message });
const topicNames = async (kafka: Kafka): Promise<string[]> =>
  (await kafka.admin().topics.list()).map(({ name }) => name);

before(() =>
  play(async () => {
    await cluster.start();
    await using kafka = connect();
    await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  }),
);
after(() => play(() => cluster.stopAll()));

// These come first, because the nodes keep the connections that they open while APIs are hidden.
async function connectWithQuota(clientId: string, warnings: string[] = []): Promise<Kafka> {
  const kafka = connect({ clientId, logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
  const quotasOfNodes = () => cluster.ids.map((id) => cluster.inspect(id)?.image.clientQuotas);
  const earlier = quotasOfNodes();
  await kafka.admin().quotas.alter([{ entity: { clientId }, set: { controller_mutation_rate: 1 } }]);
  await until({ world }, () => quotasOfNodes().every((quotas) => !earlier.includes(quotas)));
  return kafka;
}

const codesOf = (outcomes: readonly { name: string; error?: { code: string } | undefined }[]): string[] =>
  outcomes.map(({ name, error }) => `${name} ${error?.code ?? "ok"}`);

test("topics beyond controller_mutation_rate are created, enlarged and deleted after a wait", () =>
  play(async () => {
    const warnings: string[] = [];
    await using kafka = await connectWithQuota("patient", warnings);
    const { topics } = kafka.admin();
    const wait = { waitForQuota: "within-timeout" } as const;
    const created = await topics.create(
      ["a", "b", "orders", "c"].map((name) => ({ name, partitions: name === "orders" ? 1 : 12 })),
      wait,
    );
    assert.deepEqual(codesOf(created), ["a ok", "b ok", "orders TOPIC_ALREADY_EXISTS", "c ok"]);
    assert.deepEqual(warnings, ["Waiting for the cluster's quota on creating and deleting partitions"]);
    const enlarged = await topics.addPartitions(
      ["a", "b"].map((name) => ({ name, partitions: 13 })),
      wait,
    );
    assert.deepEqual(codesOf(enlarged), ["a ok", "b ok"]);
    assert.deepEqual(codesOf(await topics.delete(["a", "b"], wait)), ["a ok", "b ok"]);
  }));

test("topics beyond the quota fail at once by default and if the wait outlasts the timeout, unless it may", () =>
  play(async () => {
    await using kafka = await connectWithQuota("hasty");
    const large = (...names: string[]) => names.map((name) => ({ name, partitions: 20, replicationFactor: 1 }));
    const startMs = simulation.nowMs;
    const refused = await kafka.admin().topics.create(large("d", "e"));
    assert.deepEqual(codesOf(refused), ["d ok", "e THROTTLING_QUOTA_EXCEEDED"]);
    await using limited = await connectWithQuota("limited");
    const late = await limited
      .admin()
      .topics.create(large("g", "h"), { timeoutMs: 5000, waitForQuota: "within-timeout" });
    assert.deepEqual(codesOf(late), ["g ok", "h THROTTLING_QUOTA_EXCEEDED"]);
    assert(simulation.nowMs - startMs < 1000);
    await using other = await connectWithQuota("unhurried");
    const created = await other
      .admin()
      .topics.create(large("e", "f"), { timeoutMs: 5000, waitForQuota: "beyond-timeout" });
    assert.deepEqual(codesOf(created), ["e ok", "f ok"]);
  }));

test("without share groups, a queue names Kafka 4.2 and creates no topic", (t) =>
  play(async () => {
    hideApis(t, /SHARE/);
    await using kafka = connect();
    const refusal = unsupported(/^the queue mails needs share groups, but .* Kafka 4\.2/);
    await assert.rejects(kafka.queue("mails").add({}), refusal);
    await assert.rejects(kafka.queue("mails").work(assert.ifError), refusal);
    assert(!(await topicNames(kafka)).includes("mails"));
  }));

test("without the newer group protocols, consumers and the admin client name the release that has them", (t) =>
  play(async () => {
    hideApis(t, /SHARE|CONSUMER_GROUP|CLIENT_QUOTAS/);
    await using kafka = connect();
    const shared = kafka.shareConsumer({ group: "pickers", topics: "orders" });
    await assert.rejects(
      shared[Symbol.asyncIterator]().next(),
      unsupported(/pickers needs share groups, but .* Kafka 4\.2/),
    );
    const consumer = kafka.consumer({ group: "billing", topics: "orders", protocol: "consumer" });
    await assert.rejects(
      consumer[Symbol.asyncIterator]().next(),
      unsupported(/needs the consumer group protocol, .* Kafka 4\.0/),
    );
    await assert.rejects(kafka.admin().quotas.describe(), unsupported(/^DescribeClientQuotas .* Kafka 2\.6$/));
  }));

test("without streams groups, run names Kafka 4.2", (t) =>
  play(async () => {
    hideApis(t, /STREAMS/);
    const builder = new Builder({ key: text, value: text });
    builder.stream("orders").to("orders-copy");
    const running = run(builder, { ...options, applicationId: "shop" });
    await assert.rejects(running, unsupported(/^the application shop needs streams groups, but .* Kafka 4\.2/));
  }));

test("without transactions, a transaction does not begin, and Connect refuses sources but accepts sinks", (t) =>
  play(async () => {
    hideApis(t, /_TXN$|^TXN_/);
    await using kafka = connect();
    const transaction = kafka.producer({ transactionalId: "billing" }).transaction(() => assert.fail("it has begun"));
    await assert.rejects(transaction, unsupported(/billing needs transactions/));
    const { brokers } = options;
    const system = new OutsideSystem();
    const host = new SimulatedWorker(simulation, { host: "worker", brokers, sessionTimeoutMs: 10_000, system });
    const worker = await host.start();
    await until({ world }, () => host.isLeader);
    const source = { "connector.class": "counter", topic: "orders" };
    await assert.rejects(worker.configure("source", source), /A source needs transactions/);
    assert(await worker.configure("sink", { "connector.class": "collector", topics: "orders" }));
    await host.close();
  }));

test("a queue names a disabled feature, and works with the same connections once it is enabled", () =>
  play(async () => {
    await using operator = connect();
    const setLevel = async (level: number, change: "upgrade" | "downgrade"): Promise<void> => {
      const [outcome] = await operator.admin().cluster.updateFeatures([{ name: "share.version", level, change }]);
      assert.ifError(outcome?.error);
      const levels = () => [1, 2, 3].map((id) => cluster.inspect(id)?.image.features.level("share.version"));
      await until({ world }, () => levels().every((each) => each === level));
    };
    await setLevel(0, "downgrade");
    await using kafka = connect();
    const queue = kafka.queue("receipts");
    await assert.rejects(queue.add({}), unsupported(/has share\.version=0.*samsa features upgrade share\.version=1/));
    await setLevel(1, "upgrade");
    await queue.add({});
  }));
