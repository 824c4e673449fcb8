/**
 * A client that creates, alters and deletes its own topics, and looks up offsets by timestamp.
 *
 * Invariants: `confirmed` has the result of each completed request (a topic's id, or undefined if it was deleted);
 * `undecided` has the topics whose last request got no response.
 */
import { errorCode } from "@samsa/protocol";
import { type Client, NoResponseError } from "./client.ts";
import { timestampLookupsAreCorrect } from "./invariants.ts";
import type { PartitionLedger } from "./ledger.ts";
import { type Workload, type WorkloadTopic, workloadTopics } from "./workload.ts";

const requestTimeoutMs = 10_000;
const retryPauseMs = 100;
const topicsMax = 4;
/** Special timestamps in ListOffsets. */
export const latestTimestamp = -1;
export const earliestTimestamp = -2;
/** Kafka's codes for resource type and operation in IncrementalAlterConfigs. */
const topicResource = 2;
const setOperation = 0;

export class TopicChurnClient {
  readonly confirmed = new Map<string, string | undefined>();
  readonly undecided = new Set<string>();
  readonly #workload: Workload;
  readonly #client: Client;
  #topicNumber = 0;

  constructor(workload: Workload, client: Client) {
    this.#workload = workload;
    this.#client = client;
  }

  /** Creates the topics that all clients use. */
  async createWorkloadTopics(): Promise<void> {
    for (const topic of workloadTopics) {
      await this.createForSure(topic);
      // The second topic with this name must survive every replay of the first one's deletion.
      if (!topic.isSecond) continue;
      while (this.confirmed.get(topic.name) !== undefined)
        await this.#attempt(topic.name, () => this.#delete(topic.name));
      await this.createForSure(topic);
    }
  }

  async createForSure(topic: WorkloadTopic): Promise<void> {
    while (this.confirmed.get(topic.name) === undefined) await this.#attempt(topic.name, () => this.#create(topic));
  }

  async run(): Promise<void> {
    while (!this.#workload.endOfWriting) {
      await this.#client.sleep(this.#workload.random.integer(400));
      await this.#act();
    }
  }

  async #act(): Promise<void> {
    const { random } = this.#workload;
    const drawn = random.integer(6);
    if (drawn < 3) return this.#lookUp(this.#workload.drawPartition());
    const own = [...this.confirmed].filter(([name, id]) => name.startsWith("passing-") && id !== undefined);
    const [name] = own[random.integer(Math.max(1, own.length))] ?? [];
    if (name === undefined || (own.length < topicsMax && drawn === 3)) {
      const partitions = 1 + random.integer(3);
      const topic = { name: `passing-${++this.#topicNumber}`, partitions, configs: [], isSecond: false };
      return this.#attempt(topic.name, () => this.#create(topic));
    }
    if (drawn === 4) return this.#attempt(name, () => this.#alter(name));
    return this.#attempt(name, () => this.#delete(name));
  }

  /** A topic is undecided from the request until its response. */
  async #attempt(name: string, send: () => Promise<boolean>): Promise<void> {
    this.undecided.add(name);
    try {
      if (await send()) {
        this.undecided.delete(name);
        this.#workload.counts.topicsChanged++;
        return;
      }
      await this.#client.sleep(retryPauseMs);
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
      this.#workload.counts.requestsWithoutResponse++;
    }
    // The request may or may not take effect, so the invariants accept both results.
    this.confirmed.delete(name);
  }

  #create({ name, partitions, configs }: WorkloadTopic): Promise<boolean> {
    return this.#client.request(
      this.#workload.apis.createTopics,
      () => ({
        topics: [{ name, numPartitions: partitions, replicationFactor: 1, assignments: [], configs: [...configs] }],
        timeoutMs: requestTimeoutMs,
        validateOnly: false,
      }),
      ({ topics: [topic] }) => {
        if (topic === undefined) throw new Error(`no answer about ${name}`);
        // Every name is only created once.
        if (topic.errorCode === errorCode.TOPIC_ALREADY_EXISTS) throw new Error(`${name} exists already`);
        if (topic.errorCode !== errorCode.NONE) return false;
        this.confirmed.set(name, topic.topicId);
        this.#workload.knowTopicId(name, topic.topicId);
        return true;
      },
    );
  }

  #alter(name: string): Promise<boolean> {
    const value = String(86_400_000 + this.#workload.random.integer(1_000_000));
    return this.#client.request(
      this.#workload.apis.incrementalAlterConfigs,
      () => ({
        resources: [
          {
            resourceType: topicResource,
            resourceName: name,
            configs: [{ name: "retention.ms", configOperation: setOperation, value }],
          },
        ],
        validateOnly: false,
      }),
      ({ responses: [response] }) => response?.errorCode === errorCode.NONE,
    );
  }

  #delete(name: string): Promise<boolean> {
    return this.#client.request(
      this.#workload.apis.deleteTopics,
      () => ({ topics: [{ name, topicId: "AAAAAAAAAAAAAAAAAAAAAA" }], topicNames: [], timeoutMs: requestTimeoutMs }),
      ({ responses: [response] }) => {
        if (response?.errorCode !== errorCode.NONE) return false;
        this.confirmed.set(name, undefined);
        return true;
      },
    );
  }

  /** Looks up the first offset with at least a random timestamp of this run. */
  async #lookUp(ledger: PartitionLedger): Promise<void> {
    const known = ledger.timestampAt(this.#workload.random.integer(Math.max(1, ledger.acknowledgedEnd)));
    if (known === undefined) return;
    const { powerCuts } = ledger;
    try {
      const found = await listOffset(this.#workload, this.#client, ledger, known);
      if (found === undefined || powerCuts !== ledger.powerCuts || found.offset < 0) return;
      timestampLookupsAreCorrect(ledger.name, known, found, (offset) => ledger.timestampAt(offset));
      this.#workload.counts.offsetsListed++;
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
      this.#workload.counts.requestsWithoutResponse++;
    }
  }
}

/** Returns undefined if the broker cannot respond at present. Rejects with `NoResponseError`. */
export function listOffset(
  workload: Workload,
  client: Client,
  ledger: PartitionLedger,
  timestamp: number,
): Promise<{ offset: number; timestamp: number } | undefined> {
  return client.request(
    workload.apis.listOffsets,
    () => ({
      replicaId: -1,
      isolationLevel: 0,
      topics: [
        {
          name: ledger.topic,
          partitions: [{ partitionIndex: ledger.partition, currentLeaderEpoch: -1, timestamp }],
        },
      ],
      timeoutMs: requestTimeoutMs,
    }),
    ({ topics }) => {
      const response = topics[0]?.partitions[0];
      if (response === undefined) throw new Error(`no answer about ${ledger.name}`);
      if (response.errorCode !== errorCode.NONE) return undefined;
      return { offset: Number(response.offset), timestamp: Number(response.timestamp) };
    },
  );
}
