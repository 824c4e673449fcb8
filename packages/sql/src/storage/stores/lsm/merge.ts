/**
 * Merges new blocks with the newest runs of a shard into one run. In the LSM tree, a *block* has a few KiB of sorted
 * entries, a *run* is a sorted list of blocks, and a *shard* is a range of keys with its own runs. Of entries with
 * equal keys the newest stays. A block that overlaps no other block is kept as it is, so ascending keys are written
 * once.
 */

import assert from "node:assert";
import { type Block, BlockBuilder, blockBytesMax } from "./block.ts";
import { Entry } from "./entry.ts";
import { buildFilter, filteredEntriesMax } from "./key-filter.ts";
import { type LsmRows, rowKinds } from "./lsm-rows.ts";
import { Run, type RunContent } from "./run.ts";

export interface Merge {
  readonly blocks: readonly Block[];
  /** The newest comes first. */
  readonly runs: readonly Run[];
  /** Whether these are all runs of the shard. Deletions are dropped then, and a large shard is split. */
  readonly isWhole: boolean;
  readonly bound: string;
}

/** The size of a shard after a split. */
const shardBytes = 1024 * 1024;
const entriesPerYield = 64;

class Cursor {
  block: Block;
  index = 0;
  readonly entry = new Entry();
  readonly #blocks: readonly (Block | number)[];
  readonly #rows: LsmRows;
  #blockIndex = 0;

  /** A number is the id of a stored block. */
  constructor(blocks: readonly (Block | number)[], rows: LsmRows) {
    this.#blocks = blocks;
    this.#rows = rows;
    this.block = this.#load();
    this.block.entryAt(0, this.entry);
  }

  get blockId(): number | undefined {
    const block = this.#blocks[this.#blockIndex];
    return typeof block === "number" ? block : undefined;
  }

  get isAtEnd(): boolean {
    return this.index === this.block.count;
  }

  advance(count: number): void {
    this.index += count;
    if (this.isAtEnd && ++this.#blockIndex < this.#blocks.length) [this.block, this.index] = [this.#load(), 0];
    if (!this.isAtEnd) this.block.entryAt(this.index, this.entry);
  }

  #load(): Block {
    return this.blockId === undefined ? (this.#blocks[this.#blockIndex] as Block) : this.#rows.readBlock(this.blockId);
  }
}

/** Returns one run for each resulting shard. The old runs can be read until it has returned. */
export function* mergeRuns({ blocks, runs, isWhole, bound }: Merge, rows: LsmRows): Generator<void, Run[], undefined> {
  const lists = [blocks, ...runs.map(({ content }) => content.blockIds)];
  const cursors = lists.filter(({ length }) => length > 0).map((list) => new Cursor(list, rows));
  const unused = new Set(runs.flatMap(({ content }) => content.blockIds));
  const results: RunContent[] = [];
  const added: Block[] = [];
  const add = (block: Block, id = rows.add(rowKinds.block, block.bytes)): void => {
    unused.delete(id);
    if (!isWhole) added.push(block);
    appendBlock(results, block, id, isWhole);
  };
  const builder = new BlockBuilder(add);
  for (let count = 1, least = leastOf(cursors); least !== undefined; count++, least = leastOf(cursors)) {
    const { block, index, entry } = least;
    if (index === 0 && !(isWhole && block.deletions > 0) && standsAlone(least, cursors)) {
      builder.finish();
      add(block, least.blockId);
      yield least.advance(block.count);
      continue;
    }
    if (!isWhole || !entry.isDeletion) builder.add(entry);
    least.advance(1);
    if (count % entriesPerYield === 0) yield;
  }
  builder.finish();
  const entries = results[0]?.entries ?? 0;
  const filter = isWhole || entries > filteredEntriesMax ? "" : buildFilter(added);
  const written = results.map((content, at) =>
    Run.write(rows, at === results.length - 1 ? { ...content, bound, filter } : content),
  );
  for (const { rowIds } of runs) rows.remove(rowKinds.run, rowIds);
  rows.removeBlocks(unused);
  return written;
}

/**
 * Returns the cursor with the least key. Of cursors with equal keys the first is newest, and the others skip theirs.
 */
function leastOf(cursors: readonly Cursor[]): Cursor | undefined {
  let least: Cursor | undefined;
  for (const cursor of cursors) {
    if (cursor.isAtEnd) continue;
    const sign = least === undefined ? -1 : cursor.entry.compare(least.entry);
    if (sign < 0) least = cursor;
    else if (sign === 0) cursor.advance(1);
  }
  return least;
}

/**
 * Whether the cursor's block can be kept whole, because no other cursor has a key in it. A small block is never kept.
 */
function standsAlone(own: Cursor, cursors: readonly Cursor[]): boolean {
  const { block } = own;
  return (
    block.bytes.length > blockBytesMax / 2 &&
    cursors.every((other) => other === own || other.isAtEnd || block.lastEntry.compare(other.entry) < 0)
  );
}

function appendBlock(results: RunContent[], block: Block, id: number, splits: boolean): void {
  let run = results.at(-1);
  assert(run === undefined || block.entryAt(0, new Entry()).key > run.bound, "the blocks of a run must ascend");
  if (run === undefined || (splits && run.bytes >= shardBytes)) {
    run = { bound: "", lastKeys: [], blockIds: [], bytes: 0, entries: 0, deletions: 0, filter: "" };
    results.push(run);
  }
  run.bound = block.lastEntry.key;
  run.lastKeys.push(run.bound);
  run.blockIds.push(id);
  run.bytes += block.bytes.length;
  run.entries += block.count;
  run.deletions += block.deletions;
}
