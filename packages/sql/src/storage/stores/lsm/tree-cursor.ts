/**
 * Reads and writes an LSM tree as one sorted list. The tree has *layers*: the memtable with the newest changes in
 * memory, and below it sorted *runs* of blocks on disk. Runs are divided into *shards* by ranges of keys. Of entries
 * with equal keys the newest layer's counts, and if that entry is a deletion, the key is skipped.
 *
 * Each layer is a cursor, and a store has one `TreeCursor` that moves them all. So any other call ends an open range,
 * which `moves` shows. Only the runs of the current shard hold a block in memory.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { KeyRange } from "../key-ranges.ts";
import type { StoreEntry } from "../operator-store.ts";
import { Entry, type ValueVisitor } from "./entry.ts";
import { areInOneGroup, filterHashOf } from "./key-filter.ts";
import { type Direction, type Layer, lowerBound } from "./layer.ts";
import { LayerQueue } from "./layer-queue.ts";
import type { LsmRows } from "./lsm-rows.ts";
import type { Memtable } from "./memtable.ts";
import type { Shard } from "./merge-policy.ts";
import type { Run } from "./run.ts";

export interface Tree {
  memtable: Memtable;
  readonly shards: Shard[];
  /** The highest key that each shard takes. */
  readonly bounds: string[];
}

export interface TakenEntries<Item = StoreEntry> {
  readonly entries: Item[];
  /** The key of the last entry, unless the range has ended. */
  readonly lastKey: string | undefined;
}

const takenBytesMax = 256 * 1024;

const storeEntryOf = ({ key, value }: Entry): StoreEntry => [key, value];

export class TreeCursor {
  /** Counts the seeks and writes. An open range can continue with `next` while this number stays the same. */
  moves = 0;
  /** `skipped` counts the deletions that scans have passed, and `deletions` the written ones that may hide an entry. */
  skipped = 0;
  deletions = 0;
  readonly #tree: Tree;
  readonly #rows: LsmRows;
  readonly #queue = new LayerQueue();
  #shardIndex = 0;
  #runs: readonly Run[] = [];
  /** What was sought last, and where its range ends. */
  readonly #key = new Entry();
  readonly #limit = new Entry();
  #text = "";
  #limitText = "";
  #direction: Direction = 1;
  /** The layer of the range's current entry. */
  #layer: Layer | undefined;
  /** `moves` at the last `find`, and its result. They are kept because most writes follow a read of their key. */
  #foundAt = -1;
  #found: Entry | undefined;

  constructor(tree: Tree, rows: LsmRows) {
    this.#tree = tree;
    this.#rows = rows;
  }

  /** Returns undefined for a deleted key too. */
  find(text: string): Entry | undefined {
    if (this.#isAt(text)) return this.#found;
    const newest = this.#seekMemtable(text).entry;
    const entry = newest?.compare(this.#key) === 0 ? newest : this.#findInRuns();
    this.#foundAt = this.moves;
    this.#found = entry?.isDeletion ? undefined : entry;
    return this.#found;
  }

  write(text: string, value: Row | undefined): void {
    const memtable = this.#isAt(text) ? this.#tree.memtable : this.#seekMemtable(text);
    const isRecent = value === undefined && memtable.entry?.compare(this.#key) === 0;
    memtable.write(this.#key, value);
    if (isRecent && (this.#findInRuns()?.isDeletion ?? true)) memtable.forget();
    else if (value === undefined) this.deletions++;
    this.moves++;
  }

  /** Returns the entry at one end of a range. Deletions are skipped. */
  open(first: string, end: string, direction: Direction): Entry | undefined {
    const memtable = this.#seekMemtable(direction > 0 ? first : end);
    if (direction < 0) memtable.step(-1);
    this.#direction = direction;
    this.#limitText = direction > 0 ? end : first;
    this.#limit.setKey(this.#limitText);
    this.#seekShard(lowerBound(this.#tree.bounds, this.#text, this.#shardIndex));
    return this.#settle();
  }

  next(): Entry | undefined {
    this.#pass();
    return this.#settle();
  }

  /**
   * Returns the entries at one end of a range, the outermost first, or what `itemOf` makes of them. It stops early if
   * they are large. Its blocks go to the cache of the process.
   */
  take<Item = StoreEntry>(
    [first, end]: KeyRange,
    isBackward: boolean,
    countMax: number,
    itemOf = storeEntryOf as (entry: Entry) => Item,
  ): TakenEntries<Item> {
    const entries: Item[] = [];
    this.#rows.sharesBlocks = true;
    try {
      const direction = isBackward ? -1 : 1;
      const queue = this.#queue;
      let bytes = 0;
      // The queue sorts the layers by their keys. Entries come from its first layer until they reach `rival`, the nearest
      // key of another layer. When a layer ends, `#settle` enters the next shard if needed, and the queue is filled again.
      for (let entry = this.open(first, end, direction); entry !== undefined; entry = this.#settle()) {
        queue.fill(this.#tree.memtable, this.#runs, direction);
        for (
          let rival = this.#passHidden();
          rival !== undefined;
          rival = queue.reorder(0) ? this.#passHidden() : undefined
        ) {
          const layer = queue.first;
          entry = layer.entry as Entry;
          if (rival === this.#limit && this.#isBeyondLimit(entry)) return { entries, lastKey: undefined };
          // Most entries follow one of the same layer, and need only one comparison.
          do {
            bytes += entry.isDeletion ? 0 : entry.end - entry.start;
            if (entry.isDeletion) this.#countSkipped();
            else if (entries.push(itemOf(entry)) >= countMax || bytes > takenBytesMax)
              return { entries, lastKey: entry.key };
            layer.step(direction);
            entry = layer.entry;
          } while (entry !== undefined && direction * entry.compare(rival) < 0);
        }
      }
      return { entries, lastKey: undefined };
    } finally {
      this.#rows.sharesBlocks = false;
    }
  }

  /** Like `take`, without a list and without the cache of the process. Returns the key at which the rest begins, if there is one. */
  visit([first, end]: KeyRange, { countMax, decode, visit }: ValueVisitor): string | undefined {
    let entry = this.open(first, end, 1);
    for (let count = 0, bytes = 0; entry !== undefined; entry = this.next()) {
      if (count++ >= countMax || bytes > takenBytesMax) return entry.key;
      bytes += entry.end - entry.start;
      visit(entry.decode(decode));
    }
    return undefined;
  }

  /** Like `next` in an ascending range, after deleting its current entry. */
  deleteAndNext(): Entry | undefined {
    const { memtable } = this.#tree;
    const entry = this.#layer?.entry as Entry;
    memtable.write(entry, undefined);
    // The memtable needs to keep the deletion only if that hides an entry of a run.
    if (this.#runs.some((run) => run.entry?.compare(entry) === 0)) {
      this.deletions++;
      this.#layer = memtable;
      this.#pass();
    } else memtable.forget();
    return this.#settle();
  }

  /** Frees all blocks. It must be called after anything else has changed the tree, or has moved a layer. */
  release(): void {
    for (const run of this.#runs) run.release();
    this.#rows.dropCache();
    this.#runs = [];
    this.#queue.clear();
    this.#layer = this.#found = undefined;
    this.moves++;
  }

  #isAt(text: string): boolean {
    return this.#foundAt === this.moves && text === this.#text;
  }

  #seekMemtable(text: string): Memtable {
    const { memtable } = this.#tree;
    this.moves++;
    this.#text = text;
    memtable.seek(this.#key.setKey(text));
    return memtable;
  }

  #enterShard(index: number): readonly Run[] {
    const { runs } = this.#tree.shards[index] as Shard;
    const { isCacheFull } = this.#rows;
    if (runs !== this.#runs || isCacheFull) for (const run of this.#runs) run.release();
    if (isCacheFull) this.#rows.dropCache();
    this.#shardIndex = index;
    this.#runs = runs;
    return runs;
  }

  #findInRuns(): Entry | undefined {
    const runs = this.#enterShard(lowerBound(this.#tree.bounds, this.#text, this.#shardIndex));
    // The oldest run has no filter.
    const hash = runs.length > 1 ? filterHashOf(this.#key) : 0;
    for (const run of runs) {
      run.seekGroup(this.#key, this.#text, hash);
      if (run.entry?.compare(this.#key) === 0) return run.entry;
    }
    return undefined;
  }

  /**
   * A run is only read if its Bloom filters allow a key of the range. One filter serves a range within a *group*, which
   * is a key's first part, such as the key of a join. Other filters serve a range whose keys share any prefix.
   */
  #seekShard(index: number): void {
    const runs = this.#enterShard(index);
    const [key, direction] = [this.#key, this.#direction];
    const [first, end] = direction > 0 ? [key, this.#limit] : [this.#limit, key];
    const hash = runs.length > 1 && direction > 0 && areInOneGroup(first, end) ? filterHashOf(key) : undefined;
    const isPrefix = runs.length > 1 && end.beginsWith(first);
    for (const run of runs)
      if (hash !== undefined) run.seekGroup(key, this.#text, hash);
      else if (isPrefix) run.seekWithin(first, key, this.#text, direction);
      else {
        run.seek(key, this.#text);
        if (direction < 0) run.step(-1);
      }
  }

  /** Moves beyond the current entry, and beyond the older entries with the same key. */
  #pass(): void {
    const layer = this.#layer as Layer;
    for (const run of this.#runs)
      if (run !== layer && run.entry?.compare(layer.entry as Entry) === 0) run.step(this.#direction);
    layer.step(this.#direction);
  }

  /**
   * Moves the other layers beyond the key of the queue's first layer. Returns their nearest key, or the limit if that
   * is nearer. Returns undefined if a layer has ended.
   */
  #passHidden(): Entry | undefined {
    const queue = this.#queue;
    for (let second = queue.second; second !== undefined; second = queue.second) {
      const rival = second.entry as Entry;
      if (this.#isBeyondLimit(rival)) break;
      if (rival.compare(queue.first.entry as Entry) !== 0) return rival;
      second.step(this.#direction);
      if (!queue.reorder(1)) return undefined;
    }
    return this.#limit;
  }

  #isBeyondLimit(entry: Entry): boolean {
    return this.#direction > 0 ? entry.compare(this.#limit) >= 0 : entry.compare(this.#limit) < 0;
  }

  #countSkipped(): void {
    (this.#tree.shards[this.#shardIndex] as Shard).skipped++;
    this.skipped++;
  }

  #settle(): Entry | undefined {
    const { memtable } = this.#tree;
    const direction = this.#direction;
    for (; ; this.#pass()) {
      const run = this.#nearestRun();
      const isRecent = run?.entry === undefined || direction * (memtable.entry?.compare(run.entry) ?? direction) <= 0;
      const { entry } = isRecent ? memtable : run;
      this.#layer = isRecent ? memtable : run;
      if (entry === undefined || this.#isBeyondLimit(entry)) return undefined;
      if (!entry.isDeletion) return entry;
      this.#countSkipped();
    }
  }

  /** Returns the run with the next key, the newest if several have it. At a shard's end it enters the next shard. */
  #nearestRun(): Run | undefined {
    const direction = this.#direction;
    for (; ; this.#seekShard(this.#shardIndex + direction)) {
      let nearest: Run | undefined;
      for (const run of this.#runs)
        if (
          run.entry !== undefined &&
          (nearest?.entry === undefined || direction * run.entry.compare(nearest.entry) < 0)
        )
          nearest = run;
      if (nearest !== undefined || !this.#reachesNextShard()) return nearest;
    }
  }

  #reachesNextShard(): boolean {
    const { bounds } = this.#tree;
    const index = this.#shardIndex;
    return this.#direction > 0
      ? index + 1 < bounds.length && (bounds[index] as string) < this.#limitText
      : index > 0 && (bounds[index - 1] as string) >= this.#limitText;
  }
}
