/**
 * The state machine of one partition while this broker leads it: loads it, passes it requests, timers and metadata,
 * appends its records, and delays responses until everything they contain is committed.
 *
 * Invariants: records are replayed as soon as they are appended; a response, even to a request that changes nothing, is
 * sent when the last append before it is committed; each request gets exactly one response; records that the log would
 * refuse are refused before anything changes; if a write fails after that, the partition is loaded again from its log.
 */
import type { Clock, Logger, Random, Timer, TimeSlice } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { buildRecordBatch, type Compression } from "@samsa/protocol/records";
import type { CoordinatorLog } from "./coordinator-log.ts";
import type { CoordinatorOperation, CoordinatorResult, RequestContext } from "./coordinator-operation.ts";
import type { CoordinatorServices, CoordinatorState, ProducerIdAndEpoch } from "./coordinator-state.ts";
import { appendErrorToCoordinatorError, replayCoordinatorLog } from "./load-log.ts";
import type { RecordSerde } from "./record-serde.ts";

export interface CoordinatorShardOptions<State, Record> {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly log: CoordinatorLog;
  readonly serde: RecordSerde<Record>;
  readonly slices: TimeSlice;
  readonly image: () => MetadataImage;
  readonly compression: () => Compression;
  /** The longest time that a response waits for records to be committed. */
  readonly commitTimeoutMs: () => number;
  /** See `CoordinatorRuntimeOptions`. */
  readonly needsCommittedLog: boolean;
  readonly createState: (services: CoordinatorServices<Record>) => State;
}

/** The most requests that may wait in one partition, including those of members that wait for a rebalance. */
const requestsWaitingMax = 100_000;
/** The delay before a log that could not be read is loaded again. */
const reloadDelayMs = 1000;
/** The delay before a coordinator's own work is retried if the log refused its records. */
const workDelayMs = 1000;
/** The error that clients get if their records do not fit into the log's batches. */
const tooLarge = errorCode.UNKNOWN_SERVER_ERROR;
const tooLargeLogIntervalMs = 60_000;
/** Coordinators use no sequence numbers; Kafka writes 0. */
const firstSequence = 0;
const noProducer = -1;

/** Counts appends, which are committed in order. */
interface Appends {
  made: number;
  committed: number;
}

interface WaitingForCommit {
  /** The number of records and markers that must be committed first. */
  readonly records: number;
  readonly markers: number;
  readonly done: () => void;
  /** When `late` is called instead; infinite if there is no timeout. */
  readonly dueMs: number;
  readonly late: (() => void) | undefined;
}

/** The data of one load of the state. A failed write starts a new one. */
interface Life<State> {
  readonly state: State;
  readonly timers: Map<string, Timer>;
  /** Functions that refuse the requests without a response so far. */
  readonly pending: Set<(error: number) => void>;
  waiting: WaitingForCommit[];
  /** Finds the responses that have waited too long; undefined if none is waiting. */
  commitTimer: Timer | undefined;
  /** Whether the whole log has been replayed. */
  isReplayed: boolean;
  /** Whether requests are accepted. */
  isLoaded: boolean;
  /**
   * Records and markers are counted separately from the start of this load, because a marker can be written before
   * records that were made earlier.
   */
  readonly records: Appends;
  readonly markers: Appends;
  /** The expected offset of the next record; increases with each. */
  nextOffset: number;
}

export class CoordinatorShard<State extends CoordinatorState<Record>, Record> {
  readonly #options: CoordinatorShardOptions<State, Record>;
  #life: Life<State> | undefined;
  #retry: Timer | undefined;
  #isClosed = false;
  #refusedWorks = 0;
  #tooLargeLoggedMs = Number.NEGATIVE_INFINITY;

  constructor(options: CoordinatorShardOptions<State, Record>) {
    this.#options = options;
    this.#begin();
  }

  /** Undefined while loading. */
  get state(): State | undefined {
    return this.#life?.isLoaded ? this.#life.state : undefined;
  }

  run<Request, Response>(
    operation: CoordinatorOperation<State, Record, Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response> {
    const life = this.#life;
    if (this.#isClosed) return Promise.resolve(operation.refuse(request, errorCode.NOT_COORDINATOR, context));
    if (!life?.isLoaded && !(life?.isReplayed === true && operation.isReport === true))
      return Promise.resolve(operation.refuse(request, errorCode.COORDINATOR_LOAD_IN_PROGRESS, context));
    if (life.pending.size >= requestsWaitingMax)
      return Promise.resolve(operation.refuse(request, errorCode.COORDINATOR_NOT_AVAILABLE, context));
    const result = operation.handle(life.state, request, context);
    const error = this.#append(life, result);
    if (error !== errorCode.NONE) return Promise.resolve(operation.refuse(request, error, context));
    const { response } = result;
    // Reads of an idle partition have nothing to wait for.
    if (!(response instanceof Promise) && isAllCommitted(life)) return Promise.resolve(response);
    return new Promise((resolve, reject) => {
      const refuse = (reason: number): void => resolve(operation.refuse(request, reason, context));
      life.pending.add(refuse);
      const result = (responded: Response): void => {
        const done = (): void => {
          if (life.pending.delete(refuse)) resolve(responded);
        };
        // There are too few replicas in sync. The records may still be committed later; a repeated request then gets
        // the result.
        const late = (): void => {
          if (life.pending.delete(refuse)) refuse(errorCode.COORDINATOR_NOT_AVAILABLE);
        };
        this.#whenCommitted(life, done, late);
      };
      if (response instanceof Promise) response.then(result, reject);
      else result(response);
    });
  }

  /**
   * Called when a transaction marker was written to this partition. Returns a function to call when the marker is
   * committed; responses that depend on it wait for that.
   */
  markerWritten(producer: ProducerIdAndEpoch, isCommitted: boolean): () => void {
    const life = this.#life;
    // The load in progress will read the marker.
    if (!life?.isLoaded) return () => {};
    life.state.endTransaction(producer, isCommitted);
    life.markers.made++;
    return () => this.#committed(life, life.markers);
  }

  metadataChanged(): void {
    this.state?.metadataChanged();
  }

  /** Called when the leadership ends. */
  close(): void {
    this.#isClosed = true;
    this.#retry?.cancel();
    this.#end(errorCode.NOT_COORDINATOR);
  }

  #begin(): void {
    const { log, serde, slices, logger, createState, needsCommittedLog } = this.#options;
    const life: Life<State> = {
      state: createState(this.#servicesOf(() => life)),
      timers: new Map(),
      pending: new Set(),
      waiting: [],
      commitTimer: undefined,
      isReplayed: false,
      isLoaded: false,
      records: { made: 0, committed: 0 },
      markers: { made: 0, committed: 0 },
      nextOffset: 0,
    };
    this.#life = life;
    const isOver = (): boolean => this.#life !== life;
    const loaded = (): void => {
      if (isOver()) return;
      life.nextOffset = log.endOffset;
      life.isLoaded = true;
      life.state.loaded();
      const endOffsets = log.takeRecoveredEndOffsets?.();
      if (endOffsets !== undefined) life.state.afterPowerFailure?.(endOffsets);
    };
    const replayed = (endOffset: number | undefined): Promise<void> | undefined => {
      if (endOffset === undefined || isOver()) return undefined;
      life.isReplayed = true;
      if (needsCommittedLog) return log.whenCommitted(endOffset).then(loaded);
      loaded();
      return undefined;
    };
    replayCoordinatorLog(log, life.state, { serde, slices, isOver })
      .then(replayed)
      .catch((error: unknown) => {
        if (isOver()) return;
        logger.error("Loading a coordinator's partition failed; retrying", { error });
        this.#retry = this.#options.clock.setTimer(reloadDelayMs, () => this.#begin(), { background: true });
      });
  }

  #end(error: number): void {
    const life = this.#life;
    this.#life = undefined;
    if (life === undefined) return;
    for (const timer of life.timers.values()) timer.cancel();
    life.commitTimer?.cancel();
    for (const refuse of life.pending) refuse(error);
    life.pending.clear();
    life.waiting = [];
  }

  /** Loads the state again from the log, which may lack records that were replayed. */
  #startOver(error: number): void {
    this.#options.logger.warn("A coordinator's write failed; loading its partition again", { error });
    this.#end(appendErrorToCoordinatorError(error));
    this.#begin();
  }

  /** Returns the error code if the log refuses the records; nothing has changed then. */
  #append<Response>(life: Life<State>, result: CoordinatorResult<Record, Response>): number {
    const { records, producer } = result;
    if (records.length > 0) {
      const { refusal } = this.#options.log;
      const isRefused = refusal !== errorCode.NONE;
      const batches = isRefused ? undefined : this.#batchesOf(records, producer, result.isDivisible === true);
      if (batches === undefined) {
        // The client sent no batch itself, so the log's size limit would mean nothing to it.
        const error = isRefused ? appendErrorToCoordinatorError(refusal) : tooLarge;
        result.refused?.(error);
        return error;
      }
      const needsSync = producer === undefined && records.some((record) => life.state.needsSync?.(record) ?? true);
      for (const record of records) life.state.replay(record, { offset: life.nextOffset++, producer });
      for (const batch of batches) this.#write(life, batch, needsSync);
    }
    result.appended?.();
    if (result.committed !== undefined) this.#whenCommitted(life, result.committed);
    return errorCode.NONE;
  }

  #write(life: Life<State>, batch: Buffer, needsSync: boolean): void {
    life.records.made++;
    const isOver = (): boolean => this.#life !== life;
    const progress = {
      written: (error: number) => {
        if (error !== errorCode.NONE && !isOver()) this.#startOver(error);
      },
      committed: () => this.#committed(life, life.records),
    };
    this.#options.log.append(batch, progress, needsSync);
  }

  /** Called for each committed append. */
  #committed(life: Life<State>, appends: Appends): void {
    const isOver = (): boolean => this.#life !== life;
    if (isOver()) return;
    appends.committed++;
    const isReached = ({ records, markers }: WaitingForCommit): boolean =>
      records <= life.records.committed && markers <= life.markers.committed;
    let first = life.waiting[0];
    while (first !== undefined && isReached(first) && !isOver()) {
      life.waiting.shift();
      first.done();
      first = life.waiting[0];
    }
  }

  #whenCommitted(life: Life<State>, done: () => void, late?: () => void): void {
    if (this.#life !== life) return;
    if (isAllCommitted(life)) {
      done();
      return;
    }
    const { clock, commitTimeoutMs } = this.#options;
    const dueMs = late === undefined ? Number.POSITIVE_INFINITY : clock.monotonicMs() + commitTimeoutMs();
    life.waiting.push({
      records: life.records.made,
      markers: life.markers.made,
      done,
      dueMs,
      late,
    });
    if (late !== undefined) this.#watchCommits(life, dueMs);
  }

  /** One timer is enough, since the responses expire in order. */
  #watchCommits(life: Life<State>, dueMs: number): void {
    const { clock } = this.#options;
    const check = (): void => {
      life.commitTimer = undefined;
      const nowMs = clock.monotonicMs();
      const isLate = (each: WaitingForCommit): boolean => each.dueMs <= nowMs;
      const late = life.waiting.filter(isLate);
      if (late.length > 0) life.waiting = life.waiting.filter((each) => !isLate(each));
      for (const each of late) each.late?.();
      const next = life.waiting.find((each) => each.late !== undefined)?.dueMs;
      if (next !== undefined && this.#life === life) this.#watchCommits(life, next);
    };
    life.commitTimer ??= clock.setTimer(Math.max(1, dueMs - clock.monotonicMs()), check, { background: true });
  }

  /** Returns undefined if the records do not fit. */
  #batchesOf(
    records: readonly Record[],
    producer: ProducerIdAndEpoch | undefined,
    isDivisible: boolean,
  ): Buffer[] | undefined {
    const batch = this.#batchOf(records, producer);
    if (batch.length <= this.#options.log.batchBytesMax) return [batch];
    if (!isDivisible || records.length < 2) {
      this.#logTooLarge(batch, records);
      return undefined;
    }
    const middle = records.length >> 1;
    const first = this.#batchesOf(records.slice(0, middle), producer, isDivisible);
    const second = this.#batchesOf(records.slice(middle), producer, isDivisible);
    return first === undefined || second === undefined ? undefined : [...first, ...second];
  }

  /** Clients only get UNKNOWN_SERVER_ERROR, and retry at once. */
  #logTooLarge(batch: Buffer, [first]: readonly Record[]): void {
    const { clock, logger, log } = this.#options;
    if (clock.monotonicMs() < this.#tooLargeLoggedMs + tooLargeLogIntervalMs) return;
    this.#tooLargeLoggedMs = clock.monotonicMs();
    logger.error(
      "The state of a group or transaction exceeds max.message.bytes of the coordinator's topic (by default the broker's message.max.bytes) and cannot be stored. Raise that limit",
      { bytes: batch.length, bytesMax: log.batchBytesMax, ...keyOf(first) },
    );
  }

  #batchOf(records: readonly Record[], producer: ProducerIdAndEpoch | undefined): Buffer {
    const { clock, serde, compression } = this.#options;
    const timestamp = clock.nowMs();
    return buildRecordBatch({
      records: records.map((record) => {
        const { key, value } = serde.encode(record);
        return { timestamp, key, value };
      }),
      compression: compression(),
      baseSequence: firstSequence,
      producerId: producer?.producerId ?? noProducer,
      producerEpoch: producer?.producerEpoch ?? noProducer,
      isTransactional: producer !== undefined,
    });
  }

  #servicesOf(life: () => Life<State>): CoordinatorServices<Record> {
    const { clock, random, logger, image } = this.#options;
    const isScheduled = (key: string): boolean => life().timers.has(key);
    const perform = (key: string, work: () => CoordinatorResult<Record, void>): void => {
      if (this.#life !== life() || !life().isLoaded) return;
      const error = this.#append(life(), work());
      // For example, too few replicas are in sync. No client would repeat this work.
      if (error !== errorCode.NONE && error !== tooLarge && !isScheduled(key)) schedule(key, workDelayMs, work);
    };
    const cancel = (key: string): void => {
      life().timers.get(key)?.cancel();
      life().timers.delete(key);
    };
    const schedule = (key: string, delayMs: number, work: () => CoordinatorResult<Record, void>): void => {
      if (this.#life !== life()) return;
      cancel(key);
      const fire = (): void => {
        life().timers.delete(key);
        perform(key, work);
      };
      life().timers.set(key, clock.setTimer(delayMs, fire, { background: true }));
    };
    return {
      logger,
      random,
      nowMs: () => clock.nowMs(),
      monotonicMs: () => clock.monotonicMs(),
      image,
      perform: (work) => perform(`refused ${this.#refusedWorks++}`, work),
      isScheduled,
      cancel,
      schedule,
    };
  }
}

/** The key of a record names its group or transactional id. */
function keyOf(record: unknown): { readonly key?: string } {
  return typeof record === "object" && record !== null && "key" in record ? { key: JSON.stringify(record.key) } : {};
}

function isAllCommitted({ records, markers }: Life<unknown>): boolean {
  return records.committed === records.made && markers.committed === markers.made;
}
