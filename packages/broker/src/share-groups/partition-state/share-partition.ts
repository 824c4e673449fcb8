/**
 * The state of one partition's records in a share group (KIP-932): a state machine without clock and I/O, at the
 * partition's leader.
 *
 * A record is available, acquired by a member, or finished: acknowledged or archived. Acquiring it increments its
 * delivery count, which never decreases. If its acquisition lock expires, it becomes available again, until it has
 * reached the maximum number of deliveries. All records before `start` are finished.
 *
 * An acknowledgement takes effect when it is stored. Until then the member keeps its records, and `finish` gets the
 * result of the write.
 */
import type { ShareStateBatch } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { type AcquiredRecords, splitIntoBatchRanges, subtractOffsetRanges } from "./acquired-records.ts";
import {
  isFinalRecordState,
  newAvailableRecordRange,
  type OffsetRange,
  offsetRangeLength,
  type RecordStateRange,
  RecordStateRanges,
  type ShareRecordState,
  shareRecordState,
} from "./record-state-ranges.ts";

/** The group's current settings. */
export interface SharePartitionSettings {
  /** `share.delivery.count.limit` */
  readonly deliveriesMax: number;
  /** `share.partition.max.record.locks` */
  readonly locksMax: number;
  /** `share.record.lock.duration.ms` */
  readonly lockMs: number;
  /** `share.renew.acknowledge.enable` */
  readonly mayRenew: boolean;
  /** Records that could not be processed are copied to a dead letter topic first (KIP-1191). */
  readonly hasDeadLetters: boolean;
}

/** The records that were read; at least one batch. */
export interface AcquireRecordsRequest {
  readonly member: string;
  readonly nowMs: number;
  /** The offset of the read; records between it and the first batch are no longer in the log. */
  readonly fetchOffset: number;
  readonly batches: readonly OffsetRange[];
  /** Batches of aborted transactions, if the group reads only committed records. */
  readonly aborted: readonly OffsetRange[];
  readonly recordsMax: number;
  readonly batchSize: number;
  /** Whether `recordsMax` is a strict limit; otherwise the last batch is acquired as a whole. */
  readonly isExact: boolean;
}

/** An acknowledgement as it is sent: one type for all records, or one for each. */
export interface Acknowledgement extends OffsetRange {
  readonly types: readonly number[];
}

const acknowledgeType = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const;
const stateOfType = new Map<number, ShareRecordState>([
  [acknowledgeType.gap, shareRecordState.archived],
  [acknowledgeType.accept, shareRecordState.acknowledged],
  [acknowledgeType.release, shareRecordState.available],
  [acknowledgeType.reject, shareRecordState.archived],
]);

/** A new state of records, to be stored. */
export interface RecordStateChange extends OffsetRange {
  readonly state: ShareRecordState;
  readonly deliveries: number;
  /** The member has rejected the records. */
  readonly isRejected?: true;
}

/**
 * If there are at least this many deliveries, a record is delivered alone the last time: then one bad record does not
 * archive others with it.
 */
const deliveriesToBeAlone = 3;
/** `finishedCount` is stored as an int32, and the last acquired batch can exceed this limit. */
const offsetSpanMax = 2 ** 30;

export class SharePartition {
  readonly #runs = new RecordStateRanges();
  readonly #settings: () => SharePartitionSettings;
  #startOffset: number;
  #endOffset: number;

  /** `stored` is sorted, without overlaps, from `start` on. Records that are not in it were never finished. */
  constructor(settings: () => SharePartitionSettings, start: number, stored: readonly ShareStateBatch[] = []) {
    this.#settings = settings;
    this.#startOffset = start;
    this.#endOffset = start;
    for (const batch of stored) {
      if (batch.first > this.#endOffset)
        this.#append(newAvailableRecordRange({ first: this.#endOffset, last: batch.first - 1 }));
      const state = storedState(batch.state, settings().hasDeadLetters);
      this.#append({ ...newAvailableRecordRange(batch, batch.deliveries), state });
    }
    this.#moveStart();
  }

  get start(): number {
    return this.#startOffset;
  }

  /** The first offset that was never acquired. */
  get end(): number {
    return this.#endOffset;
  }

  /** The number of records after the start offset that are finished, or will be when the current write is stored. */
  get finishedCount(): number {
    let count = 0;
    for (const run of this.#runs.all()) if (isFinalRecordState(run.next ?? run.state)) count += offsetRangeLength(run);
    return count;
  }

  /** The number of records that members are working on. */
  get acquiredCount(): number {
    let count = 0;
    for (const run of this.#runs.all()) if (run.state === shareRecordState.acquired) count += offsetRangeLength(run);
    return count;
  }

  /**
   * The offset at which to read for the next member; undefined while the group has acquired as many records as it may.
   */
  nextFetchOffset(): number | undefined {
    for (const run of this.#runs.all()) if (isFree(run)) return run.first;
    return this.#freeLocks() > 0 ? this.#endOffset : undefined;
  }

  /**
   * Unlike in Kafka, a run of finished records counts as one lock, so a slow record does not stop its partition. The
   * number of runs, and so the size of the stored state, is still limited.
   */
  #freeLocks(): number {
    let used = 0;
    for (const run of this.#runs.all()) used += isFinalRecordState(run.state) ? 1 : offsetRangeLength(run);
    return Math.min(this.#settings().locksMax - used, offsetSpanMax - (this.#endOffset - this.#startOffset));
  }

  acquire(request: AcquireRecordsRequest): AcquiredRecords[] {
    const [first] = request.batches;
    if (first === undefined || request.recordsMax <= 0) return [];
    this.#archive({ first: request.fetchOffset, last: first.first - 1 });
    const again = this.#acquireAgain(request);
    const isRoomFor = request.recordsMax - again.reduce((sum, range) => sum + offsetRangeLength(range), 0);
    const isAlone = again.some(({ deliveryCount }) => this.#togetherMax(deliveryCount - 1) !== undefined);
    const fresh = isAlone ? [] : this.#acquireFresh(request, isRoomFor);
    const acquired = subtractOffsetRanges([...again, ...fresh], request.aborted);
    for (const range of request.aborted)
      this.#runs.update(range, (run) =>
        run.member === request.member && run.next === undefined ? finished(run, shareRecordState.archived) : run,
      );
    this.#moveStart();
    return acquired;
  }

  /** Acquires records that were delivered before. */
  #acquireAgain(request: AcquireRecordsRequest): AcquiredRecords[] {
    const { batches, fetchOffset, recordsMax, isExact } = request;
    if (fetchOffset >= this.#endOffset) return [];
    const acquired: AcquiredRecords[] = [];
    const last = batches.at(-1)?.last ?? -1;
    let room = recordsMax;
    for (const run of [...this.#runs.within({ first: fetchOffset, last })].filter(isFree)) {
      if (room <= 0) break;
      const together = this.#togetherMax(run.deliveries);
      if (together !== undefined && acquired.length > 0) break;
      const requested = run.first + room - 1;
      const soft = isExact ? requested : lastOfBatch(batches, requested);
      const few = together === undefined ? run.last : run.first + together(run.originalLength) - 1;
      const range = { first: run.first, last: Math.min(run.last, soft, few) };
      this.#markAcquired(range, request);
      acquired.push({ ...range, deliveryCount: run.deliveries + 1 });
      room -= offsetRangeLength(range);
      if (together !== undefined) break;
    }
    return acquired;
  }

  /** Acquires records for the first time. */
  #acquireFresh(request: AcquireRecordsRequest, recordsMax: number) {
    const { batches, batchSize, isExact } = request;
    const room = Math.min(recordsMax, this.#freeLocks());
    const next = batches.find(({ last }) => last >= this.#endOffset);
    if (room <= 0 || next === undefined) return [];
    const first = Math.max(next.first, this.#endOffset);
    if (first > this.#endOffset) {
      const gap = newAvailableRecordRange({ first: this.#endOffset, last: first - 1 });
      this.#append(finished(gap, shareRecordState.archived));
    }
    const requested = first + room - 1;
    const last = Math.min(batches.at(-1)?.last ?? -1, isExact ? requested : lastOfBatch(batches, requested));
    const size = isExact ? Number.POSITIVE_INFINITY : batchSize;
    const acquired = splitIntoBatchRanges({ first, last }, { batches, size });
    const originalLength = acquired.reduce((most, range) => Math.max(most, offsetRangeLength(range)), 1);
    this.#append({ ...newAvailableRecordRange({ first, last }), originalLength });
    this.#markAcquired({ first, last }, request);
    return acquired;
  }

  #markAcquired(range: OffsetRange, { member, nowMs }: Pick<AcquireRecordsRequest, "member" | "nowMs">): void {
    const lockEndsMs = nowMs + this.#settings().lockMs;
    this.#runs.update(range, (run) => ({
      ...run,
      state: shareRecordState.acquired,
      deliveries: run.deliveries + 1,
      member,
      lockEndsMs,
    }));
  }

  /**
   * From half the maximum number of deliveries on, the original batch is halved each time, and the last time each
   * record is delivered alone: so a record that always fails is isolated, and the others are not archived with it.
   */
  #togetherMax(deliveries: number): ((originalLength: number) => number) | undefined {
    const { deliveriesMax } = this.#settings();
    if (deliveriesMax >= deliveriesToBeAlone && deliveries >= deliveriesMax - 1) return () => 1;
    const halvings = deliveries + 1 - Math.max(2, Math.ceil(deliveriesMax / 2));
    return halvings > 0 ? (originalLength) => Math.max(1, originalLength >> halvings) : undefined;
  }

  /**
   * Either accepts all acknowledgements and returns the changes to store before `finish`, or accepts none and returns
   * an error code.
   */
  acknowledge(
    member: string,
    acknowledgements: readonly Acknowledgement[],
    nowMs: number,
  ): RecordStateChange[] | number {
    const parts = rangesByType(acknowledgements).filter(({ last }) => last >= this.#startOffset);
    for (const part of parts) {
      const error = this.#errorOf(member, part);
      if (error !== errorCode.NONE) return error;
    }
    const changed: RecordStateChange[] = [];
    for (const range of parts) {
      const { type } = range;
      const state = type === acknowledgeType.reject ? this.#failedState : stateOfType.get(type);
      if (state === undefined) {
        this.#runs.update(this.#fromStart(range), (run) => ({ ...run, lockEndsMs: nowMs + this.#settings().lockMs }));
        continue;
      }
      const begun = this.#begin(range, state);
      const isRejected = type === acknowledgeType.reject && state === shareRecordState.archiving;
      changed.push(...(isRejected ? begun.map((each): RecordStateChange => ({ ...each, isRejected: true })) : begun));
    }
    return changed;
  }

  #errorOf(member: string, { first, last, type }: OffsetRange & { readonly type: number }): number {
    if (!stateOfType.has(type) && type !== acknowledgeType.renew) return errorCode.INVALID_REQUEST;
    if (last >= this.#endOffset) return this.#runs.isEmpty ? errorCode.INVALID_RECORD_STATE : errorCode.INVALID_REQUEST;
    if (type === acknowledgeType.renew && !this.#settings().mayRenew) return errorCode.INVALID_RECORD_STATE;
    for (const run of this.#runs.within(this.#fromStart({ first, last })))
      if (run.state !== shareRecordState.acquired || run.member !== member || run.next !== undefined)
        return errorCode.INVALID_RECORD_STATE;
    return errorCode.NONE;
  }

  /** A member has left: its records become available. Returns the changes to store before `finish`. */
  release(member: string): RecordStateChange[] {
    return this.#runs
      .all()
      .filter((run) => run.state === shareRecordState.acquired && run.member === member && run.next === undefined)
      .flatMap((run) => this.#begin(run, shareRecordState.available));
  }

  /** Releases records with expired locks. This takes effect at once, whether it can be stored or not. */
  endLocks(nowMs: number): RecordStateChange[] {
    const over = this.#runs
      .all()
      .filter(
        ({ state, next, lockEndsMs }) =>
          state === shareRecordState.acquired && next === undefined && lockEndsMs <= nowMs,
      );
    const changed = over.flatMap((run) => this.#begin(run, shareRecordState.available));
    this.finish(changed, true);
    return changed;
  }

  /** When the next lock expires; undefined if there is none, not counting records that are being stored. */
  nextLockEndMs(): number | undefined {
    const ends = this.#runs
      .all()
      .flatMap(({ next, lockEndsMs }) => (lockEndsMs > 0 && next === undefined ? lockEndsMs : []));
    return ends.length === 0 ? undefined : Math.min(...ends);
  }

  /** `changed` was stored, or could not be: then the members keep their records as before. */
  finish(changed: readonly RecordStateChange[], isStored: boolean): void {
    for (const range of changed)
      this.#runs.update(this.#fromStart(range), (run) => {
        if (run.next === undefined) return run;
        return isStored ? finished(run, run.next) : { ...run, next: undefined };
      });
    if (isStored) this.#moveStart();
  }

  /** The log start offset has increased. */
  dropBefore(logStartOffset: number): void {
    if (logStartOffset <= this.#startOffset) return;
    this.#runs.dropBefore(logStartOffset);
    this.#startOffset = logStartOffset;
    this.#endOffset = Math.max(this.#endOffset, logStartOffset);
    this.#moveStart();
  }

  #begin(range: OffsetRange, requested: ShareRecordState): RecordStateChange[] {
    const changed: RecordStateChange[] = [];
    this.#runs.update(this.#fromStart(range), (run) => {
      const isTooOften = requested === shareRecordState.available && run.deliveries >= this.#settings().deliveriesMax;
      const next = isTooOften ? this.#failedState : requested;
      changed.push({ first: run.first, last: run.last, state: next, deliveries: run.deliveries });
      return { ...run, next };
    });
    return changed;
  }

  get #failedState(): ShareRecordState {
    return this.#settings().hasDeadLetters ? shareRecordState.archiving : shareRecordState.archived;
  }

  /** Records that were being copied to the dead letter topic when the state was stored. */
  archiving(): RecordStateChange[] {
    return this.#runs
      .all()
      .filter(({ state }) => state === shareRecordState.archiving)
      .map(({ first, last, state, deliveries }) => ({ first, last, state, deliveries }));
  }

  /** The records were copied to the dead letter topic, or never will be. Returns the changes to store. */
  archived(range: OffsetRange): RecordStateChange[] {
    const changed: RecordStateChange[] = [];
    this.#runs.update(this.#fromStart(range), (run) => {
      if (run.state !== shareRecordState.archiving) return run;
      changed.push({ first: run.first, last: run.last, state: shareRecordState.archived, deliveries: run.deliveries });
      return finished(run, shareRecordState.archived);
    });
    this.#moveStart();
    return changed;
  }

  /** Archives records that are no longer in the log, or never were. */
  #archive(range: OffsetRange): void {
    this.#runs.update(this.#fromStart(range), (run) => (isFree(run) ? finished(run, shareRecordState.archived) : run));
  }

  #append(run: RecordStateRange): void {
    this.#runs.append(run);
    this.#endOffset = run.last + 1;
  }

  #fromStart({ first, last }: OffsetRange): OffsetRange {
    return { first: Math.max(first, this.#startOffset), last };
  }

  #moveStart(): void {
    const open = this.#runs.all().find((run) => run.next !== undefined || !isFinalRecordState(run.state));
    this.#startOffset = open === undefined ? this.#endOffset : open.first;
    if (open === undefined) this.#runs.clear();
    else this.#runs.dropBefore(open.first);
  }
}

/** The acquired state is never stored. */
function storedState(state: number, hasDeadLetters: boolean): ShareRecordState {
  if (state === shareRecordState.available || state === shareRecordState.acquired) return shareRecordState.available;
  if (state === shareRecordState.archiving && hasDeadLetters) return shareRecordState.archiving;
  return state === shareRecordState.acknowledged ? shareRecordState.acknowledged : shareRecordState.archived;
}

const isFree = (run: RecordStateRange): boolean => run.state === shareRecordState.available && run.next === undefined;

const finished = (run: RecordStateRange, state: ShareRecordState): RecordStateRange => ({
  ...newAvailableRecordRange(run, run.deliveries),
  originalLength: run.originalLength,
  state,
});

/** The last offset of the batch that contains `offset`. */
function lastOfBatch(batches: readonly OffsetRange[], offset: number): number {
  const batch = batches.find(({ last }) => last >= offset);
  return batch === undefined || batch.first > offset ? offset : batch.last;
}

/** Merges adjacent records with the same type. */
function rangesByType(acknowledgements: readonly Acknowledgement[]): (OffsetRange & { readonly type: number })[] {
  const ranges: { first: number; last: number; type: number }[] = [];
  for (const { first, last, types } of acknowledgements) {
    if (types.length <= 1) ranges.push({ first, last, type: types[0] ?? -1 });
    else
      for (const [at, type] of types.entries()) {
        const before = at === 0 ? undefined : ranges.at(-1);
        if (before?.type === type) before.last = first + at;
        else ranges.push({ first: first + at, last: first + at, type });
      }
  }
  return ranges;
}
