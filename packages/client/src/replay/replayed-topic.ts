/**
 * A topic that is the state of a server or a table: replayed from its first record, and then followed.
 * Writing and fencing are up to its user.
 *
 * Invariant: when `caughtUp` resolves, every record that was committed before the call has been replayed, and the
 * state has none that the topic is known to have lost.
 */

import { type Clock, type Logger, messageOf, sleep } from "@samsa/env";
import type { Deadline } from "../cluster/deadline.ts";
import type { HandlerPacer } from "../consumer/handler-pacer.ts";
import { KafkaError } from "../kafka-error.ts";

export interface ReplayedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs?: number;
  readonly key: string | null;
  readonly value: string | null;
}

export interface ReplayedBatch<Record = ReplayedRecord> {
  readonly partition: number;
  readonly records: readonly Record[];
  /** The position after this part. The last offsets may have no records, such as those of transaction markers. */
  readonly nextOffset: number;
  /** Batches that are replayed before this one, without a pause. */
  readonly atOnce?: readonly ReplayedBatch<Record>[];
}

/** The offset after the last record, by partition. */
export type EndOffsets = ReadonlyMap<number, number>;

/** `createKafkaReplaySource` reads a topic of a cluster. Tests have one in memory. */
export interface ReplaySource<Record = ReplayedRecord> {
  readonly name: string;
  /** The id that the last `open` has found. */
  readonly topicId?: string | undefined;
  /** A server's source creates a missing topic. Rejects if the topic is unsuitable. */
  open(deadline?: Deadline): Promise<EndOffsets>;
  ends(deadline?: Deadline): Promise<EndOffsets>;
  /** Whether the topic has other records than those that were read. `read` then throws. */
  isReplaced?(): Promise<boolean>;
  /** Yields all records in order, and new ones until the signal is aborted. Throws if the topic has lost records. */
  read(signal: AbortSignal): AsyncIterable<ReplayedBatch<Record>>;
}

export interface ReplayedTopicOptions<Record> {
  readonly source: ReplaySource<Record>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Needed if `replay` calls the application. */
  readonly pacer?: HandlerPacer;
  /** If it throws, reading has failed. */
  readonly replay: (record: Record, partition: number) => void;
  /**
   * What follows when reading has failed. `clear` discards the state, and the topic is replayed again; `replayed`
   * resolves when that has ended, and stays pending if the topic is closed. `isRecreated`: the state is that of a topic
   * with another id. `stop` ends the replay, and returns the error for all callers that wait. With both, `clear`
   * follows if `stop` returns nothing.
   */
  readonly onFailure:
    | {
        readonly clear: (replayed: Promise<void>, isRecreated: boolean) => void;
        readonly stop?: (error: unknown) => Error | undefined;
      }
    | { readonly stop: (error: unknown) => Error };
  /** Returns the error for a caller that waits when the topic is closed, or when too many wait. */
  readonly errorFor: (reason: "closed" | "overloaded") => Error;
}

interface Waiting {
  readonly ends: EndOffsets;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

const retryMs = 1000;
const outdatedPollMs = 100;
/** Callers may wait for offsets that are never written. Above this number, the oldest one is rejected. */
const waitingMax = 10_000;

export class ReplayedTopic<Record = ReplayedRecord> {
  readonly #options: ReplayedTopicOptions<Record>;
  readonly #closing = new AbortController();
  readonly #positions = new Map<number, number>();
  #waiting: Waiting[] = [];
  /** Set from a failure until the end of the replay after it. Each failure has its own object. */
  #failure: object | undefined;
  /** Why nothing is replayed any more. */
  #end: Error | undefined;

  constructor(options: ReplayedTopicOptions<Record>) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.source.name;
  }

  /** The offset after the last replayed record of partition 0. */
  get nextOffset(): number {
    return this.#positions.get(0) ?? 0;
  }

  /** The offset after the last replayed record of each partition. */
  get positions(): ReadonlyMap<number, number> {
    return this.#positions;
  }

  /** Resolves when all existing records are replayed. */
  async open(deadline?: Deadline): Promise<void> {
    const ends = await this.#options.source.open(deadline);
    void this.#follow();
    await this.reachedAll(ends, deadline);
  }

  async caughtUp(deadline?: Deadline): Promise<void> {
    const { source, clock } = this.#options;
    for (;;) {
      const positions = [...this.#positions];
      const ends = await source.ends(deadline);
      await this.reachedAll(ends, deadline);
      // The ends can show a loss before the reader notices it.
      const isShorter = positions.some(([partition, position]) => (ends.get(partition) ?? position) < position);
      const comparing = Promise.resolve(isShorter || source.isReplaced?.());
      const isOutdated = await (deadline?.within(comparing, `${this.name} was not replayed`) ?? comparing);
      if (!isOutdated && this.#failure === undefined) return;
      if (deadline?.isOver) throw deadline.error(`replaying ${this.name}`, undefined);
      await sleep(clock, outdatedPollMs, { signal: this.#closing.signal });
      if (this.#end !== undefined) throw this.#end;
    }
  }

  /** Resolves when all records of partition 0 before the offset are replayed. */
  reached(nextOffset: number): Promise<void> {
    return this.#reach(new Map([[0, nextOffset]]));
  }

  /** Resolves when all records before these offsets are replayed. */
  reachedAll(ends: EndOffsets, deadline?: Deadline): Promise<void> {
    if (deadline === undefined) return this.#reach(ends);
    return deadline.within(this.#reach(ends), `${this.name} was not replayed`).catch((error: unknown) => {
      this.#waiting = this.#waiting.filter((each) => each.ends !== ends);
      if (!KafkaError.is(error) || error.code !== "TIMED_OUT") throw error;
      const behind = [...ends].flatMap(([partition, end]) => {
        const count = end - (this.#positions.get(partition) ?? 0);
        return count > 0 ? `${this.name}-${partition} by ${count}` : [];
      });
      throw new KafkaError("TIMED_OUT", `${error.message}: it is behind in ${behind.join(", ")}`);
    });
  }

  /** No record is replayed after this call. */
  close(): void {
    this.#stop(this.#options.errorFor("closed"));
  }

  #reach(ends: EndOffsets): Promise<void> {
    if (this.#hasReached(ends)) return Promise.resolve();
    if (this.#end !== undefined) return Promise.reject(this.#end);
    if (this.#waiting.length === waitingMax) this.#waiting.shift()?.reject(this.#options.errorFor("overloaded"));
    return new Promise((resolve, reject) => void this.#waiting.push({ ends, resolve, reject }));
  }

  #hasReached(ends: EndOffsets): boolean {
    for (const [partition, end] of ends) if ((this.#positions.get(partition) ?? 0) < end) return false;
    return true;
  }

  #stop(reason: Error): void {
    this.#end ??= reason;
    this.#closing.abort();
    for (const { reject } of this.#waiting.splice(0)) reject(reason);
  }

  async #follow(): Promise<void> {
    const { source, clock, logger, onFailure } = this.#options;
    const { signal } = this.#closing;
    let replayedId = source.topicId;
    for (let isRetry = false; !signal.aborted; isRetry = true) {
      try {
        if (isRetry && "clear" in onFailure) {
          const ends = await source.open();
          if (signal.aborted) return;
          const replayed = Promise.withResolvers<void>();
          if (this.#hasReached(ends)) replayed.resolve();
          // It is first, so that other callers continue after its user.
          else this.#waiting.unshift({ ends, resolve: replayed.resolve, reject() {} });
          const { topicId } = source;
          onFailure.clear(replayed.promise, topicId !== replayedId);
          const failure = this.#failure;
          void replayed.promise.then(() => {
            if (this.#failure !== failure) return;
            this.#failure = undefined;
            replayedId = topicId;
          });
        }
        for await (const part of source.read(signal)) {
          for (const each of part.atOnce ?? []) if (!signal.aborted) this.#replay(each, 0, undefined);
          for (let next = 0; !signal.aborted;) {
            const paused = this.#replay(part, next, this.#options.pacer);
            if (paused === undefined) break;
            next = paused.index;
            await paused.pause;
          }
        }
      } catch (error) {
        if (signal.aborted) return;
        const end = onFailure.stop?.(error);
        if (end !== undefined) return this.#stop(end);
        logger.error(`Replaying ${source.name} failed and starts again: ${messageOf(error)}`);
        // The state may contain records that the topic has lost, so nobody is caught up until it is replayed.
        this.#positions.clear();
        this.#failure = {};
        await sleep(clock, retryMs, { signal });
      }
    }
  }

  /** Replays the records from the index on. If it must pause before the end, it returns where to continue. */
  #replay(
    { partition, records, nextOffset }: ReplayedBatch<Record>,
    first: number,
    pacer: HandlerPacer | undefined,
  ): { readonly index: number; readonly pause: Promise<void> } | undefined {
    const { replay } = this.#options;
    for (let index = first; index < records.length; index++) {
      const pause = pacer?.pauseSynchronous();
      if (pause !== undefined) return { index, pause };
      replay(records[index] as Record, partition);
    }
    this.#positions.set(partition, Math.max(this.#positions.get(partition) ?? 0, nextOffset));
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const each of waiting) {
      if (this.#hasReached(each.ends)) each.resolve();
      else this.#waiting.push(each);
    }
    return undefined;
  }
}
