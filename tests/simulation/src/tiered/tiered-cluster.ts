/**
 * A cluster whose topics are copied to a bucket with faults: one object among many is refused, late, cut short, or its
 * response is lost. The ledger has what the leaders have acknowledged and still have.
 */
import assert from "node:assert/strict";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger, text } from "@samsa/client";
import { type BucketFault, type BucketRequest, SimulatedBucket, type Simulation } from "@samsa/env/simulated";

const settings = {
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "200",
  "log.retention.check.interval.ms": "500",
};
const configs = {
  "remote.storage.enable": "true",
  "internal.segment.bytes": "2048",
  "retention.ms": "-1",
  "local.retention.bytes": "500",
};
/** One broker can fail without losses. */
export const lowFaultRates = { topic: "calm", partitions: 3 } as const;
/** Its two replicas lead whatever they lack. */
export const highFaultRates = { topic: "wild", partitions: 1 } as const;
type Topic = typeof lowFaultRates | typeof highFaultRates;

const faults: readonly BucketFault[] = ["refused", "unavailable", "cut short", "unanswered", "late"];
const waitMsMax = 120_000;

export class TieredCluster {
  readonly simulation: Simulation;
  readonly bucket = new SimulatedBucket();
  readonly cluster: SimulatedCluster;
  readonly kafka: Kafka;
  readonly #ledger = new Map<string, string[]>();
  #written = 0;

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    this.cluster = new SimulatedCluster(simulation, {
      nodes: { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"] },
      settings,
      remoteStorage: { open: ({ clock }) => this.bucket.from(clock), prefix: "", topic: { partitions: 5 } },
    });
    const world = simulation.world("client");
    this.kafka = new Kafka({ brokers: this.cluster.bootstrapServers, world, logger: silentLogger });
  }

  async start(): Promise<void> {
    await this.cluster.start();
    const safe = { ...configs, "min.insync.replicas": "2" };
    const unclean = { ...configs, "unclean.leader.election.enable": "true", "min.insync.replicas": "1" };
    const made = await this.kafka.admin().topics.create([
      { name: lowFaultRates.topic, partitions: lowFaultRates.partitions, replicationFactor: 3, configs: safe },
      { name: highFaultRates.topic, assignments: [[2, 3]], configs: unclean },
    ]);
    for (const { error } of made) assert.equal(error, undefined);
  }

  async stop(): Promise<void> {
    await this.kafka.close();
    await this.cluster.stopAll();
  }

  /** From now on one of `oneOf` objects has a fault, up to three times. */
  disturb(oneOf: number): void {
    const { random } = this.simulation.world("troubles");
    const left = new Map<string, { readonly fault: BucketFault; times: number } | undefined>();
    this.bucket.faultOf = ({ kind, key }: BucketRequest) => {
      const name = `${kind} ${key}`;
      if (!left.has(name)) {
        const fault = faults[random.integer(faults.length)] ?? "late";
        left.set(name, random.integer(oneOf) > 0 ? undefined : { fault, times: 1 + random.integer(3) });
      }
      const found = left.get(name);
      return found !== undefined && found.times-- > 0 ? found.fault : undefined;
    };
  }

  stopFaults(): void {
    this.bucket.faultOf = () => undefined;
  }

  /** Writes to all partitions at once, and to each in order. */
  async write({ topic, partitions }: Topic, count: number): Promise<void> {
    const producer = this.kafka.producer();
    const writeTo = async (partition: number): Promise<void> => {
      const ledger = this.ledgerOf(topic, partition);
      for (let number = 0; number < count; number++) {
        const value = `${this.#written++} ${"v".repeat(90)}`;
        const { offset } = await producer.send(topic, { value, partition });
        // After an unclean election, other records follow at the offsets of lost ones.
        ledger.length = offset;
        ledger.push(value);
      }
    };
    await Promise.all(Array.from({ length: partitions }, (_, partition) => writeTo(partition)));
    await producer.close();
  }

  ledgerOf(topic: string, partition: number): string[] {
    const key = `${topic}-${partition}`;
    const ledger = this.#ledger.get(key) ?? [];
    this.#ledger.set(key, ledger);
    return ledger;
  }

  /** Every record of the ledger is read once and in order. */
  async check({ topic, partitions }: Topic): Promise<void> {
    for (let partition = 0; partition < partitions; partition++) await this.checkOne(topic, partition);
  }

  async checkOne(topic: string, partition: number): Promise<void> {
    const ledger = this.ledgerOf(topic, partition);
    const read: string[] = [];
    const key = `${topic}-${partition}`;
    const reading = (async (): Promise<void> => {
      const from = { partitions: [{ topic, partition, offset: 0 }], value: text } as const;
      for await (const { value } of this.kafka.consumer(from)) {
        read.push(value ?? "");
        if (read.length === ledger.length) break;
      }
    })();
    // Late objects add up, so the timeout only applies to a reader that makes no progress.
    for (let before = -1; before < read.length && read.length < ledger.length;) {
      before = read.length;
      await Promise.race([reading, this.sleep(waitMsMax)]);
    }
    assert.deepEqual(read, ledger, `${key}: ${read.length} of ${ledger.length} records`);
  }

  async tieredEnd(topic: string, partition: number): Promise<number> {
    const [found] = await this.kafka.admin().records.offsets([{ topic, partition }], "latest-tiered");
    return found?.offset ?? -1;
  }

  leaderOf({ topic }: Topic): number {
    return this.cluster.inspect(1)?.image.topics.topic(topic)?.partitions.get(0)?.leader ?? -1;
  }

  sleep(ms: number): Promise<void> {
    const { clock } = this.simulation.world("client");
    return new Promise((resolve) => void clock.setTimer(ms, resolve));
  }

  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const { clock } = this.simulation.world("client");
    for (const endMs = clock.monotonicMs() + waitMsMax; !(await holds()); await this.sleep(100))
      assert(clock.monotonicMs() < endMs, what);
  }
}
