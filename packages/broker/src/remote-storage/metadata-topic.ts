/**
 * `__remote_log_metadata`: creates the topic when it is first needed, replays the partitions that this node needs, from
 * its own log or from their leaders, and writes to them.
 */
import { type Clock, type Logger, messageOf, sleep, TimeSlice } from "@samsa/env";
import type { ReadResult } from "@samsa/log";
import type { ControllerRequests } from "@samsa/metadata";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorByCode, errorCode } from "@samsa/protocol";
import { buildRecordBatch } from "@samsa/protocol/records";
import {
  buildRemoteLogRecordHeaders,
  encodeRemoteLogRecord,
  type RemoteLogRecord,
  remoteLogMetadataPartitionFor,
  type TieredPartition,
} from "@samsa/tiered";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import {
  type InternalTopicLeaderClient,
  InvalidOffsetError,
  type PartitionWithLeader,
} from "./internal-topic-leader-client.ts";
import { remoteLogMetadataTopic } from "./remote-log-records.ts";
import { RemoteMetadataReadProgress, type RemoteMetadataReadProgressOptions } from "./remote-metadata-read-progress.ts";

export interface RemoteLogMetadataTopicOptions extends RemoteMetadataReadProgressOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly controller: ControllerRequests;
  readonly partitions: HostedPartitions;
  readonly leaders: InternalTopicLeaderClient;
  /** How the topic is created. */
  readonly topic: () => {
    readonly partitions: number;
    readonly replicationFactor: number;
    readonly configs: Readonly<Record<string, string>>;
  };
}

const createTopicsVersion = 7;
const readBytesMax = 1024 * 1024;
const retryMs = 200;
/** The attempts after which a problem is logged. Most pass when the leaders are known again. */
const quietAttempts = 25;

export class RemoteLogMetadataTopic {
  readonly #options: RemoteLogMetadataTopicOptions;
  /** The partitions that this node reads. A partition that was needed once is read until the node stops. */
  readonly #progress = new Map<number, RemoteMetadataReadProgress>();
  #topicId: string | undefined;
  #isClosed = false;

  constructor(options: RemoteLogMetadataTopicOptions) {
    this.#options = options;
  }

  /** Whether everything is known that was written of the partition before this node needed it. */
  isLoaded({ topicId, partition }: TieredPartition): boolean {
    const index = this.#indexOf(topicId, partition);
    return index !== undefined && this.#progressOf(index).isLoaded;
  }

  /**
   * Resolves when everything was replayed that was written of the partition before the call. Rejects if the topic cannot be
   * read now.
   */
  async caughtUp({ topicId, partition }: TieredPartition): Promise<void> {
    const index = this.#indexOf(topicId, partition);
    if (index === undefined) return;
    const progress = this.#progressOf(index);
    const here = this.#options.partitions.get(remoteLogMetadataTopic, index);
    const isHere = here?.isLeader === true;
    const to = isHere ? here.log.logEndOffset : (await this.#options.leaders.range(this.#leaderOf(index))).to;
    await progress.reached(to);
  }

  /** Whether this node leads the partition of the topic that has the records of the tiered partition. */
  leadsRecordsOf({ topicId, partition }: TieredPartition): boolean {
    const index = this.#indexOf(topicId, partition);
    return index !== undefined && this.#options.partitions.get(remoteLogMetadataTopic, index)?.isLeader === true;
  }

  /** Called for each image that has become visible. */
  update(image: MetadataImage): void {
    const { partitions, leaders } = this.#options;
    leaders.metadataChanged();
    const topic = image.topics.topic(remoteLogMetadataTopic);
    if (this.#topicId !== topic?.id) this.#forget();
    this.#topicId = topic?.id;
    for (const index of topic?.partitions.keys() ?? []) {
      if (partitions.get(remoteLogMetadataTopic, index)?.isLeader === true) this.#progressOf(index);
    }
  }

  #forget(): void {
    const gone = [...this.#progress.values()];
    this.#progress.clear();
    for (const progress of gone) progress.fail(new Error(`${remoteLogMetadataTopic} was deleted`));
  }

  #progressOf(index: number): RemoteMetadataReadProgress {
    let progress = this.#progress.get(index);
    if (progress === undefined) {
      progress = new RemoteMetadataReadProgress(this.#options);
      this.#progress.set(index, progress);
      void this.#follow(index, progress);
    }
    return progress;
  }

  /** Rejects with an `Error` that names the reason if the record could not be written; it may be there all the same. */
  async write(partition: TieredPartition, record: RemoteLogRecord): Promise<void> {
    const { clock } = this.#options;
    const index = this.#indexOf(partition.topicId, partition.partition);
    if (index === undefined) throw new Error(`${remoteLogMetadataTopic} is not available`);
    const progress = this.#progressOf(index);
    const value = encodeRemoteLogRecord(record);
    const headers = buildRemoteLogRecordHeaders(record);
    const records = buildRecordBatch({ records: [{ timestamp: clock.nowMs(), key: null, value, headers }] });
    await progress.reached(await this.#append(index, records));
  }

  /**
   * Like `write`, and retries until the request timeout: a leader may not know yet of a topic that has just been created. A
   * repeated record is ignored when it is replayed.
   */
  async writeWithRetries(partition: TieredPartition, record: RemoteLogRecord): Promise<void> {
    const { clock, requestTimeoutMs } = this.#options;
    for (const dueMs = clock.monotonicMs() + requestTimeoutMs; ;) {
      try {
        return await this.write(partition, record);
      } catch (error) {
        if (this.#isClosed || this.#topicId === undefined || clock.monotonicMs() >= dueMs) throw error;
      }
      await sleep(clock, retryMs, { background: true });
    }
  }

  #append(index: number, records: Buffer): Promise<number> {
    const { partitions, leaders, requestTimeoutMs } = this.#options;
    const here = partitions.get(remoteLogMetadataTopic, index);
    if (here?.isLeader === true) return appendHere(here, records);
    return leaders.append(this.#leaderOf(index), records, requestTimeoutMs);
  }

  /** Throws if the partition has no leader. */
  #leaderOf(index: number): PartitionWithLeader {
    const topic = this.#options.partitions.visible.topics.topic(remoteLogMetadataTopic);
    const leader = topic?.partitions.get(index)?.leader ?? -1;
    if (topic === undefined || leader < 0) throw new Error(`${remoteLogMetadataTopic}-${index} has no leader`);
    return { topic: remoteLogMetadataTopic, topicId: topic.id, index, leader };
  }

  /** Creates the topic if it does not exist. Resolves to the reason if that failed. */
  async create(): Promise<string | undefined> {
    const { controller, partitions, requestTimeoutMs, topic: settings } = this.#options;
    if (partitions.visible.topics.topic(remoteLogMetadataTopic) !== undefined) return undefined;
    const { partitions: numPartitions, replicationFactor, configs: minimum } = settings();
    const configs = {
      // Kept forever: remote segments are only known from its records.
      "cleanup.policy": "delete",
      "retention.ms": "-1",
      "retention.bytes": "-1",
      ...minimum,
      // Files and objects are deleted because of a record, so a power failure must not lose it.
      "flush.messages": "1",
    };
    const topic = {
      name: remoteLogMetadataTopic,
      numPartitions,
      replicationFactor,
      assignments: [],
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    };
    const request = { topics: [topic], timeoutMs: requestTimeoutMs, validateOnly: false };
    const { topics } = await controller.createTopics(request, { apiVersion: createTopicsVersion });
    const error = topics[0]?.errorCode ?? errorCode.NONE;
    const isThere = error === errorCode.NONE || error === errorCode.TOPIC_ALREADY_EXISTS;
    return isThere ? undefined : `${errorByCode(error).name}: ${topics[0]?.errorMessage}`;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const progress of this.#progress.values()) progress.fail(new Error("the node is shutting down"));
    await this.#options.leaders.close();
  }

  #indexOf(topicId: string, partition: number): number | undefined {
    const topic = this.#options.partitions.visible.topics.topic(remoteLogMetadataTopic);
    return topic === undefined ? undefined : remoteLogMetadataPartitionFor(topicId, partition, topic.partitions.size);
  }

  async #follow(index: number, progress: RemoteMetadataReadProgress): Promise<void> {
    const { clock, logger, partitions } = this.#options;
    const slice = new TimeSlice(clock);
    let failures = 0;
    while (!this.#isClosed && this.#progress.get(index) === progress) {
      try {
        const here = partitions.get(remoteLogMetadataTopic, index);
        if (here?.isLeader === true) await followHere(here, progress, slice);
        else await this.#followElsewhere(this.#leaderOf(index), progress);
        if (slice.isOver) await slice.pause();
        failures = 0;
      } catch (error) {
        const problem = messageOf(error);
        if (++failures === quietAttempts) logger.warn(`${remoteLogMetadataTopic}-${index} cannot be read`, { problem });
        await sleep(clock, retryMs, { background: true });
      }
    }
  }

  /** Replays the next batches of a partition that another broker leads. */
  async #followElsewhere(partition: PartitionWithLeader, progress: RemoteMetadataReadProgress): Promise<void> {
    const { leaders } = this.#options;
    if (!progress.isLoaded) {
      const { to } = await leaders.range(partition);
      while (progress.nextOffset < to) await this.#replayNext(partition, progress);
      progress.caughtUp();
    }
    await this.#replayNext(partition, progress);
  }

  async #replayNext(partition: PartitionWithLeader, progress: RemoteMetadataReadProgress): Promise<void> {
    const { leaders } = this.#options;
    try {
      progress.replay(await leaders.read(partition, progress.nextOffset));
    } catch (error) {
      if (!(error instanceof InvalidOffsetError)) throw error;
      // Somebody has deleted records, or an unclean election has.
      const { from, to } = await leaders.range(partition);
      progress.nextOffset = Math.min(Math.max(progress.nextOffset, from), to);
    }
  }
}

/** Replays the next batches of a partition that this node leads, or waits for them. */
async function followHere(
  partition: HostedPartition,
  progress: RemoteMetadataReadProgress,
  slice: TimeSlice,
): Promise<void> {
  const { log } = partition;
  progress.nextOffset = Math.min(Math.max(progress.nextOffset, log.logStartOffset), log.logEndOffset);
  if (progress.nextOffset >= log.highWatermark) {
    if (!partition.isHighWatermarkLate) progress.caughtUp();
    await committed(partition, progress.nextOffset + 1);
  }
  const read = await readCommittedBatches(partition, progress.nextOffset);
  try {
    if (read.error !== errorCode.NONE) throw new Error(errorByCode(read.error).name);
    // A topic that Apache Kafka or an earlier release has created lacks `flush.messages`.
    if (log.recoveryPoint < log.highWatermark) await flushed(partition);
    for (const part of read.parts) {
      progress.replay(part);
      if (slice.isOver) await slice.pause();
    }
  } finally {
    read.release();
  }
}

function flushed({ log }: HostedPartition): Promise<void> {
  return new Promise((resolve, reject) => log.flush((error) => (error === undefined ? resolve() : reject(error))));
}

/** Reads the next committed batches. */
export function readCommittedBatches({ log }: HostedPartition, offset: number): Promise<ReadResult> {
  const request = { offset, bytesMax: readBytesMax, minOneBatch: true, upTo: log.highWatermark };
  return new Promise((resolve) => log.read(request, resolve));
}

/** Resolves to the end offset of the batch when all in-sync replicas have it. */
async function appendHere(partition: HostedPartition, records: Buffer): Promise<number> {
  if (partition.underMinInSyncReplicas) throw new Error(errorByCode(errorCode.NOT_ENOUGH_REPLICAS).name);
  const endOffset = await new Promise<number>((resolve, reject) => {
    partition.append({ records, owner: undefined, origin: "client" }, ({ error, lastOffset }) => {
      if (error === errorCode.NONE) resolve(lastOffset + 1);
      else reject(new Error(`${remoteLogMetadataTopic} rejected a record: ${errorByCode(error).name}`));
    });
  });
  await committed(partition, endOffset);
  return endOffset;
}

async function committed(partition: HostedPartition, endOffset: number): Promise<void> {
  const error = await new Promise<number>((resolve) => partition.whenCommitted(endOffset, resolve));
  if (error !== errorCode.NONE) throw new Error(errorByCode(error).name);
}
