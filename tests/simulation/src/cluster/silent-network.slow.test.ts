/**
 * Three nodes, 30 ms apart, and clients with the default timeouts, in a network that fails without a reset.
 *   SAMSA_SEEDS=50 node --test <this file>        as many seeds, from 1 on
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, text } from "@samsa/client";
import { type Logger, silentLogger, sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { Builder, run } from "@samsa/streams";
import { shuffled } from "./node-faults.ts";

const eventsMax = 20_000_000;
const partitions = 3;
const intervalMs = 200;
const clusterPauseMsMax = 8000;
const clientPauseMsMax = 15_000;
const clientHosts = ["producer", "classic", "consumer", "streams", "worker"] as const;
const settings = {
  "min.insync.replicas": "2",
  "group.initial.rebalance.delay.ms": "0",
  "offsets.topic.replication.factor": "3",
  "offsets.topic.num.partitions": "3",
  "transaction.state.log.replication.factor": "3",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.replication.factor": "3",
  "share.coordinator.state.topic.num.partitions": "1",
};

/** What a reader has received. Each value is the record's number. */
type Received = number[];

class Scene {
  readonly simulation: Simulation;
  readonly cluster: SimulatedCluster;
  readonly replacements: string[] = [];
  readonly acknowledged: Received = [];
  readonly readers = { classic: [], consumer: [], streams: [], worker: [] } as Record<string, Received>;
  readonly #closing: (() => Promise<unknown>)[] = [];
  readonly #sending: Promise<unknown>[] = [];
  #sent = 0;
  #isWriting = true;

  constructor(seed: number) {
    this.simulation = createSimulation({ seed, logger: (host) => this.#logger(host) });
    this.simulation.network.conditions.latencyUs = { min: 14_000, max: 16_000 };
    this.cluster = new SimulatedCluster(this.simulation, { nodes: 3, settings });
  }

  #logger(host: string): Logger {
    const logger: Logger = {
      ...silentLogger,
      warn: (message) => void (message.startsWith("Replacing silent") && this.replacements.push(host)),
      child: () => logger,
    };
    return logger;
  }

  #options(host: string) {
    return { brokers: this.cluster.bootstrapServers, world: this.simulation.world(host), logger: this.#logger(host) };
  }

  connect(host: string): Kafka {
    const kafka = new Kafka(this.#options(host));
    this.#closing.push(() => kafka.close());
    return kafka;
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.simulation.world("director").clock, ms);
  }

  async start({ padding = "" } = {}): Promise<void> {
    await this.cluster.start();
    const writer = this.connect("producer");
    await writer
      .admin()
      .topics.create(["orders", "copies"].map((name) => ({ name, partitions, replicationFactor: 3 })));
    const receive = (reader: string) => (record: { readonly value: string }) =>
      void this.readers[reader]?.push(Number.parseInt(record.value, 10));
    const reading = { from: "earliest", value: text } as const;
    for (const protocol of ["classic", "consumer"] as const)
      void this.connect(protocol)
        .consumer({ ...reading, group: protocol, protocol, topics: "orders" })
        .run(receive(protocol));
    void this.connect("observer")
      .consumer({ ...reading, topics: "copies" })
      .run(receive("streams"));
    void this.connect("worker").queue<string>("jobs").work(receive("worker"));
    const builder = new Builder({ key: text, value: text });
    builder.stream("orders").to("copies");
    const application = await run(builder, {
      ...this.#options("streams"),
      applicationId: "copy",
      guarantee: "exactly-once",
    });
    this.#closing.unshift(() => application.close());
    void this.#write(writer, padding);
    await this.untilCurrent(30_000);
  }

  async #write(kafka: Kafka, padding: string): Promise<void> {
    const [producer, queue] = [kafka.producer(), kafka.queue<string>("jobs")];
    for (; this.#isWriting; await this.sleep(intervalMs)) {
      const number = this.#sent++;
      const record = { key: "key", value: `${number}${padding}`, partition: number % partitions };
      this.#sending.push(producer.send("orders", record).then(() => this.acknowledged.push(number)));
      this.#sending.push(queue.add(`${number}`));
    }
  }

  /** Returns how long it took until the next record of each partition had arrived, at the producer and each reader. */
  async untilCurrent(withinMs: number): Promise<Record<string, number>> {
    const startedMs = this.simulation.nowMs;
    const first = this.#sent;
    const all = Object.entries({ producer: this.acknowledged, ...this.readers });
    const tookMs: Record<string, number> = {};
    for (; Object.keys(tookMs).length < all.length; await this.sleep(100)) {
      const waitedMs = Math.round(this.simulation.nowMs - startedMs);
      assert(waitedMs <= withinMs, `only ${JSON.stringify(tookMs)} are current after ${withinMs} ms`);
      for (const [name, received] of all) {
        const current = received.filter((number) => number >= first).map((number) => number % partitions);
        if (new Set(current).size === partitions) tookMs[name] ??= waitedMs;
      }
    }
    return tookMs;
  }

  /** Nothing is lost or doubled. Only a job may run again, because its acknowledgement can be lost. */
  async finish(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#sending);
    const readers = Object.entries(this.readers);
    const endMs = this.simulation.nowMs + 90_000;
    while (readers.some(([, received]) => new Set(received).size < this.#sent) && this.simulation.nowMs < endMs)
      await this.sleep(500);
    const expected = Array.from({ length: this.#sent }, (_, number) => number);
    for (const [name, received] of readers) {
      const numbers = name === "worker" ? [...new Set(received)] : received;
      assert.deepEqual(
        numbers.toSorted((a, b) => a - b),
        expected,
        name,
      );
    }
    for (const close of this.#closing) await close();
    await this.cluster.stopAll();
  }

  get leaderEpochs(): number[] {
    return this.cluster.inspect(1)?.partitions.map(({ leaderEpoch }) => leaderEpoch) ?? [];
  }
}

function play(seed: number, playing: (scene: Scene) => Promise<void>): Promise<void> {
  const scene = new Scene(seed);
  const whole = playing(scene).then(() => scene.finish());
  return scene.simulation.settle(whole, { eventsMax });
}

for (const seed of seedsOf([1])) {
  test(`seed ${seed}: a cluster and its clients continue within seconds after their connections are forgotten`, (t) =>
    play(seed, async (scene) => {
      const { network } = scene.simulation;
      const { random } = scene.simulation.world("director");
      const nodes = scene.cluster.ids.map(simulatedHostName);
      await scene.start();
      await scene.sleep(random.integer(3000));
      for (const from of nodes) for (const to of nodes) if (from < to) network.forgetConnections(from, to);
      const afterNodes = await scene.untilCurrent(clientPauseMsMax);
      assert(Number(afterNodes.producer) <= clusterPauseMsMax, JSON.stringify(afterNodes));
      const admin = scene.connect("administrator").admin();
      const [created] = await admin.topics.create([{ name: "forwarded" }], { timeoutMs: clusterPauseMsMax });
      assert.equal(created?.error, undefined);
      await scene.sleep(5000 + random.integer(3000));
      for (const host of clientHosts) network.forgetConnections(host);
      t.diagnostic(JSON.stringify({ afterNodes, afterClients: await scene.untilCurrent(clientPauseMsMax) }));
    }));

  test(`seed ${seed}: forgotten connections, delays and cuts of one direction lose and double no record`, () =>
    play(seed, async (scene) => {
      const { network } = scene.simulation;
      const { random } = scene.simulation.world("director");
      const hosts = [...scene.cluster.ids.map(simulatedHostName), ...clientHosts];
      await scene.start();
      for (const fault of shuffled([0, 0, 1, 1, 2, 2], random)) {
        const pair = [simulatedHostName(1 + random.integer(3)), hosts[random.integer(hosts.length)] ?? ""];
        const [from = "", to = ""] = random.integer(2) === 0 ? pair : pair.toReversed();
        if (fault === 0) network.forgetConnections(from, random.integer(2) === 0 ? to : undefined);
        else if (fault === 1)
          Object.assign(network.conditions, { delayProbability: 0.02, delayMs: { min: 500, max: 4000 } });
        else if (from !== to) network.partition(from, to, { oneWay: true });
        await scene.sleep(random.integer(8000));
        network.healAll();
        network.conditions.delayProbability = 0;
      }
      await scene.untilCurrent(60_000);
    }));
}

test("an idle queue worker continues within seconds after its connections are forgotten", () => {
  const scene = new Scene(1);
  const playing = async (): Promise<void> => {
    await scene.cluster.start();
    const queue = scene.connect("producer").queue<number>("jobs");
    const done = new Set<number>();
    void scene
      .connect("worker")
      .queue<number>("jobs")
      .work(({ value }) => void done.add(value));
    // Its fetches wait long by now.
    await scene.sleep(20_000);
    scene.simulation.network.forgetConnections("worker");
    await scene.sleep(clientPauseMsMax - 2000);
    await Promise.all(Array.from({ length: 30 }, (_, number) => queue.add(number)));
    await scene.sleep(2000);
    assert.equal(done.size, 30);
    await scene.finish();
  };
  return scene.simulation.settle(playing(), { eventsMax });
});

test("a healthy cluster whose links are saturated replaces no connection and no leader", () =>
  play(1, async (scene) => {
    const { conditions } = scene.simulation.network;
    const { windowBytes } = conditions;
    await scene.start({ padding: " ".repeat(25_000) });
    const { leaderEpochs } = scene;
    // A connection carries about 30 KB/s, and the producer sends more than that to each partition.
    conditions.windowBytes = 1024;
    await scene.sleep(20_000);
    conditions.windowBytes = windowBytes;
    await scene.untilCurrent(30_000);
    assert.deepEqual(scene.replacements, []);
    assert.deepEqual(scene.leaderEpochs, leaderEpochs);
  }));
