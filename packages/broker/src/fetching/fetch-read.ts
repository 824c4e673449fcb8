/**
 * Reads the partitions of a fetch one after the other, within the limits of the request.
 *
 * Invariants:
 * - The first partition that has records returns its first batch whole, whatever its size, so that a consumer can
 *   always make progress.
 * - Otherwise the sum over all partitions stays below `bytesMax`, and below the room for unsent bytes.
 * - Whoever gets a ReadResult releases it with `releaseFetchedRecords`.
 */
import type { BufferOrFileRange } from "@samsa/env";
import type { AbortedTransaction, ReadResult } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import type { HostedPartition } from "../partitions/partition.ts";
import type { EpochEnd, FetchIsolation, FetchRequester } from "./fetch-reader.ts";
import { type CachedPartitionState, isClientCaughtUp, type RequestedFetchPartition } from "./sessions/fetch-session.ts";
import type { UnsentFetchBytes } from "./unsent-fetch-bytes.ts";

export interface FetchLimits {
  readonly bytesMax: number;
  readonly reader: FetchRequester;
  /** Whether this is the first read of this fetch. After a wait the reader's progress is not recorded again. */
  readonly isFirst: boolean;
  readonly unsent: UnsentFetchBytes;
  /** See `ReadRequest.rangeBytesMin`. */
  readonly rangeBytesMin: number | undefined;
}

export interface FetchedPartition extends CachedPartitionState {
  readonly parts: readonly BufferOrFileRange[];
  /** Null unless the isolation level is `read_committed`. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null;
  readonly divergingEpoch: EpochEnd | undefined;
  /** The id of the broker that the client should read from instead; -1 if there is none. */
  readonly preferredReplica: number;
  readonly read: ReadResult | undefined;
}

export interface ResolvedFetchPartition {
  readonly target: RequestedFetchPartition;
  readonly partition: HostedPartition;
}

/** A partition that does not exist here has an empty list of aborted transactions; one that cannot be read has null. */
export function missingPartitionResult(target: RequestedFetchPartition, error: number): FetchedPartition {
  return { ...failedPartition(target, error, undefined), abortedTransactions: [] };
}

function failedPartition(
  target: RequestedFetchPartition,
  error: number,
  partition: HostedPartition | undefined,
): FetchedPartition {
  return {
    target,
    errorCode: error,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    logEndOffset: -1,
    sizeInBytes: 0,
    bytesThere: 0,
    sendsElsewhere: false,
    partition,
    leaderEpoch: partition?.leaderEpoch ?? -1,
    parts: [],
    abortedTransactions: null,
    divergingEpoch: undefined,
    preferredReplica: -1,
    upTo: -1,
    appendedBytes: 0,
    remoteArrivals: -1,
    read: undefined,
  };
}

export function releaseFetchedRecords(results: readonly FetchedPartition[]): void {
  for (const { read } of results) read?.release();
}

export function fetchOffsetLimit(partition: HostedPartition, isolation: FetchIsolation): number {
  switch (isolation) {
    case "highWatermark":
      return partition.log.highWatermark;
    case "lastStableOffset":
      return partition.log.lastStableOffset;
    case "logEnd":
      return partition.readableEndOffset;
  }
}

/** The result without its records, after they were released. */
export function fetchResultWithoutRecords(result: FetchedPartition): FetchedPartition {
  return result.sizeInBytes === 0 ? result : { ...result, parts: [], abortedTransactions: null, read: undefined };
}

/**
 * `done` may be called synchronously: cached reads are. `before` are the results of an earlier read of the same
 * targets; they are reused where there was nothing to read and still is nothing.
 */
export function readFetchPartitions(
  targets: readonly ResolvedFetchPartition[],
  limits: FetchLimits,
  before: readonly FetchedPartition[],
  done: (results: FetchedPartition[]) => void,
): void {
  const results: FetchedPartition[] = [];
  let bytesLeft = limits.bytesMax;
  let minOneBatch = true;
  let next = 0;
  let looping = false;
  let returnedAtOnce = false;

  function take(result: FetchedPartition): void {
    results.push(result);
    if (result.sizeInBytes > 0) minOneBatch = false;
    bytesLeft = Math.max(0, bytesLeft - result.sizeInBytes);
    if (looping) returnedAtOnce = true;
    else readOn();
  }

  /** Loops while reads complete synchronously; otherwise the read's callback continues. */
  function readOn(): void {
    looping = true;
    for (;;) {
      const known = before[next];
      const readable = targets[next++];
      if (readable === undefined) break;
      if (known?.target === readable.target && isClientCaughtUp(known)) {
        results.push(known);
        continue;
      }
      returnedAtOnce = false;
      const bytesMax = Math.min(readable.target.maxBytes, bytesLeft, limits.unsent.room);
      readOne(readable, limits, { bytesMax, minOneBatch }, take);
      if (!returnedAtOnce) {
        looping = false;
        return;
      }
    }
    looping = false;
    done(results);
  }

  readOn();
}

interface OneReading {
  readonly bytesMax: number;
  readonly minOneBatch: boolean;
}

function readOne(
  { target, partition }: ResolvedFetchPartition,
  limits: FetchLimits,
  { bytesMax, minOneBatch }: OneReading,
  done: (result: FetchedPartition) => void,
): void {
  const { reader, isFirst, rangeBytesMin } = limits;
  if (isFirst) partition.traffic.fetchRequests++;
  const { fetchOffset } = target;
  const refusal = reader.refusal(partition, target);
  const preferredReplica =
    refusal === errorCode.NONE && typeof fetchOffset === "number"
      ? reader.preferredReplica(partition, fetchOffset)
      : -1;
  const epochEnd =
    typeof fetchOffset === "number" ? reader.divergence(partition, fetchOffset, target.lastFetchedEpoch) : "unknown";
  const isOutside = preferredReplica < 0 && (epochEnd === "unknown" || fetchOffset < 0);
  const error = refusal === errorCode.NONE && isOutside ? errorCode.OFFSET_OUT_OF_RANGE : refusal;
  if (error !== errorCode.NONE || typeof fetchOffset !== "number") {
    done(failedPartition(target, error, partition));
    return;
  }
  const divergingEpoch = preferredReplica >= 0 || epochEnd === "unknown" ? undefined : epochEnd;
  if (divergingEpoch !== undefined) reader.reportLostRecords(partition, target, divergingEpoch.endOffset);
  const sendsElsewhere = divergingEpoch !== undefined || preferredReplica >= 0;
  if (!sendsElsewhere && isFirst && isInside(partition, fetchOffset)) {
    const progressError = reader.noteProgress(partition, target);
    if (progressError !== errorCode.NONE) {
      done(failedPartition(target, progressError, partition));
      return;
    }
  }
  const { log, appendedBytes, leaderEpoch, remoteArrivals } = partition;
  const upTo = fetchOffsetLimit(partition, reader.isolation);
  const { highWatermark, lastStableOffset, logStartOffset, logEndOffset } = log;
  const result = (
    read: ReadResult | undefined,
    aborted: FetchedPartition["abortedTransactions"],
  ): FetchedPartition => ({
    target,
    errorCode: errorCode.NONE,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    logEndOffset,
    sizeInBytes: read?.sizeInBytes ?? 0,
    bytesThere: read === undefined ? 0 : bytesThere(read, target.maxBytes),
    sendsElsewhere,
    partition,
    leaderEpoch,
    parts: read?.range === undefined ? (read?.parts ?? []) : [read.range],
    abortedTransactions: aborted,
    divergingEpoch,
    preferredReplica,
    upTo,
    appendedBytes,
    remoteArrivals: read?.cutShort === "loading" ? remoteArrivals : -1,
    read,
  });
  if (sendsElsewhere || reader.isHeldBack(partition)) {
    done(result(undefined, null));
    return;
  }
  const committedOnly = reader.isolation === "lastStableOffset";
  const request = { offset: fetchOffset, bytesMax, minOneBatch, upTo, includeAborted: committedOnly, rangeBytesMin };
  reader.read(partition, request, (read) => {
    if (read.error !== errorCode.NONE) {
      read.release();
      partition.traffic.failedFetchRequests++;
      done(failedPartition(target, read.error, partition));
      return;
    }
    done(result(limits.unsent.hold(read), committedOnly ? read.abortedTransactions : null));
  });
}

function isInside({ log }: HostedPartition, offset: number): boolean {
  return offset >= log.logStartOffset && offset <= log.logEndOffset;
}

/**
 * The bytes that count for `min.bytes`. Kafka truncates a partition's last batch at the limit, so the whole limit
 * counts if there is enough to read. A reader of any segment but the last one never waits.
 */
function bytesThere({ cutShort, sizeInBytes }: ReadResult, bytesMax: number): number {
  if (cutShort === "segment") return Number.POSITIVE_INFINITY;
  return cutShort === "size" ? Math.max(sizeInBytes, bytesMax) : sizeInBytes;
}
