/**
 * Loads a partition directory: after a clean shutdown only from file names and last entries, otherwise by checking
 * the batches from the segment with the recovery point on, or from the replay point if that is later.
 *
 * Invariants: the loaded log is valid (whole batches, increasing offsets, matching indexes and producers); it is
 * truncated only above the recovery point, and each truncation is logged; everything else that was lost or corrupt
 * (indexes, snapshots) is rebuilt from the batches.
 */
import type { FileSystem } from "@samsa/env";
import { zeroUuid } from "@samsa/protocol";
import { crcValidationError, relativeOffsetMax } from "../batches/batch-check.ts";
import { batchLastOffset } from "../batches/batch-header.ts";
import { scanBatches } from "../batches/batch-scanner.ts";
import { StoredBatchCheck } from "../batches/stored-batch-scans.ts";
import { finishInterruptedCompactions } from "../compaction/interrupted-compaction.ts";
import {
  CheckpointFormatError,
  type EpochEntry,
  formatEpochEntries,
  parseEpochEntries,
} from "../files/checkpoint-file.ts";
import {
  cleanedSuffix,
  keyRunSuffix,
  leaderEpochCheckpointFileName,
  logSuffix,
  offsetFileName,
  offsetIndexSuffix,
  parseOffsetFileName,
  partitionMetadataFileName,
  snapshotSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
} from "../files/file-names.ts";
import { readWithLatencyGuard, statWithLatencyGuard } from "../files/latency-guarded-files.ts";
import { LogDirectoryError } from "../files/meta-properties.ts";
import { parsePartitionMetadata, writePartitionMetadataFile } from "../files/partition-metadata.ts";
import { LeaderEpochCache } from "../leader-epoch-cache.ts";
import type { LogConfig } from "../log-config.ts";
import { type LoadedPartition, newSegment, rollJitterMs, writeProducerSnapshot } from "../partition-state.ts";
import { loadProducerState } from "../producers/load-producer-state.ts";
import { ProducerReplay } from "../producers/producer-replay.ts";
import { encodeProducerSnapshot } from "../producers/producer-snapshot.ts";
import { ProducerState } from "../producers/producer-state.ts";
import { LogSegment, segmentFileNames } from "../segments/segment.ts";
import { LogSegments } from "../segments/segments.ts";
import { TransactionIndex } from "../segments/transaction-index.ts";
import { truncateLogFile } from "../segments/truncate-log-file.ts";
import type { StorageContext } from "../storage-context.ts";
import { checkReplayPoint, replayPointAtEnd } from "./check-replay-point.ts";
import {
  indexBatch,
  loadProducersForScan,
  recoverBatchState,
  recoverSegment,
  replayPointIn,
} from "./recover-segment.ts";
import type { ReplayPoint } from "./replay-point.ts";

export interface LoadPartitionOptions {
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  /** The topic id for a new partition. If one is stored, it must be the same. */
  readonly topicId: string | undefined;
  readonly config: LogConfig;
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  /** The log may start below its first segment, because older ones are in remote storage. */
  readonly isTiered?: boolean;
  readonly highWatermark: number;
  /** The offset in `cleaner-offset-checkpoint`; undefined if the log was never compacted. */
  readonly cleanedUpTo?: number | undefined;
  /** The last shutdown was clean, so nothing needs to be checked. */
  readonly isClean: boolean;
  /** The batches above `recoveryPoint` are durable too, but must be checked. */
  readonly isSynced?: boolean;
  /** `recoveryPoint` is from a checkpoint, and not a default. */
  readonly hasRecoveryPoint?: boolean;
  /** As stored; it may be outdated. */
  readonly replayPoint?: ReplayPoint | undefined;
  /** This log never has gaps, so segments after a gap are removed. */
  readonly isGapless?: boolean;
}

/** Rejects with `FileSystemError`, or with `LogDirectoryError` if existing files are invalid. */
export async function loadPartition(context: StorageContext, options: LoadPartitionOptions): Promise<LoadedPartition> {
  const { files, logger } = context.world;
  const { directory } = options;
  const names = await finishInterruptedCompactions(context, directory);
  const storedTopicId = await readTopicId(context, options, names);
  const epochs = new LeaderEpochCache(await readEpochs(context, directory, names));
  const segments = await openSegments(context, options, names);
  const snapshots = snapshotsOf(names);
  const producers = new ProducerState(context.producerBudget);
  const storedEpochs = formatEpochEntries(epochs.entries);
  const replay = new ProducerReplay(context, producers, options.highWatermark);
  const load: PartitionLoadContext = {
    context,
    options,
    segments,
    snapshots,
    producers,
    replay,
    epochs,
    isDamaged: false,
  };

  // After a clean shutdown, a segment above the recovery point follows a gap, or an older copy has replaced other files.
  const hasUncheckedSegment =
    options.hasRecoveryPoint && segments.all.some((each) => each.baseOffset > options.recoveryPoint);
  const isClean = options.isClean && !hasUncheckedSegment;
  if (!isClean) await recoverSegments(load);
  let logEndOffset = await readLogEndOffset(load);
  // Somebody may have deleted or truncated the files while the broker was down.
  load.isDamaged ||= segments.all.length === 0 || logEndOffset < options.highWatermark;
  if (segments.all.length > 0 && logEndOffset < options.recoveryPoint) {
    const { recoveryPoint } = options;
    load.isDamaged = true;
    logger.error("log ends below its recovery point: durable batches were lost", {
      directory,
      logEndOffset,
      recoveryPoint,
    });
  }
  if (segments.all.length > 0 && logEndOffset < options.logStartOffset) {
    logger.warn("all segments end below the log start: restarting with an empty log", {
      directory,
      logEndOffset,
      logStartOffset: options.logStartOffset,
    });
    await removeSegments(files, directory, segments.removeFrom(0), snapshots);
    epochs.clear();
    load.replayPoint = undefined;
  }
  if (segments.all.length === 0) {
    logEndOffset = options.logStartOffset;
    const segment = newSegment(context, { directory, baseOffset: logEndOffset, config: options.config });
    await segment.create(context);
    segments.add(segment);
    if (storedTopicId !== undefined) await files.syncDirectory(directory);
  }
  const topicId = storedTopicId ?? (await makeDurable(context, options));
  const localStartOffset = Math.max(options.logStartOffset, segments.first.baseOffset);
  const { isTiered = false } = options;
  const logStartOffset = isTiered ? options.logStartOffset : localStartOffset;
  const hasNewIndexes = await rebuildMissingIndexes(load, names);
  epochs.truncateFromEnd(logEndOffset);
  epochs.truncateFromStart(logStartOffset);
  await loadProducerState(load, localStartOffset, logEndOffset);
  const point = isClean ? await replayPointAtEnd(load, logEndOffset) : load.replayPoint;
  const replayPoint = point !== undefined && snapshots.has(point.offset) && !hasNewIndexes ? point : undefined;
  const recoveryPoint = isClean ? logEndOffset : Math.min(options.recoveryPoint, logEndOffset);
  // Most partitions of a large node are idle; their files are reopened when needed.
  for (const segment of segments.all) segment.closeIfIdle();
  return {
    directory,
    topic: options.topic,
    partition: options.partition,
    topicId,
    config: options.config,
    segments,
    producers,
    snapshots,
    epochs,
    logStartOffset,
    isStartStored: options.logStartOffset > 0,
    isTiered,
    logEndOffset,
    recoveryPoint,
    replayPoint,
    highWatermark: options.highWatermark,
    cleanedUpTo: options.cleanedUpTo,
    // A clean shutdown has synced all file names. The names in a new log are durable, too, except for that of its
    // directory.
    directoryChanged: storedTopicId !== undefined && (!isClean || hasNewIndexes),
    isNameDurable: isClean && storedTopicId !== undefined,
    isDamaged: load.isDamaged,
    gapOffset: load.gapOffset,
    hasKeyRuns: names.values().some((name) => name.endsWith(keyRunSuffix)),
    // Entries outside the log may stay in the file for now: each load removes them, and so does the next epoch.
    epochsDirty: formatEpochEntries(epochs.entries) !== storedEpochs,
  };
}

/** The data shared by the steps of loading. */
export interface PartitionLoadContext {
  readonly context: StorageContext;
  readonly options: LoadPartitionOptions;
  readonly segments: LogSegments;
  readonly snapshots: Set<number>;
  readonly producers: ProducerState;
  readonly replay: ProducerReplay;
  readonly epochs: LeaderEpochCache;
  isDamaged: boolean;
  gapOffset?: number | undefined;
  /** Set if it matches the files. */
  replayPoint?: ReplayPoint | undefined;
  /** The last segment that was scanned. */
  recovered?: { readonly segment: LogSegment; readonly endOffset: number };
}

/** Returns undefined if the directory has none yet. */
async function readTopicId(
  context: StorageContext,
  options: LoadPartitionOptions,
  names: Set<string>,
): Promise<string | undefined> {
  if (!names.has(partitionMetadataFileName)) return undefined;
  const path = `${options.directory}/${partitionMetadataFileName}`;
  const topicId = parsePartitionMetadata((await readWithLatencyGuard(context, path)).toString("utf8"));
  if (topicId === undefined) throw new LogDirectoryError(`${path} is malformed`);
  if (options.topicId !== undefined && options.topicId !== topicId) {
    throw new LogDirectoryError(`${path}: topic id is ${topicId}, expected ${options.topicId}`);
  }
  return topicId;
}

/**
 * Makes the names of the first segment and of the topic id durable at the same time. If only a later segment's name
 * survived a power failure, the log would seem to start there.
 */
async function makeDurable(context: StorageContext, { directory, topicId }: LoadPartitionOptions): Promise<string> {
  if (topicId === undefined || topicId === zeroUuid) {
    await context.world.files.syncDirectory(directory);
    return zeroUuid;
  }
  await writePartitionMetadataFile(context, directory, topicId);
  return topicId;
}

async function readEpochs(context: StorageContext, directory: string, names: Set<string>): Promise<EpochEntry[]> {
  if (!names.has(leaderEpochCheckpointFileName)) return [];
  const path = `${directory}/${leaderEpochCheckpointFileName}`;
  try {
    return parseEpochEntries((await readWithLatencyGuard(context, path)).toString("utf8"));
  } catch (error) {
    if (error instanceof CheckpointFormatError) throw new LogDirectoryError(`${path}: ${error.message}`);
    throw error;
  }
}

function snapshotsOf(names: Set<string>): Set<number> {
  const offsets = new Set<number>();
  for (const name of names) {
    const offset = parseOffsetFileName(name, snapshotSuffix);
    if (offset !== undefined) offsets.add(offset);
  }
  return offsets;
}

async function openSegments(
  context: StorageContext,
  options: LoadPartitionOptions,
  names: Set<string>,
): Promise<LogSegments> {
  const segments = new LogSegments();
  for (const name of [...names].sort()) {
    const baseOffset = parseOffsetFileName(name, logSuffix);
    if (baseOffset === undefined) continue;
    const status = await statWithLatencyGuard(context, `${options.directory}/${name}`);
    segments.add(
      new LogSegment(context, {
        directory: options.directory,
        baseOffset,
        sizeInBytes: status?.size ?? 0,
        indexEntries: undefined,
        hasTransactionIndex: names.has(offsetFileName(baseOffset, transactionIndexSuffix)),
        createdMs: context.world.clock.nowMs(),
        modifiedMs: status?.modifiedMs ?? context.world.clock.nowMs(),
        rollJitterMs: rollJitterMs(context, options.config),
      }),
    );
  }
  await removeOrphans(context, options.directory, names, segments);
  return segments;
}

async function removeOrphans(
  context: StorageContext,
  directory: string,
  names: Set<string>,
  segments: LogSegments,
): Promise<void> {
  const bases = new Set(segments.all.map((segment) => segment.baseOffset));
  for (const name of names) {
    for (const suffix of [offsetIndexSuffix, timeIndexSuffix, transactionIndexSuffix]) {
      const baseOffset = parseOffsetFileName(name, suffix);
      if (baseOffset === undefined || bases.has(baseOffset)) continue;
      context.world.logger.warn("removed an index file that has no segment", { file: `${directory}/${name}` });
      await context.world.files.remove(`${directory}/${name}`);
    }
  }
}

/**
 * Checks the segments from the recovery point on. Truncates at the first invalid batch, or where a segment starts below
 * the end of the previous one (it had been removed, and a power failure has restored it), and removes all later
 * segments. In the second case, Apache Kafka continues with the later segment and then has two records with the same
 * offset. As in Apache Kafka, a gap between two segments is kept, since compaction may leave one without any trace in
 * other files.
 */
async function recoverSegments(load: PartitionLoadContext): Promise<void> {
  const { segments, options } = load;
  const first = Math.max(0, segments.floorIndex(options.recoveryPoint));
  const start = segments.at(first);
  if (start === undefined) return;
  const startedAt = start.baseOffset;
  load.replayPoint = await checkReplayPoint(load);
  const before = segments.at(first - 1);
  if (before !== undefined && startedAt === options.recoveryPoint) await rebuildIndexesBefore(load, before, startedAt);
  await loadProducersForScan(load, start);
  let filled = { index: first, endOffset: startedAt };
  for (let index = first; index < segments.all.length; index++) {
    const segment = segments.at(index);
    if (segment === undefined) break;
    const { bytesLost, isCutOff, nextOffset } = await recoverSegment(load, segment);
    if (bytesLost > 0 && !isCutOff) load.isDamaged = true;
    if (segment.sizeInBytes > 0) filled = { index, endOffset: nextOffset };
    const next = segments.at(index + 1);
    if (next === undefined) break;
    const goesOn = options.isGapless ? next.baseOffset === nextOffset : next.baseOffset >= nextOffset;
    if (bytesLost > 0 || !goesOn) await removeSegmentsAfter(load, index, nextOffset);
    else {
      reportGap(load, nextOffset, next.baseOffset);
      await keepSnapshot(load, next.baseOffset);
    }
  }
  await removeTrailingGap(load, filled.index, filled.endOffset);
}

/**
 * Removes the empty segments after a gap, because followers could never reach the end of such a log. Without a recovery
 * point, the gap may be from compaction, and its offsets must not be used again.
 */
async function removeTrailingGap(load: PartitionLoadContext, index: number, endOffset: number): Promise<void> {
  const { options, segments, producers, gapOffset } = load;
  if (gapOffset === undefined || segments.active.baseOffset <= endOffset) return;
  if (!options.hasRecoveryPoint || endOffset < options.recoveryPoint) return;
  await removeSegmentsAfter(load, index, endOffset);
  producers.endOffset = -1;
  if (gapOffset === endOffset) load.gapOffset = undefined;
}

/** Compaction stays below the checkpointed recovery point, so a gap above it counts as damage. */
function reportGap(load: PartitionLoadContext, from: number, to: number): void {
  const { directory, logStartOffset } = load.options;
  // A roll skips offsets if the last one of its batch does not fit into the segment. The batch may start below that limit.
  if (to <= Math.max(from, logStartOffset) || to - from > relativeOffsetMax / 2) return;
  load.isDamaged = true;
  load.gapOffset ??= from;
  load.context.world.logger.warn("records may have been lost between two segments", { directory, from, to });
}

/**
 * Rebuilds the indexes and the producer snapshot of the segment before the recovery point. It may have been flushed
 * while it was active and finished afterwards without a sync, so they are unreliable. But if a batch is corrupt, the
 * stored transaction index and snapshot are kept: they may have transactions that the scan has missed.
 */
async function rebuildIndexesBefore(load: PartitionLoadContext, segment: LogSegment, endOffset: number): Promise<void> {
  const { context, options, producers, snapshots } = load;
  const point = replayPointIn(load, segment);
  // Otherwise, loading an earlier state would remove the file.
  const hasSnapshot = point?.offset !== endOffset && snapshots.delete(endOffset);
  await loadProducersForScan(load, segment);
  if (hasSnapshot) snapshots.add(endOffset);
  // There may be millions of them. A start removes a leftover file with this suffix.
  const name = offsetFileName(segment.baseOffset, transactionIndexSuffix + cleanedSuffix);
  const aborted = new TransactionIndex(context.fileCache.file(options.directory, name), context.indexCache, 0);
  const isIntact = await rebuildIndexes(load, segment, point, (b, at) => {
    const entry = recoverBatchState(load, b, at);
    if (entry !== undefined) aborted.appendEntry(entry);
  });
  const { transactionIndex } = segment;
  if (isIntact) transactionIndex.keepFirst(point?.transactionEntries ?? 0);
  aborted.collect(0, Number.POSITIVE_INFINITY, (entry) => {
    if (entry.lastOffset > transactionIndex.lastOffset) transactionIndex.appendEntry(entry);
  });
  transactionIndex.persistNow();
  aborted.unload();
  aborted.file.closeNow();
  if (aborted.isUnsynced) await context.world.files.remove(aborted.file.path);
  producers.endOffset = isIntact ? Math.max(endOffset, options.logStartOffset) : -1;
  if (isIntact) await keepSnapshot(load, endOffset);
}

async function removeSegmentsAfter(load: PartitionLoadContext, index: number, endOffset: number): Promise<void> {
  const { context, options, segments, snapshots } = load;
  load.isDamaged = true;
  const dropped = segments.removeFrom(index + 1);
  for (const segment of dropped) {
    const isBelow = segment.baseOffset < endOffset;
    context.world.logger.warn(
      `removed a segment that ${isBelow ? "overlaps the previous segment" : "follows lost batches"}`,
      {
        file: segment.log.path,
        offset: endOffset,
        bytesLost: segment.sizeInBytes,
      },
    );
  }
  await removeSegments(context.world.files, options.directory, dropped, snapshots);
  // If another power failure restored them, they would follow the batches appended in their place.
  await context.world.files.syncDirectory(options.directory);
}

/** Writes a snapshot, so that the next start or a truncation need not read the recovered segment again. */
async function keepSnapshot(load: PartitionLoadContext, endOffset: number): Promise<void> {
  const { context, options, producers, snapshots } = load;
  if (endOffset === load.replayPoint?.offset && snapshots.has(endOffset)) return;
  const content = encodeProducerSnapshot(producers.entries);
  await writeProducerSnapshot(context, options.directory, { content, endOffset });
  snapshots.add(endOffset);
}

async function removeSegments(
  files: FileSystem,
  directory: string,
  segments: readonly LogSegment[],
  snapshots: Set<number>,
): Promise<void> {
  for (const segment of segments) {
    await segment.close();
    for (const name of segmentFileNames(segment.baseOffset)) {
      if ((await files.status(`${directory}/${name}`)) !== undefined) await files.remove(`${directory}/${name}`);
    }
    snapshots.delete(segment.baseOffset);
  }
}

/** Returns the end offset of the last segment. Bytes after its last batch (preallocated space) are truncated. */
async function readLogEndOffset(load: PartitionLoadContext): Promise<number> {
  const { segments, context, options } = load;
  const segment = segments.all.at(-1);
  if (segment === undefined) return options.logStartOffset;
  if (load.recovered?.segment === segment) return load.recovered.endOffset;
  let logEndOffset = segment.baseOffset;
  const indexed = segment.offsetIndex.lastPosition();
  const check = new StoredBatchCheck(segments, segment);
  let from = indexed > 0 && indexed < segment.sizeInBytes ? indexed : 0;
  let scanned = await scanTo();
  if ((check.problem ?? scanned.problem) !== undefined && from > 0) {
    // The index may be wrong; scan the whole segment instead.
    from = 0;
    logEndOffset = segment.baseOffset;
    check.problem = undefined;
    scanned = await scanTo();
  }
  if (check.report(context)) load.isDamaged = true;
  if (scanned.position < segment.sizeInBytes) {
    const bytesLost = segment.sizeInBytes - scanned.position;
    context.world.logger.warn("truncated the bytes after the last valid batch of a segment", {
      file: segment.log.path,
      position: scanned.position,
      bytesLost,
      problem: scanned.problem ?? "",
    });
    await truncateLogFile(context, segment, scanned.position);
    segment.sizeInBytes = scanned.position;
  }
  return logEndOffset;

  function scanTo(): ReturnType<typeof scanBatches> {
    const active = segment as LogSegment;
    const range = { from, to: active.sizeInBytes };
    const visit = (b: Buffer, at: number): undefined => {
      logEndOffset = batchLastOffset(b, at) + 1;
    };
    return scanBatches(context.pool, active.log, range, check.visitor(visit), context.disk);
  }
}

/** Returns whether any index was rebuilt. */
async function rebuildMissingIndexes(load: PartitionLoadContext, names: Set<string>): Promise<boolean> {
  let hasNew = false;
  for (const segment of load.segments.all) {
    const isMissing = [offsetIndexSuffix, timeIndexSuffix].some(
      (suffix) => !names.has(offsetFileName(segment.baseOffset, suffix)),
    );
    if (!isMissing || segment.sizeInBytes === 0) continue;
    if (segment.offsetIndex.count > 0 && segment.timeIndex.count > 0) continue;
    load.context.world.logger.warn("missing index rebuilt", { file: segment.log.path });
    await rebuildIndexes(load, segment);
    hasNew = true;
  }
  return hasNew;
}

/** Rebuilds the segment's offset and time index from its batches after `point`. Returns whether those are intact. */
async function rebuildIndexes(
  load: PartitionLoadContext,
  segment: LogSegment,
  point?: ReplayPoint,
  visit?: (b: Buffer, at: number) => void,
): Promise<boolean> {
  const { sizeInBytes } = segment;
  segment.resetForScan(point);
  const check = new StoredBatchCheck(load.segments, segment);
  const index = check.visitor((b, at, position) => {
    // The previous batch may have been skipped.
    segment.sizeInBytes = position;
    indexBatch(load, segment, b, at);
    visit?.(b, at);
    check.problem ??= crcValidationError(b, at);
    return undefined;
  });
  const scanned = await scanBatches(
    load.context.pool,
    segment.log,
    { from: segment.sizeInBytes, to: sizeInBytes },
    index,
  );
  segment.sizeInBytes = sizeInBytes;
  await segment.finish(load.context.disk);
  const isCorrupt = check.report(load.context, scanned);
  if (isCorrupt) load.isDamaged = true;
  return !isCorrupt;
}
