/**
 * An internal topic and the coordinators of its partitions: creates the topic when it is first needed, and starts and
 * stops each coordinator with the leadership of its partition.
 *
 * Invariant: no coordinator starts before the controller has registered this start of the broker.
 */

import type { MissingInternalTopic } from "@samsa/client/connections";
import { type CoordinatorLog, coordinatorPartitionFor, type RecoveredEndOffsets } from "@samsa/coordinator";
import type { Logger } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import type { MetadataImage } from "@samsa/metadata/image";
import { countNodes } from "@samsa/metadata/node-brokers";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import { PartitionCoordinatorLog } from "./partition-coordinator-log.ts";

export interface InternalTopicSettings {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

/** The coordinators of the partitions. */
interface Coordinators {
  begin(partition: number, log: CoordinatorLog): void;
  end(partition: number): void;
  metadataChanged(): void;
}

export interface CoordinatorTopicOptions {
  readonly topic: string;
  readonly logger: Logger;
  readonly controller: ControllerRequests;
  readonly partitions: HostedPartitions;
  readonly requestTimeoutMs: number;
  readonly settings: () => InternalTopicSettings;
  readonly coordinators: Coordinators;
  readonly nodeId: number;
  /** The broker epoch of this start's registration; -1 before it. */
  readonly brokerEpoch: () => number;
}

const createTopicsVersion = 7;

export class CoordinatorTopic {
  readonly #options: CoordinatorTopicOptions;
  /** The leader epochs of the partitions that are coordinated here. */
  readonly #led = new Map<number, number>();
  /** The partitions that were loaded since the node's start. */
  readonly #loaded = new Set<number>();
  #topicId: string | undefined;
  #creation: Promise<void> | undefined;
  /** The last logged error of the topic's creation: clients retry ten times a second. */
  #loggedError = "";
  /** Why the controller has refused the last creation, unless that cause passes by itself. */
  #refusal: string | undefined;

  constructor(options: CoordinatorTopicOptions) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.topic;
  }

  /** The partition for the key; undefined while the topic does not exist. */
  partitionOf(key: string): number | undefined {
    const topic = this.#options.partitions.visible.topics.topic(this.name);
    return topic === undefined ? undefined : coordinatorPartitionFor(key, topic.partitions.size);
  }

  /** The broker that coordinates the key, as far as this one knows; undefined or negative if there is none now. */
  leaderOf(key: string): number | undefined {
    const topic = this.#options.partitions.visible.topics.topic(this.name);
    return topic?.partitions.get(coordinatorPartitionFor(key, topic.partitions.size))?.leader;
  }

  /** The leader epoch in which the partition is coordinated here; undefined if it is not. */
  epochOf(partition: number): number | undefined {
    return this.#led.get(partition);
  }

  /** Defined while the controller refuses to create the topic, or would for lack of nodes. */
  get missing(): MissingInternalTopic | undefined {
    const { topics, cluster } = this.#options.partitions.visible;
    if (topics.topic(this.name) !== undefined) return undefined;
    const settings = this.#options.settings();
    if (this.#refusal === undefined && settings.replicationFactor <= countNodes(cluster.brokers.values()))
      return undefined;
    return { topic: this.name, ...settings, refusal: this.#refusal ?? null };
  }

  /** Resolves when the topic exists, or when it could not be created, which is logged. */
  async ensure(): Promise<void> {
    if (this.#options.partitions.visible.topics.topic(this.name) !== undefined) return;
    this.#creation ??= this.#create().finally(() => {
      this.#creation = undefined;
    });
    await this.#creation;
  }

  /** Called for each image that has become visible. */
  update(image: MetadataImage): void {
    const { partitions, coordinators } = this.#options;
    const topic = image.topics.topic(this.name);
    // A topic with another id is a new topic, whatever its epochs are.
    if (topic?.id !== this.#topicId) this.#endAll();
    this.#topicId = topic?.id;
    if (topic !== undefined) this.#refusal = undefined;
    // The change may have removed the cause, and the client that needed the topic may have given up.
    if (this.#refusal !== undefined) this.ensure().catch(() => {});
    const isRegistered = this.#isRegisteredIn(image);
    for (const index of topic?.partitions.keys() ?? []) {
      const partition = partitions.get(this.name, index);
      const epoch = isRegistered && partition?.isLeader === true ? partition.leaderEpoch : undefined;
      if (epoch === this.#led.get(index)) continue;
      coordinators.end(index);
      this.#led.delete(index);
      if (partition === undefined || epoch === undefined) continue;
      this.#led.set(index, epoch);
      coordinators.begin(index, new PartitionCoordinatorLog(partition, () => this.#takeRecoveredEndOffsets(partition)));
    }
    coordinators.metadataChanged();
  }

  /**
   * Before the registration, the image shows what the broker led before its restart. Other brokers may lead it by now.
   * And after a power failure a coordinator would write other records at the same offsets and in the same epoch as
   * those that were lost, which no replica could distinguish.
   */
  #isRegisteredIn({ cluster }: MetadataImage): boolean {
    const { nodeId, brokerEpoch } = this.#options;
    return cluster.broker(nodeId)?.epoch === brokerEpoch();
  }

  /** A coordinator's partition with other replicas, or one that has moved here, can have offsets from after the start. */
  #takeRecoveredEndOffsets({ index, endOffsetAtStart, isDiskless }: HostedPartition): RecoveredEndOffsets | undefined {
    const { partitions } = this.#options;
    const isFirstLoad = !this.#loaded.has(index);
    this.#loaded.add(index);
    if (!isFirstLoad || !endOffsetAtStart || isDiskless || !partitions.store.mayHaveLostRecords) return undefined;
    return (topic, partition) => {
      const found = partitions.get(topic, partition);
      // The offsets of a restore or a standby come before their records, and an empty tiered log continues its copies.
      const isComplete =
        found?.log.config.isBeingRestored === false && !(found.log.isTiered && !found.endOffsetAtStart);
      return isComplete ? found.endOffsetAtStart : undefined;
    };
  }

  #endAll(): void {
    for (const index of this.#led.keys()) this.#options.coordinators.end(index);
    this.#led.clear();
  }

  async #create(): Promise<void> {
    const { controller, partitions, logger, requestTimeoutMs, settings } = this.#options;
    const { partitions: numPartitions, replicationFactor, configs } = settings();
    const topic = {
      name: this.name,
      numPartitions,
      replicationFactor,
      assignments: [],
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    };
    const request = { topics: [topic], timeoutMs: requestTimeoutMs, validateOnly: false };
    const { topics } = await controller.createTopics(request, { apiVersion: createTopicsVersion });
    await partitions.settled();
    const error = topics[0]?.errorCode ?? errorCode.NONE;
    if (error === errorCode.NONE || error === errorCode.TOPIC_ALREADY_EXISTS) return;
    const reason = `${errorByCode(error).name}: ${topics[0]?.errorMessage}`;
    if (!errorByCode(error).retriable) this.#refusal = reason;
    if (reason !== this.#loggedError) logger.warn(`The internal topic ${this.name} could not be created: ${reason}`);
    this.#loggedError = reason;
  }
}
