/**
 * Copies one partition up to its offset in the snapshot, and reuses the objects of the previous backup and of
 * interrupted ones where they are still a part of the log.
 *
 * A compacted partition is copied whole if it has changed: a tombstone or a marker may have come and gone since. Its
 * copy by an interrupted backup is not used, because nobody has confirmed that compaction waited for it.
 */
import { KafkaError } from "@samsa/client";
import { errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { iterateStoredBatches, recordBatch, type StoredBatch } from "@samsa/protocol/records";
import { StartError } from "../calling/start-error.ts";
import type { BackupClient } from "./backup-client.ts";
import type { BackupLocation } from "./backup-location.ts";
import type { ConcurrentTransferRunner } from "./concurrent-transfer.ts";
import type { InterruptedBackups } from "./interrupted-backups.ts";
import type { BackupDataObject, BackupManifest, PartitionBackup, TopicMetadata } from "./manifest.ts";

export interface PartitionBackupContext {
  readonly client: BackupClient;
  readonly location: BackupLocation;
  readonly backup: Pick<BackupManifest, "number" | "id">;
  readonly transfer: ConcurrentTransferRunner;
  /** The sizes of the objects in the location, by key. */
  readonly stored: ReadonlyMap<string, number>;
  readonly interrupted: InterruptedBackups;
  /** Collects the brokers from which records were fetched. */
  readonly leaders: Set<number>;
  readonly warn: (text: string) => void;
}

export interface PartitionToBackUp {
  readonly topic: TopicMetadata;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly isOfQueue: boolean;
  /** The same partition of the same topic in the previous backup. */
  readonly previous: PartitionBackup | undefined;
}

const fetchApi = { request: fetchRequest, response: fetchResponse, lowestVersion: 13, highestVersion: 13 };
const fetchBytes = 4 * 1024 * 1024;
/** An object ends with the first response that makes it larger. */
const objectBytesMin = fetchBytes / 2;
/** A smaller last object is copied again with the new records, so that frequent backups do not pile up objects. */
const reusedBytesMin = 256 * 1024;
/** From the base offset to the CRC. */
const batchIdentityBytes = 21;
const fetchWaitMs = 500;

export async function backUpPartition(
  context: PartitionBackupContext,
  source: PartitionToBackUp,
): Promise<PartitionBackup> {
  const { topic, partition, endOffset, previous } = source;
  const startOffset = Math.min(source.startOffset, endOffset);
  let objects = await reusableObjects(context, source);
  let lastBatch = previous?.lastBatch ?? "";
  const begun = topic.isCompacted ? undefined : context.interrupted.copyOf(topic.id, partition, previous);
  const resumed = await reusableObjects({ ...context, warn: () => {} }, { ...source, previous: begun });
  if (begun !== undefined && resumed.length > 0) [objects, lastBatch] = [resumed, begun.lastBatch];
  let next = objects.at(-1)?.endOffset ?? startOffset;
  let leaderEpoch = -1;
  let parts: Buffer[] = [];
  let writing: Promise<void> = Promise.resolve();
  try {
    while (next < endOffset) {
      const fetched = await fetchBatches(context, source, { offset: next, leaderEpoch, bytesMax: fetchBytes });
      if (typeof fetched === "number")
        throw new StartError(
          `${nameOf(source)}: offsets ${next} to ${Math.min(fetched, endOffset) - 1} were deleted before they were copied, so no backup was written. A broker that restarts or is unreachable stops keeping records for a backup. Repeat the backup.`,
        );
      const batches = fetched.filter(({ lastOffset }) => lastOffset < endOffset);
      const last = batches.at(-1);
      next = last === undefined || batches.length < fetched.length ? endOffset : last.lastOffset + 1;
      if (last !== undefined) {
        parts.push(checkedBytes(source, batches));
        lastBatch = identityOf(last);
        leaderEpoch = last.isLegacy ? -1 : recordBatch.partitionLeaderEpoch(last.bytes, 0);
      }
      const size = parts.reduce((sum, { length }) => sum + length, 0);
      if (size === 0 || (size < objectBytesMin && next < endOffset)) continue;
      const content = parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
      parts = [];
      await writing;
      context.transfer.add(size);
      const link = topic.isCompacted ? undefined : { after: objects.at(-1) ?? startOffset, lastBatch };
      // The next fetch overlaps this write.
      writing = context.location
        .writeRecords(context.backup, { topicId: topic.id, partition, endOffset: next }, content, link)
        .then((object) => void objects.push(object));
      writing.catch(() => {});
    }
  } finally {
    await writing;
  }
  return { startOffset, endOffset, lastBatch, objects };
}

async function reusableObjects(
  context: PartitionBackupContext,
  source: PartitionToBackUp,
): Promise<BackupDataObject[]> {
  const { topic, previous, startOffset, endOffset } = source;
  if (previous === undefined) return [];
  const name = nameOf(source);
  // Workers and streams applications delete what they have processed.
  if (previous.endOffset < startOffset && !source.isOfQueue && !topic.name.endsWith("-repartition"))
    context.warn(
      `${name}: offsets ${previous.endOffset} to ${startOffset - 1} were deleted since the last backup, so no backup contains them.`,
    );
  if (previous.endOffset > endOffset) {
    context.warn(
      `${name} has lost records: it ends at offset ${endOffset}, and ended at ${previous.endOffset} in the last backup.`,
    );
    return [];
  }
  const isUnchanged = previous.endOffset === endOffset;
  const objects = previous.objects.filter((object) => object.endOffset > startOffset);
  const last = objects.at(-1);
  // A log starts lower than before if its node has lost the checkpoint.
  if (last === undefined || startOffset < previous.startOffset || (topic.isCompacted && !isUnchanged)) return [];
  const missing = objects.find(({ key, sizeInBytes }) => context.stored.get(key) !== sizeInBytes);
  if (missing !== undefined) {
    context.warn(`${name} is copied again, because ${context.location.url}/${missing.key} is missing or damaged.`);
    return [];
  }
  const position = { offset: last.endOffset - 1, leaderEpoch: -1, bytesMax: 1 };
  const fetched = await fetchBatches(context, source, position);
  if (typeof fetched === "number") return [];
  if (fetched[0] === undefined || identityOf(fetched[0]) !== previous.lastBatch) {
    if (!topic.isCompacted) context.warn(`${name} is copied again, because its log has diverged from the last backup.`);
    return [];
  }
  return isUnchanged || last.sizeInBytes >= reusedBytesMin ? objects : objects.slice(0, -1);
}

/** Resolves with at least one batch, or with the log start offset if that is above the offset. */
function fetchBatches(
  { client, leaders }: PartitionBackupContext,
  source: PartitionToBackUp,
  { offset, leaderEpoch, bytesMax }: { offset: number; leaderEpoch: number; bytesMax: number },
): Promise<StoredBatch[] | number> {
  const { topic, partition } = source;
  const what = `reading ${nameOf(source)} at offset ${offset}`;
  const partitions = [{ partition, fetchOffset: offset, lastFetchedEpoch: leaderEpoch, partitionMaxBytes: bytesMax }];
  const message = {
    maxWaitMs: fetchWaitMs,
    minBytes: 1,
    maxBytes: bytesMax,
    topics: [{ topicId: topic.id, partitions }],
  };
  const deadline = client.deadline();
  return client.cluster.persist(what, deadline, async () => {
    const broker = await client.leaderOf({ topic: topic.name, partition }, deadline);
    const response = await client.cluster.send({ broker }, fetchApi, () => message, { deadline, purpose: "requests" });
    const result = response.responses[0]?.partitions[0];
    const code = response.errorCode || (result?.errorCode ?? errorCode.NONE);
    if (code === errorCode.OFFSET_OUT_OF_RANGE) {
      const [start] = await client.admin.records.offsets([{ topic: topic.name, partition }], "earliest");
      if (start?.offset !== undefined && start.offset > offset) return start.offset;
    }
    if (code === errorCode.OFFSET_OUT_OF_RANGE || (result?.divergingEpoch.epoch ?? -1) >= 0)
      throw new StartError(`${nameOf(source)} was truncated during the backup. Repeat the backup.`);
    if (code !== errorCode.NONE) throw KafkaError.ofCode(code, what);
    leaders.add(broker);
    const batches = [...iterateStoredBatches(result?.records ?? Buffer.alloc(0))];
    // The broker throttles this client, loads the records from remote storage, or has just become the leader.
    if (batches.length === 0) throw new KafkaError("TIMED_OUT", `${what} returned no records`);
    return batches;
  });
}

/** The batches are adjacent views of one response. */
function checkedBytes(source: PartitionToBackUp, batches: readonly StoredBatch[]): Buffer {
  let size = 0;
  for (const { bytes, lastOffset, isLegacy } of batches) {
    if (!isLegacy && !recordBatch.isCrcValid(bytes, 0))
      throw new StartError(
        `${nameOf(source)} is corrupt on its leader: the batch up to offset ${lastOffset} has a wrong CRC.`,
      );
    size += bytes.length;
  }
  const { buffer, byteOffset } = (batches[0] as StoredBatch).bytes;
  return Buffer.from(buffer, byteOffset, size);
}

function identityOf({ bytes }: StoredBatch): string {
  return bytes.toString("hex", 0, batchIdentityBytes);
}

function nameOf({ topic, partition }: PartitionToBackUp): string {
  return `${topic.name}-${partition}`;
}
