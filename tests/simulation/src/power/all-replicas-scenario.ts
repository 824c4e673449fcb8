/**
 * All nodes of a cluster lose power, once or twice, and each file loses its own tail. They restart in any order. At the
 * last restart, one broker may come late, and one may have an empty disk.
 *
 * Invariants: each acknowledged record that the files of a timely replica had is in the log; every partition gets a
 * leader without an operator; each group reads and commits the records that follow; no transaction stays open for
 * readers of committed records.
 */
import assert from "node:assert/strict";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { type Kafka, KafkaError, text } from "@samsa/client";
import { sleep, type World } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { waitForAllReplicasKey } from "@samsa/metadata/configuration";
import {
  connect,
  readUntil,
  runTransactions,
  topic,
  transactionalTopic,
  type Written,
  write,
} from "../cluster/clients.ts";
import { recordsOnDisk } from "./records-on-disk.ts";

const partitions = 4;
const sessionTimeoutMs = 4000;
const waitMsMax = 120_000;
const combined = ["broker", "controller"] as const;
const topologies = [
  { 1: combined, 2: combined, 3: combined },
  { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] },
] as const;
const groups = ["classic", "consumer"] as const;
const settings = {
  "broker.heartbeat.interval.ms": "500",
  "broker.session.timeout.ms": String(sessionTimeoutMs),
  "min.insync.replicas": "2",
  "offsets.topic.num.partitions": "2",
  "offsets.topic.replication.factor": "3",
  "transaction.state.log.num.partitions": "2",
  "group.consumer.min.session.timeout.ms": "6000",
  "group.consumer.session.timeout.ms": "10000",
};

/** Rejects with the invariant that is violated. Resolves with the number of records that only some replicas had kept. */
export function runAllReplicasScenario(seed: number): Promise<number> {
  const simulation = createSimulation({ seed });
  const world = simulation.world("director");
  const nodes = topologies[world.random.integer(topologies.length)] ?? assert.fail();
  const scenario = new AllReplicasScenario(world, new SimulatedCluster(simulation, { nodes, settings }));
  return simulation.settle(scenario.play(), { eventsMax: 5_000_000 });
}

class AllReplicasScenario {
  readonly #world: World;
  readonly #cluster: SimulatedCluster;
  readonly #kafka: Kafka;
  readonly #written: Written = { acknowledged: [], sent: new Set(), refused: 0 };
  /** `partition@offset` → value. */
  #expected = new Map<string, string>();
  #atRisk = 0;
  /** A start that a power failure interrupts never ends, and a delayed one must not begin after it. */
  #failures = 0;
  #isWriting = true;

  constructor(world: World, cluster: SimulatedCluster) {
    this.#world = world;
    this.#cluster = cluster;
    this.#kafka = connect(cluster.simulation.world("client"), cluster.bootstrapServers);
  }

  async play(): Promise<number> {
    const { random, clock } = this.#world;
    const waitsForAll = random.integer(2) === 0;
    await this.#cluster.start();
    await this.#createTopics(waitsForAll);
    const isOver = (): boolean => !this.#isWriting;
    const writing = write(this.#kafka, { name: "writer", world: this.#world, partitions, isOver }, this.#written);
    const transacting = runTransactions(this.#kafka, { world: this.#world, partitions, isOver }, new Map());
    const closeGroups = groups.map((protocol) => this.#startGroup(protocol));
    await sleep(clock, 5000 + random.integer(5000));
    if (random.integer(2) === 0) {
      this.#cutPower();
      this.#noteRecords(this.#cluster.brokerIds);
      void this.#restart();
      await sleep(clock, random.integer(3 * sessionTimeoutMs));
    }
    this.#cutPower();
    const [late, emptied] = [this.#anyBrokerOrNone(), this.#anyBrokerOrNone()];
    // A voter of a static quorum must keep its metadata log.
    const losesDisk = emptied !== undefined && this.#cluster.ids.length > this.#cluster.brokerIds.length;
    if (losesDisk) this.#cluster.loseDisk(emptied);
    const timely = this.#cluster.brokerIds.filter((id) => waitsForAll || id !== late);
    if (losesDisk || timely.length < this.#cluster.brokerIds.length) this.#expected = new Map();
    this.#noteRecords(timely);
    await this.#restart(late);
    await this.#until("all replicas are in sync", () => this.#cluster.isWhole);
    this.#isWriting = false;
    await writing;
    await this.#check();
    await this.#checkTransactions(await transacting);
    for (const close of closeGroups) await close();
    await this.#kafka.close();
    await this.#cluster.stopAll();
    return this.#atRisk;
  }

  async #createTopics(waitsForAll: boolean): Promise<void> {
    const configs = { "internal.segment.bytes": "1024", [waitForAllReplicasKey]: String(waitsForAll) };
    const topics = [topic, transactionalTopic].map((name) => ({ name, partitions, replicationFactor: 3, configs }));
    for (const { error } of await this.#kafka.admin().topics.create(topics)) assert.equal(error, undefined);
  }

  #anyBrokerOrNone(): number | undefined {
    const { brokerIds } = this.#cluster;
    return brokerIds[this.#world.random.integer(2 * brokerIds.length)];
  }

  /** Returns the function that ends the member. */
  #startGroup(protocol: (typeof groups)[number]): () => Promise<void> {
    const timeouts = { sessionTimeoutMs: 6000, rebalanceTimeoutMs: 6000 };
    const options = { group: protocol, topics: topic, from: "earliest", value: text, protocol, ...timeouts } as const;
    const consumer = this.#kafka.consumer(options);
    const reading = (async () => {
      for await (const { value } of consumer) assert(this.#written.sent.has(value), `${value} was sent`);
    })();
    return () => consumer.close().then(() => reading);
  }

  #cutPower(): void {
    this.#failures++;
    for (const id of this.#cluster.ids) this.#cluster.losePower(id);
  }

  #noteRecords(timely: readonly number[]): void {
    const { simulation } = this.#cluster;
    const disks = timely.map((id) => recordsOnDisk(simulation.files(simulatedHostName(id)), topic, partitions));
    for (const { position, value } of this.#written.acknowledged) {
      const copies = disks.filter((records) => records.get(position) === value).length;
      if (copies > 0) this.#expected.set(position, value);
      if (copies > 0 && copies < disks.length) this.#atRisk++;
    }
  }

  async #restart(late?: number): Promise<void> {
    const { clock, random } = this.#world;
    const failures = this.#failures;
    const starts = this.#cluster.ids.map(async (id) => {
      await sleep(clock, id === late ? 6 * sessionTimeoutMs : random.integer(sessionTimeoutMs / 2));
      if (failures === this.#failures) await this.#cluster.start([id]);
    });
    await Promise.all(starts);
  }

  async #check(): Promise<void> {
    const last = new Set(Array.from({ length: partitions }, (_, partition) => `last#${partition}`));
    await using producer = this.#kafka.producer({ value: text });
    const ends: number[] = [];
    for (const [partition, value] of [...last].entries()) {
      this.#written.sent.add(value);
      ends.push((await producer.send(topic, { value, partition })).offset + 1);
    }
    const found = await readUntil(this.#kafka, topic, {}, (_, value) => last.delete(value) && last.size === 0);
    const lost = [...this.#expected].filter(([position, value]) => found.get(position) !== value);
    assert.deepEqual(lost, [], "each acknowledged record that a timely replica had is in the log");
    for (const group of groups)
      await this.#until(`the ${group} group commits the end`, () => this.#hasCommitted(group, ends));
  }

  /** An open transaction would keep the reader from the last one. */
  async #checkTransactions(last: string): Promise<void> {
    const awaited = new Set(Array.from({ length: partitions }, (_, partition) => `${last}/${partition}`));
    void readUntil(this.#kafka, transactionalTopic, {}, (_, value) => awaited.delete(value) && awaited.size === 0);
    await this.#until("a reader of committed records gets the last transaction", () => awaited.size === 0);
  }

  async #hasCommitted(group: string, ends: readonly number[]): Promise<boolean> {
    try {
      const offsets = await this.#kafka.admin().groups.offsets(group);
      return ends.every((end, index) => offsets.some(({ partition, offset }) => partition === index && offset === end));
    } catch (error) {
      if (KafkaError.is(error) && error.retriable) return false;
      throw error;
    }
  }

  async #until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const { clock } = this.#world;
    for (const endMs = clock.monotonicMs() + waitMsMax; !(await holds()); await sleep(clock, 200))
      assert(clock.monotonicMs() < endMs, what);
  }
}
