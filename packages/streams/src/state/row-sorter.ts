/**
 * An external merge sort for the rows of a restore. LMDB writes a whole page for each row that arrives in random order,
 * but each page only once if they are sorted.
 *
 * The sorted runs are in one temporary file, which no later process reads.
 */
import type { FileSystem } from "@samsa/env";
import { PriorityQueue } from "@samsa/protocol";
import type { ValueAndTimestamp } from "../stores/key-value-store.ts";
import type { RowSorter } from "../stores/task-state.ts";
import { InMemoryRowLog } from "./row-log.ts";
import { SorterFile } from "./temporary-file.ts";

/** Sorting a run blocks the event loop. */
const runBytesMax = 8 * 1024 * 1024;
/** The approximate memory of a row without its key and value. */
const entryBytes = 32;
/** A run has fewer rows, so a row's index and four bytes of its key fit into one number. */
const indexLimit = 2 ** 21;
/** A run is written and read in blocks of about this size. Each one starts with its length. */
const blockBytes = 16 * 1024;
const lengthBytes = 4;
/** A row has the lengths of its key and value, its key, and unless it is a deletion its timestamp and value. */
const rowHeaderBytes = 8;
const timeBytes = 8;
const deleted = -1;

type Row = ValueAndTimestamp<Buffer> | null;

export interface FileRowSorterOptions {
  readonly files: FileSystem;
  readonly path: string;
  /** The memory for rows that are in no run yet. */
  readonly bytesMax: () => number;
}

export class FileRowSorter implements RowSorter {
  readonly #options: FileRowSorterOptions;
  #log = new InMemoryRowLog();
  /** The positions of the rows in the log. */
  #positions: number[] = [];
  #bytes = 0;
  #bytesMax: number;
  readonly #file: SorterFile;
  /** The oldest first. */
  readonly #runs: { readonly start: number; readonly end: number }[] = [];

  constructor(options: FileRowSorterOptions) {
    this.#options = options;
    this.#file = new SorterFile(options.files, options.path);
    this.#bytesMax = Math.min(runBytesMax, options.bytesMax());
  }

  get runCount(): number {
    return this.#runs.length;
  }

  set(key: Buffer, row: Row): void {
    this.#positions.push(this.#log.append(key, row));
    this.#bytes += entryBytes + key.length + (row?.value.length ?? 0);
    if (this.#bytes >= this.#bytesMax) this.#writeRun();
  }

  *sorted(): Generator<readonly [Buffer, Row], void, undefined> {
    if (this.#bytes > 0) this.#writeRun();
    // Among equal keys the newest run comes first.
    const queue = new PriorityQueue<RunCursor>((one, other) =>
      one.id === other.id ? one.start > other.start : one.id < other.id,
    );
    const read = (position: number, length: number): Buffer => this.#read(position, length);
    for (const { start, end } of this.#runs) {
      const cursor = new RunCursor(read, start, end);
      if (cursor.advance()) queue.add(cursor);
    }
    let lastId: string | undefined;
    for (let cursor = queue.takeFirst(); cursor !== undefined; cursor = queue.takeFirst()) {
      if (cursor.id !== lastId) yield [cursor.key, cursor.row];
      lastId = cursor.id;
      if (cursor.advance()) queue.add(cursor);
    }
  }

  close(): void {
    this.#file.close();
  }

  #writeRun(): void {
    const start = this.#file.size;
    const blocks: Buffer[] = [];
    let block = Buffer.alloc(0);
    let end = 0;
    const endBlock = (): void => {
      if (end === 0) return;
      block.writeUInt32LE(end, 0);
      blocks.push(block.subarray(0, end));
    };
    const keys = this.#positions.map((position) => this.#log.keyAt(position));
    for (const index of sortedLatestIndexes(keys)) {
      const key = keys[index] as Buffer;
      const timeAndValue = this.#log.timeAndValueAt(this.#positions[index] as number);
      const rowBytes = rowHeaderBytes + key.length + (timeAndValue?.length ?? 0);
      if (end + rowBytes > block.length) {
        endBlock();
        block = Buffer.allocUnsafe(Math.max(blockBytes, lengthBytes + rowBytes));
        end = lengthBytes;
      }
      block.writeUInt32LE(key.length, end);
      block.writeInt32LE(timeAndValue?.length ?? deleted, end + 4);
      block.set(key, end + rowHeaderBytes);
      if (timeAndValue !== null) block.set(timeAndValue, end + rowHeaderBytes + key.length);
      end += rowBytes;
    }
    endBlock();
    this.#file.append(blocks);
    this.#runs.push({ start, end: this.#file.size });
    this.#log = new InMemoryRowLog();
    this.#positions = [];
    this.#bytes = 0;
    this.#bytesMax = Math.min(runBytesMax, this.#options.bytesMax());
  }

  #read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    this.#file.read(bytes, position);
    return bytes;
  }
}

/**
 * Returns the last index of each key, ordered by the keys. Numbers sort several times faster than strings, so the first
 * bytes behind the common prefix decide where they can.
 */
function sortedLatestIndexes(keys: readonly Buffer[]): number[] {
  const first = keys[0] as Buffer;
  let common = first.length;
  for (const key of keys) for (let at = 0; at < common; at++) if (key[at] !== first[at]) common = at;
  const order = new Float64Array(keys.length);
  for (const [index, key] of keys.entries()) {
    let head = 0;
    for (let at = common; at < common + 4; at++) head = 256 * head + (key[at] ?? 0);
    order[index] = head * indexLimit + index;
  }
  order.sort();
  const indexes: number[] = [];
  for (let from = 0, to = 1; from < order.length; from = to++) {
    const base = Math.floor((order[from] as number) / indexLimit) * indexLimit;
    while (to < order.length && (order[to] as number) < base + indexLimit) to++;
    if (to === from + 1) {
      indexes.push((order[from] as number) - base);
      continue;
    }
    const latest = new Map<string, number>();
    for (let at = from; at < to; at++) {
      const index = (order[at] as number) - base;
      latest.set((keys[index] as Buffer).toString("latin1"), index);
    }
    for (const id of [...latest.keys()].sort()) indexes.push(latest.get(id) as number);
  }
  return indexes;
}

/** Reads the rows of one run. */
class RunCursor {
  readonly start: number;
  /** The key as a latin1 string, which compares like its bytes. */
  id = "";
  key: Buffer = Buffer.alloc(0);
  row: Row = null;
  readonly #read: (position: number, length: number) => Buffer;
  readonly #end: number;
  #nextBlock: number;
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  constructor(read: (position: number, length: number) => Buffer, start: number, end: number) {
    this.#read = read;
    this.start = start;
    this.#end = end;
    this.#nextBlock = start;
  }

  /** Moves to the next row. Returns false at the end. */
  advance(): boolean {
    if (this.#at === this.#block.length) {
      if (this.#nextBlock === this.#end) return false;
      this.#block = this.#read(this.#nextBlock, this.#read(this.#nextBlock, lengthBytes).readUInt32LE(0));
      this.#nextBlock += this.#block.length;
      this.#at = lengthBytes;
    }
    const block = this.#block;
    const keyStart = this.#at + rowHeaderBytes;
    const keyEnd = keyStart + block.readUInt32LE(this.#at);
    const valueBytes = block.readInt32LE(this.#at + 4);
    this.#at = keyEnd + Math.max(0, valueBytes);
    this.id = block.toString("latin1", keyStart, keyEnd);
    this.key = block.subarray(keyStart, keyEnd);
    this.row =
      valueBytes === deleted
        ? null
        : { value: block.subarray(keyEnd + timeBytes, this.#at), timestamp: block.readDoubleLE(keyEnd) };
    return true;
  }
}
