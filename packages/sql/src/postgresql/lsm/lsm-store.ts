/**
 * The state of a consistent view's operator, as a log-structured merge tree. A change is appended, so its cost depends
 * neither on its key nor on the size of the state. A page that changes in place costs a write to disk for each UUID.
 *
 *     memtable      the newest changes; a commit appends them to the journal
 *        ▼ flush
 *     shard │ shard │ …      ranges of keys with a few megabytes, so no merge takes long
 *      run  │  run           the newest entry of a key counts
 *      run  │
 */

import { decodeRowBytes } from "../../formats/read-row.ts";
import { encodeRowBytes } from "../../formats/write-row.ts";
import type { Row } from "../../values/sql-value.ts";
import { estimateBytes } from "../../values/value-bytes.ts";
import type { KeyRange } from "../state/key-ranges.ts";
import type { OperatorStore, PageStorage, StoreEntry } from "../state/operator-store.ts";
import { afterAllKeys, compareKeys } from "../state/sort-keys.ts";
import { type Layer, lastBound, lowerBound } from "./layer.ts";
import { LsmRows, rowKinds } from "./lsm-rows.ts";
import { Memtable } from "./memtable.ts";
import { mergeRuns } from "./merge.ts";
import { countRunsToMerge, type Shard } from "./merge-policy.ts";
import { Run } from "./run.ts";

type JournalRow = readonly [size: number, items: Uint8Array];
type Steps = Generator<void, void, undefined>;

/** What an idle store keeps in memory. It grows with the shards, because a flush writes a run for each. */
const journal = { bytesPerShard: 32 * 1024, bytesMax: 256 * 1024, rowsMax: 1000, deletionsMax: 1000 };
/** Between two saves. */
const memtableBytesMax = 16 * 1024 * 1024;
/** Scans have then spent more time on deletions than a flush takes. */
const skippedMax = 50_000;
/** With random keys all shards are due at once. So the merges of a flush write only this much, to keep its transaction short. */
const mergedBytes = { min: 1024 * 1024, perFlushedByte: 6 };
const takenBytesMax = 1024 * 1024;

export class LsmStore implements OperatorStore {
  timestamp = 0;
  readonly prefersSortedKeys = true;
  readonly #rows: LsmRows;
  readonly #shards: Shard[];
  /** The highest key that each shard takes. */
  readonly #bounds: string[];
  readonly #journalIds: number[] = [];
  #memtable = new Memtable();
  #shardIndex = 0;
  #size = 0;
  #skipped = 0;
  /** Those in the memtable. A flush releases their entries. */
  #deletions = 0;
  #isChanged = false;
  /** The key that was read last, because most writes follow a read of their key. */
  #key: string | undefined;
  /** The layer with its value; undefined if it has none. */
  #layer: Layer | undefined;

  constructor(storage: PageStorage) {
    this.#rows = new LsmRows(storage);
    const runs = Map.groupBy(Run.readAll(this.#rows), ({ content }) => content.bound);
    this.#bounds = [...new Set([...runs.keys(), lastBound])].sort(compareKeys);
    this.#shards = this.#bounds.map((bound) => ({ runs: runs.get(bound)?.reverse() ?? [], skipped: 0 }));
    for (const { id, value } of this.#rows.readAll(rowKinds.journal)) {
      const [size, items] = decodeRowBytes(value) as JournalRow;
      this.#size = size;
      this.#memtable.replay(items);
      this.#journalIds.push(id);
    }
  }

  get size(): number {
    return this.#size;
  }

  get(key: string): Row | undefined {
    return this.#find(key)?.value;
  }

  put(key: string, value: Row | undefined): void {
    const exists = this.#find(key) !== undefined;
    this.#size += Number(value !== undefined) - Number(exists);
    if (exists || value !== undefined) this.write(key, value);
  }

  write(key: string, value: Row | undefined): void {
    const memtable = this.#memtable;
    const leavesNothing = value === undefined && memtable.has(key) && (this.#findInRuns(key)?.isDeletion ?? true);
    memtable.write(key, value);
    if (leavesNothing) memtable.forget(key);
    else if (value === undefined) this.#deletions++;
    this.#key = undefined;
    this.#isChanged = true;
    if (memtable.bytes > memtableBytesMax || this.#skipped > skippedMax) this.save();
  }

  *scan(first: string, last: string = first): Generator<StoreEntry, void, undefined> {
    const end = last + afterAllKeys;
    for (let key = this.#first(first, end); key !== undefined; key = this.#first(`${key}\0`, end)) yield this.#entry;
  }

  lastBefore(prefix: string, end: string): StoreEntry | undefined {
    return this.#last(prefix, end) === undefined ? undefined : this.#entry;
  }

  /** Returns the entries at one end of a range, the outermost first. It stops early if they are large. */
  take(
    [first, end]: KeyRange,
    isBackward: boolean,
    countMax: number,
  ): { readonly entries: StoreEntry[]; readonly isAll: boolean } {
    const entries: StoreEntry[] = [];
    let key = isBackward ? this.#last(first, end) : this.#first(first, end);
    for (let bytes = 0; key !== undefined; key = isBackward ? this.#last(first, key) : this.#first(`${key}\0`, end)) {
      const entry = this.#entry;
      bytes += estimateBytes(entry);
      if (entries.push(entry) >= countMax || bytes > takenBytesMax) break;
    }
    return { entries, isAll: key === undefined };
  }

  *clear(first: string, last: string = first): Steps {
    const end = last + afterAllKeys;
    for (let key = this.#first(first, end); key !== undefined; key = this.#first(`${key}\0`, end)) {
      this.put(key, undefined);
      if (this.#size % 64 === 0) yield;
    }
  }

  save(): void {
    for (const _ of this.saveInSteps());
  }

  *saveInSteps(): Steps {
    const [rows, ids] = [this.#rows, this.#journalIds];
    if (this.#isChanged) {
      const bytesMax = Math.min(journal.bytesMax, journal.bytesPerShard * this.#shards.length);
      rows.timestamp = this.timestamp;
      const isFull = this.#memtable.bytes > bytesMax || ids.length >= journal.rowsMax;
      if (isFull || this.#deletions > journal.deletionsMax || this.#skipped > skippedMax) yield* this.#flush();
      ids.push(
        rows.add(
          rowKinds.journal,
          encodeRowBytes([this.#size, this.#memtable.takeLog()] satisfies JournalRow),
          ids.length,
        ),
      );
    }
    this.#isChanged = false;
    rows.dropCache();
  }

  *#flush(): Steps {
    let budget = Math.max(mergedBytes.min, mergedBytes.perFlushedByte * this.#memtable.bytes);
    const all = this.#shards.map((shard, at) => ({
      shard,
      first: at === 0 ? "" : `${this.#bounds[at - 1]}\0`,
      bound: this.#bounds[at] as string,
    }));
    for (const { shard, first, bound } of all.sort((one, other) => other.shard.runs.length - one.shard.runs.length)) {
      const blocks = this.#memtable.toBlocks(first, bound);
      const runs = shard.runs.slice(0, budget > 0 ? countRunsToMerge(shard, blocks) : 0);
      if (blocks.length === 0 && runs.length < 2) continue;
      const kept = shard.runs.slice(runs.length);
      const merged = yield* mergeRuns({ blocks, runs, bound, isWhole: kept.length === 0 }, this.#rows);
      for (const { content } of merged) budget -= content.bytes;
      const at = lowerBound(this.#bounds, bound, 0);
      const parts = merged.length === 0 ? [[]] : merged.map((run) => [run, ...kept]);
      this.#shards.splice(
        at,
        1,
        ...parts.map((own) => ({ runs: own, skipped: kept.length === 0 ? 0 : shard.skipped })),
      );
      this.#bounds.splice(at, 0, ...merged.slice(0, -1).map(({ content }) => content.bound));
      this.#key = undefined;
      yield;
    }
    for (let at = this.#shards.length - 2; at >= 0; at--)
      if (this.#shards[at]?.runs.length === 0) for (const list of [this.#shards, this.#bounds]) list.splice(at, 1);
    this.#rows.remove(rowKinds.journal, this.#journalIds.splice(0));
    [this.#memtable, this.#key, this.#layer] = [new Memtable(), undefined, undefined];
    [this.#skipped, this.#deletions] = [0, 0];
  }

  get #entry(): StoreEntry {
    return [this.#key as string, this.#layer?.value as Row];
  }

  #shardOf(key: string): Shard {
    this.#shardIndex = lowerBound(this.#bounds, key, this.#shardIndex);
    return this.#shards[this.#shardIndex] as Shard;
  }

  #find(key: string): Layer | undefined {
    if (key !== this.#key) this.#found(key, this.#memtable.has(key) ? this.#memtable : this.#findInRuns(key));
    return this.#layer;
  }

  #findInRuns(key: string): Layer | undefined {
    for (const run of this.#shardOf(key).runs) if (run.has(key)) return run;
    return undefined;
  }

  #found(key: string | undefined, layer: Layer | undefined): void {
    this.#key = key;
    this.#layer = key === undefined || layer?.isDeletion ? undefined : layer;
  }

  /** Moves to the first entry of the range that has a value. */
  #first(first: string, end: string): string | undefined {
    for (let from = first; from < end; ) {
      const shard = this.#shardOf(from);
      const bound = this.#bounds[this.#shardIndex] as string;
      let layer: Layer = this.#memtable;
      let key = layer.firstKey(from, end);
      if (key !== undefined && key > bound) key = undefined;
      for (const run of shard.runs) {
        const own = run.firstKey(from, key ?? end);
        if (own === undefined) continue;
        key = own;
        layer = run;
      }
      if (this.#stopsAt(key, layer, shard)) return key;
      if (key === undefined && bound >= end) break;
      from = `${key ?? bound}\0`;
    }
    return undefined;
  }

  #last(first: string, end: string): string | undefined {
    let before = end;
    for (let at = lowerBound(this.#bounds, end, this.#shardIndex); at >= 0 && (this.#bounds[at] as string) >= first; ) {
      const shard = this.#shards[at] as Shard;
      let layer: Layer = this.#memtable;
      let key = layer.lastKey(first, before);
      if (key !== undefined && at > 0 && key <= (this.#bounds[at - 1] as string)) key = undefined;
      for (const run of shard.runs) {
        const own = run.lastKey(key ?? first, before);
        if (own === undefined || own === key) continue;
        key = own;
        layer = run;
      }
      this.#shardIndex = at;
      if (this.#stopsAt(key, layer, shard)) return key;
      if (key === undefined) at--;
      else before = key;
    }
    return undefined;
  }

  #stopsAt(key: string | undefined, layer: Layer, shard: Shard): boolean {
    this.#found(key, layer);
    if (key !== undefined && this.#layer === undefined) {
      shard.skipped++;
      this.#skipped++;
    }
    return this.#layer !== undefined;
  }
}
