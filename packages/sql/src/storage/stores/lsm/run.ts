/**
 * A *run* of the LSM tree: a list of blocks in the order of their keys, which never changes. A block has a few KiB of
 * sorted entries, and is read from the store when needed. The last key of each block is in memory, so a search reads
 * one block. Each run belongs to one *shard*, which is a range of the tree's keys.
 *
 * A run is also its own cursor. Bloom filters let a search skip a run that lacks the key.
 */

import assert from "node:assert";
import { decodeRowBytes } from "../../formats/read-row.ts";
import { encodeRowBytes } from "../../formats/write-row.ts";
import type { Block } from "./block.ts";
import { Entry } from "./entry.ts";
import { passesFilter } from "./key-filter.ts";
import { type Direction, type Layer, lowerBound } from "./layer.ts";
import { LostStateError, type LsmRows, rowKinds } from "./lsm-rows.ts";
import { PrefixFilters } from "./prefix-filters.ts";

export interface RunContent {
  /** The highest key that the run's shard takes. */
  bound: string;
  readonly lastKeys: string[];
  readonly blockIds: number[];
  bytes: number;
  entries: number;
  deletions: number;
  readonly filter: string;
}

type StoredRun = readonly [
  bound: string,
  lastKeys: string[],
  blockIds: number[],
  bytes: number,
  entries: number,
  deletions: number,
  filter: string,
];

/**
 * Only a run with very long keys needs several stored rows. The first byte of each row says whether another follows.
 */
const partBytesMax = 256 * 1024;

export class Run implements Layer {
  entry: Entry | undefined;
  readonly content: Readonly<RunContent>;
  readonly rowIds: readonly number[];
  readonly #rows: LsmRows;
  #prefixFilters: PrefixFilters | undefined;
  #reused: Entry | undefined;
  #block: Block | undefined;
  #blockIndex = 0;
  #index = 0;

  constructor(rows: LsmRows, content: RunContent, rowIds: readonly number[]) {
    const { lastKeys, blockIds, bound } = content;
    assert(blockIds.length > 0 && blockIds.length === lastKeys.length, "a run must have a block for each last key");
    assert((lastKeys.at(-1) as string) <= bound, "the keys of a run must be within its shard");
    this.content = content;
    this.rowIds = rowIds;
    this.#rows = rows;
  }

  static write(rows: LsmRows, content: RunContent): Run {
    const { bound, lastKeys, blockIds, bytes, entries, deletions, filter } = content;
    const all = encodeRowBytes([bound, lastKeys, blockIds, bytes, entries, deletions, filter] satisfies StoredRun);
    const ids: number[] = [];
    for (let [start, end] = [0, partBytesMax]; start < all.length; [start, end] = [end, end + partBytesMax])
      ids.push(rows.add(rowKinds.run, Buffer.concat([Buffer.of(Number(end < all.length)), all.subarray(start, end)])));
    return new Run(rows, content, ids);
  }

  /** The oldest comes first. */
  static *readAll(rows: LsmRows): Generator<Run, void, undefined> {
    const [parts, ids] = [[] as Buffer[], [] as number[]];
    for (const { id, value } of rows.readAll(rowKinds.run)) {
      parts.push(value.subarray(1));
      ids.push(id);
      if (value[0] === 1) continue;
      const [bound, lastKeys, blockIds, bytes, entries, deletions, filter] = decodeRowBytes(
        Buffer.concat(parts.splice(0)),
      ) as StoredRun;
      yield new Run(rows, { bound, lastKeys, blockIds, bytes, entries, deletions, filter }, ids.splice(0));
    }
    if (parts.length > 0) throw new LostStateError();
  }

  /** Like `seek`, but leaves `entry` undefined if the filter shows that the run has no key with this hash. */
  seekGroup(key: Entry, text: string, hash: number): void {
    if (passesFilter(this.content.filter, hash)) this.seek(key, text);
    else this.entry = undefined;
  }

  /** Moves to one end of a range whose keys all have this prefix. May leave `entry` undefined if the run has none. */
  seekWithin(prefix: Entry, key: Entry, text: string, direction: Direction): void {
    if (this.#prefixFilters?.passes(prefix) === false) {
      this.entry = undefined;
      return;
    }
    const before = this.#block;
    this.seek(key, text);
    if (direction < 0) this.step(-1);
    if (this.#block === before || (this.entry?.beginsWith(prefix) ?? true)) return;
    this.#prefixFilters ??= new PrefixFilters();
    this.#prefixFilters.countMiss(prefix.keyLength, this.content.blockIds, (id) => this.#rows.peekBlock(id));
  }

  seek(key: Entry, text: string): void {
    const blockIndex = lowerBound(this.content.lastKeys, text, Math.max(0, this.#blockIndex));
    const isLoaded = blockIndex === this.#blockIndex && this.#block !== undefined;
    const hint = isLoaded ? this.#index : blockIndex === this.#blockIndex + 1 ? 0 : undefined;
    const block = isLoaded ? this.#block : this.#load(blockIndex);
    this.#moveTo(block?.search(key, hint) ?? 0);
  }

  step(direction: Direction): void {
    if (this.#moveTo(this.#index + direction)) return;
    const block = this.#load(this.#blockIndex + direction);
    this.#moveTo(direction > 0 ? 0 : (block?.count ?? 0) - 1);
  }

  /** Frees the current block. */
  release(): void {
    this.entry = this.#reused = this.#block = undefined;
  }

  #load(blockIndex: number): Block | undefined {
    const { blockIds, lastKeys } = this.content;
    const exists = blockIndex >= 0 && blockIndex < blockIds.length;
    this.#blockIndex = blockIndex;
    this.#block = exists
      ? this.#rows.cachedBlock(blockIds[blockIndex] as number, lastKeys[blockIndex] as string)
      : undefined;
    return this.#block;
  }

  /** Returns false if the current block has no such entry. */
  #moveTo(index: number): boolean {
    const block = this.#block;
    const exists = block !== undefined && index >= 0 && index < block.count;
    this.#index = index;
    this.#reused ??= new Entry();
    this.entry = exists ? block.entryAt(index, this.#reused) : undefined;
    return exists;
  }
}
