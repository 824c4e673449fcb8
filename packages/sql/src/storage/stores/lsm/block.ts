/**
 * A block of the LSM tree: sorted entries that never change, stored as one row of the task's store. An entry is a key
 * with its value, or a key alone for a deletion. The list of starts lets a search compare keys in their bytes, without
 * parsing the other entries.
 *
 *     version | entry … | the start of each entry | number of deletions | number of entries
 *
 * The version is one byte, as in row-bytes.ts. Each start and number has two little-endian bytes.
 */

import assert from "node:assert";
import { ByteWriter } from "../../formats/byte-writer.ts";
import { rowBytesVersion } from "../../formats/row-bytes-form.ts";
import { Entry, EntryBytes, type EntryStarts, searchEntries } from "./entry.ts";

/** With its headers, a full block takes two pages of LMDB. A larger entry has its own block. */
export const blockBytesMax = 8100;

/** The starts of a block's entries. They are read from the block's bytes, because a search needs few of them. */
class BlockStarts implements EntryStarts {
  readonly length: number;
  /** The end of the last entry. */
  readonly position: number;
  readonly #view: DataView;

  constructor(view: DataView) {
    this.length = view.getUint16(view.byteLength - 2, true);
    this.position = view.byteLength - 4 - 2 * this.length;
    this.#view = view;
  }

  at(index: number): number {
    return this.#view.getUint16(this.position + 2 * index, true);
  }
}

export class Block {
  readonly source: EntryBytes;
  readonly deletions: number;
  readonly #starts: BlockStarts;

  constructor(bytes: Buffer) {
    this.source = new EntryBytes(bytes);
    this.deletions = this.source.view.getUint16(bytes.length - 4, true);
    this.#starts = new BlockStarts(this.source.view);
  }

  get bytes(): Buffer {
    return this.source.bytes;
  }

  get count(): number {
    return this.#starts.length;
  }

  get lastEntry(): Entry {
    return this.entryAt(this.count - 1, new Entry());
  }

  entryAt(index: number, reused: Entry): Entry {
    const starts = this.#starts;
    const end = index + 1 < starts.length ? starts.at(index + 1) : starts.position;
    return reused.pointTo(this.source, starts.at(index), end);
  }

  /** Returns the index of the first entry from this key on. */
  search(key: Entry, hint: number | undefined): number {
    return searchEntries(this.source, this.#starts, key, hint);
  }
}

/** Takes entries in the order of their keys. */
export class BlockBuilder {
  readonly #out = new ByteWriter(4 * blockBytesMax);
  readonly #built: (block: Block) => void;
  #starts: number[] = [];
  #deletions = 0;

  constructor(built: (block: Block) => void) {
    this.#built = built;
  }

  add(entry: Entry): void {
    const out = this.#out;
    const size = entry.end - entry.start;
    const last = this.#starts.at(-1);
    assert(
      last === undefined || entry.follows(out.view, out.end - out.length + last),
      "the keys of a block must ascend",
    );
    if (out.length + size + 2 * (this.#starts.length + 3) > blockBytesMax) this.finish();
    if (this.#starts.length === 0) out.byte(rowBytesVersion);
    this.#starts.push(out.length);
    if (entry.isDeletion) this.#deletions++;
    entry.copyTo(out, entry.end);
  }

  /** Ends the current block. */
  finish(): void {
    const [out, numbers] = [this.#out, this.#starts];
    if (numbers.length === 0) return;
    numbers.push(this.#deletions, numbers.length);
    for (const number of numbers) {
      out.byte(number & 255);
      out.byte(number >>> 8);
    }
    [this.#starts, this.#deletions] = [[], 0];
    this.#built(new Block(out.take()));
  }
}

/** Returns the blocks with the keys up to `bound`, and the blocks with the keys above it. One block may be split. */
export function splitBlocks(blocks: readonly Block[], bound: string): [Block[], Block[]] {
  const at = blocks.findIndex(({ lastEntry }) => lastEntry.key > bound);
  const block = blocks[at];
  if (block === undefined) return [[...blocks], []];
  const count = block.search(new Entry().setKey(`${bound}\0`), undefined);
  if (count === 0) return [blocks.slice(0, at), blocks.slice(at)];
  const parts: Block[] = [];
  const builder = new BlockBuilder((part) => parts.push(part));
  for (let index = 0; index < block.count; index++) {
    builder.add(block.entryAt(index, new Entry()));
    if (index + 1 === count || index + 1 === block.count) builder.finish();
  }
  return [
    [...blocks.slice(0, at), parts[0] as Block],
    [parts[1] as Block, ...blocks.slice(at + 1)],
  ];
}
