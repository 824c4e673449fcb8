/**
 * Saves the registry's topic in the store, from this node's log or from its leader.
 *
 * Invariant: a segment is copied after the schemas of its records, unless they have been unavailable for a long time.
 */
import { type Clock, type Logger, messageOf, type ObjectStore, ObjectStoreError, TimeSlice } from "@samsa/env";
import { CoalescedTask } from "@samsa/log";
import { errorByCode, errorCode } from "@samsa/protocol";
import { forEachRecord, recordBatch } from "@samsa/protocol/records";
import { type SchemasBackupContent, writeSchemasBackup } from "@samsa/tiered";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import type { InternalTopicLeaderClient } from "./internal-topic-leader-client.ts";
import { readCommittedBatches } from "./metadata-topic.ts";

export const schemasTopic = "_schemas";

export interface SchemasBackupOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly store: ObjectStore;
  readonly prefix: string;
  readonly partitions: HostedPartitions;
  readonly leaders: InternalTopicLeaderClient;
}

/** The committed records of the topic. */
interface Source {
  readonly from: number;
  readonly to: number;
  readonly read: (offset: number) => Promise<Buffer>;
}

/** For all keys and values. They are sent in one response when they are restored. */
const schemasBytesMax = 32 * 1024 * 1024;
/** After this time segments are copied without their schemas, because otherwise the disk would fill. */
const delayMsMax = 120_000;

export class SchemasBackup {
  readonly #options: SchemasBackupOptions;
  readonly #work = new CoalescedTask(() => this.#saveIfChanged());
  #saved: Pick<SchemasBackupContent, "topicId" | "endOffset"> | undefined;
  #failingSinceMs: number | undefined;
  #loggedProblem: string | undefined;

  constructor(options: SchemasBackupOptions) {
    this.#options = options;
  }

  /** Undefined if the cluster has no registry. */
  get topicId(): string | undefined {
    return this.#options.partitions.visible.topics.topic(schemasTopic)?.id;
  }

  /** Saves all schemas that were registered before the call. Rejects if segments must wait for another attempt. */
  async save(): Promise<void> {
    const { clock, logger, store } = this.#options;
    if (this.topicId === undefined) return;
    try {
      await this.#work.run();
      this.#failingSinceMs = undefined;
      this.#loggedProblem = undefined;
    } catch (error) {
      if (error instanceof ObjectStoreError && error.problem === "unavailable") throw error;
      const problem = messageOf(error);
      this.#failingSinceMs ??= clock.monotonicMs();
      if (clock.monotonicMs() - this.#failingSinceMs < delayMsMax)
        throw new Error(`${schemasTopic} must be saved to remote storage before segments are copied: ${problem}`);
      const sentence = `${schemasTopic} is not saved in ${store.location}, so a recovery would lack the newest schemas`;
      if (problem !== this.#loggedProblem) logger.error(sentence, { problem });
      this.#loggedProblem = problem;
    }
  }

  async #saveIfChanged(): Promise<void> {
    const { topicId } = this;
    if (topicId === undefined) return;
    const source = await this.#source(topicId);
    if (this.#saved?.topicId === topicId && this.#saved.endOffset === source.to) return;
    const saved = { topicId, endOffset: source.to };
    const records = await latestRecords(source, new TimeSlice(this.#options.clock));
    await writeSchemasBackup(this.#options, this.#options.nodeId, { ...saved, records });
    this.#saved = saved;
  }

  async #source(topicId: string): Promise<Source> {
    const { partitions, leaders } = this.#options;
    const here = partitions.getById(topicId, 0);
    if (here?.isLeader === true) {
      if (here.isHighWatermarkLate) throw new Error(errorByCode(errorCode.OFFSET_NOT_AVAILABLE).name);
      return { from: here.log.logStartOffset, to: here.log.highWatermark, read: (offset) => readHere(here, offset) };
    }
    const leader = partitions.visible.topics.topicById(topicId)?.partitions.get(0)?.leader ?? -1;
    if (leader < 0) throw new Error(errorByCode(errorCode.LEADER_NOT_AVAILABLE).name);
    const partition = { topic: schemasTopic, topicId, index: 0, leader };
    return { ...(await leaders.range(partition)), read: (offset) => leaders.read(partition, offset) };
  }
}

async function readHere(partition: HostedPartition, offset: number): Promise<Buffer> {
  const { error, parts, release } = await readCommittedBatches(partition, offset);
  const batches = Buffer.concat(parts);
  release();
  if (error !== errorCode.NONE) throw new Error(errorByCode(error).name);
  return batches;
}

/** Returns what compaction would keep. */
async function latestRecords({ from, to, read }: Source, slice: TimeSlice): Promise<SchemasBackupContent["records"]> {
  const latest = new Map<string, string>();
  let sizeInBytes = 0;
  const add = (key: string, value: string): void => {
    const replaced = latest.get(key);
    if (replaced !== undefined) sizeInBytes -= Buffer.byteLength(key + replaced);
    latest.delete(key);
    // Some registries delete a key with an empty value.
    if (value === "") return;
    latest.set(key, value);
    sizeInBytes += Buffer.byteLength(key + value);
    if (sizeInBytes > schemasBytesMax)
      throw new Error(`${schemasTopic} exceeds the limit of ${schemasBytesMax} bytes of schemas`);
  };
  for (let offset = from; offset < to;) {
    const batches = await read(offset);
    if (batches.length === 0) throw new Error(`${schemasTopic} has no record at offset ${offset}`);
    for (let at = 0; at < batches.length; at += recordBatch.sizeInBytes(batches, at)) {
      if (!recordBatch.isControl(batches, at))
        forEachRecord(batches, at, { decompressedBytesMax: schemasBytesMax }, ({ key, value }) => {
          if (key !== null) add(key.toString(), value?.toString() ?? "");
        });
      offset = recordBatch.lastOffset(batches, at) + 1;
      if (slice.isOver) await slice.pause();
    }
  }
  return Array.from(latest, ([key, value]) => ({ key, value }));
}
