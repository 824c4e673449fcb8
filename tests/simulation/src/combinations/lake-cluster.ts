/** A cluster with remote storage, and with a writer of tables beside each broker. */
import assert from "node:assert/strict";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { SimulatedBucket, type Simulation } from "@samsa/env/simulated";
import { FileMetadataStore, type TableService } from "@samsa/lake";
import { readTableRows } from "@samsa/lake/testing";
import { recoverTopicsRequest } from "@samsa/protocol/messages/recover-topics-request";
import { recoverTopicsResponse } from "@samsa/protocol/messages/recover-topics-response";
import { LossyStore } from "../tables/lossy-store.ts";
import { SimulatedWriter, warehouseIn } from "../tables/simulated-writer.ts";

const settings = {
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "500",
  "log.retention.check.interval.ms": "500",
  "log.cleaner.backoff.ms": "500",
  "log.cleaner.dedupe.buffer.size": "2097152",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.replication.factor": "2",
  "transaction.state.log.min.isr": "1",
  "default.replication.factor": "2",
};
const recoverApi = { request: recoverTopicsRequest, response: recoverTopicsResponse };
const recoveryState = { waiting: 1, recovering: 2, recovered: 3 } as const;
const waitMsMax = 180_000;

export class LakeCluster {
  readonly simulation: Simulation;
  readonly cluster: SimulatedCluster;
  readonly remoteStorage = new SimulatedBucket();
  readonly tableStore: LossyStore;
  readonly #writers = new Map<number, SimulatedWriter>();
  #kafka: Kafka | undefined;

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    this.tableStore = new LossyStore(simulation);
    this.cluster = new SimulatedCluster(simulation, {
      nodes: { 1: ["broker", "controller"], 2: ["broker"] },
      settings,
      remoteStorage: {
        open: ({ clock }) => this.remoteStorage.from(clock),
        prefix: "",
        topic: { partitions: 1, replicationFactor: 2 },
      },
    });
  }

  get kafka(): Kafka {
    const world = this.simulation.world("client");
    this.#kafka ??= new Kafka({ brokers: this.cluster.bootstrapServers, world, logger: silentLogger });
    return this.#kafka;
  }

  async start(): Promise<void> {
    await this.cluster.start();
    for (const id of this.cluster.ids) this.#startWriter(id);
  }

  async join(id: number): Promise<void> {
    await this.cluster.join(id);
    this.#startWriter(id);
  }

  #startWriter(id: number): void {
    const writer =
      this.#writers.get(id) ?? new SimulatedWriter(this.cluster, id, (clock) => this.tableStore.from(clock));
    this.#writers.set(id, writer);
    writer.followNode();
    writer.start();
  }

  killWriters(): void {
    for (const writer of this.#writers.values()) writer.kill();
  }

  startWriters(): void {
    for (const writer of this.#writers.values()) writer.start();
  }

  /** Kills the node and its writer, and starts both again. */
  async restart(id: number): Promise<void> {
    this.#writers.get(id)?.kill();
    this.cluster.kill(id);
    await this.cluster.start([id]);
    this.#startWriter(id);
    await this.until("all replicas are in sync", () => this.cluster.isWhole);
  }

  /** Only the two object stores are left. */
  async loseDisks(): Promise<void> {
    await this.kafka.close();
    this.#kafka = undefined;
    this.killWriters();
    for (const id of this.cluster.ids) {
      this.cluster.kill(id);
      this.cluster.loseDisk(id);
    }
  }

  /** Returns the end offset of each partition. */
  async recover(topic: string): Promise<readonly number[]> {
    const { cluster } = this.kafka;
    for (;;) {
      const deadline = new Deadline(cluster.world.clock, waitMsMax);
      const request = () => ({ topics: [topic], validateOnly: false });
      const { isReading, topics } = await cluster.send({ broker: 1 }, recoverApi, request, { deadline });
      const [found] = topics;
      if (isReading || found?.state === recoveryState.waiting || found?.state === recoveryState.recovering) continue;
      assert.equal(found?.state, recoveryState.recovered, found?.errorMessage ?? "the topic is recovered");
      const ends: number[] = [];
      for (const { partitionIndex, endOffset } of found.partitions) ends[partitionIndex] = Number(endOffset);
      return ends;
    }
  }

  tablesAt(id: number): TableService {
    const writer = this.#writers.get(id);
    assert(writer !== undefined);
    return writer.tables;
  }

  rowsOf(table: string): Promise<Record<string, unknown>[]> {
    return readTableRows(warehouseIn(this.tableStore.real), table);
  }

  versionOf(table: string): ReturnType<FileMetadataStore["load"]> {
    return new FileMetadataStore(warehouseIn(this.tableStore.real), table).load();
  }

  async stop(): Promise<void> {
    for (const writer of this.#writers.values()) await writer.close();
    await this.kafka.close();
    await this.cluster.stopAll();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.simulation.world("client").clock.setTimer(ms, resolve));
  }

  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = this.simulation.nowMs + waitMsMax; !(await holds()); await this.sleep(500))
      assert(this.simulation.nowMs < endMs, what);
  }
}
