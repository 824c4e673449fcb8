/**
 * The state of a consistent view's operator, as a log-structured merge tree. A change is appended, so its cost depends
 * neither on its key nor on the size of the state. Pages that change in place would cost a write to disk for each
 * random key, such as a UUID.
 *
 * - The *memtable* has the newest changes in memory. Each commit appends its changes to the *journal*, from which a
 *   restart rebuilds the memtable.
 * - A *flush* writes the memtable as new *runs*, and deletes the journal. A run is a sorted list of *blocks* that never
 *   change. Newer runs hide the entries of older runs, and are merged with them from time to time.
 * - A *shard* is a range of keys with its own runs. It has a few megabytes, so no merge takes long.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { decodeRowBytes } from "../../formats/read-row.ts";
import { encodeRowBytes } from "../../formats/write-row.ts";
import type { KeyRange } from "../key-ranges.ts";
import type { OperatorStore, PageStorage, StoreEntry } from "../operator-store.ts";
import { afterAllKeys, compareKeys } from "../sort-keys.ts";
import { packedLayout, type StoreLayout } from "../store-layout.ts";
import { type Block, splitBlocks } from "./block.ts";
import { type DecodeValue, Entry, type ValueVisitor } from "./entry.ts";
import { lastBound, lowerBound } from "./layer.ts";
import { LostStateError, LsmRows, rowKinds } from "./lsm-rows.ts";
import { journaledBytesMax, Memtable } from "./memtable.ts";
import { mergeRuns } from "./merge.ts";
import { countRunsToMerge, type Shard } from "./merge-policy.ts";
import { Run } from "./run.ts";
import { type TakenEntries, type Tree, TreeCursor } from "./tree-cursor.ts";

type JournalRow = readonly [size: number, items: Uint8Array];
type Work = Generator<void, void, undefined>;

/** What an idle store keeps in memory. It grows with the shards, because a flush writes a run for each. */
const journal = { bytesPerShard: 32 * 1024, rowsMax: 1000, deletionsMax: 1000 };
/** The most that the memtable holds between two saves. */
const memtableBytesMax = 16 * 1024 * 1024;
/** Once scans have skipped this many deletions, they have spent more time on them than a flush takes. */
const skippedMax = 50_000;
/** With random keys all shards are due at once. So the merges of a flush write only this much, to keep its transaction short. */
const mergedBytes = { min: 1024 * 1024, perFlushedByte: 6 };
const mergeBudgetOf = (bytes: number): number => Math.max(mergedBytes.min, mergedBytes.perFlushedByte * bytes);
const clearedPerYield = 64;

export class LsmStore implements OperatorStore {
  timestamp = 0;
  readonly layout: StoreLayout = packedLayout;
  readonly #rows: LsmRows;
  readonly #tree: Tree;
  readonly #cursor: TreeCursor;
  readonly #journalIds: number[] = [];
  #size = 0;
  #isChanged = false;

  constructor(storage: PageStorage) {
    this.#rows = new LsmRows(storage);
    const runs = Map.groupBy(Run.readAll(this.#rows), ({ content }) => content.bound);
    const bounds = [...new Set([...runs.keys(), lastBound])].sort(compareKeys);
    const shards = bounds.map((bound) => ({ runs: runs.get(bound)?.reverse() ?? [], skipped: 0 }));
    this.#tree = { memtable: new Memtable(), shards, bounds };
    this.#cursor = new TreeCursor(this.#tree, this.#rows);
    for (const { id, value } of this.#rows.readAll(rowKinds.journal)) {
      if (id !== this.#journalIds.length) throw new LostStateError();
      const [size, items] = decodeRowBytes(value) as JournalRow;
      this.#size = size;
      this.#tree.memtable.replay(items);
      this.#journalIds.push(id);
    }
  }

  get size(): number {
    return this.#size;
  }

  has(key: string): boolean {
    return this.#cursor.find(key) !== undefined;
  }

  get(key: string, decode?: DecodeValue): Row | undefined {
    return this.#cursor.find(key)?.decode(decode);
  }

  put(key: string, value: Row | undefined): void {
    const exists = this.has(key);
    if (exists !== (value !== undefined)) this.#size += exists ? -1 : 1;
    if (exists || value !== undefined) this.write(key, value);
  }

  write(key: string, value: Row | undefined): void {
    this.#cursor.write(key, value);
    this.#changed();
  }

  *scan(first: string, last: string = first): Generator<StoreEntry, void, undefined> {
    const cursor = this.#cursor;
    const end = last + afterAllKeys;
    for (let entry = cursor.open(first, end, 1); entry !== undefined;) {
      const { key, value } = entry;
      const { moves } = cursor;
      yield [key, value];
      entry = cursor.moves === moves ? cursor.next() : cursor.open(`${key}\0`, end, 1);
    }
  }

  lastBefore(prefix: string, end: string): StoreEntry | undefined {
    const entry = this.#cursor.open(prefix, end, -1);
    return entry && [entry.key, entry.value];
  }

  take<Item = StoreEntry>(
    range: KeyRange,
    isBackward: boolean,
    countMax: number,
    itemOf?: (entry: Entry) => Item,
  ): TakenEntries<Item> {
    return this.#cursor.take(range, isBackward, countMax, itemOf);
  }

  /** Called when no SELECT will read the store any more. */
  dropCachedBlocks(): void {
    this.#rows.dropSharedBlocks();
  }

  visit(range: KeyRange, visitor: ValueVisitor): string | undefined {
    return this.#cursor.visit(range, visitor);
  }

  /** Like `visit`, but passes encoded entries until `visit` returns false. Returns the key of the refused entry. */
  visitEntries([first, end]: KeyRange, visit: (entry: Entry) => boolean): string | undefined {
    let entry = this.#cursor.open(first, end, 1);
    while (entry !== undefined && visit(entry)) entry = this.#cursor.next();
    return entry?.key;
  }

  /** Returns the entries as they are now. They can be read until `thaw`. */
  freeze(): Pick<LsmStore, "take"> {
    const { memtable, shards, bounds } = this.#tree;
    const rows = this.#rows.freeze();
    const copies = shards.map(({ runs }) => ({
      runs: runs.map(({ content }) => new Run(rows, content, [])),
      skipped: 0,
    }));
    return new TreeCursor({ memtable: memtable.copy(), shards: copies, bounds: [...bounds] }, rows);
  }

  /** Ends `freeze`, also a freeze from before a restart. Must be called in a transaction, like a write. */
  thaw(): void {
    this.#rows.timestamp = this.timestamp;
    this.#rows.thaw();
  }

  *clear(first: string, last: string = first): Work {
    const cursor = this.#cursor;
    const end = last + afterAllKeys;
    for (let entry = cursor.open(first, end, 1); entry !== undefined;) {
      for (let count = 0; entry !== undefined && count < clearedPerYield; count++, this.#size--)
        entry = cursor.deleteAndNext();
      const key = entry?.key;
      this.#changed();
      if (key === undefined) return;
      yield;
      entry = cursor.open(key, end, 1);
    }
  }

  /** Deletes all entries without reading them. */
  truncate(): void {
    const { shards, bounds } = this.#tree;
    this.#rows.timestamp = this.timestamp;
    bounds.splice(0, bounds.length - 1);
    for (const { runs } of shards.splice(0, shards.length, { runs: [], skipped: 0 }))
      for (const { rowIds, content } of runs) {
        this.#rows.remove(rowKinds.run, rowIds);
        this.#rows.removeBlocks(content.blockIds);
      }
    this.#size = 0;
    this.#dropMemtable();
  }

  /**
   * Stores the sorted blocks of a bulk load. Their entries replace those of the runs, but not those of the memtable.
   * `size` grows by `addedCount`. A load sorts its input in parts (rounds). The first round leaves one run in each
   * shard. A later round can have a few entries for each of many shards, so it merges like a flush.
   */
  *load(blocks: readonly Block[], addedCount: number, round: "first" | "later"): Work {
    const { shards, bounds } = this.#tree;
    let budget = mergeBudgetOf(blocks.reduce((sum, { bytes }) => sum + bytes.length, 0));
    this.#rows.timestamp = this.timestamp;
    for (let [own, rest] = [blocks, blocks]; rest[0] !== undefined;) {
      const at = lowerBound(bounds, rest[0].entryAt(0, new Entry()).key, 0);
      [own, rest] = splitBlocks(rest, bounds[at] as string);
      const shard = shards[at] as Shard;
      const count = round === "first" ? shard.runs.length : budget > 0 ? countRunsToMerge(shard, own) : 0;
      budget -= yield* this.#merge(at, own, count);
    }
    this.#size += addedCount;
    this.#isChanged ||= addedCount > 0;
  }

  /** Writes the memtable to runs. */
  *flush(): Work {
    this.#rows.timestamp = this.timestamp;
    // The flush deletes the journal, which stores `size`. So the next save must write a journal row.
    this.#isChanged = true;
    yield* this.#flush();
  }

  save(): void {
    for (const _ of this.saveIncrementally());
  }

  *saveIncrementally(): Work {
    const [rows, ids, tree, cursor] = [this.#rows, this.#journalIds, this.#tree, this.#cursor];
    if (this.#isChanged) {
      const bytesMax = Math.min(journaledBytesMax, journal.bytesPerShard * tree.shards.length);
      rows.timestamp = this.timestamp;
      const isFull = tree.memtable.bytes > bytesMax || ids.length >= journal.rowsMax;
      if (isFull || cursor.deletions > journal.deletionsMax || cursor.skipped > skippedMax) yield* this.#flush();
      const row: JournalRow = [this.#size, tree.memtable.takeLog()];
      ids.push(rows.add(rowKinds.journal, encodeRowBytes(row), ids.length));
    }
    this.#isChanged = false;
    cursor.release();
  }

  #changed(): void {
    this.#isChanged = true;
    if (this.#tree.memtable.bytes > memtableBytesMax || this.#cursor.skipped > skippedMax) this.save();
  }

  *#flush(): Work {
    const { memtable, shards, bounds } = this.#tree;
    const [firstKey, lastKey] = [new Entry(), new Entry()];
    let budget = mergeBudgetOf(memtable.bytes);
    const all = shards.map((shard, at) => ({
      shard,
      first: at === 0 ? "" : `${bounds[at - 1]}\0`,
      bound: bounds[at] as string,
    }));
    for (const { shard, first, bound } of all.sort((one, other) => other.shard.runs.length - one.shard.runs.length)) {
      const blocks = memtable.toBlocks(firstKey.setKey(first), lastKey.setKey(bound));
      this.#cursor.release();
      const count = budget > 0 ? countRunsToMerge(shard, blocks) : 0;
      if (blocks.length > 0 || count > 1) budget -= yield* this.#merge(lowerBound(bounds, bound, 0), blocks, count);
    }
    for (let at = shards.length - 2; at >= 0; at--)
      if (shards[at]?.runs.length === 0) for (const list of [shards, bounds]) list.splice(at, 1);
    this.#dropMemtable();
  }

  /** Merges the blocks with the newest `count` runs of the shard at `at`. Returns the bytes of the resulting runs. */
  *#merge(at: number, blocks: readonly Block[], count: number): Generator<void, number, undefined> {
    const { shards, bounds } = this.#tree;
    const [shard, bound] = [shards[at] as Shard, bounds[at] as string];
    const [runs, kept] = [shard.runs.slice(0, count), shard.runs.slice(count)];
    const merged = yield* mergeRuns({ blocks, runs, bound, isWhole: kept.length === 0 }, this.#rows);
    const parts = merged.length === 0 ? [[]] : merged.map((run) => [run, ...kept]);
    shards.splice(at, 1, ...parts.map((own) => ({ runs: own, skipped: kept.length === 0 ? 0 : shard.skipped })));
    bounds.splice(at, 0, ...merged.slice(0, -1).map(({ content }) => content.bound));
    yield this.#cursor.release();
    return merged.reduce((bytes, { content }) => bytes + content.bytes, 0);
  }

  #dropMemtable(): void {
    this.#rows.remove(rowKinds.journal, this.#journalIds.splice(0));
    this.#tree.memtable = new Memtable(this.#tree.memtable.bytes);
    this.#cursor.release();
    this.#cursor.skipped = this.#cursor.deletions = 0;
  }
}
