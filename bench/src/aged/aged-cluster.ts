/**
 * A controller and two brokers with the same old partitions. The controller has its own process, so that both brokers
 * can stop cleanly and either can be killed. The first broker is the preferred leader of all partitions.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { run } from "@samsa/interop-tests/processes";
import { type BrokerKind, freePorts, type NodeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { logSuffix, offsetIndexSuffix, timeIndexSuffix } from "../../../packages/log/src/inspect.ts";
import { Broker } from "../brokers.ts";
import { countPartitionRecords, fillLedPartitions, fillPartitions } from "../raw-load.ts";
import { type AgedPartitions, installAgedLog, readFirstSegment, writeAgedLog } from "./aged-log.ts";
import { repeatLastBatch } from "./batches.ts";
import { liveTopic, useCoordinators } from "./probes.ts";

const coordinatorTopics = ["__consumer_offsets", "__transaction_state"];
const coordinatorPartitions = 50;
const coordinatorConfigs = { "cleanup.policy": "compact", "segment.bytes": "104857600" };
/** A day of a group that commits 50 partitions every five seconds. */
const coordinatorLogBytes = 60e6;
const retryMs = 25;
const waitMsMax = 600_000;

/** Apache Kafka resizes the indexes of active segments, so it needs copies of them. */
const linkedSuffixes: Readonly<Record<BrokerKind, readonly string[]>> = {
  samsa: [logSuffix, offsetIndexSuffix, timeIndexSuffix],
  "apache-kafka": [logSuffix],
};

export const indexesBelow = (length: number): number[] => Array.from({ length }, (_, index) => index);

export class AgedCluster implements AsyncDisposable {
  readonly first: NodeSetup;
  readonly second: NodeSetup;
  readonly #kind: BrokerKind;
  readonly #aged: readonly AgedPartitions[];
  readonly #controller: Broker;
  readonly #started: Broker[] = [];

  private constructor(kind: BrokerKind, aged: readonly AgedPartitions[], setups: [NodeSetup, NodeSetup, NodeSetup]) {
    [this.first, this.second] = setups;
    this.#kind = kind;
    this.#aged = aged;
    this.#controller = this.start(setups[2]);
  }

  /** Formats all nodes and starts the controller. */
  static async create(kind: BrokerKind, aged: readonly AgedPartitions[]): Promise<AgedCluster> {
    const ports = await freePorts(3);
    const setUp = async (id: number, role: string, listener: string): Promise<NodeSetup> => {
      const bootstrap = `127.0.0.1:${ports[id - 1]}`;
      const properties = {
        "node.id": String(id),
        "process.roles": role,
        "controller.quorum.voters": `3@127.0.0.1:${ports[2]}`,
        listeners: `${listener}://${bootstrap}`,
        "advertised.listeners": `${listener}://${bootstrap}`,
      };
      return { ...(await setUpNode({ formatBy: "samsa", properties })), bootstrap };
    };
    const setups = await Promise.all([
      setUp(1, "broker", "PLAINTEXT"),
      setUp(2, "broker", "PLAINTEXT"),
      setUp(3, "controller", "CONTROLLER"),
    ]);
    return new AgedCluster(kind, aged, setups);
  }

  start(setup: NodeSetup): Broker {
    const broker = new Broker(this.#kind, setup);
    this.#started.push(broker);
    return broker;
  }

  /** Creates the topics and makes them old. Both brokers are stopped afterwards. */
  async age(): Promise<void> {
    const [first, second] = [this.start(this.first), this.start(this.second)];
    await this.#createTopics(first);
    for (const { topic, partitions } of this.#aged) await fillLedPartitions(this.first.bootstrap, topic, partitions);
    await this.#retry(first, () => useCoordinators(this.first.bootstrap));
    await second.stop();
    await first.stop();
    const coordinators = await this.#ageCoordinatorLogs();
    for (const { logDirectory } of [this.first, this.second]) {
      for (const aged of this.#aged) installAgedLog(logDirectory, aged, linkedSuffixes[this.#kind]);
      for (const aged of coordinators) installAgedLog(logDirectory, aged, []);
    }
    // A broker must not pay for writing these files.
    await run("sync", ["--file-system", this.first.logDirectory]);
  }

  async #createTopics(first: Broker): Promise<void> {
    const topicOf = (name: string, count: number) => ({ name, assignments: indexesBelow(count).map(() => [1, 2]) });
    const topics = [
      ...coordinatorTopics.map((name) => ({ ...topicOf(name, coordinatorPartitions), configs: coordinatorConfigs })),
      ...this.#aged.map(({ topic, partitions }) => topicOf(topic, partitions.length)),
      topicOf(liveTopic.name, liveTopic.partitions),
    ];
    await using kafka = new Kafka({ brokers: this.first.bootstrap });
    await this.#retry(first, async () => assert.equal((await kafka.admin().cluster.describe()).brokers.length, 2));
    for (const { error } of await kafka.admin().topics.create(topics)) assert.ifError(error);
  }

  async #ageCoordinatorLogs(): Promise<AgedPartitions[]> {
    const aged: AgedPartitions[] = [];
    for (const topic of coordinatorTopics) {
      for (const partition of indexesBelow(coordinatorPartitions)) {
        const segment = readFirstSegment(this.first.logDirectory, topic, partition);
        if (segment.length === 0) continue;
        const log = await writeAgedLog(repeatLastBatch(segment, coordinatorLogBytes));
        aged.push({ topic, partitions: [partition], log });
      }
    }
    return aged;
  }

  /** Resolves when the broker's coordinators accept requests, and it leads all partitions with all their records. */
  async untilServing(broker: Broker): Promise<void> {
    const { bootstrap } = broker.setup;
    await this.#retry(broker, () => useCoordinators(bootstrap));
    await fillPartitions(bootstrap, [liveTopic.name], liveTopic.partitions);
    for (const { topic, partitions, log } of this.#aged) {
      const records = await this.#retry(broker, () => countPartitionRecords(bootstrap, topic, partitions));
      assert.equal(records, partitions.length * log.endOffset, `the records of ${topic}`);
    }
  }

  async untilInSync(follower: Broker): Promise<void> {
    const names = [...coordinatorTopics, ...this.#aged.map(({ topic }) => topic), liveTopic.name];
    await using kafka = new Kafka({ brokers: this.first.bootstrap });
    await this.#retry(follower, async () => {
      // These responses are large.
      await sleep(10 * retryMs);
      for (const { name, partitions } of await kafka.admin().topics.describe(names))
        assert(
          partitions?.every(({ leader, inSyncReplicas }) => leader === 1 && inSyncReplicas.length === 2),
          name,
        );
    });
  }

  async #retry<T>(broker: Broker, work: () => Promise<T>): Promise<T> {
    for (const deadlineMs = performance.now() + waitMsMax; ; await sleep(retryMs)) {
      this.#controller.assertRuns();
      broker.assertRuns();
      try {
        return await work();
      } catch (error) {
        if (performance.now() > deadlineMs) throw error;
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#started.map((broker) => broker.kill()));
  }
}
