/**
 * Maintains the remote part of a partition that this node leads: copies closed segments, removes expired ones, and what
 * interrupted copies have left behind.
 *
 * Invariants: every object is preceded by a record that names its segment, so nothing is forgotten in the store; local
 * segments are released only when the record of their copy was read back; the log start offset is durable before the
 * objects below it are deleted.
 */
import { type ObjectStore, ObjectStoreError, type World } from "@samsa/env";
import type { ClosedSegment } from "@samsa/log";
import { randomUuid } from "@samsa/protocol";
import type { SegmentMetadata } from "../layout/manifest.ts";
import { segmentObjectKeys, type TieredPartition } from "../layout/object-names.ts";
import type { RemoteLogRecord } from "../metadata/remote-log-record.ts";
import { type RemoteSegment, remoteSegmentState } from "../metadata/remote-segment.ts";
import type { RemotePartition } from "../remote-partition.ts";
import { copySegment } from "./copy-segment.ts";
import { endOffsetOfExpiredSegments } from "./log-start.ts";

/** How many failures end a run. */
const problemsMax = 3;

export interface RemoteMaintenanceOptions {
  readonly world: World;
  readonly store: ObjectStore;
  /** The prefix of all keys. */
  readonly prefix: string;
  readonly brokerId: number;
  /** Resolves when the record is in `__remote_log_metadata` and was replayed. */
  readonly write: (partition: TieredPartition, record: RemoteLogRecord) => Promise<void>;
  /** Writes what a recovery of the next segment needs. If it rejects, the segment is not copied. */
  readonly beforeCopy: (partition: TieredPartition) => Promise<void>;
  /** Called for each segment that was copied. */
  readonly copied: (partition: TieredPartition, sizeInBytes: number) => void;
}

/** A partition, and what is known of its segments. */
type KnownSegments = TieredPartition & Pick<RemotePartition, "remote">;

/**
 * Runs the maintenance that is due now. `isOver` ends it between two parts, because the partition is led elsewhere or
 * the node stops. Rejects with `ObjectStoreError`, with `FileSystemError`, or with the error of `write`; the next run
 * continues.
 */
export async function maintainRemotePartition(
  options: RemoteMaintenanceOptions,
  partition: RemotePartition,
  isOver: () => boolean,
): Promise<void> {
  const { remote, log } = partition;
  const steps = new Steps(isOver);
  await steps.run(async () => {
    while (!log.config.remoteLogCopyDisable) {
      const segment = isOver() ? undefined : await log.openClosedSegment(endOffsetCopiedToRemote(partition));
      if (segment === undefined) break;
      try {
        await options.beforeCopy(partition);
        await copyOne(options, partition, { segment, isOver });
      } finally {
        segment.release();
      }
    }
  });
  await steps.run(() => raiseStart(options, partition, isOver));
  await steps.run(async () => {
    const segments = [...remote.all].filter((segment) => isDone(options, partition, segment));
    await log.checkpointLogStartOffset();
    await deleteRemoteSegments(options, partition, { segments, isOver });
  });
  steps.end();
}

interface Removal {
  readonly segments: readonly RemoteSegment[];
  readonly isOver: () => boolean;
  /** Brings the result of `isOver` up to date. A fence that is written after its start cancels the removal. */
  readonly beforeEach?: () => Promise<void>;
}

/** Removes the objects of the segments. Rejects like `maintainRemotePartition`. */
export async function deleteRemoteSegments(
  options: RemoteMaintenanceOptions,
  partition: KnownSegments,
  { segments, isOver, beforeEach }: Removal,
): Promise<void> {
  const steps = new Steps(isOver);
  for (const segment of segments) {
    await steps.run(async () => {
      const fence = beforeEach && partition.remote.fence;
      await beforeEach?.();
      if (!isOver()) await removeSegment(options, partition, { segment, fence });
    });
  }
  steps.end();
}

/**
 * Cancels the removals that were decided while remote storage was disabled. Resolves to false if there is no copy yet,
 * which the record needs; otherwise, when all earlier records were replayed. Rejects with the error of `write`.
 */
export async function cancelPendingSegmentDeletions(
  options: RemoteMaintenanceOptions,
  partition: KnownSegments,
): Promise<boolean> {
  const last = [...partition.remote.all].findLast(({ state }) => state === remoteSegmentState.copied);
  if (last === undefined) return false;
  const fence = randomUuid(options.world.random.bytes(16));
  await options.write(partition, stateRecord(options, partition, { id: last.id, state: last.state, fence }));
  return true;
}

/** Runs steps that do not need each other, so that one object that the store refuses does not keep the others waiting. */
class Steps {
  readonly #isOver: () => boolean;
  readonly #problems: unknown[] = [];

  constructor(isOver: () => boolean) {
    this.#isOver = isOver;
  }

  async run(step: () => Promise<void>): Promise<void> {
    if (this.#isOver() || this.#problems.length >= problemsMax) return;
    try {
      await step();
    } catch (problem) {
      this.#problems.push(problem);
    }
  }

  /** Throws the first problem. */
  end(): void {
    if (this.#problems.length > 0) throw this.#problems[0];
  }
}

/** The end (exclusive) of what retention may delete from the log's files. */
export function endOffsetCopiedToRemote({ remote, log }: RemotePartition): number {
  return remote.endFrom(log.localStartOffset, log);
}

/**
 * Whether the segment's objects have to go. A copy that another leader has begun may still become complete, and other
 * replicas would rely on it: it stays until its records are copied again, or expired.
 */
function isDone(
  { brokerId }: RemoteMaintenanceOptions,
  { remote, log }: RemotePartition,
  segment: RemoteSegment,
): boolean {
  if (segment.state === remoteSegmentState.deleting || segment.endOffset < log.logStartOffset) return true;
  if (segment.state !== remoteSegmentState.copying) return false;
  return segment.brokerId === brokerId || remote.endFrom(segment.startOffset, log) > segment.endOffset;
}

async function copyOne(
  options: RemoteMaintenanceOptions,
  partition: RemotePartition,
  { segment, isOver }: { readonly segment: ClosedSegment; readonly isOver: () => boolean },
): Promise<void> {
  const { world, brokerId, write } = options;
  const { topic, topicId, remote } = partition;
  const identity = { topic, topicId, partition: partition.partition };
  const described: SegmentMetadata = {
    partition: identity,
    id: randomUuid(world.random.bytes(16)),
    startOffset: segment.baseOffset,
    endOffset: segment.endOffset - 1,
    maxTimestamp: segment.largestTimestamp,
    brokerId,
    createdMs: world.clock.nowMs(),
    epochs: segment.leaderEpochs,
    sizeInBytes: segment.sizeInBytes,
    hasAbortedTransactions: segment.transactionIndex.length > 0,
  };
  const before = endOffsetCopiedToRemote(partition);
  await write(identity, segmentMetadataRecord(described));
  // All earlier records are known now, perhaps also that the previous leader has copied the segment.
  if (endOffsetCopiedToRemote(partition) > before) return;
  const content: ClosedSegment = {
    ...segment,
    read: (target, position) => {
      if (isOver()) throw new ObjectStoreError("unavailable", "this broker is no longer the partition's leader");
      return segment.read(target, position);
    },
  };
  await copySegment(options, described, content);
  await write(identity, stateRecord(options, identity, { id: described.id, state: remoteSegmentState.copied }));
  if (remote.get(described.id)?.state === remoteSegmentState.copied) options.copied(identity, segment.sizeInBytes);
  // The next leader has removed the segment while its objects were still being written.
  else await removeObjects(options, identity, described);
}

async function removeSegment(
  options: RemoteMaintenanceOptions,
  partition: KnownSegments,
  { segment, fence }: { readonly segment: RemoteSegment; readonly fence: string | undefined },
): Promise<void> {
  const { id } = segment;
  const change = (update: Omit<StateUpdate, "id">): Promise<void> =>
    options.write(partition, stateRecord(options, partition, { id, ...update }));
  const stateNow = (): number => partition.remote.get(segment.id)?.state ?? remoteSegmentState.deleted;
  if (stateNow() < remoteSegmentState.deleting) await change({ state: remoteSegmentState.deleting, fence });
  // Without that record, readers would still look for the objects.
  if (stateNow() < remoteSegmentState.deleting)
    throw new Error(`the deletion of segment ${segment.id} was not recorded`);
  await removeObjects(options, partition, segment);
  await change({ state: remoteSegmentState.deleted });
}

async function removeObjects(
  { store, prefix }: RemoteMaintenanceOptions,
  partition: TieredPartition,
  segment: { readonly id: string; readonly startOffset: number },
): Promise<void> {
  const { log, indexes, manifest } = segmentObjectKeys(prefix, partition, segment);
  // Without its manifest, a segment is incomplete.
  await store.delete([manifest]);
  await store.delete([indexes, log]);
}

/** Applies the topic's retention to both parts of the log. */
async function raiseStart(
  { world }: RemoteMaintenanceOptions,
  partition: RemotePartition,
  isOver: () => boolean,
): Promise<void> {
  const { log } = partition;
  const hasSizeLimit = log.config.retentionBytes !== Number.POSITIVE_INFINITY;
  const startOffset = endOffsetOfExpiredSegments(
    partition,
    hasSizeLimit ? await log.describeSegments() : [],
    world.clock.nowMs(),
  );
  if (startOffset > log.logStartOffset && !isOver()) await log.incrementLogStartOffset(startOffset);
}

export function segmentMetadataRecord(segment: SegmentMetadata): RemoteLogRecord {
  const { partition } = segment;
  return {
    type: "segment",
    message: {
      remoteLogSegmentId: {
        topicIdPartition: { name: partition.topic, id: partition.topicId, partition: partition.partition },
        id: segment.id,
      },
      startOffset: segment.startOffset,
      endOffset: segment.endOffset,
      brokerId: segment.brokerId,
      maxTimestampMs: segment.maxTimestamp,
      eventTimestampMs: segment.createdMs,
      segmentLeaderEpochs: segment.epochs.map(({ epoch, startOffset }) => ({
        leaderEpoch: epoch,
        offset: startOffset,
      })),
      segmentSizeInBytes: segment.sizeInBytes,
      customMetadata: null,
      remoteLogSegmentState: remoteSegmentState.copying,
      txnIndexEmpty: !segment.hasAbortedTransactions,
    },
  };
}

interface StateUpdate {
  readonly id: string;
  readonly state: number;
  readonly fence?: string | undefined;
}

function stateRecord(
  { brokerId, world }: RemoteMaintenanceOptions,
  { topic, topicId, partition }: TieredPartition,
  { id, state, fence }: StateUpdate,
): RemoteLogRecord {
  return {
    type: "update",
    fence,
    message: {
      remoteLogSegmentId: { topicIdPartition: { name: topic, id: topicId, partition }, id },
      brokerId,
      eventTimestampMs: world.clock.nowMs(),
      customMetadata: null,
      remoteLogSegmentState: state,
    },
  };
}
