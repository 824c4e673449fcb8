/**
 * Records the *read set* of a live query: the key ranges that one run (one execution of its SELECT) reads. The result
 * can only change if a key in one of these ranges changes. Ranges without rows count too. Of a range that a LIMIT has
 * ended, only the part that was read counts. `ReadRecorder` wraps the run's reader, and also enforces `runLimits`.
 */

import type { RangeRequest, RowBatch } from "../../engine/views/task/result-snapshot.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { type KeyRange, mergeRanges } from "../../storage/stores/key-ranges.ts";
import type { StoreEntry } from "../../storage/stores/operator-store.ts";
import { afterAllKeys } from "../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../reads/access/store-reader.ts";
import type { ScanReader } from "../reads/select/pull.ts";
import { isLookup, KeptLookups, type Lookup } from "./kept-lookups.ts";
import type { RunMeter } from "./run-meter.ts";

/** What a run has read of one view or table. */
export interface ReadSet {
  /** The ranges ascend, and do not overlap. */
  readonly ranges: readonly KeyRange[];
  /** The ids of the indexes in which the run has read ranges. */
  readonly indexes: readonly number[];
  /** The cached entries of some of the ranges, which the next run can reuse. */
  readonly lookups?: readonly Lookup[] | undefined;
}

type Batches = ReturnType<StoreReader["read"]>;

interface RecordedRead {
  readonly request: RangeRequest;
  /** The last key that was read so far; undefined if the request's whole ranges count. */
  lastKey: string | undefined;
}

export interface SourceReads {
  readonly source: DataSource;
  /** Undefined if the source's rows came from its topic. */
  readonly store: StoreReader | undefined;
  readonly reads: RecordedRead[];
  lookups?: KeptLookups;
  /** Rows and ranges. */
  count: number;
  rangeCount: number;
}

/** The rows and ranges that one run may read. */
export const runLimits = { readsMax: 100_000 };

export const readLimitText = (): string => `A live query can read ${runLimits.readsMax} rows in a run.`;

export class ReadLimitExceeded extends Error {
  readonly sources: ReadonlyMap<string, SourceReads>;

  constructor(sources: ReadonlyMap<string, SourceReads>) {
    super(readLimitText());
    this.sources = sources;
  }
}

const everything: RangeRequest = {
  index: undefined,
  ranges: [["", afterAllKeys]],
  isBackward: false,
  count: undefined,
};

export class ReadRecorder {
  /** Rows and ranges. */
  count = 0;
  /** The reads of each source, by the source's name. */
  readonly sources: Map<string, SourceReads> = new Map();
  readonly reader: ScanReader;
  #neededCount = 0;
  readonly #meter: RunMeter;
  readonly #earlierLookupsOf: (source: DataSource) => ReadSet["lookups"];

  /** `earlierLookupsOf` returns the lookups of the last run, if they are still valid at the steps of this run. */
  constructor(read: ScanReader, meter: RunMeter, earlierLookupsOf: (source: DataSource) => ReadSet["lookups"]) {
    this.#meter = meter;
    this.#earlierLookupsOf = earlierLookupsOf;
    const readsOf = (source: DataSource): SourceReads => {
      const own = this.sources.get(source.name) ?? {
        source,
        store: read.storeOf?.(source),
        reads: [],
        count: 0,
        rangeCount: 0,
      };
      this.sources.set(source.name, own);
      return own;
    };
    const rowsOf: ScanReader = (scans) => this.#recordAll(readsOf(scans[0].source), read(scans));
    this.reader = Object.assign(rowsOf, {
      storeOf: (source: DataSource): StoreReader | undefined => {
        const own = readsOf(source);
        const { store } = own;
        return (
          store && {
            indexes: store.indexes,
            prefetch: store.prefetch,
            rowOf: store.rowOf,
            read: (request) => this.#record(own, request, this.#read(own, store, request)),
            probe: (request) => this.#record(own, { ...request, ranges: [], isExtra: true }, store.read(request)),
            dependOn: (request) => void this.#begin(own, request),
            rowReaderOf: (columns) => {
              const readRows = store.rowReaderOf?.(columns);
              return (request) => {
                // Kept lookups need whole entries.
                const batches = isLookup(request) ? undefined : readRows?.(request);
                return batches && this.#recordRows(own, request, batches);
              };
            },
          }
        );
      },
    });
  }

  readSetOf(name: string, { withLookups = false } = {}): ReadSet {
    const { reads = [], lookups } = this.sources.get(name) ?? {};
    const [ranges, indexes]: [KeyRange[], number[]] = [[], []];
    for (const read of reads) {
      const { index } = read.request;
      for (const range of rangesOf(read)) ranges.push(range);
      if (index !== undefined && !indexes.includes(index)) indexes.push(index);
    }
    return { lookups: withLookups ? lookups?.sorted() : undefined, ranges: mergeRanges(ranges), indexes };
  }

  /** Only lookups in a local store are cached. A remote store is asynchronous, and gets all ranges in one request. */
  #read(own: SourceReads, store: StoreReader, request: RangeRequest): Batches {
    if (store.prefetch !== undefined || !isLookup(request)) return store.read(request);
    own.lookups ??= new KeptLookups(this.#earlierLookupsOf(own.source));
    return own.lookups.read(request, (part) => store.read(part) as Iterable<readonly StoreEntry[]>);
  }

  #record(own: SourceReads, request: RangeRequest, batches: Batches): Batches {
    const read = this.#begin(own, request);
    const note = (entries: readonly StoreEntry[]): readonly StoreEntry[] => {
      this.#count(own, request, entries.length);
      read.lastKey = entries.at(-1)?.[0] ?? read.lastKey;
      return entries;
    };
    return Symbol.iterator in batches ? recordLocal(batches, note, read) : recordRemote(batches, note, read);
  }

  #recordRows(own: SourceReads, request: RangeRequest, batches: Iterable<RowBatch>): Iterable<RowBatch> {
    const read = this.#begin(own, request);
    const note = (batch: RowBatch): RowBatch => {
      this.#count(own, request, batch.rows.length);
      read.lastKey = batch.lastKey;
      return batch;
    };
    return recordLocal(batches, note, read);
  }

  #begin(own: SourceReads, request: RangeRequest): RecordedRead {
    const read: RecordedRead = { request, lastKey: undefined };
    own.reads.push(read);
    own.rangeCount += request.ranges.length;
    this.#count(own, request, request.ranges.length);
    return read;
  }

  async *#recordAll(own: SourceReads, batches: ReturnType<ScanReader>): ReturnType<ScanReader> {
    own.reads.push({ request: everything, lastKey: undefined });
    for await (const rows of batches) {
      this.#count(own, everything, rows.length);
      yield rows;
    }
  }

  #count(own: SourceReads, { isExtra }: RangeRequest, count: number): void {
    own.count += count;
    this.count += count;
    this.#meter.add("read", count);
    if (!isExtra) this.#neededCount += count;
    if (this.#neededCount > runLimits.readsMax) throw new ReadLimitExceeded(this.sources);
  }
}

function* recordLocal<Batch>(batches: Iterable<Batch>, note: (batch: Batch) => Batch, read: RecordedRead) {
  for (const batch of batches) yield note(batch);
  read.lastKey = undefined;
}

async function* recordRemote<Batch>(batches: AsyncIterable<Batch>, note: (batch: Batch) => Batch, read: RecordedRead) {
  for await (const batch of batches) yield note(batch);
  read.lastKey = undefined;
}

function rangesOf({ request: { ranges, isBackward }, lastKey }: RecordedRead): readonly KeyRange[] {
  if (lastKey === undefined) return ranges;
  return ranges.map(([first, end]) =>
    isBackward ? [first < lastKey ? lastKey : first, end] : [first, lastKey < end ? `${lastKey}\0` : end],
  );
}
