/** Blocks in the order of their keys. The last key of each is in memory, so a search reads one of them. */

import { decodeRowBytes } from "../../formats/read-row.ts";
import { encodeRowBytes } from "../../formats/write-row.ts";
import type { Row } from "../../values/sql-value.ts";
import type { Block } from "./block.ts";
import { type Layer, lowerBound } from "./layer.ts";
import { type LsmRows, rowKinds } from "./lsm-rows.ts";

export interface RunContent {
  /** The highest key that the run's shard takes. */
  bound: string;
  readonly firstKey: string;
  readonly lastKeys: string[];
  readonly blockIds: number[];
  bytes: number;
  entries: number;
  deletions: number;
}

type StoredRun = readonly [
  bound: string,
  firstKey: string,
  lastKeys: string[],
  blockIds: number[],
  bytes: number,
  entries: number,
  deletions: number,
];

/** Only very long keys need several rows for one run. The first byte of each says whether another follows. */
const partBytesMax = 256 * 1024;

export class Run implements Layer {
  readonly content: Readonly<RunContent>;
  readonly rowIds: readonly number[];
  readonly #rows: LsmRows;
  #blockIndex = 0;
  #index = 0;

  private constructor(rows: LsmRows, content: RunContent, rowIds: readonly number[]) {
    this.content = content;
    this.rowIds = rowIds;
    this.#rows = rows;
  }

  static write(rows: LsmRows, content: RunContent): Run {
    const { bound, firstKey, lastKeys, blockIds, bytes, entries, deletions } = content;
    const all = encodeRowBytes([bound, firstKey, lastKeys, blockIds, bytes, entries, deletions] satisfies StoredRun);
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
      const [bound, firstKey, lastKeys, blockIds, bytes, entries, deletions] = decodeRowBytes(
        Buffer.concat(parts.splice(0)),
      ) as StoredRun;
      yield new Run(rows, { bound, firstKey, lastKeys, blockIds, bytes, entries, deletions }, ids.splice(0));
    }
  }

  get isDeletion(): boolean {
    return this.#block.isDeletion(this.#index);
  }

  get value(): Row | undefined {
    return this.#block.valueAt(this.#index);
  }

  has(key: string): boolean {
    return key >= this.content.firstKey && this.#seek(key)?.compare(this.#index, key) === 0;
  }

  firstKey(first: string, end: string): string | undefined {
    const block = end > this.content.firstKey ? this.#seek(first) : undefined;
    return block !== undefined && block.compare(this.#index, end) < 0 ? block.keyAt(this.#index) : undefined;
  }

  lastKey(first: string, end: string): string | undefined {
    if (end <= this.content.firstKey) return undefined;
    let block = this.#seek(end);
    if (block === undefined || this.#index === 0) {
      if ((this.content.lastKeys[--this.#blockIndex] as string) < first) return undefined;
      block = this.#block;
      this.#index = block.count;
    }
    return block.compare(--this.#index, first) >= 0 ? block.keyAt(this.#index) : undefined;
  }

  get #block(): Block {
    return this.#rows.block(this.content.blockIds[this.#blockIndex] as number);
  }

  /** Moves to the first entry from this key on. Returns undefined if there is none. */
  #seek(key: string): Block | undefined {
    const { lastKeys } = this.content;
    this.#blockIndex = lowerBound(lastKeys, key, this.#blockIndex);
    if (this.#blockIndex === lastKeys.length) return undefined;
    const block = this.#block;
    this.#index = block.indexOf(key);
    return block;
  }
}
