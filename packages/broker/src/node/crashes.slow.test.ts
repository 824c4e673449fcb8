/**
 * Brokers that crash together, as in a power failure of all machines, and restart with their disk, with an older copy
 * of it, with an empty one, or never. Acknowledged records survive as long as one replica that had them does.
 */
import assert from "node:assert";
import { type TestContext, test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { brokerRegistrationRequest } from "@samsa/protocol/messages/broker-registration-request";
import { simulatedHostName } from "../simulated/index.ts";
import { brokerAndControllerRoles, type RolesByNodeId, TestCluster } from "./test-cluster.ts";

const count = 20;
const partitions = 3;

/** Three replicas on brokers 1 to 3; each has every record on its disk when it is acknowledged. */
async function withRecords(
  roles: RolesByNodeId,
  body: (cluster: TestCluster, kafka: Kafka) => Promise<void>,
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const all = { "min.insync.replicas": "2", "log.flush.interval.messages": "1", ...settings };
  const cluster = new TestCluster(roles, 1, all);
  const kafka = new Kafka({
    brokers: cluster.bootstrapServers,
    world: cluster.simulation.world("client"),
    timeoutMs: 60_000,
  });
  await cluster.settle(async () => {
    await cluster.start();
    await kafka.admin().topics.create([{ name: "t", partitions, replicationFactor: 3 }]);
    const producer = kafka.producer();
    await Promise.all(
      Array.from({ length: count }, (_, at) => producer.send("t", { value: `${at}`, partition: at % partitions })),
    );
    await body(cluster, kafka);
    await kafka.close();
    await cluster.stopAll();
  });
}

/** Reads as many records as were acknowledged, within a minute. */
async function readAll(kafka: Kafka): Promise<void> {
  const values = new Set<string>();
  for await (const { value } of kafka.consumer({ topics: "t", from: "earliest", value: text })) {
    values.add(value);
    if (values.size === count) break;
  }
}

/** By default, nothing can be read until the late broker is back. */
const withoutLateReplicas = { "samsa.election.wait.for.all.replicas": "false" };
const separate: RolesByNodeId = { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] };

for (const [name, roles] of Object.entries({
  "while the controller stays up": separate,
  "together with all controllers": {
    1: brokerAndControllerRoles,
    2: brokerAndControllerRoles,
    3: brokerAndControllerRoles,
  },
})) {
  for (const lost of [1, 2, 3]) {
    test(`no record is lost when all brokers lose power ${name}, and broker ${lost} returns late with an empty disk`, () =>
      withRecords(
        roles,
        async (cluster, kafka) => {
          for (const id of [1, 2, 3]) cluster.losePower(id);
          await cluster.start([1, 2, 3].filter((id) => id !== lost));
          await readAll(kafka);
          cluster.loseDisk(lost);
          await cluster.start([lost]);
          await cluster.until(() => cluster.isWhole);
          await readAll(kafka);
        },
        withoutLateReplicas,
      ));
  }
}

test("no committed record is lost when a broker with an empty disk restarts first", () =>
  withRecords(separate, async (cluster, kafka) => {
    for (const id of [1, 2, 3]) cluster.losePower(id);
    cluster.loseDisk(1);
    const first = cluster.start([1]);
    await cluster.start([2, 3]);
    await first;
    await cluster.until(() => cluster.isWhole);
    await readAll(kafka);
  }));

test("no committed record is lost when a broker with an outdated copy of its disk restarts first", () =>
  withRecords(separate, async (cluster, kafka) => {
    const restore = cluster.simulation.files(simulatedHostName(1)).copy();
    const producer = kafka.producer({ value: text });
    for (let at = 0; at < count; at++) await producer.send("t", { value: `later ${at}` });
    for (const id of [1, 2, 3]) cluster.kill(id);
    restore();
    const first = cluster.start([1]);
    await cluster.start([2, 3]);
    await first;
    await cluster.until(() => cluster.isWhole);
    let later = 0;
    for await (const { value } of kafka.consumer({ topics: "t", from: "earliest", value: text }))
      if (value.startsWith("later") && ++later === count) break;
  }));

test("killed brokers rejoin at once, without waiting for their sessions to expire", () =>
  withRecords(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster, kafka) => {
      const epochs = () => [1, 2, 3].map((id) => cluster.imageOf(1).cluster.broker(id)?.epoch);
      const leaders = () =>
        [...(cluster.imageOf(1).topics.topic("t")?.partitions.values() ?? [])].map(({ leader, isr }) => [
          leader,
          [...isr].sort(),
        ]);
      const before = { epochs: epochs(), leaders: leaders() };
      for (const id of [1, 2, 3]) cluster.kill(id);
      const killedMs = cluster.simulation.nowMs;
      await cluster.start();
      const tookMs = cluster.simulation.nowMs - killedMs;
      assert(tookMs < 5000, `it took ${tookMs} ms`);
      assert.deepStrictEqual({ epochs: epochs(), leaders: leaders() }, before);
      await readAll(kafka);
      assert.deepStrictEqual(cluster.errors, []);
    },
  ));

test("a single broker restarts at once after a power failure", () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles });
  return cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    await kafka.admin().topics.create([{ name: "t" }]);
    cluster.losePower(1);
    const cutMs = cluster.simulation.nowMs;
    await cluster.start();
    await kafka.producer().send("t", { value: "a" });
    const tookMs = cluster.simulation.nowMs - cutMs;
    assert(tookMs < 5000, `it took ${tookMs} ms`);
    await kafka.close();
    await cluster.stopAll();
  });
});

test("a partition's last leader is not elected again if it returns with an empty disk", () =>
  withRecords(separate, async (cluster, kafka) => {
    const isr = () => [...(cluster.imageOf(1).topics.topic("t")?.partitions.values() ?? [])].map((each) => each.isr);
    // For a moment broker 1 is the only in-sync replica, and the partitions wait for it alone.
    for (const id of [2, 3]) cluster.losePower(id);
    await cluster.until(() => isr().every((each) => each.length === 1));
    cluster.losePower(1);
    cluster.loseDisk(1);
    await cluster.start();
    const admin = kafka.admin();
    const leaders = () =>
      [...(cluster.imageOf(1).topics.topic("t")?.partitions.values() ?? [])].map(({ leader }) => leader);
    assert.deepStrictEqual(leaders(), [-1, -1, -1]);
    // This needs the operator's decision, because the empty replica is not eligible as a leader.
    await admin.partitions.electLeaders(null, { election: "unclean" });
    await cluster.until(() => cluster.isWhole);
    await readAll(kafka);
  }));

/** Resolves to the values of the topic `led`, as broker 1 has them. */
async function valuesOfFirst(cluster: TestCluster, kafka: Kafka): Promise<string[]> {
  await cluster.until(() => cluster.isWhole);
  await electFirst(cluster, kafka);
  await kafka.producer().send("led", { value: "end" });
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: "led", from: "earliest", value: text })) {
    if (value === "end") break;
    values.push(value);
  }
  return values;
}

async function electFirst(cluster: TestCluster, kafka: Kafka): Promise<void> {
  await kafka.admin().partitions.electLeaders(null);
  await cluster.until(() => cluster.imageOf(1).topics.topic("led")?.partitions.get(0)?.leader === 1);
}

for (const loss of ["deleted", "emptied"]) {
  test(`a killed leader whose segment was ${loss} gets its records from the other replicas`, () =>
    withRecords(separate, async (cluster, kafka) => {
      const { simulation } = cluster;
      const host = simulatedHostName(1);
      await kafka.admin().topics.create([{ name: "led", assignments: [[1, 2, 3]] }]);
      await kafka.producer().send("led", { value: "committed" });
      const checkpoint = () => simulation.files(host).content("/data/replication-offset-checkpoint");
      if (loss === "emptied") await cluster.until(() => checkpoint()?.includes("led 0 1") === true);
      for (const id of cluster.ids) cluster.kill(id);
      const { files } = simulation.restart(host);
      const segment = "/data/led-0/00000000000000000000.log";
      await files.remove(segment);
      if (loss === "emptied") await files.open(segment, "write");
      simulation.kill(host);
      await cluster.start();
      assert.deepStrictEqual(await valuesOfFirst(cluster, kafka), ["committed"]);
    }));
}

for (const when of ["in sync", "out of sync", "after its next restart"]) {
  test(`followers that return ${when} truncate the offsets that a killed leader has lost and used again`, () =>
    withRecords(separate, async (cluster, kafka) => {
      const { simulation } = cluster;
      const host = simulatedHostName(1);
      const segment = "/data/led-0/00000000000000000000.log";
      const segmentOf = (id: number) => simulation.files(simulatedHostName(id)).content(segment);
      await kafka.admin().topics.create([{ name: "led", assignments: [[1, 2, 3]] }]);
      await kafka.producer().send("led", { value: "kept" });
      const keptBytes = segmentOf(1)?.length ?? 0;
      await kafka.producer().send("led", { value: "lost" });
      for (const id of cluster.ids) cluster.kill(id);
      const { files } = simulation.restart(host);
      (await files.open(segment, "write")).truncateNow(keptBytes);
      await files.remove("/data/.samsa_journal_0");
      simulation.kill(host);
      await cluster.start([1, 4]);
      await kafka.producer({ acks: 1, idempotent: false }).send("led", { value: "other" });
      if (when === "out of sync")
        await cluster.until(() => cluster.imageOf(1).topics.topic("led")?.partitions.get(0)?.isr.length === 1);
      if (when === "after its next restart") cluster.kill(1);
      await cluster.start();
      assert.deepStrictEqual(await valuesOfFirst(cluster, kafka), ["kept", "other"]);
      if (when !== "after its next restart") assert.match(cluster.errors.join(), /This leader has lost records/);
      for (const id of [2, 3]) assert.deepStrictEqual(segmentOf(id), segmentOf(1), `the log of broker ${id}`);
    }));
}

function startNoNewEpochs(context: TestContext): void {
  // Apache Kafka's controller ignores this field if the incarnation is the same.
  const { decode } = brokerRegistrationRequest;
  context.mock.method(brokerRegistrationRequest, "decode", (...parameters: Parameters<typeof decode>) => ({
    ...decode(...parameters),
    previousBrokerEpoch: -1,
  }));
}

test("a killed leader does not hand over to a dead broker if the controller starts no new epochs", (context) =>
  withRecords(separate, async (cluster, kafka) => {
    startNoNewEpochs(context);
    const configs = { "min.insync.replicas": "1" };
    await kafka.admin().topics.create([{ name: "led", assignments: [[1, 3]], configs }]);
    await kafka.producer().send("led", { value: "first" });
    for (const id of cluster.ids) cluster.kill(id);
    await cluster.start([1, 2, 4]);
    await cluster.until(() => cluster.imageOf(1).cluster.broker(3)?.fenced === true);
    assert.strictEqual(cluster.imageOf(1).topics.topic("led")?.partitions.get(0)?.leader, 1);
  }));

test("a killed leader that has lost records hands over its partitions if the controller starts no new epochs", (context) =>
  withRecords(separate, async (cluster, kafka) => {
    startNoNewEpochs(context);
    const { simulation } = cluster;
    const host = simulatedHostName(1);
    const segment = "/data/led-0/00000000000000000000.log";
    await kafka.admin().topics.create([{ name: "led", assignments: [[1, 2, 3]] }]);
    await kafka.producer().send("led", { value: "first" });
    const keptBytes = simulation.files(host).content(segment)?.length ?? 0;
    await kafka.producer().send("led", { value: "second" });
    cluster.kill(1);
    (await simulation.restart(host).files.open(segment, "write")).truncateNow(keptBytes);
    simulation.kill(host);
    await cluster.start();
    assert.deepStrictEqual(await valuesOfFirst(cluster, kafka), ["first", "second"]);
  }));

test("a leader that returns with an older copy of its disk before it is fenced truncates its uncommitted records", () =>
  withRecords(separate, async (cluster, kafka) => {
    const { simulation } = cluster;
    const host = simulatedHostName(1);
    await kafka.admin().topics.create([{ name: "led", assignments: [[1, 2, 3]] }]);
    const producer = kafka.producer();
    await producer.send("led", { value: "first" });
    for (const id of [2, 3]) simulation.network.partition(host, simulatedHostName(id));
    await kafka.producer({ acks: 1, idempotent: false }).send("led", { value: "uncommitted" });
    cluster.losePower(1);
    const restore = simulation.files(host).copy();
    await producer.send("led", { value: "second" });
    simulation.network.healAll();
    await cluster.start();
    await cluster.until(() => cluster.isWhole);
    await electFirst(cluster, kafka);
    await producer.send("led", { value: "third" });
    cluster.losePower(1);
    restore();
    await cluster.start();
    assert.deepStrictEqual(await valuesOfFirst(cluster, kafka), ["first", "second", "third"]);
  }));

/** Creates `led`. Returns a function that sends numbered records, of which two fit into a segment. */
async function createRollingTopic(kafka: Kafka): Promise<(...numbers: number[]) => Promise<void>> {
  const configs = { "internal.segment.bytes": "2048" };
  await kafka.admin().topics.create([{ name: "led", assignments: [[1, 2, 3]], configs }]);
  const producer = kafka.producer();
  return async (...numbers) => {
    for (const number of numbers) await producer.send("led", { value: `${number}`.padEnd(900) });
  };
}

/** Broker 1 loses power, and the second of three records with it. */
async function crashWithGap(cluster: TestCluster, kafka: Kafka): Promise<void> {
  const { simulation } = cluster;
  const host = simulatedHostName(1);
  const segment = "/data/led-0/00000000000000000000.log";
  const send = await createRollingTopic(kafka);
  await send(0);
  const keptBytes = simulation.files(host).content(segment)?.length ?? 0;
  await send(1, 2);
  cluster.losePower(1);
  (await simulation.restart(host).files.open(segment, "write")).truncateNow(keptBytes);
  simulation.kill(host);
}

test("a replica that has lost the end of a closed segment in a power failure gets it from the leader", () =>
  withRecords(separate, async (cluster, kafka) => {
    await crashWithGap(cluster, kafka);
    await cluster.start();
    assert.deepStrictEqual((await valuesOfFirst(cluster, kafka)).map(Number), [0, 1, 2]);
  }));

test("a replica with a gap that stops cleanly before a leader responds gets the records after its next start", () =>
  withRecords(separate, async (cluster, kafka) => {
    const { network } = cluster.simulation;
    await crashWithGap(cluster, kafka);
    for (const id of [2, 3]) network.partition(simulatedHostName(1), simulatedHostName(id));
    await cluster.start();
    await cluster.stop(1);
    network.healAll();
    await cluster.start();
    assert.deepStrictEqual((await valuesOfFirst(cluster, kafka)).map(Number), [0, 1, 2]);
  }));

for (const [copied, overwritten, later] of [
  ["running", "killed", [1, 2]],
  ["stopped", "killed", [1]],
  ["stopped", "stopped", [1, 2]],
] as const) {
  test(`a ${overwritten} broker whose files are overwritten with a copy of the ${copied} broker loses no record`, () =>
    withRecords(separate, async (cluster, kafka) => {
      const { simulation } = cluster;
      const host = simulatedHostName(1);
      const send = await createRollingTopic(kafka);
      if (overwritten === "stopped") {
        // The stops of a follower start no leader epoch that would show the divergence.
        await cluster.stop(1);
        await cluster.start();
        await cluster.until(() => cluster.isWhole);
      }
      await send(0);
      if (copied === "stopped") await cluster.stop(1);
      const disk = simulation.files(host);
      const copy = ["/data", "/data/led-0"]
        .flatMap((directory) => disk.list(directory).map((name) => `${directory}/${name}`))
        .filter((path) => !/-\d+$/.test(path))
        .map((path) => ({ path, content: Buffer.from(disk.content(path) ?? []) }));
      await cluster.start();
      await cluster.until(() => cluster.isWhole);
      if (overwritten === "killed") await electFirst(cluster, kafka);
      await send(...later);
      if (overwritten === "stopped") await cluster.stop(1);
      for (const id of cluster.ids) cluster.kill(id);
      const { files } = simulation.restart(host);
      for (const { path, content } of copy) {
        const file = await files.open(path, "write");
        file.truncateNow(0);
        file.writeNow([content], 0);
      }
      simulation.kill(host);
      await cluster.start();
      assert.deepStrictEqual((await valuesOfFirst(cluster, kafka)).map(Number), [0, ...later]);
    }));
}
