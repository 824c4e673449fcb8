/**
 * Runs the feeds of a SELECT (`access/feeds.ts`): reads the ranges that the feeds name, and passes the rows to the
 * operators of a view. The runner watches the rows inside these operators. So a lookup learns the keys of a join's
 * outer input, and a limit learns when enough rows have passed the filters.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { indexIn } from "../../../engine/dataflow/flow.ts";
import type { DataflowNode, ScanNode } from "../../../engine/dataflow/nodes.ts";
import { type Emit, pickColumns } from "../../../engine/dataflow/operators/operator.ts";
import type { Relation } from "../../../language/postgresql/relations/relation.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { mapKeyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { Feed, LimitFeed, LookupFeed, RangeFeed } from "../access/feeds.ts";
import type { StoreReader } from "../access/store-reader.ts";
import { LocalCircuit, type LocalQueryContext } from "./local-circuit.ts";
import type { FeedFlow, PlannedReads } from "./plan-reads.ts";
import { inOrder, prefetchedEntries, RangeReader } from "./range-reader.ts";
import { isWait, type Wait } from "./waits.ts";

/** Yields true when the rows so far precede all unread rows in the needed order, and have met their join matches. */
type Feeding = Generator<boolean | Wait, void, undefined>;

interface Lookup {
  /** `undecided` until the outer input has many rows, or the first keys are looked up. */
  state: "undecided" | "by keys" | "scan is due" | "scanned";
  outerRows: number;
  /** The keys that the outer input has emitted since the last lookup. */
  readonly newKeys: Map<string | number, Row>;
}

/** A feed that gets this in place of keys reads all rows. */
const allKeys: readonly Row[] = [[]];
/** Up to this many rows of an unfiltered outer table are looked up. With more rows, the inner table is scanned. */
export const lookedUpRowsMax = 5000;

export class FeedRunner {
  readonly local: LocalCircuit;
  readonly #reads: PlannedReads;
  readonly #storeOf: (source: DataSource) => StoreReader | undefined;
  readonly #context: LocalQueryContext;
  readonly #readers = new Map<Feed, RangeReader>();
  readonly #lookups = new Map<Feed, Lookup>();
  /** The rows that have reached the input of each limit. */
  readonly #counts = new Map<Relation, number>();

  constructor(
    reads: PlannedReads,
    storeOf: (source: DataSource) => StoreReader | undefined,
    context: LocalQueryContext,
  ) {
    const observers = new Map<DataflowNode, Emit[]>();
    for (const [feed, flow] of reads.flows) {
      if (feed.type !== "lookup" && (feed.type !== "limit" || this.#counts.has(feed.relation))) continue;
      const observe = feed.type === "lookup" ? this.#keyObserver(feed, flow) : this.#counter(feed.relation);
      for (const node of flow.branches) observers.set(node, [...(observers.get(node) ?? []), observe]);
    }
    this.local = new LocalCircuit(reads.root, reads.relation.isAppendOnly, context, {
      observers,
      startsSmall: reads.startsSmall,
    });
    this.#reads = reads;
    this.#storeOf = storeOf;
    this.#context = context;
  }

  /** `count` is set if the caller will probably stop after that number of rows. */
  run(feed: Feed, keys: readonly Row[] = [[]], count?: number): Feeding {
    switch (feed.type) {
      case "range":
        return this.#range(feed, keys, count);
      case "lookup":
        return this.#lookup(feed, keys, count);
      case "limit":
        return this.#limit(feed, keys);
      case "sequence":
        return this.#sequence(feed.feeds, keys, count);
    }
  }

  *emit(scans: readonly ScanNode[], rows: readonly Row[]): Generator<Wait, void, undefined> {
    const { local } = this;
    for (const node of scans) {
      const emit = local.circuit.inlets.get(node) as Emit;
      for (const row of rows) emit(pickColumns(row, node.columns), 1);
    }
    local.account();
    if (local.circuit.isFull) yield* local.run(local.circuit.flush());
    if (local.slice.isOver) yield local.slice.pause();
  }

  /**
   * Brings the relation of a feed up to date, or without a feed the whole result. The operators above that relation
   * wait, so that a join does not pad the rows whose matches are read next.
   */
  flush(feed?: Feed): Generator<Wait, void, undefined> {
    return this.local.run(this.local.circuit.advance(feed && this.#flowOf(feed).nodes));
  }

  *#sequence(feeds: readonly Feed[], keys: readonly Row[], count: number | undefined): Feeding {
    for (const feed of feeds) yield* this.run(feed, keys, feed === feeds.at(-1) ? count : undefined);
  }

  *#range(feed: RangeFeed, keys: readonly Row[], count: number | undefined): Feeding {
    const scans = [this.#flowOf(feed).firstNode as ScanNode];
    for (const item of this.#readerOf(feed).read(keys, count)) {
      if (Array.isArray(item)) yield* this.emit(scans, item);
      yield isWait(item) ? item : item === inOrder;
    }
  }

  *#lookup(feed: LookupFeed, keys: readonly Row[], count: number | undefined): Feeding {
    const lookup = this.#lookups.get(feed) as Lookup;
    if (keys === allKeys && lookup.state === "by keys" && lookup.outerRows === 0) lookup.state = "undecided";
    for (const isComplete of this.run(feed.outer, keys, feed.isInnerOrdered ? undefined : count)) {
      if (!isWait(isComplete) && (isComplete || lookup.state === "scan is due"))
        yield* this.#readInner(feed, lookup, undefined);
      yield isComplete;
    }
    yield* this.#readInner(feed, lookup, feed.isInnerOrdered ? count : undefined);
  }

  *#readInner(feed: LookupFeed, lookup: Lookup, count: number | undefined): Feeding {
    if (lookup.state === "scanned") return;
    if (this.#flowOf(feed).isBuffered) yield* this.flush(feed);
    const keys = lookup.state === "scan is due" ? allKeys : [...lookup.newKeys.values()];
    lookup.state = keys === allKeys ? "scanned" : "by keys";
    lookup.newKeys.clear();
    yield* this.run(feed.inner, keys, keys === allKeys ? undefined : count);
  }

  *#limit(feed: LimitFeed, given: readonly Row[]): Feeding {
    if (feed.isPerKey && given === allKeys) return yield* this.run(feed.input, allKeys);
    const keys = feed.isPerKey ? given : [[]];
    const { isBuffered } = this.#flowOf(feed);
    const keysPerPrefetch = Math.ceil(prefetchedEntries / (feed.count + 1));
    for (const [at, key] of keys.entries()) {
      if (keys.length > 1 && at % keysPerPrefetch === 0)
        yield this.#prefetch(feed.input, keys.slice(at, at + keysPerPrefetch), feed.count);
      if (isBuffered) yield* this.flush(feed);
      const enough = this.#countOf(feed) + feed.count;
      for (const isComplete of this.run(feed.input, [key], feed.count)) {
        if (isComplete === true && isBuffered) yield* this.flush(feed);
        if (isComplete === true && this.#countOf(feed) >= enough) break;
        yield isWait(isComplete) ? isComplete : false;
      }
    }
  }

  async #prefetch(feed: Feed | undefined, keys: readonly Row[], count: number): Promise<void> {
    if (feed?.type === "lookup") return this.#prefetch(feed.outer, keys, count);
    if (feed?.type === "sequence") return this.#prefetch(feed.feeds.at(-1), keys, count);
    if (feed?.type === "range") await this.#readerOf(feed).prefetch(keys, count);
  }

  #readerOf(feed: RangeFeed): RangeReader {
    const { source, columns } = this.#flowOf(feed).firstNode as ScanNode;
    const reader =
      this.#readers.get(feed) ??
      new RangeReader(feed, this.#storeOf(source) as StoreReader, columns, this.#context.memory);
    this.#readers.set(feed, reader);
    return reader;
  }

  #keyObserver(feed: LookupFeed, flow: FeedFlow): Emit {
    const lookup: Lookup = { state: feed.mayScan ? "undecided" : "by keys", outerRows: 0, newKeys: new Map() };
    const positions = [...feed.equalities.map(({ left }) => left), ...(feed.searchedBy ?? [])].map(indexIn(flow));
    const required = positions.filter((_, at) => feed.equalities[at]?.operator === "=");
    this.#lookups.set(feed, lookup);
    return (row) => {
      if (++lookup.outerRows > lookedUpRowsMax && lookup.state === "undecided") lookup.state = "scan is due";
      if ((lookup.state === "undecided" || lookup.state === "by keys") && required.every((at) => row[at] !== null))
        lookup.newKeys.set(mapKeyOfColumns(row, positions), pickColumns(row, positions));
    };
  }

  #counter(relation: Relation): Emit {
    this.#counts.set(relation, 0);
    return (_, weight) => void this.#counts.set(relation, (this.#counts.get(relation) ?? 0) + weight);
  }

  #countOf({ relation }: LimitFeed): number {
    return this.#counts.get(relation) ?? 0;
  }

  #flowOf(feed: Feed): FeedFlow {
    return this.#reads.flows.get(feed) as FeedFlow;
  }
}
