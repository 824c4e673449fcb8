/**
 * The log start offset and the objects of a tiered topic are two stores of one fact. Brokers crash after deletions, and
 * the topic's settings change while segments are copied and removed. At times the topic is idle until its local log is
 * empty.
 *
 * Invariants: each offset from the log start is readable; the records are the committed ones; the log starts no later
 * than DeleteRecords, retention or disabling remote storage allow; an idle log keeps its producers; in the end no
 * object is left below the log start.
 */
import assert from "node:assert/strict";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import type { ObjectStore, Random, World } from "@samsa/env";
import { SimulatedBucket, type Simulation } from "@samsa/env/simulated";
import { CommittedLog } from "./committed-log.ts";

const topic = "orders";
const brokers = [2, 3, 4];
const rounds = 8;
/** A task that is due has sent a request to the store by then. */
const taskMsMax = 1500;
/** `retention.bytes`, and the number of records that it keeps in any case. */
const retained = { bytes: "3000", recordsMin: 6 };
const settings = {
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "200",
  "log.retention.check.interval.ms": "100",
  "broker.heartbeat.interval.ms": "500",
  "broker.session.timeout.ms": "2000",
  "transaction.state.log.num.partitions": "1",
};
const enabled = { "remote.storage.enable": "true" };
const configs = {
  ...enabled,
  "internal.segment.bytes": "2048",
  "retention.ms": "-1",
  "local.retention.bytes": "500",
  // Otherwise a power failure loses the last records of a single replica.
  "flush.messages": "1",
};
/** No append is flushed, and retention closes the active segment. */
const idleConfigs = {
  "flush.messages": "1000000",
  "internal.segment.bytes": "1000000",
  "local.retention.bytes": "-1",
  "local.retention.ms": "1000",
  "remote.log.copy.disable": "false",
};
/** None of these allows the deletion of a record. */
const harmlessChanges: readonly Readonly<Record<string, string>>[] = [
  { "local.retention.bytes": "1" },
  { "local.retention.bytes": "3000" },
  { "cleanup.policy": "" },
  { "cleanup.policy": "delete" },
  { "remote.log.copy.disable": "true" },
  { "remote.log.copy.disable": "false" },
];

export class DeletionsScenario {
  readonly #bucket = new SimulatedBucket();
  readonly #cluster: SimulatedCluster;
  readonly #random: Random;
  readonly #replicationFactor: number;
  readonly #log: CommittedLog;
  /** Called with the broker that has written or deleted an object, before it gets the response. */
  #afterChange: ((broker: number, change: string) => void) | undefined;
  readonly #changes = new Set<string>();
  /** The log must not start above this offset. */
  #startMax = 0;

  /** `replicationFactor` also applies to `__remote_log_metadata`. */
  constructor(simulation: Simulation, replicationFactor: number) {
    this.#replicationFactor = replicationFactor;
    this.#random = simulation.world("director").random;
    this.#cluster = new SimulatedCluster(simulation, {
      nodes: { 1: ["controller"], ...Object.fromEntries(brokers.map((id) => [id, ["broker"] as const])) },
      settings,
      remoteStorage: { open: (world) => this.#storeOf(world), prefix: "", topic: { partitions: 1, replicationFactor } },
    });
    const world = simulation.world("client");
    const kafka = new Kafka({ brokers: this.#cluster.bootstrapServers, world, logger: silentLogger });
    this.#log = new CommittedLog(kafka, topic);
  }

  async run(): Promise<void> {
    const replicationFactor = this.#replicationFactor;
    const log = this.#log;
    await this.#cluster.start();
    const [created] = await log.kafka.admin().topics.create([{ name: topic, replicationFactor, configs }]);
    assert.ifError(created?.error);
    const steps = [
      () => this.#copy(),
      () => this.#deleteRecords(),
      () => this.#expire(),
      () => this.#disable(),
      () => this.#idle(),
    ];
    const first = this.#random.integer(steps.length);
    for (let round = 0; round < rounds; round++) {
      await log.writeWithAborted(this.#random.integer(4) + 1);
      await log.write(15 + this.#random.integer(15));
      await log.sleep(this.#random.integer(taskMsMax));
      await steps[round < steps.length ? (first + round) % steps.length : this.#random.integer(steps.length)]?.();
      await this.#verify();
    }
    await log.alter({ "remote.log.copy.disable": "false" });
    await log.until("objects below the log start are removed", () => this.#isClean());
    for (const id of brokers) await this.#crash(id);
    await log.kafka.close();
    await this.#cluster.stopAll();
  }

  #copy(): Promise<void> {
    return this.#disturbTasks({ changesMax: 3 });
  }

  async #deleteRecords(): Promise<void> {
    const { kafka, endOffset } = this.#log;
    const offset = Math.max(this.#startMax, endOffset - this.#random.integer(30));
    this.#startMax = offset;
    const [result] = await kafka.admin().records.delete([{ topic, partition: 0, offset }]);
    assert.ifError(result?.error);
    if (this.#random.integer(2) === 0) await this.#crash(this.#leader);
    await this.#disturbTasks({ changesMax: 6 });
    assert.equal(await this.#log.offset("earliest"), offset, "deleted records do not come back");
  }

  async #expire(): Promise<void> {
    const log = this.#log;
    this.#startMax = Math.max(this.#startMax, log.endOffset - retained.recordsMin);
    await log.alter({ "retention.bytes": retained.bytes, "cleanup.policy": "delete" });
    await this.#disturbTasks({ changesMax: 6 });
    await log.alter({ "retention.bytes": "-1" });
    await this.#settle();
  }

  /** Remote storage is enabled again during the removal, or before it. The records on the brokers must stay. */
  async #disable(): Promise<void> {
    const log = this.#log;
    await log.alter({ "local.retention.bytes": "-1", "remote.log.copy.disable": "false" });
    await log.write(30);
    await this.#settle();
    this.#startMax = Math.max(this.#startMax, ...this.#replicas.map(({ localStartOffset }) => localStartOffset));
    const away = this.#random.integer(3) === 0 ? this.#pick(brokers) : undefined;
    if (away !== undefined) this.#cluster.kill(away);
    await log.alter({ "remote.storage.enable": "false", "remote.log.delete.on.disable": "true" });
    let broker: number | undefined = this.#leader;
    for (let left = this.#random.integer(5); left > 0; left--) broker = await this.#nextChange();
    if (away === undefined && broker !== undefined && this.#random.integer(2) === 0) this.#cluster.kill(broker);
    await log.alter({ ...enabled, "local.retention.bytes": "1" });
    await this.#cluster.start();
    await this.#disturbTasks({ changesMax: 2 });
    await this.#settle();
  }

  /** Each crash may begin a leader epoch, whose only batches are deleted before the next crash. */
  async #idle(): Promise<void> {
    const log = this.#log;
    await log.alter(idleConfigs);
    for (let count = 0; count < 2; count++) {
      await log.writeWithAborted(1 + this.#random.integer(2));
      const producer = await log.lastProducer();
      if (this.#random.integer(2) === 0) {
        await log.sleep(this.#random.integer(taskMsMax));
        // A single replica may lose unflushed records in a power failure.
        await this.#restart(this.#leader, { mayLosePower: this.#replicationFactor > 1 });
        await this.#whenWhole();
      }
      await log.until("the local logs are empty", () => this.#replicas.every(({ sizeInBytes }) => sizeInBytes === 0));
      const broker = this.#random.integer(3) > 0 ? this.#leader : this.#pick(this.#replicas).broker;
      if (this.#random.integer(2) === 0) await this.#restart(broker);
      await this.#crash(broker);
      assert.equal(await log.lastProducer(), producer, "the last producer is still known");
    }
    await log.alter({ ...configs, "local.retention.ms": "-2" });
  }

  /** After each of the next changes in the store, the broker crashes or a setting changes. */
  async #disturbTasks({ changesMax }: { readonly changesMax: number }): Promise<void> {
    await this.#whenWhole();
    for (let count = 0; count < changesMax; count++) {
      const crashes = this.#random.integer(3) > 0;
      const broker = await this.#nextChange();
      if (broker === undefined) return;
      if (crashes) await this.#crash(broker);
      else await this.#log.alter(this.#pick(harmlessChanges));
    }
  }

  /** Resolves to the broker that makes the next change that is not a repetition; undefined if there is none. */
  async #nextChange(): Promise<number | undefined> {
    const { promise, resolve } = Promise.withResolvers<number>();
    this.#afterChange = (broker, change) => {
      if (!this.#changes.has(change)) resolve(broker);
      this.#changes.add(change);
    };
    const broker = await Promise.race([promise, this.#log.sleep(taskMsMax).then(() => undefined)]);
    this.#afterChange = undefined;
    return broker;
  }

  async #restart(broker: number, { mayLosePower = true } = {}): Promise<void> {
    if (!mayLosePower || this.#random.integer(2) === 0) this.#cluster.kill(broker);
    else this.#cluster.losePower(broker);
    await this.#cluster.start();
  }

  async #crash(broker: number): Promise<void> {
    await this.#restart(broker);
    await this.#verify();
    await this.#whenWhole();
  }

  async #verify(): Promise<void> {
    const start = await this.#log.verify();
    assert(start <= this.#startMax, `the log starts at ${start}, and records from ${this.#startMax} on must stay`);
  }

  /** All brokers have the latest settings, and their tasks have run. */
  async #settle(): Promise<void> {
    await this.#whenWhole();
    await this.#log.sleep(taskMsMax);
  }

  #whenWhole(): Promise<void> {
    return this.#log.until("all replicas are in sync", () => {
      const images = brokers.map((id) => this.#cluster.inspect(id)?.image.topics.byName);
      const partitions = images.flatMap((byName) =>
        [...(byName?.values() ?? [])].map((each) => each.partitions.get(0)),
      );
      return partitions.every((each) => each !== undefined && each.isr.length === each.replicas.length);
    });
  }

  async #isClean(): Promise<boolean> {
    const start = await this.#log.offset("earliest");
    const manifests = [...this.#bucket.objects].filter(([key]) => key.endsWith(".rsm-manifest"));
    return manifests.every(([, content]) => JSON.parse(String(content)).remoteLogSegmentMetadata.endOffset >= start);
  }

  get #replicas(): {
    readonly broker: number;
    readonly isLeader: boolean;
    readonly localStartOffset: number;
    readonly sizeInBytes: number;
  }[] {
    return brokers.flatMap((broker) => {
      const replica = this.#cluster.inspect(broker)?.partitions.find((each) => each.topic === topic);
      return replica === undefined ? [] : [{ ...replica, broker }];
    });
  }

  get #leader(): number {
    return this.#replicas.find(({ isLeader }) => isLeader)?.broker ?? this.#pick(brokers);
  }

  #pick<T>(items: readonly T[]): T {
    const item = items[this.#random.integer(items.length)];
    assert(item !== undefined);
    return item;
  }

  #storeOf({ clock }: World): ObjectStore {
    const store = this.#bucket.from(clock);
    const broker = brokers.find((id) => this.#cluster.simulation.world(simulatedHostName(id)).clock === clock);
    assert(broker !== undefined);
    const changed = (kind: string, key: string): Promise<void> => {
      if (!key.endsWith(".json")) this.#afterChange?.(broker, `${kind} ${key}`);
      return new Promise((resolve) => void clock.setTimer(1 + this.#random.integer(20), resolve));
    };
    return {
      ...store,
      put: (key, content) => store.put(key, content).then(() => changed("put", key)),
      delete: (keys) => store.delete(keys).then(() => changed("delete", keys.join())),
    };
  }
}
