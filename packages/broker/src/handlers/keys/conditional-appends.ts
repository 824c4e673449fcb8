/**
 * Decides the conditional appends of one request in one partition, in rounds. A round watches its keys, waits for the
 * batches that are queued already, and then searches each key's last record up to the end of the log:
 *
 * - the expected one: the batch is submitted. If another batch with the key was queued since the watch began, the log
 *   refuses it, and the next round decides again;
 * - another one: a conflict, which is reported when that record is as safe as an acknowledged one;
 * - one in an open transaction: the append waits for a later round.
 *
 * Invariant: a round submits at most one append of a key, so those of one key are decided in their order.
 */
import { type Clock, sleep } from "@samsa/env";
import { Append, type KeyWatch, keyChangedError } from "@samsa/log";
import { type Encodable, errorCode } from "@samsa/protocol";
import type { AppendToKeysResponseKeyAppendResult } from "@samsa/protocol/messages/append-to-keys-response";
import { keyAppendBlockedMsMax, keyReadWorkMsMax } from "../../limits.ts";
import { syncOnlyCopy } from "../../partitions/only-copy.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import type { RequestResponseExchange } from "../handler.ts";
import type { DelayedProduce } from "../records/delayed-produce.ts";

export type KeyAppendResult = Encodable<AppendToKeysResponseKeyAppendResult>;

export interface ConditionalAppend {
  readonly key: Buffer;
  readonly records: Buffer;
  readonly expectedOffset: number;
  finish(result: KeyAppendResult): void;
}

interface RequestContext {
  readonly clock: Clock;
  readonly exchange: Pick<RequestResponseExchange<unknown, unknown>, "waitsForOthers" | "addWork">;
  readonly replication: DelayedProduce;
  readonly deadlineMs: number;
}

/** How often a request looks whether the index is built, or a transaction has ended. */
const pollMs = 5;
const stillLoading: KeyAppendResult = {
  errorCode: errorCode.REQUEST_TIMED_OUT,
  errorMessage: "The last record of the key is still being read.",
};

export class ConditionalAppends {
  readonly #partition: HostedPartition;
  readonly #context: RequestContext;
  readonly #leaderEpoch: number;
  /** The appends that have a result. It is reported once the log is durable up to `#neededOffset`. */
  readonly #decided = new Map<ConditionalAppend, KeyAppendResult>();
  #neededOffset = 0;
  #isBlocked = false;
  /** After this time an append that would have to wait fails, and its client tries again. */
  readonly #blockedUntilMs: number;

  constructor(partition: HostedPartition, context: RequestContext) {
    this.#partition = partition;
    this.#context = context;
    this.#leaderEpoch = partition.leaderEpoch;
    this.#blockedUntilMs = Math.min(context.deadlineMs, context.clock.monotonicMs() + keyAppendBlockedMsMax);
  }

  async run(appends: readonly ConditionalAppend[]): Promise<void> {
    const { clock, exchange, deadlineMs } = this.#context;
    const { keys, logEndOffset } = this.#partition.log;
    let left = appends;
    let refusal = this.#refusal();
    while (refusal === undefined) {
      // Each append would scan the log, and building the index takes no longer than one such scan.
      const isIndexed = keys.indexedEndOffset >= logEndOffset;
      if (isIndexed) await this.#round(left);
      left = left.filter((append) => !this.#decided.has(append));
      if (left.length === 0) break;
      if (!isIndexed || this.#isBlocked) {
        exchange.waitsForOthers();
        await sleep(clock, pollMs);
      }
      const errorMessage = isIndexed ? null : "The key index of the partition is being built.";
      const endMs = isIndexed ? deadlineMs : this.#blockedUntilMs;
      refusal =
        clock.monotonicMs() < endMs ? this.#refusal() : { errorCode: errorCode.REQUEST_TIMED_OUT, errorMessage };
    }
    if (refusal !== undefined) for (const { finish } of left) finish(refusal);
    const error = this.#decided.size === 0 ? errorCode.NONE : await this.#whenDurable();
    for (const [{ finish }, result] of this.#decided)
      finish(error === errorCode.NONE || result.errorCode !== undefined ? result : { errorCode: error });
  }

  #refusal(): KeyAppendResult | undefined {
    const partition = this.#partition;
    const error = this.#leaderError() || partition.checkRestored();
    if (error !== errorCode.NONE) return { errorCode: error };
    if (partition.log.config.keyIndex === "off") {
      const errorMessage = `Conditional appends need a key index. Set samsa.key.index=on for the topic ${partition.topic}.`;
      return { errorCode: errorCode.INVALID_CONFIG, errorMessage };
    }
    return partition.underMinInSyncReplicas ? { errorCode: errorCode.NOT_ENOUGH_REPLICAS } : undefined;
  }

  /** In another epoch, the log may have been truncated since it was searched. */
  #leaderError(): number {
    const partition = this.#partition;
    const isSameEpoch = partition.leaderEpoch === this.#leaderEpoch;
    return partition.checkLeader(-1) || (isSameEpoch ? errorCode.NONE : errorCode.NOT_LEADER_OR_FOLLOWER);
  }

  async #round(appends: readonly ConditionalAppend[]): Promise<void> {
    const { keys } = this.#partition.log;
    // The index is open, because nothing was awaited since that was checked.
    const watches = appends.map(({ key }) => keys.watch(key) as KeyWatch);
    const undecidedHashes = new Set<number>();
    const submitted: Promise<void>[] = [];
    this.#isBlocked = false;
    try {
      await keys.whenQueuedAreWritten();
      for (const [at, append] of appends.entries()) {
        const watch = watches[at] as KeyWatch;
        if (undecidedHashes.has(watch.hash)) continue;
        const lastOffset = await this.#lastOffset(append);
        if (this.#leaderError() !== errorCode.NONE) break;
        if (lastOffset === append.expectedOffset) submitted.push(this.#submit(append, watch));
        // An older record is not the last one, if the key has changed during the search.
        else if (lastOffset !== undefined && (lastOffset > append.expectedOffset || !watch.isChanged))
          this.#conflict(append, lastOffset);
        if (!this.#decided.has(append)) undecidedHashes.add(watch.hash);
      }
      await Promise.all(submitted);
    } finally {
      for (const watch of watches) watch.end();
    }
  }

  /** Returns -1 if the key has no record; undefined if the append has failed, or needs another round. */
  async #lastOffset(append: ConditionalAppend): Promise<number | undefined> {
    const { clock, exchange, deadlineMs } = this.#context;
    const { log } = this.#partition;
    for (let toOffset = log.logEndOffset; ;) {
      const budget = { bytes: 0, hasRecords: false, workMs: keyReadWorkMsMax, deadlineMs: this.#blockedUntilMs };
      const search = { key: append.key, fromOffset: 0, toOffset, newestFirst: true, recordsMax: 1, budget };
      const { error, records, outcome, nextOffset } = await log.keys.search(search);
      exchange.addWork(keyReadWorkMsMax - budget.workMs);
      if (error !== errorCode.NONE) return void this.#decided.set(append, { errorCode: error });
      if (records.length > 0 || outcome === "complete") return records[0]?.offset ?? -1;
      if (outcome === "blocked") return void this.#blocked(append);
      if (clock.monotonicMs() >= deadlineMs || this.#leaderError() !== errorCode.NONE) return undefined;
      if (nextOffset === toOffset) {
        if (clock.monotonicMs() >= this.#blockedUntilMs) return void this.#decided.set(append, stillLoading);
        await sleep(clock, 1);
      }
      toOffset = nextOffset;
    }
  }

  #blocked(append: ConditionalAppend): void {
    this.#isBlocked = this.#context.clock.monotonicMs() < this.#blockedUntilMs;
    const errorMessage = "The last record of the key is in an open transaction.";
    if (!this.#isBlocked) this.#decided.set(append, { errorCode: errorCode.CONCURRENT_TRANSACTIONS, errorMessage });
  }

  /** A deposed leader has other records at the expected offset than its successor, and never commits them. */
  #conflict(append: ConditionalAppend, offset: number): void {
    this.#decided.set(append, { isConflict: true, offset });
    const expectedEnd = Math.min(append.expectedOffset + 1, this.#partition.log.logEndOffset);
    this.#neededOffset = Math.max(this.#neededOffset, offset + 1, expectedEnd);
  }

  /** The log changes a batch in place, so it gets a copy: a later round may need the original. */
  #submit(append: ConditionalAppend, watch: KeyWatch): Promise<void> {
    return new Promise((resolve) => {
      const done = (result: Append): void => {
        resolve();
        const { error, errorMessage, baseOffset: offset, lastOffset, logAppendTimeMs } = result;
        if (error === keyChangedError) return;
        this.#partition.appended(result, append.records.length);
        this.#decided.set(
          append,
          error === errorCode.NONE ? { offset, logAppendTimeMs } : { errorCode: error, errorMessage },
        );
        this.#neededOffset = Math.max(this.#neededOffset, lastOffset + 1);
      };
      const source = { origin: "client", owner: undefined, watch, done } as const;
      this.#partition.log.submit(new Append(Buffer.from(append.records), this.#leaderEpoch, source, undefined));
    });
  }

  /** Returns an error code. */
  async #whenDurable(): Promise<number> {
    const partition = this.#partition;
    const { exchange, replication } = this.#context;
    exchange.waitsForOthers();
    let error = this.#leaderError();
    if (error === errorCode.NONE && partition.log.highWatermark < this.#neededOffset)
      error = await new Promise((resolve) => replication.add(partition, this.#neededOffset, resolve));
    return error || new Promise((resolve) => syncOnlyCopy(partition, this.#neededOffset, resolve));
  }
}
