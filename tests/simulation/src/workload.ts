/** State that all clients of one run share: the topics, what is known about them, and when to pause and to stop. */

import type { Random } from "@samsa/env";
import { type Compression, compression } from "@samsa/protocol/records";
import type { Apis } from "./apis.ts";
import type { Client } from "./client.ts";
import { ClientGate } from "./gate.ts";
import { PartitionLedger } from "./ledger.ts";

export interface WorkloadTopic {
  readonly name: string;
  readonly partitions: number;
  readonly configs: readonly { readonly name: string; readonly value: string }[];
  /** Whether a topic with this name is created and deleted first. */
  readonly isSecond: boolean;
}

const smallSegments = { name: "internal.segment.bytes", value: "12000" };
const denseIndex = { name: "index.interval.bytes", value: "500" };

export const workloadTopics: readonly WorkloadTopic[] = [
  { name: "orders", partitions: 3, configs: [smallSegments, denseIndex], isSecond: false },
  {
    name: "ledger-entries",
    partitions: 1,
    configs: [{ name: "flush.messages", value: "1" }, denseIndex],
    isSecond: false,
  },
  { name: "clicks", partitions: 2, configs: [{ name: "flush.ms", value: "500" }], isSecond: true },
];

export interface WorkloadCounts {
  recordsAcknowledged: number;
  recordsRead: number;
  producerIds: number;
  topicsChanged: number;
  offsetsListed: number;
  requestsWithoutResponse: number;
}

export class Workload {
  readonly gate = new ClientGate();
  readonly random: Random;
  readonly apis: Apis;
  readonly compression: Compression;
  readonly partitions: readonly PartitionLedger[];
  readonly counts: WorkloadCounts = {
    recordsAcknowledged: 0,
    recordsRead: 0,
    producerIds: 0,
    topicsChanged: 0,
    offsetsListed: 0,
    requestsWithoutResponse: 0,
  };
  readonly producerIds = new Set<number>();
  /** Set first: producers complete their current work and stop. */
  endOfWriting = false;
  /** Set later: readers stop when they have read everything. */
  endOfReading = false;
  readonly #topicIds = new Map<string, string>();

  constructor(random: Random, apis: Apis, codec: Compression = compression.NONE) {
    this.compression = codec;
    this.random = random;
    this.apis = apis;
    this.partitions = workloadTopics.flatMap(({ name, partitions, configs }) => {
      const flushesEach = configs.some((config) => config.name === "flush.messages");
      return Array.from({ length: partitions }, (_, index) => new PartitionLedger(name, index, { flushesEach }));
    });
  }

  knowTopicId(name: string, id: string): void {
    this.#topicIds.set(name, id);
  }

  topicId(name: string): string {
    return this.#topicIds.get(name) ?? "";
  }

  /** Finds the partition by the topic's name, or by its id in versions without names. */
  partition(topic: { readonly name: string; readonly topicId: string }, index: number): PartitionLedger {
    const found = this.partitions.find(
      (ledger) =>
        ledger.partition === index && (ledger.topic === topic.name || this.topicId(ledger.topic) === topic.topicId),
    );
    if (found === undefined) throw new Error(`an answer about ${topic.name}${topic.topicId}-${index}`);
    return found;
  }

  drawPartition(): PartitionLedger {
    const drawn = this.partitions[this.random.integer(this.partitions.length)];
    if (drawn === undefined) throw new Error("there are no partitions");
    return drawn;
  }

  /** Pauses now and then, so that faults also occur while the node is idle. */
  async breathe(client: Client): Promise<void> {
    if (this.random.integer(3) > 0) await client.sleep(1 + this.random.integer(120));
  }
}
