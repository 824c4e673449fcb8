/** Reads the rows that the feeds of a pull query name, and passes them to its operators. */

import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { type Flow, indexIn } from "../../dataflow/flow.ts";
import { type Emit, pickColumns } from "../../dataflow/operators/operator.ts";
import type { DataflowStep, ScanStep } from "../../dataflow/steps.ts";
import type { DataSource, ViewIndex } from "../../sources/source.ts";
import { type KeyRange, mergeRanges } from "../../storage/key-ranges.ts";
import type { StoreEntry } from "../../storage/operator-store.ts";
import { keyOfColumns } from "../../storage/sort-keys.ts";
import type { Row } from "../../values/sql-value.ts";
import { entryBytes } from "../../values/value-bytes.ts";
import type { RangeRequest } from "../../views/task/result-snapshot.ts";
import { type AccessPath, keyRangeOf } from "../access/access-path.ts";
import type { Feed, LimitFeed, LookupFeed, RangeFeed } from "../access/plan-feeds.ts";
import { LocalCircuit, type LocalQueryContext } from "./local-circuit.ts";
import type { FeedFlow, PlannedReads } from "./plan-reads.ts";

/** The store of a view at one step, on this server or another one. */
export interface StoreReader {
  /** Those that are built. */
  readonly indexes: readonly ViewIndex[];
  read(request: RangeRequest): Iterable<readonly StoreEntry[]> | AsyncIterable<readonly StoreEntry[]>;
  /** Gets the first entries of each range in one round trip, for reads of single ranges. Only for another server. */
  readonly prefetch?: ((request: RangeRequest) => Promise<void>) | undefined;
  /** It is laid out as in `ReadStep`. */
  rowOf(entry: StoreEntry): Row;
}

/** Yields true when all rows so far come before all others in the needed order, and have met their matches. */
type Feeding = AsyncGenerator<boolean, void, undefined>;

const prefetchedEntries = 500;

export class FeedRunner {
  readonly local: LocalCircuit;
  readonly #reads: PlannedReads;
  readonly #storeOf: (source: DataSource) => StoreReader | undefined;
  readonly #context: LocalQueryContext;
  readonly #slice: TimeSlice;
  /** The keys that the outer input of a lookup has emitted since they were last taken. */
  readonly #newKeys = new Map<Feed, Map<string, Row>>();
  /** The rows that have reached each limit. */
  readonly #counts = new Map<Feed, number>();
  /** No range is read twice. */
  readonly #readKeys = new Map<Feed, Set<string>>();

  constructor(
    reads: PlannedReads,
    storeOf: (source: DataSource) => StoreReader | undefined,
    context: LocalQueryContext,
  ) {
    const observers = new Map<DataflowStep, Emit>();
    for (const [feed, flow] of reads.flows) {
      if (feed.type === "range") continue;
      const observe: Emit =
        feed.type === "lookup"
          ? this.#keyObserver(feed, flow)
          : (_, weight) => void this.#counts.set(feed, this.#countOf(feed) + weight);
      for (const step of flow.branches) observers.set(step, observe);
    }
    this.local = new LocalCircuit(reads.root, reads.isAppendOnly, context, observers);
    this.#reads = reads;
    this.#storeOf = storeOf;
    this.#context = context;
    this.#slice = new TimeSlice(context.clock, foregroundSliceMs);
  }

  /** `count` is set if the caller will probably stop after so many rows. */
  run(feed: Feed, keys: readonly Row[] = [[]], count?: number): Feeding {
    switch (feed.type) {
      case "range":
        return this.#range(feed, keys, count);
      case "lookup":
        return this.#lookup(feed, keys, count);
      case "limit":
        return this.#limit(feed, keys);
      case "sequence":
        return this.#sequence(feed.before, feed.last, keys, count);
    }
  }

  async *emit(scans: readonly ScanStep[], rows: readonly Row[]): Feeding {
    const { local } = this;
    const inlets = scans.map((step) => [step.columns, local.circuit.inlets.get(step) as Emit] as const);
    for (const row of rows) for (const [columns, emit] of inlets) emit(pickColumns(row, columns), 1);
    local.account();
    if (local.circuit.isFull) yield* this.flush();
    if (this.#slice.isOver) await this.#slice.pause();
  }

  async *flush(): Feeding {
    for await (const _ of this.local.flush()) yield false;
  }

  async *#sequence(before: readonly Feed[], last: Feed | undefined, keys: readonly Row[], count?: number): Feeding {
    for (const feed of before) yield* this.run(feed);
    if (last !== undefined) yield* this.run(last, keys, count);
  }

  async *#range(feed: RangeFeed, keys: readonly Row[], count: number | undefined): Feeding {
    const { path } = feed;
    const scan = this.#flowOf(feed).firstStep as ScanStep;
    const store = this.#storeOf(scan.source) as StoreReader;
    const ranges = this.#unreadRanges(feed, keys);
    if (ranges.length === 0) return;
    const holdsTies = count !== undefined && path.order === "first columns";
    let [passed, due] = [0, count ?? Number.POSITIVE_INFINITY];
    let lastTie: string | undefined;
    for await (const entries of store.read(requestOf(path, ranges, count))) {
      let rows = entries.map(store.rowOf);
      if (holdsTies && rows.length > 0) {
        const ties = [lastTie, ...rows.map((row) => keyOfColumns(row, path.orderedBy))];
        lastTie = ties.at(-1);
        const end = ties.indexOf(lastTie) - 1;
        if (end >= 0 && passed + end >= due) {
          yield* this.emit([scan], rows.slice(0, end));
          [rows, passed, due] = [rows.slice(end), passed + end, 2 * (passed + end)];
          yield true;
        }
      }
      yield* this.emit([scan], rows);
      passed += rows.length;
      // Each stop costs a flush, so their distance doubles.
      const isDue = !holdsTies && passed >= due;
      if (isDue) due = 2 * passed;
      yield isDue;
    }
  }

  #unreadRanges(feed: RangeFeed, keys: readonly Row[]): KeyRange[] {
    const { path } = feed;
    const used = path.columns.flatMap(({ key }) => (key < 0 ? [] : [key]));
    const read = this.#readKeys.get(feed) ?? new Set();
    const alternatives = path.bounds.alternatives();
    const ranges: KeyRange[] = [];
    this.#readKeys.set(feed, read);
    for (const key of used.length === 0 ? [[]] : keys) {
      const id = keyOfColumns(key, used);
      if (read.has(id)) continue;
      read.add(id);
      this.#context.memory.add(entryBytes * (1 + alternatives.length));
      for (const bounds of alternatives) ranges.push(keyRangeOf(path, bounds, key));
    }
    return mergeRanges(ranges);
  }

  async *#lookup(feed: LookupFeed, keys: readonly Row[], count: number | undefined): Feeding {
    for await (const isComplete of this.run(feed.outer, keys, count)) {
      if (isComplete) yield* this.#lookUpNewKeys(feed);
      yield isComplete;
    }
    yield* this.#lookUpNewKeys(feed);
  }

  async *#lookUpNewKeys(feed: LookupFeed): Feeding {
    if (this.#flowOf(feed).hasState) yield* this.flush();
    const keys = [...(this.#newKeys.get(feed)?.values() ?? [])];
    this.#newKeys.get(feed)?.clear();
    yield* this.run(feed.inner, keys);
  }

  async *#limit(feed: LimitFeed, keys: readonly Row[]): Feeding {
    const { hasState } = this.#flowOf(feed);
    const keysPerPrefetch = Math.ceil(prefetchedEntries / (feed.count + 1));
    for (const [at, key] of keys.entries()) {
      if (keys.length > 1 && at % keysPerPrefetch === 0)
        await this.#prefetch(feed.input, keys.slice(at, at + keysPerPrefetch), feed.count);
      if (hasState) yield* this.flush();
      const enough = this.#countOf(feed) + feed.count;
      for await (const isComplete of this.run(feed.input, [key], feed.count)) {
        if (isComplete && hasState) yield* this.flush();
        if (isComplete && this.#countOf(feed) >= enough) break;
        yield false;
      }
    }
  }

  async #prefetch(feed: Feed | undefined, keys: readonly Row[], count: number): Promise<void> {
    if (feed?.type === "lookup") return this.#prefetch(feed.outer, keys, count);
    if (feed?.type === "sequence") return this.#prefetch(feed.last, keys, count);
    if (feed?.type !== "range") return;
    const { path } = feed;
    const prefetch = this.#storeOf((this.#flowOf(feed).firstStep as ScanStep).source)?.prefetch;
    const [bounds, other] = path.bounds.alternatives();
    if (prefetch && bounds && !other)
      await prefetch(requestOf(path, mergeRanges(keys.map((key) => keyRangeOf(path, bounds, key))), count));
  }

  #keyObserver(feed: LookupFeed, flow: Flow): Emit {
    const keys = new Map<string, Row>();
    const positions = feed.equalities.map(({ left }) => indexIn(flow)(left));
    const required = positions.filter((_, at) => feed.equalities[at]?.operator === "=");
    this.#newKeys.set(feed, keys);
    return (row) => {
      if (required.every((at) => row[at] !== null)) keys.set(keyOfColumns(row, positions), pickColumns(row, positions));
    };
  }

  #countOf(feed: Feed): number {
    return this.#counts.get(feed) ?? 0;
  }

  #flowOf(feed: Feed): FeedFlow {
    return this.#reads.flows.get(feed) as FeedFlow;
  }
}

/** Rows with equal first columns are passed together, so the row after them must be read too. */
function requestOf(
  { index, isBackward, order }: AccessPath,
  ranges: readonly KeyRange[],
  count: number | undefined,
): RangeRequest {
  return {
    index: index?.id,
    ranges,
    isBackward,
    count: count === undefined ? count : Math.max(1, count + Number(order === "first columns")),
  };
}
