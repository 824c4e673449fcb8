/** A cluster with one compacted partition, its writers, and the value of each key that consumers must find. */
import assert from "node:assert/strict";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { type Kafka, nullable, text } from "@samsa/client";
import type { World } from "@samsa/env";
import type { Simulation } from "@samsa/env/simulated";
import { connect } from "../cluster/clients.ts";
import { sleep } from "../cluster/node-faults.ts";

const topic = "accounts";
const partition = { topic, partition: 0 } as const;
const waitMsMax = 120_000;
const settings = {
  "log.cleaner.backoff.ms": "200",
  "log.cleaner.dedupe.buffer.size": "2097152",
  "replica.lag.time.max.ms": "2000",
  // A copy takes many fetches, so that the leader compacts between them.
  "replica.fetch.max.bytes": "300",
  "broker.heartbeat.interval.ms": "500",
  "broker.session.timeout.ms": "2000",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.min.isr": "1",
};

export const compactedConfigs: Readonly<Record<string, string>> = {
  "cleanup.policy": "compact",
  "delete.retention.ms": "200",
  "internal.segment.bytes": "1024",
  "min.cleanable.dirty.ratio": "0.01",
  "min.insync.replicas": "1",
};

class Aborted extends Error {}

export class CompactedCluster {
  readonly cluster: SimulatedCluster;
  readonly world: World;
  readonly #kafka: Kafka;
  readonly #producer;
  /** The committed value of each key that is not deleted. */
  readonly #expected = new Map<string, string>();
  #written = 0;

  constructor(simulation: Simulation) {
    const nodes = { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"], 4: ["broker"] } as const;
    this.cluster = new SimulatedCluster(simulation, { nodes, settings });
    this.world = simulation.world("client");
    this.#kafka = connect(this.world, this.cluster.bootstrapServers);
    this.#producer = this.#kafka.producer({ value: nullable(text) });
  }

  async start(replicas: readonly number[]): Promise<void> {
    await this.cluster.start();
    const { topics } = this.#kafka.admin();
    const [created] = await topics.create([{ name: topic, assignments: [replicas], configs: compactedConfigs }]);
    assert.equal(created?.error, undefined);
  }

  async stop(): Promise<void> {
    await this.#kafka.close();
    await this.cluster.stopAll();
  }

  get state(): { readonly leader: number; readonly replicas: readonly number[]; readonly isr: readonly number[] } {
    return this.cluster.inspect(1)?.image.topics.topic(topic)?.partitions.get(0) ?? assert.fail("no partition");
  }

  /** Writes a record with a new key, and returns the key. */
  async insert(): Promise<string> {
    const key = `key ${this.#written++}`;
    await this.#write(key, key);
    return key;
  }

  delete(key: string): Promise<void> {
    return this.#write(key, null);
  }

  /** Resolves when a record is written. The returned function ends the transaction, and returns the record's key. */
  async beginTransaction(transactionalId: string): Promise<(isCommitted: boolean) => Promise<string>> {
    const key = `key ${this.#written++} of ${transactionalId}`;
    const producer = this.#kafka.producer({ value: text, transactionalId, transactionTimeoutMs: 600_000 });
    const written = Promise.withResolvers<void>();
    const decided = Promise.withResolvers<boolean>();
    const ended = producer.transaction(async (transaction) => {
      await transaction.send(topic, { key, value: key });
      written.resolve();
      if (!(await decided.promise)) throw new Aborted();
    });
    await Promise.race([written.promise, ended]);
    return async (isCommitted) => {
      decided.resolve(isCommitted);
      if (isCommitted) await ended.then(() => this.#expected.set(key, key));
      else await assert.rejects(ended, Aborted);
      await producer.close();
      return key;
    };
  }

  /** Fills a segment several times, with pauses in which the log is compacted and delete horizons pass. */
  async churn(segments: number): Promise<void> {
    for (let filled = 0; filled < segments; filled++) {
      for (let count = 0; count < 2; count++) await this.#write("busy", `${this.#written++}`.padEnd(500));
      await sleep(this, 400);
    }
  }

  async configure(set: Readonly<Record<string, string>>): Promise<void> {
    const [altered] = await this.#kafka.admin().configs.alter([{ type: "topic", name: topic, set }]);
    assert.equal(altered?.error, undefined);
  }

  /** Limits the bytes per second that the broker copies while it is not in sync. */
  async throttle(id: number, bytesPerSecond: number): Promise<void> {
    await this.configure({ "follower.replication.throttled.replicas": "*" });
    const set = { "follower.replication.throttled.rate": String(bytesPerSecond) };
    const [altered] = await this.#kafka.admin().configs.alter([{ type: "broker", name: String(id), set }]);
    assert.equal(altered?.error, undefined);
  }

  async reassign(replicas: readonly number[]): Promise<void> {
    const [started] = await this.#kafka.admin().partitions.reassign([{ ...partition, replicas }]);
    assert.equal(started?.error, undefined);
  }

  async elect(id: number): Promise<void> {
    await this.reassign([id, ...this.state.replicas.filter((each) => each !== id)]);
    await this.until(`broker ${id} leads`, async () => {
      await this.#kafka.admin().partitions.electLeaders([partition]);
      return this.state.leader === id;
    });
  }

  /** A consumer of committed records finds the expected value of each key, and no other keys. */
  async checkLeader(): Promise<void> {
    const last = await this.insert();
    const found = new Map<string, string>();
    const consumer = this.#kafka.consumer({ topics: topic, from: "earliest", key: text, value: nullable(text) });
    const timeout = this.world.clock.setTimer(waitMsMax, () => void consumer.close());
    for await (const { key, value } of consumer) {
      if (value === null) found.delete(key);
      else found.set(key, value);
      if (key === last) break;
    }
    timeout.cancel();
    assert.deepEqual(found, this.#expected);
  }

  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const { clock } = this.world;
    for (const endMs = clock.monotonicMs() + waitMsMax; !(await holds()); await sleep(this, 100))
      assert(clock.monotonicMs() < endMs, what);
  }

  async #write(key: string, value: string | null): Promise<void> {
    await this.#producer.send(topic, { key, value });
    if (value === null) this.#expected.delete(key);
    else this.#expected.set(key, value);
  }
}
