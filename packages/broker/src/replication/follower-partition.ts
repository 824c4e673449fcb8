/**
 * One partition that this node follows, in one leader epoch: appends what the leader sends, and truncates the log where
 * it diverges from the leader's.
 *
 * Invariants: the log grows by the leader's batches, unchanged and in order; nothing is done to it when the leader
 * epoch is over; batches with removed records only continue a log that this leader has filled from its start
 * (docs/internals/replication.md#compaction).
 */
import { backoffMs, type Clock, type Logger, type SharedBuffer } from "@samsa/env";
import type { AppendResult, PartitionLog } from "@samsa/log";
import { errorByCode, errorCode, type Int64 } from "@samsa/protocol";
import type { FetchResponsePartitionData } from "@samsa/protocol/messages/fetch-response";
import { batchesUpToEpoch, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import type { HostedPartition, RemoteLogAccess } from "../partitions/partition.ts";
import type { FollowerFetchPosition } from "./follower-session.ts";
import type { LeaderOffsetClient } from "./leader-offset-client.ts";
import type { TruncatedRecords } from "./truncated-records.ts";

/** The first pause after an error; each further one in a row is twice as long. */
const firstPauseMs = 50;

interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: Int64;
}

/** What a follower needs for records that its leader lacks. */
export interface LostRecordsContext {
  readonly truncatedRecords: Pick<TruncatedRecords, "keep">;
  /** The last leader epoch that began with an unclean election; -1 if none is known. */
  uncleanLeaderEpoch(partition: HostedPartition): number;
}

export interface FollowerPartitionOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaderLog: (followed: FollowerPartition) => Pick<LeaderOffsetClient, "offsets" | "lastRemoteRecord">;
  /** Undefined if the node has no remote storage. */
  readonly remoteRecords?: RemoteLogAccess | undefined;
  readonly lostRecords?: LostRecordsContext | undefined;
  /** A new replica of a tiered topic gets only what is not in remote storage yet. */
  readonly beginsAtRemoteEnd?: boolean;
  /** `replica.fetch.backoff.ms` */
  readonly pauseMsMax: number;
  /** Called when work that took longer than an append is done, and `dueMs` or `position` has changed. */
  readonly done: () => void;
}

export class FollowerPartition {
  readonly partition: HostedPartition;
  readonly name: string;
  readonly leaderEpoch: number;
  /** The number of committed records that were still missing after the last fetch. */
  recordsBehind = 0;
  readonly #options: FollowerPartitionOptions;
  /** Work that takes longer than an append is in progress; the other partitions are fetched meanwhile. */
  #isBusy = false;
  #isStoringStart = false;
  /** The log was empty in this leader epoch, and has not been in sync since, except during its restore. */
  #isNewCopy = false;
  /** The log end offset at the last flush of a new replica. */
  #flushedOffset = 0;
  #failures = 0;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #lastLoggedError = "";

  constructor(partition: HostedPartition, options: FollowerPartitionOptions) {
    this.partition = partition;
    this.name = `${partition.topicId}-${partition.index}`;
    this.leaderEpoch = partition.leaderEpoch;
    this.#options = options;
  }

  /** When the partition may be fetched next; infinite during other work on it, or when its disk has failed. */
  get dueMs(): number {
    const isOver = this.partition.log.failure !== undefined;
    return this.#isBusy || isOver ? Number.POSITIVE_INFINITY : this.#notBeforeMs;
  }

  /**
   * A log with a gap must not count as caught up, and is only truncated when a leader responds. So it fetches an offset
   * that is out of range.
   */
  get #fetchOffset(): number {
    const { log } = this.partition;
    return log.gapOffset === undefined ? log.logEndOffset : -1;
  }

  /** The leader acknowledges a deletion of records when its followers report the new start, so that must be durable. */
  position(bytesMax: number): FollowerFetchPosition {
    const { log, topicId, index } = this.partition;
    if (log.durableStartOffset < log.logStartOffset && !this.#isStoringStart) this.#storeStart();
    return {
      topicId,
      partition: index,
      leaderEpoch: this.leaderEpoch,
      fetchOffset: this.#fetchOffset,
      lastFetchedEpoch: log.latestEpoch,
      logStartOffset: log.durableStartOffset,
      bytesMax,
    };
  }

  /** Fetching continues meanwhile, so that no producer waits for the checkpoint. */
  #storeStart(): void {
    this.#isStoringStart = true;
    this.partition.log
      .checkpointLogStartOffset()
      .catch((error: unknown) => this.#failed(error))
      .finally(() => {
        this.#isStoringStart = false;
        this.#options.done();
      });
  }

  /**
   * Without a leader epoch it is unknown where the log diverges from the leader's, so everything above the high
   * watermark is truncated. An epoch without records is removed, because it would hide a divergence of earlier ones:
   * a restarted leader assigns its epoch again, also to an older copy of its log.
   */
  begin(): void {
    const { log } = this.partition;
    if (this.#options.beginsAtRemoteEnd === true && log.isTiered && log.logEndOffset === 0)
      this.#takeTime(() => this.#continueBehindRemote("earliestPendingUpload"));
    else if (log.leaderEpochs.length > 1 && log.leaderEpochs.at(-1)?.startOffset === log.logEndOffset)
      this.#takeTime(() => this.#truncateTo(log.logEndOffset));
    if (log.latestEpoch >= 0 || log.logEndOffset === log.highWatermark) return;
    this.#takeTime(() => this.#change((own) => own.truncateTo(own.highWatermark)));
  }

  /** Resolves when `dueMs` and `position` are right for the next fetch. Returns undefined if they already are. */
  take(
    data: FetchResponsePartitionData,
    requested: FollowerFetchPosition,
    frame: SharedBuffer,
  ): Promise<void> | undefined {
    // The log was truncated meanwhile, or the leadership changed.
    if (requested.fetchOffset !== this.#fetchOffset) return undefined;
    const { errorCode: error, divergingEpoch } = data;
    if (error === errorCode.OFFSET_OUT_OF_RANGE) this.#takeTime(() => this.#truncateOrReset());
    else if (error === errorCode.OFFSET_MOVED_TO_TIERED_STORAGE)
      this.#takeTime(() => this.#continueBehindRemote("earliestLocal"));
    else if (error !== errorCode.NONE) this.#pause(error);
    else if (divergingEpoch.epoch >= 0 || divergingEpoch.endOffset >= 0)
      this.#takeTime(() => this.#truncateTo(truncationOffset(this.partition.log, divergingEpoch)));
    else if (this.#hasOnlyHighWatermark(data)) this.#takeHighWatermark(Number(data.highWatermark));
    else return this.#takeRecords(data, frame).catch((problem: unknown) => this.#failed(problem));
    return undefined;
  }

  /** Such a response follows each one with records, unless further records have arrived. */
  #hasOnlyHighWatermark({ records, logStartOffset }: FetchResponsePartitionData): boolean {
    const { log, isBeingAdded } = this.partition;
    return (records?.length ?? 0) === 0 && logStartOffset <= log.logStartOffset && !isBeingAdded;
  }

  #takeHighWatermark(highWatermark: number): void {
    this.#isNewCopy ||= isBlank(this.partition.log);
    this.#failures = 0;
    if (this.partition.mayFollow(this.leaderEpoch)) this.#followed(0, highWatermark);
  }

  #followed(bytes: number, highWatermark: number): void {
    const { partition } = this;
    partition.followed({ bytes, highWatermark });
    this.recordsBehind = Math.max(0, highWatermark - partition.log.logEndOffset);
    // A leader of Apache Kafka keeps no tombstones for a replica that falls behind later.
    const isCaughtUp = this.recordsBehind === 0 && partition.isInSync(this.#options.nodeId);
    // A restore appends compacted batches above the high watermark, so in-sync replicas get missing offsets too.
    if (isCaughtUp && !partition.log.config.isBeingRestored) this.#isNewCopy = false;
  }

  async #takeRecords(data: FetchResponsePartitionData, frame: SharedBuffer): Promise<void> {
    const { log } = this.partition;
    const batches = batchesUpToEpoch(data.records ?? Buffer.alloc(0), this.leaderEpoch);
    this.#isNewCopy ||= isBlank(log);
    if (!this.#isNewCopy && lacksRecords(batches, log.logEndOffset)) {
      this.#takeTime(() => this.#copyAgain(Number(data.logStartOffset)));
      return;
    }
    const error = (await this.#append(batches, data, frame)) ?? errorCode.NONE;
    if (error === errorCode.NONE) this.#failures = 0;
    else this.#pause(error);
    const isCopied = error === errorCode.NONE && this.recordsBehind === 0 && log.logEndOffset > this.#flushedOffset;
    // Once is not enough, because the leader's log can go far beyond its high watermark.
    if (!isCopied || !this.partition.isBeingAdded || this.partition.isInSync(this.#options.nodeId)) return;
    // Only the first flush is long. Missing a fetch for each later one would keep the replica behind a busy leader.
    if (this.#flushedOffset === 0) this.#takeTime(() => this.#flushCopy());
    else await this.#flushCopy();
  }

  /**
   * The next fetch may complete the reassignment, and this replica may lead then. A power failure must not take records
   * that were durable on the old one. A failed flush fails the log, except on a full disk; then it is retried.
   */
  async #flushCopy(): Promise<void> {
    const { log } = this.partition;
    const error = await new Promise((resolve) => log.flush(resolve));
    if (error === undefined) this.#flushedOffset = log.logEndOffset;
  }

  /** The removed records may have been tombstones or transaction markers for records in this log. */
  #copyAgain(leaderStartOffset: number): Promise<void> {
    return this.#change(async (log) => {
      this.#options.logger.info("Copying the log again, because the leader has compacted records that it lacks", {
        partition: log.name,
        ourEnd: log.logEndOffset,
      });
      await log.truncateFullyAndStartAt(leaderStartOffset);
      this.#isNewCopy = true;
    });
  }

  /**
   * Resolves with the error code of the append; returns undefined if the leader epoch is over. Rejects with
   * `FileSystemError`, or if the batches are invalid.
   */
  #append(
    batches: Buffer,
    { highWatermark, logStartOffset }: FetchResponsePartitionData,
    frame: SharedBuffer,
  ): Promise<number> | undefined {
    return this.partition.follow(this.leaderEpoch, async (log) => {
      if (reachesBelow(batches, log)) await log.truncateFullyAndStartAt(recordBatch.baseOffset(batches, 0));
      const result = batches.length === 0 ? undefined : await appendTo(log, batches, frame);
      const refusal = result?.error ?? errorCode.NONE;
      // A replica with a full disk still follows the leader's log start offset, because that makes room.
      const isDiskFull = refusal === errorCode.KAFKA_STORAGE_ERROR && log.failure === undefined;
      if (refusal !== errorCode.NONE && !(isDiskFull && logStartOffset > log.logStartOffset)) return refusal;
      this.#followed(isDiskFull ? 0 : batches.length, Number(highWatermark));
      if (logStartOffset > log.logStartOffset) await log.incrementLogStartOffset(Number(logStartOffset));
      return refusal;
    });
  }

  /**
   * The end of this node's log is outside the leader's log. Truncates the log to the leader's end if that is lower;
   * starts again with an empty log if the leader's begins after this one's end. A log with a gap is truncated there.
   */
  async #truncateOrReset(): Promise<void> {
    const { startOffset, endOffset } = await this.#options.leaderLog(this).offsets();
    const { log } = this.partition;
    const { gapOffset } = log;
    if (gapOffset !== undefined) {
      await this.#keepLostRecords(Math.max(gapOffset, endOffset));
      await this.#truncateTo(gapOffset);
    } else if (endOffset < log.logEndOffset) {
      this.#options.logger.warn("Truncating the log, because the leader's log ends earlier", {
        partition: log.name,
        leaderEnd: endOffset,
        ourEnd: log.logEndOffset,
      });
      await this.#truncateTo(endOffset);
    } else if (startOffset > log.logEndOffset) await this.#change((own) => own.truncateFullyAndStartAt(startOffset));
  }

  /** Below the files of a tiered log, only its copies show the producers and their open transactions. */
  async #truncateTo(offset: number): Promise<void> {
    const { log } = this.partition;
    const isRemote = offset > log.logStartOffset && offset < log.localStartOffset;
    const producerSnapshot = isRemote
      ? await this.#options.remoteRecords?.producersAt(this.partition, offset)
      : undefined;
    // The copy can take long, and the next leadership would wait for it within the change.
    if (offset !== log.gapOffset) await this.#keepLostRecords(offset);
    await this.#change(async (own) => {
      const isAtGap = offset === own.gapOffset;
      await own.truncateTo(offset, producerSnapshot);
      if (isAtGap) own.forgetGap();
    });
  }

  /**
   * A cleanly elected leader has all committed records, so only those below the high watermark count. That is outdated
   * after a crash, so all count if the leader has lost records of its own epoch, or after an unclean election.
   */
  async #keepLostRecords(to: number): Promise<void> {
    const { partition } = this;
    const { logger, lostRecords } = this.#options;
    const { name, logEndOffset, highWatermark, latestEpoch } = partition.log;
    const uncleanEpoch = lostRecords?.uncleanLeaderEpoch(partition) ?? -1;
    const mayLackAny = latestEpoch === this.leaderEpoch || uncleanEpoch > partition.log.epochOfOffset(logEndOffset - 1);
    const isCurrent = (): boolean => partition.leaderEpoch === this.leaderEpoch && !partition.isRemoved;
    if (to >= (mayLackAny ? logEndOffset : highWatermark) || !isCurrent()) return;
    logger.warn("Truncating records that may have been acknowledged, because the leader lacks them", {
      partition: name,
      from: logEndOffset,
      to,
      highWatermark,
    });
    await lostRecords?.truncatedRecords.keep(partition.log, to, isCurrent);
  }

  /**
   * What this node lacks is no longer in the leader's files, or need not come from there. Begins again after the remote
   * segment before that offset, with the epochs and producers that are stored with it.
   */
  async #continueBehindRemote(before: "earliestLocal" | "earliestPendingUpload"): Promise<void> {
    const { leaderLog, remoteRecords } = this.#options;
    const isTiered = remoteRecords !== undefined && this.partition.log.isTiered;
    if (!isTiered)
      throw new Error("the leader has moved records to remote storage, but remote storage is not enabled on this node");
    const last = await leaderLog(this).lastRemoteRecord(before);
    if (last === undefined) return;
    const beginning = await remoteRecords.beginningBehind(this.partition, last);
    await this.#change((log) => log.startBehindRemote({ ...beginning, logStartOffset: last.logStartOffset }));
  }

  async #change(work: (log: PartitionLog) => Promise<void>): Promise<void> {
    await this.partition.follow(this.leaderEpoch, work);
  }

  /** If the work changed nothing, the next fetch is delayed. */
  #takeTime(work: () => Promise<void>): void {
    const { logEndOffset, latestEpoch } = this.partition.log;
    this.#isBusy = true;
    work()
      .then(() => {
        const { log } = this.partition;
        const hasChanged = log.logEndOffset !== logEndOffset || log.latestEpoch !== latestEpoch;
        if (!hasChanged) this.#hold();
      })
      .catch((error: unknown) => this.#failed(error))
      .finally(() => {
        this.#isBusy = false;
        this.#options.done();
      });
  }

  #failed(error: unknown): void {
    this.#hold();
    this.#logOnce(String(error));
  }

  #pause(error: number): void {
    this.#hold();
    if (!passing.has(error)) this.#logOnce(errorByCode(error).name);
  }

  /** An error of one partition does not delay others. Most errors pass when both nodes have the same metadata. */
  #hold(): void {
    const { clock, pauseMsMax } = this.#options;
    this.#notBeforeMs = clock.monotonicMs() + backoffMs({ min: firstPauseMs, max: pauseMsMax }, this.#failures++);
  }

  /** Logs each error once, however long it lasts. */
  #logOnce(problem: string): void {
    if (problem === this.#lastLoggedError) return;
    this.#lastLoggedError = problem;
    const partition = this.partition.log.name;
    this.#options.logger.warn("A follower replica cannot replicate from its leader", { partition, error: problem });
  }
}

/** Expected while leaders change. */
const passing: ReadonlySet<number> = new Set([
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.UNKNOWN_LEADER_EPOCH,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

function appendTo(log: PartitionLog, records: Buffer, owner: SharedBuffer): Promise<AppendResult> {
  return new Promise((resolve) => log.appendAtOffsets({ records, owner }, resolve));
}

/** A transaction can be open although DeleteRecords has removed all of its records. */
function isBlank(log: PartitionLog): boolean {
  if (log.localStartOffset < log.logEndOffset) return false;
  return log.openTransactions.length === 0;
}

/** Whether an offset between `from` and the end of the batches has no record, which results from compaction. */
function lacksRecords(batches: Buffer, from: number): boolean {
  let next = from;
  for (let at = 0; batches.length - at >= recordBatchHeaderBytes; at += recordBatch.sizeInBytes(batches, at)) {
    // Older formats have no count of records.
    if (recordBatch.magic(batches, at) < 2) return false;
    const end = recordBatch.lastOffset(batches, at) + 1;
    if (end - next > recordBatch.recordCount(batches, at)) return true;
    next = end;
  }
  return false;
}

/**
 * Whether the first batch begins below the start of an empty log. This happens when the leader's log starts inside a
 * batch, after DeleteRecords. Batches are whole on each replica, so our log has to start there too.
 */
function reachesBelow(batches: Buffer, { logStartOffset, logEndOffset }: PartitionLog): boolean {
  if (batches.length < recordBatchHeaderBytes || logStartOffset !== logEndOffset) return false;
  return recordBatch.baseOffset(batches, 0) < logEndOffset && recordBatch.lastOffset(batches, 0) >= logEndOffset;
}

/**
 * The offset at which to truncate our log. The leader's response reports where its newest epoch up to our last one
 * ends. If our log lacks that epoch, our earlier epochs end sooner, and the next fetch brings a further response.
 */
function truncationOffset(log: PartitionLog, { epoch, endOffset }: EpochEnd): number {
  const leaderEnd = Math.min(Number(endOffset), log.logEndOffset);
  const own = log.endOffsetForEpoch(epoch);
  if (own.epoch < 0) return leaderEnd;
  return own.epoch === epoch ? Math.min(own.endOffset, leaderEnd) : Math.min(own.endOffset, log.logEndOffset);
}
