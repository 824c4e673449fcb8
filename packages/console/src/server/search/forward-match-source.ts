/**
 * The matches in a partition from a position up to the end that the log had at the start, for copies and files. The next
 * fetch is sent while the previous response is searched.
 */

import { nextFetchOffset, type RawRecord } from "@samsa/client/internals";
import type { TimeSlice } from "@samsa/env";
import type { FetchResult, KeyPageReader, RecordReader } from "../records/random-access-reader.ts";
import type { RecordSource } from "../records/record-source.ts";
import { findMatchesInBatches, findMatchesInRecords } from "./find-in-batches.ts";
import type { SearchQuery } from "./query.ts";

export interface SearchMatchSourceOptions {
  readonly reader: Pick<RecordReader, "read">;
  readonly partition: number;
  readonly from: number;
  /** The end of the range, exclusive. */
  readonly end: number;
  readonly query: SearchQuery;
  /** The maximum size of a fetch. */
  readonly bytesMax: number;
  readonly turns: TimeSlice;
}

export class ForwardSearchMatchSource implements RecordSource {
  readonly partition: number;
  position: number;
  readonly #options: SearchMatchSourceOptions;
  /** `#ready` has all matches from `position` up to here. */
  #searched: number;
  #coming: Promise<FetchResult | undefined> | undefined;
  #ready: RawRecord[] = [];
  #index = 0;

  constructor(options: SearchMatchSourceOptions) {
    this.#options = options;
    this.partition = options.partition;
    this.position = options.from;
    this.#searched = options.from;
  }

  get head(): RawRecord | undefined {
    return this.#ready[this.#index];
  }

  get isOver(): boolean {
    return this.head === undefined && this.#searched >= this.#options.end;
  }

  take(): void {
    const taken = this.head;
    this.#index++;
    if (taken !== undefined) this.position = this.head === undefined ? this.#searched : taken.offset + 1;
  }

  async fill(): Promise<void> {
    const { readKey } = this.#options.query;
    while (this.head === undefined && !this.isOver) await (readKey ? this.#searchKey(readKey) : this.#searchNext());
  }

  async #searchKey(readKey: KeyPageReader): Promise<void> {
    const { partition, end, query } = this.#options;
    const { records, next } = await readKey({ partition, from: this.#searched, end });
    this.#ready = await findMatchesInRecords(records, partition, query);
    this.#index = 0;
    this.#searched = next;
    if (this.#ready.length === 0) this.position = next;
  }

  async #searchNext(): Promise<void> {
    const { partition, end, query, turns } = this.#options;
    this.#prefetch();
    const reading = await this.#coming;
    this.#coming = undefined;
    const from = this.#searched;
    const isAtEnd = reading === undefined || reading.bytes.length === 0;
    this.#searched = isAtEnd ? end : Math.min(end, nextFetchOffset(reading.bytes, reading.from));
    this.#prefetch();
    this.#ready = [];
    this.#index = 0;
    if (!isAtEnd)
      await findMatchesInBatches(reading, { partition, from, end }, query, turns, (record) => this.#ready.push(record));
    if (this.#ready.length === 0) this.position = this.#searched;
  }

  #prefetch(): void {
    const { reader, partition, end, bytesMax } = this.#options;
    if (this.#coming !== undefined || this.#searched >= end) return;
    this.#coming = reader.read(partition, this.#searched, bytesMax);
    // The error is handled where the promise is awaited.
    this.#coming.catch(() => {});
  }
}
