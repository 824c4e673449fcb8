/**
 * The key index of one partition: for a hash, the offsets of the records whose keys have it
 * (docs/internals/key-index.md). It is a cache, and whatever is wrong with it is dropped and built again.
 *
 *     runs, oldest first         being written     in memory          not indexed yet
 *     [0, 9000) [9000, 9900)     [9900, 10200)     [10200, 10350)     [10350, log end offset)
 *
 * A leader adds each batch when it is written. Four tasks do the rest in the background: `load` opens the runs, `build`
 * reads what is not indexed yet, `write` turns the entries in memory into a run, and `merge` combines runs.
 *
 * Invariants: the parts are consecutive; each record in them has an entry, also aborted ones; an entry may belong to a
 * record that compaction or retention has removed, but never to one that was truncated.
 */
import { messageOf, type Timer } from "@samsa/env";
import type { Append } from "../appending/append.ts";
import { batchLastOffset } from "../batches/batch-header.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { StorageContext } from "../storage-context.ts";
import { BatchKeys } from "./batch-keys.ts";
import { type KeySeed, randomKeySeed } from "./key-hash.ts";
import type { KeyIndexTask } from "./key-index-budget.ts";
import { DamagedRunError, entryBytes, type KeyEntry, type KeyLookup, type KeyRun } from "./key-run.ts";
import { KeyWatches } from "./key-watches.ts";
import { loadRuns } from "./load-runs.ts";
import { RecentKeys } from "./recent-keys.ts";
import { ReadInterruptedError, type StoredRecords, scanBytes, visitStoredRecords } from "./stored-records.ts";
import { chooseRunsToMerge, entriesOf, mergeRuns, removeRunFile, writeRun } from "./write-runs.ts";

/** A follower indexes the batches of this time together. */
const buildDelayMs = 50;
const retryDelayMs = 5000;
const remoteWaitMs = 1000;
/** `tidy` writes the entries in memory if they cost this much, so that quiet partitions leave the memory to others. */
const quietCostBytes = 64 * 1024;
/** An index of a compacted log is built again if it is this much larger than the log. */
const outgrownBytes = 1024 * 1024;

export class KeyIndex {
  seed: KeySeed;
  readonly watches: KeyWatches = new KeyWatches();
  readonly #state: PartitionLogState;
  readonly #context: StorageContext;
  readonly #records: StoredRecords;
  #phase: "loading" | "open" | "closed" = "loading";
  /** Stored runs that end above it are outdated, even if the log has grown again. */
  #loadableEndOffset: number;
  #runs: readonly KeyRun[] = [];
  #writing: { readonly keys: RecentKeys; readonly leaderEpoch: number } | undefined;
  #recent = new RecentKeys(0);
  /** The entries that the last rebuild has left, once it has reached the end of the log. */
  #rebuiltEntries = 0;
  readonly #tasks = new Set<KeyIndexTask>();
  /** The tasks that have failed, and wait for the timer. */
  readonly #failed = new Set<KeyIndexTask>();
  readonly #pending = new Set<Promise<unknown>>();
  #timer: Timer | undefined;
  #lastProblem = "";

  /** `predecessor` settles when an earlier index has left the directory. */
  constructor(state: PartitionLogState, records: StoredRecords, predecessor: Promise<void>) {
    this.#state = state;
    this.#context = state.context;
    this.#records = records;
    this.seed = randomKeySeed(state.context.world.random);
    this.#loadableEndOffset = state.logEndOffset;
    this.#context.keyIndexBudget.indexCount++;
    this.#tasks.add("load");
    void this.#track(predecessor.then(() => this.#tasks.delete("load")).then(() => this.maintain()));
  }

  get fromOffset(): number {
    return this.#runs[0]?.description.fromOffset ?? (this.#writing?.keys ?? this.#recent).fromOffset;
  }

  /** Records from this offset on are not indexed yet. */
  get toOffset(): number {
    const { logStartOffset } = this.#state;
    return this.isOpen && this.fromOffset <= logStartOffset ? this.#recent.toOffset : 0;
  }

  get isOpen(): boolean {
    return this.#phase === "open";
  }

  /** Called when a batch was written. */
  appended({ keys, baseOffset, lastOffset, sizeInBytes }: Append): void {
    if (keys?.seed === this.seed && baseOffset === this.#recent.toOffset && this.#hasRoom)
      this.#add(keys, baseOffset, lastOffset + 1, sizeInBytes);
    else this.#maintainLater(buildDelayMs);
  }

  get #hasRoom(): boolean {
    return this.isOpen && this.#context.keyIndexBudget.hasRoom(this.#recent.costBytes);
  }

  #add(keys: BatchKeys, firstOffset: number, toOffset: number, logBytes: number): void {
    const recent = this.#recent;
    const budget = this.#context.keyIndexBudget;
    budget.costBytes -= recent.costBytes;
    recent.add(keys, firstOffset, logBytes);
    recent.toOffset = toOffset;
    budget.costBytes += recent.costBytes;
    if (this.#writing === undefined && budget.isWriteDue(recent.costBytes)) this.maintain();
  }

  /**
   * Returns the entries in the order of the lookup. Its range must end at or below `toOffset`. Rejects with
   * `ReadInterruptedError` if a run was replaced or is unreadable.
   */
  async find(lookup: KeyLookup): Promise<KeyEntry[]> {
    const found: KeyEntry[] = [];
    const parts = [...this.#runs, ...(this.#writing === undefined ? [] : [this.#writing.keys]), this.#recent];
    for (const part of lookup.newestFirst ? parts.reverse() : parts) {
      const { fromOffset, toOffset } = part instanceof RecentKeys ? part : part.description;
      if (toOffset <= lookup.fromOffset || fromOffset >= lookup.toOffset) continue;
      if (part instanceof RecentKeys) part.find(lookup, found);
      else await part.find(lookup, found).catch((error: unknown) => this.#unreadable(part, error));
      if (found.length === lookup.entriesMax) break;
    }
    return found;
  }

  #unreadable(run: KeyRun, error: unknown): never {
    if (this.#runs.includes(run)) {
      this.#report(error);
      this.dropFrom(run.description.fromOffset);
    }
    throw new ReadInterruptedError();
  }

  /** Drops the parts that reach above `offset`, because the log was truncated there, or a run is damaged. */
  dropFrom(offset: number): void {
    this.#loadableEndOffset = Math.min(this.#loadableEndOffset, offset);
    if (!this.isOpen) return;
    if (this.#recent.toOffset > offset) {
      this.#replaceRuns(this.#runs.filter(({ description }) => description.toOffset <= offset));
      this.#restartMemory((this.#writing?.keys.toOffset ?? 0) > offset);
    }
    this.#maintainLater(0);
  }

  #restartMemory(dropsWriting: boolean): void {
    this.#context.keyIndexBudget.costBytes -= this.#recent.costBytes;
    if (dropsWriting) this.#endWriting();
    const toOffset = this.#writing?.keys.toOffset ?? this.#runs.at(-1)?.description.toOffset;
    this.#recent = new RecentKeys(toOffset ?? this.#state.logStartOffset);
  }

  #endWriting(): void {
    this.#context.keyIndexBudget.costBytes -= this.#writing?.keys.costBytes ?? 0;
    this.#writing = undefined;
  }

  #replaceRuns(runs: readonly KeyRun[]): void {
    for (const run of this.#runs) if (!runs.includes(run)) this.#remove(run);
    this.#runs = runs;
  }

  #remove(run: KeyRun): void {
    void this.#track(run.close().then(() => removeRunFile(this.#context, run.file)));
  }

  /** Called periodically. */
  tidy(): void {
    if (!this.isOpen) return;
    const { config, segments } = this.#state;
    const entries = entriesOf(this.#runs);
    // Well compressed records can be smaller than their entries, and a rebuild would not change that.
    const isOutgrown =
      entries * entryBytes > segments.sizeInBytes + outgrownBytes && entries > 2 * this.#rebuiltEntries;
    if (config.cleanupCompact && isOutgrown) {
      this.#rebuiltEntries = Number.POSITIVE_INFINITY;
      this.dropFrom(-1);
    }
    if (this.#recent.costBytes >= quietCostBytes) this.#beginWriting();
    this.maintain();
  }

  /** Starts the tasks that have something to do. */
  maintain(): void {
    const state = this.#state;
    if (this.#phase === "closed" || state.isClosed || state.isTruncating || state.failure !== undefined) return;
    if (this.#phase === "loading") {
      this.#start("load", () => this.#load());
      return;
    }
    const { logStartOffset, highWatermark } = state;
    if (this.fromOffset > logStartOffset || this.#recent.toOffset < logStartOffset) this.dropFrom(-1);
    this.#replaceRuns(this.#runs.filter(({ description }) => description.toOffset > logStartOffset));
    if (this.#context.keyIndexBudget.isWriteDue(this.#recent.costBytes) || !this.#hasRoom) this.#beginWriting();
    if (this.#writing !== undefined) this.#start("write", () => this.#write());
    if (this.#recent.toOffset < state.logEndOffset) {
      if (this.#hasRoom) this.#start("build", () => this.#build());
      else this.#maintainLater(buildDelayMs);
    } else if (this.#rebuiltEntries === Number.POSITIVE_INFINITY) this.#rebuiltEntries = entriesOf(this.#runs);
    if (this.#runsToMerge(highWatermark).length > 0) this.#start("merge", () => this.#merge());
  }

  #maintainLater(delayMs: number): void {
    const due = (): void => {
      this.#timer = undefined;
      this.maintain();
    };
    this.#timer ??= this.#context.world.clock.setTimer(delayMs, due, { background: true });
  }

  #start(task: KeyIndexTask, work: () => Promise<void>): void {
    if (this.#tasks.has(task) || this.#failed.has(task)) return;
    this.#tasks.add(task);
    // Only work that has begun is waited for at the end: other partitions may occupy the slots for a long time.
    const begin = async (): Promise<void> => (this.#phase === "closed" ? undefined : this.#track(work()));
    const ended = (): void => {
      this.#tasks.delete(task);
      this.maintain();
    };
    void this.#context.keyIndexBudget
      .run(task, begin)
      .catch((error: unknown) => this.#taskFailed(task, error))
      .then(ended);
  }

  #taskFailed(task: KeyIndexTask, error: unknown): void {
    if (error instanceof ReadInterruptedError || this.#phase === "closed") return;
    this.#report(error);
    this.#failed.add(task);
    const retry = (): void => {
      this.#failed.delete(task);
      this.maintain();
    };
    this.#context.world.clock.setTimer(retryDelayMs, retry, { background: true });
  }

  #report(error: unknown): void {
    const problem = messageOf(error);
    // The name of a new run differs in each attempt.
    const kind = problem.replace(/\.\w+\.keys/, "");
    if (kind === this.#lastProblem) return;
    this.#lastProblem = kind;
    const fields = { partition: this.#state.name, problem };
    this.#context.world.logger.warn("the key index is incomplete: reads by key scan until it is built", fields);
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const settled: Promise<unknown> = work.catch(() => {}).then(() => this.#pending.delete(settled));
    this.#pending.add(settled);
    return work;
  }

  async #load(): Promise<void> {
    const endOffset = this.#loadableEndOffset;
    const runs = await loadRuns(this.#state, endOffset);
    if (this.#phase === "closed" || endOffset !== this.#loadableEndOffset) return;
    this.#phase = "open";
    this.#runs = runs;
    this.seed = runs[0]?.description.seed ?? this.seed;
    this.#restartMemory(true);
  }

  /** Indexes the batches of one read. */
  async #build(): Promise<void> {
    const state = this.#state;
    const { truncations } = state;
    let offset = this.#recent.toOffset;
    if (offset >= state.logEndOffset) return;
    const isCurrent = (): boolean =>
      this.#hasRoom && this.#recent.toOffset === offset && truncations === state.truncations;
    const deadlineMs = this.#context.world.clock.monotonicMs() + remoteWaitMs;
    await this.#records.read({ offset, bytesMax: scanBytes }, deadlineMs, async (batches, _, endOffset) => {
      if (batches.length === 0 && isCurrent()) this.#recent.toOffset = endOffset;
      for (const batch of batches) {
        const keys = new BatchKeys(this.seed, batch);
        const add = (): void => {
          if (!isCurrent()) return;
          offset = 1 + (keys.isFull && keys.count > 0 ? keys.lastOffset : batchLastOffset(batch, 0));
          this.#add(keys, keys.firstOffset, offset, batch.length);
        };
        await visitStoredRecords(this.#context, batch, (record) => keys.visit(record, record.offset >= offset), add);
        if (!isCurrent() || offset <= batchLastOffset(batch, 0)) return;
      }
    });
  }

  #beginWriting(): void {
    const keys = this.#recent;
    if (this.#writing !== undefined || keys.costBytes === 0 || this.#state.isTruncating) return;
    this.#writing = { keys, leaderEpoch: this.#state.epochs.epochOfOffset(keys.toOffset - 1) };
    this.#recent = new RecentKeys(keys.toOffset);
  }

  async #write(): Promise<void> {
    const writing = this.#writing;
    if (writing === undefined) return;
    const { keys, leaderEpoch } = writing;
    const { fromOffset, toOffset } = keys;
    const about = { topicId: this.#state.topicId, seed: this.seed, fromOffset, toOffset, leaderEpoch };
    const run = await writeRun(this.#state, about, keys.sorted());
    if (this.#writing !== writing) return this.#remove(run);
    this.#runs = [...this.#runs, run];
    this.#endWriting();
  }

  /** A truncation drops whole runs, so records that may still be truncated stay out of the large ones. */
  #runsToMerge(highWatermark: number): KeyRun[] {
    return chooseRunsToMerge(this.#runs.filter(({ description }) => description.toOffset <= highWatermark));
  }

  async #merge(): Promise<void> {
    const inputs = this.#runsToMerge(this.#state.highWatermark);
    if (inputs.length === 0) return;
    const isCurrent = (): boolean => inputs.every((run) => this.#runs.includes(run));
    const merged = await mergeRuns(this.#state, inputs).catch((error: unknown) => {
      const damaged = error instanceof DamagedRunError ? inputs.find(({ file }) => file === error.file) : undefined;
      if (damaged !== undefined) this.#unreadable(damaged, error);
      throw isCurrent() ? error : new ReadInterruptedError();
    });
    if (!isCurrent()) return this.#remove(merged);
    this.#replaceRuns(this.#runs.flatMap((run) => (run === inputs[0] ? merged : inputs.includes(run) ? [] : run)));
  }

  /** Resolves when the index no longer uses its directory. Its runs stay there. */
  async close(): Promise<void> {
    this.#phase = "closed";
    this.#timer?.cancel();
    this.#context.keyIndexBudget.indexCount--;
    this.watches.changeAll();
    for (const run of this.#runs) void this.#track(run.close());
    this.#runs = [];
    this.#restartMemory(true);
    while (this.#pending.size > 0) await Promise.all(this.#pending);
  }
}
