/** The matches in a partition before a position, the newest first. */
import type { RawRecord } from "@samsa/client/internals";
import type { KeyPageReader } from "../records/random-access-reader.ts";
import { type BackwardReadChunk, readPartitionBackwards } from "../records/read-backwards.ts";
import { findMatchesInBatches, findMatchesInRecords } from "./find-in-batches.ts";
import type { SearchMatchSourceOptions } from "./forward-match-source.ts";

export interface SearchMatch {
  readonly offset: number;
  readonly timestamp: number;
}

export interface BackwardSearchSourceOptions<Kept extends SearchMatch> extends SearchMatchSourceOptions {
  /** What is kept of a match until it is taken. */
  readonly keep: (partition: number, record: RawRecord) => Kept;
  /** The search ends after this many matches in all partitions, so older ones need not be kept. */
  readonly countMax: number;
}

export class BackwardSearchMatchSource<Kept extends SearchMatch> {
  readonly partition: number;
  /** All matches from here on were found. */
  searched: number;
  /** The approximate timestamp at that offset. */
  time = Number.POSITIVE_INFINITY;
  readonly #options: BackwardSearchSourceOptions<Kept>;
  readonly #readings: AsyncGenerator<BackwardReadChunk>;
  #coming: Promise<IteratorResult<BackwardReadChunk>> | undefined;
  /** The matches in the current range, in log order. */
  #found: Kept[] = [];
  /** Whether `#found` has all of them. */
  #isWhole = true;
  /** The last one is taken next. */
  #ready: Kept[] = [];

  constructor(options: BackwardSearchSourceOptions<Kept>) {
    this.#options = options;
    this.partition = options.partition;
    this.searched = options.end;
    this.#readings = readPartitionBackwards(options);
  }

  get head(): Kept | undefined {
    return this.#ready.at(-1);
  }

  /**
   * The time by which the head is merged; -Infinity without a head. As in the list, a match counts as no older than what
   * precedes it, so one old timestamp does not hold back its partition.
   */
  get headTime(): number {
    if (this.head === undefined) return Number.NEGATIVE_INFINITY;
    const before = this.#ready.at(-2)?.timestamp ?? (this.left > 0 ? this.time : Number.NEGATIVE_INFINITY);
    return Math.max(this.head.timestamp, before);
  }

  /** The number of offsets that were not searched yet. */
  get left(): number {
    return Math.max(0, this.searched - this.#options.from);
  }

  /** A search before this position finds all matches that were not taken. */
  get position(): number {
    return this.head === undefined ? this.searched : this.head.offset + 1;
  }

  take(): void {
    this.#ready.pop();
  }

  /** Sends the next fetch. The last one is sent while the previous response is searched. */
  prefetch(): void {
    if (this.#coming !== undefined || this.left === 0 || this.#options.query.readKey !== undefined) return;
    this.#coming = this.#readings.next();
    // The error is handled where the promise is awaited.
    this.#coming.catch(() => {});
  }

  /** Searches the next response. New matches are ready at the end of a range. */
  async search(): Promise<void> {
    const { readKey } = this.#options.query;
    if (readKey !== undefined) return this.#searchKey(readKey);
    this.prefetch();
    const next = await this.#coming;
    this.#coming = undefined;
    if (next === undefined || next.done) return;
    const { reading, from, end, isLast, low, time } = next.value;
    this.prefetch();
    const { partition, query, turns, keep, countMax } = this.#options;
    if (reading !== undefined)
      await findMatchesInBatches(reading, { partition, from, end }, query, turns, (record) => {
        this.#found.push(keep(partition, record));
        if (this.#found.length < 2 * countMax) return;
        this.#found.splice(0, countMax);
        this.#isWhole = false;
      });
    if (!isLast) return;
    this.#ready = this.#found;
    this.#found = [];
    this.searched = this.#isWhole ? low : (this.#ready[0]?.offset ?? low);
    this.#isWhole = true;
    this.time = time ?? this.time;
  }

  async #searchKey(readKey: KeyPageReader): Promise<void> {
    const { partition, from, query, keep, countMax: recordsMax } = this.#options;
    const { records, next } = await readKey({ partition, from, end: this.searched }, { newestFirst: true, recordsMax });
    const matches = await findMatchesInRecords(records, partition, query);
    this.#ready = matches.map((record) => keep(partition, record)).reverse();
    this.searched = next;
    this.time = records.at(-1)?.timestamp ?? this.time;
  }
}
