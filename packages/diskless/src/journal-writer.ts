/**
 * Collects the directory's changes and writes them to the store as numbered objects.
 *
 * Invariants: one object is in flight at a time; an object's bytes never change between its retries, so the writer
 * recognizes its own; after the end nothing is written, and every waiter gets the reason.
 */
import { backoffMs, messageOf, sleep, type Timer, type World } from "@samsa/env";
import type { JournalResumePosition } from "./download.ts";
import type { JournaledFileTree } from "./file-tree.ts";
import { type JournalStore, storeRetryBackoffMs } from "./journal-store.ts";
import type { FileChangeRecorder } from "./journaled-files.ts";
import {
  DisklessError,
  decodeStoreObject,
  encodeStoreObject,
  type FileChange,
  fenceObjectContent,
  journalObjectKey,
} from "./stored-format.ts";

/** An object of this size is sent without waiting for the interval. A single write may exceed it. */
const objectBytesMax = 8 * 1024 * 1024;
/** From this backlog on, asynchronous writes wait. */
const throttledBacklogBytes = 32 * 1024 * 1024;
/** From this backlog on, appends are refused. */
const backlogBytesMax = 64 * 1024 * 1024;
/** The estimated memory of a change without its bytes. */
const changeBytes = 100;
/** Changes that nobody waits for are sent after this time. */
const unawaitedDelayMs = 10_000;
/** After this time without a stored object, appends are refused. */
const stalledMs = 10_000;
/** After this time without a response a request is sent again. Each megabyte adds a second. */
const requestTimeout = { min: 2000, max: 30_000 } as const;
const fenceCheckIntervalMs = 1000;

type Waiter = (error: Error | undefined) => void;

/** The changes of one object. */
class Batch {
  readonly number: number;
  readonly createdMs: number;
  readonly changes: FileChange[] = [];
  readonly body: Buffer[] = [];
  readonly waiters: Waiter[] = [];
  /** The checkpoint that this object is the first to name. */
  checkpoint: string | undefined;
  sizeInBytes = 0;
  isSealed = false;

  constructor(number: number, createdMs: number) {
    this.number = number;
    this.createdMs = createdMs;
  }
}

export interface JournalWriterOptions {
  readonly store: JournalStore;
  readonly position: JournalResumePosition;
  readonly fence: number;
  readonly intervalMs: number;
  /** Called after each stored object. */
  readonly stored: (number: number, sizeInBytes: number) => void;
}

export class JournalWriter implements FileChangeRecorder {
  readonly ended: Promise<Error>;
  /** The changes that are not stored yet. */
  backlogBytes = 0;
  /** The number of the newest stored object; at first that of the fence. */
  storedNumber: number;
  isFenced = false;
  readonly #world: World;
  readonly #options: JournalWriterOptions;
  readonly #tree: JournaledFileTree;
  readonly #resolveEnded: (reason: Error) => void;
  /** Not stored yet, oldest first. Only the last one may be open. */
  readonly #batches: Batch[] = [];
  #throttled: (() => void)[] = [];
  #previous: number;
  #checkpoint: string | null;
  #sentMs = Number.NEGATIVE_INFINITY;
  #isSending = false;
  #next: { readonly dueMs: number; readonly timer: Timer } | undefined;
  #fenceCheck: Timer | undefined;
  /** Why the object in flight has not been stored for a long time. */
  #stall: string | undefined;
  #isStopping = false;
  #endReason: Error | undefined;

  constructor(world: World, options: JournalWriterOptions) {
    const { position, fence } = options;
    this.#world = world;
    this.#options = options;
    this.#tree = position.tree;
    this.#previous = position.last.number;
    this.#checkpoint = position.checkpoint?.name ?? null;
    this.storedNumber = fence;
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.ended = promise;
    this.#resolveEnded = resolve;
    this.#checkFenceLater();
  }

  get hasEnded(): boolean {
    return this.#endReason !== undefined;
  }

  get problem(): string | undefined {
    const full = this.backlogBytes >= backlogBytesMax ? "The store is slower than the producers." : undefined;
    return this.#endReason?.message ?? this.#stall ?? full;
  }

  record(change: FileChange, bytes?: Buffer): void {
    this.#tree.apply(change);
    if (this.hasEnded) return;
    const batch = this.#openBatch();
    const size = changeBytes + (bytes?.length ?? 0);
    batch.changes.push(change);
    if (bytes !== undefined) batch.body.push(bytes);
    batch.sizeInBytes += size;
    this.backlogBytes += size;
    if (batch.sizeInBytes >= objectBytesMax) batch.isSealed = true;
    this.#schedule();
  }

  #openBatch(): Batch {
    const last = this.#batches.at(-1);
    if (last !== undefined && !last.isSealed) return last;
    const batch = new Batch((last?.number ?? this.storedNumber) + 1, this.#world.clock.monotonicMs());
    this.#batches.push(batch);
    return batch;
  }

  /** Later changes go to a new object. Returns the number of the last object with the changes so far. */
  seal(): number {
    const last = this.#batches.at(-1);
    if (last !== undefined) last.isSealed = true;
    this.#schedule();
    return last?.number ?? this.#previous;
  }

  whenStored(done: Waiter): void {
    const last = this.#batches.at(-1);
    if (last === undefined) this.#world.clock.defer(() => done(this.#endReason));
    else last.waiters.push(done);
    this.#schedule();
  }

  /** Rejects with the reason of the end. */
  flush(): Promise<void> {
    return new Promise((resolve, reject) => this.whenStored((error) => (error ? reject(error) : resolve())));
  }

  whenBacklogHasRoom(done: () => void): void {
    if (this.backlogBytes >= throttledBacklogBytes) this.#throttled.push(done);
    else this.#world.clock.defer(done);
  }

  /** Resolves when a stored object names the checkpoint. Rejects with the reason of the end. */
  async nameCheckpoint(name: string): Promise<void> {
    if (this.#endReason !== undefined) throw this.#endReason;
    // Sealed objects must not name it: its packs may contain changes that come after them.
    this.#openBatch().checkpoint = name;
    await this.flush();
  }

  #schedule(): void {
    const [first] = this.#batches;
    if (first === undefined || this.#isSending) return;
    const { clock } = this.#world;
    const waitedDueMs = this.#sentMs + this.#options.intervalMs;
    const openDueMs = first.waiters.length > 0 ? waitedDueMs : first.createdMs + unawaitedDelayMs;
    const dueMs = first.isSealed ? 0 : Math.max(0, openDueMs);
    if (this.#next !== undefined && this.#next.dueMs <= dueMs) return;
    this.#next?.timer.cancel();
    const timer = clock.setTimer(Math.max(0, dueMs - clock.monotonicMs()), () => void this.#send(first));
    this.#next = { dueMs, timer };
  }

  async #send(batch: Batch): Promise<void> {
    const { fence, stored } = this.#options;
    const { number, changes, body } = batch;
    this.#next = undefined;
    this.#isSending = true;
    this.#sentMs = this.#world.clock.monotonicMs();
    batch.isSealed = true;
    this.#checkpoint = batch.checkpoint ?? this.#checkpoint;
    const header = { number, previous: this.#previous, fence, checkpoint: this.#checkpoint, changes };
    const content = encodeStoreObject({ kind: "changes", ...header }, body);
    const isOwn = await this.#retry(content.length, () => this.#putOrCompare(journalObjectKey(number), content), true);
    if (isOwn === false) this.#fenced();
    if (this.hasEnded) return;
    if (this.#stall !== undefined) this.#world.logger.info("The store accepts the journal again");
    this.#stall = undefined;
    this.#isSending = false;
    this.#batches.shift();
    this.#previous = number;
    this.storedNumber = number;
    this.backlogBytes -= batch.sizeInBytes;
    stored(number, content.length);
    for (const done of batch.waiters) done(undefined);
    if (this.backlogBytes < throttledBacklogBytes) this.#releaseThrottled();
    this.#schedule();
  }

  /** Resolves to false if the key has another writer's object. */
  async #putOrCompare(key: string, content: Buffer): Promise<boolean> {
    const { store } = this.#options;
    if (await store.putNew(key, content)) return true;
    const found = await store.get(key);
    if (found?.equals(content)) return true;
    // A truncated response must not pass for another writer's object.
    if (found !== undefined && decodeStoreObject(found, store.locationOf(key)) !== undefined) return false;
    throw new Error(`the journal object ${key} exists, but could not be read`);
  }

  /** Writes an object whose key only this writer uses. Rejects with the reason of the end. */
  async put(key: string, content: Buffer): Promise<void> {
    await this.#retry(content.length, () => this.#options.store.putNew(key, content), false);
    if (this.#endReason !== undefined) throw this.#endReason;
  }

  /**
   * Retries until a request succeeds; resolves to undefined at the end of the journal. A request that has timed out
   * still counts if it succeeds later.
   */
  async #retry<T>(bytes: number, request: () => Promise<T>, isJournal: boolean): Promise<T | undefined> {
    const { clock } = this.#world;
    const startedMs = clock.monotonicMs();
    let success: { readonly value: T } | undefined;
    let wake = (): void => {};
    for (let retries = 0; success === undefined && !this.hasEnded; retries++) {
      const timeoutMs = backoffMs(requestTimeout, retries) + bytes / 1000;
      const problem = await new Promise<string | undefined>((resolve) => {
        const timer = clock.setTimer(timeoutMs, () => resolve(`no response within ${Math.round(timeoutMs)} ms`));
        const end = (failure?: unknown): void => {
          timer.cancel();
          resolve(failure === undefined ? undefined : messageOf(failure));
        };
        wake = end;
        request().then((value) => {
          success ??= { value };
          wake();
        }, end);
      });
      if (problem === undefined) continue;
      this.#failed(problem, isJournal ? clock.monotonicMs() - startedMs : 0);
      await sleep(clock, backoffMs(storeRetryBackoffMs, retries));
    }
    return success?.value;
  }

  #failed(problem: string, failingMs: number): void {
    if (this.hasEnded) return;
    const { store } = this.#options;
    store.warnUnavailable(problem);
    if (failingMs < stalledMs) return;
    this.#stall = `${store.locationOf()} is unavailable: ${problem}`;
    if (this.#isStopping) this.#fail(this.#stall);
  }

  /** An idle node writes nothing, so it has to look for a successor's fence. */
  #checkFenceLater(): void {
    const check = async (): Promise<void> => {
      if (!this.#isSending) await this.checkFence().catch(() => {});
      if (!this.hasEnded) this.#checkFenceLater();
    };
    this.#fenceCheck = this.#world.clock.setTimer(fenceCheckIntervalMs, () => void check(), { background: true });
  }

  /** Ends the journal if the next number has a fence. Rejects with `ObjectStoreError`. */
  async checkFence(): Promise<void> {
    const range = { from: 0, to: fenceObjectContent.length + 1 };
    const found = await this.#options.store.get(journalObjectKey(this.storedNumber + 1), range);
    if (found?.equals(fenceObjectContent)) this.#fenced();
  }

  #fenced(): void {
    if (this.hasEnded) return;
    this.isFenced = true;
    this.#fail(`Another node has taken over ${this.#options.store.locationOf()}.`);
  }

  /** From now on a stalled store ends the journal, so that it does not block a shutdown. */
  beginStop(): void {
    this.#isStopping = true;
    if (this.#stall !== undefined) this.#fail(this.#stall);
  }

  #fail(reason: string): void {
    if (!this.hasEnded) this.#world.logger.error(`The diskless journal accepts no more writes: ${reason}`);
    this.end(new DisklessError(reason));
  }

  /** Idempotent. Changes that are not stored are dropped: they were never acknowledged. */
  end(reason: Error): void {
    if (this.hasEnded) return;
    this.#endReason = reason;
    this.#next?.timer.cancel();
    this.#fenceCheck?.cancel();
    this.backlogBytes = 0;
    this.#resolveEnded(reason);
    for (const done of this.#batches.splice(0).flatMap(({ waiters }) => waiters))
      this.#world.clock.defer(() => done(reason));
    this.#releaseThrottled();
  }

  #releaseThrottled(): void {
    for (const done of this.#throttled) this.#world.clock.defer(done);
    this.#throttled = [];
  }
}
