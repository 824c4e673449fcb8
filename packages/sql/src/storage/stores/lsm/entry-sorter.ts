/**
 * An external merge sort for the entries (encoded keys with values) of a bulk load. They stay in their bytes, so the
 * garbage collector sees none of them. A full buffer is sorted and spilled to a temporary file as a *run*, which is
 * read back in small *chunks*. At the end all runs are merged.
 *
 * A sorter serves one *round* of a load, which ends with stored entries and a position from which a restart continues.
 * Rounds grow, so that merging them into the store adds little work. They begin short again after a restart, so that
 * each process advances. A round also ends when the disk is short of space, so a sort never fails for its file.
 *
 * The buffer and each chunk begin with the version byte of row-bytes.ts. Each item then has the size of its entry and
 * the caller's tag, in four little-endian bytes each, and the entry.
 */

import type { TemporaryFile } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { ByteWriter } from "../../formats/byte-writer.ts";
import { rowBytesVersion } from "../../formats/row-bytes-form.ts";
import { writeValue } from "../../formats/write-row.ts";
import { Entry, EntryBytes } from "./entry.ts";
import { sortEntries } from "./radix-sort.ts";

/** Returns undefined if the runs must stay in memory. */
export type OpenTemporaryFile = () => TemporaryFile | undefined;

/** A slice is what is sorted at once, and what one transaction stores of the sorted entries. Tests shorten them. */
export const bulkLoad = { sliceBytes: 8 * 1024 * 1024, roundSlicesMin: 64 };
/** A chunk ends with the item that exceeds this size. */
const chunkBytes = 16 * 1024;
/**
 * The merge keeps this many bytes of two chunks of each run in memory. The rest of a large entry is read when needed.
 */
const chunkHeadBytes = chunkBytes + chunkBytes / 8;
const headerBytes = 8;
/** A round is this many times as long as all earlier rounds of its process together. */
const roundGrowth = 3;
/** What a sort leaves free on the disk: room to store its entries and their changelog, and for the other tables. */
const reserve = { perSortedByte: 2, slices: 8 };
/** Many tables load in turns, and need no buffer between a spill and their next turn. */
const spareBuffers: WeakRef<ByteWriter>[] = [];

/** The chunk's bytes, or their place in the file. */
type Chunk = Buffer | readonly [position: number, length: number];

export class EntrySorter {
  readonly #openFile: OpenTemporaryFile;
  readonly #earlierSlices: number;
  readonly #key = new Entry();
  readonly #runs: Chunk[][] = [];
  #file: TemporaryFile | undefined;
  #buffer: ByteWriter | undefined;
  #count = 0;
  /** The end of the last whole item. */
  #end = 1;
  #totalBytes = 0;
  #slices = 0;
  #lacksDisk = false;

  constructor(openFile: OpenTemporaryFile, earlierSlices = 0) {
    this.#openFile = openFile;
    this.#earlierSlices = earlierSlices;
  }

  /** The bytes of all items so far. */
  get bytes(): number {
    return this.#totalBytes + this.bufferedBytes;
  }

  get bufferedBytes(): number {
    return this.#end - 1;
  }

  get isFull(): boolean {
    return this.#end >= bulkLoad.sliceBytes;
  }

  get isRoundOver(): boolean {
    return this.#lacksDisk || this.#slices >= Math.max(bulkLoad.roundSlicesMin, roundGrowth * this.#earlierSlices);
  }

  /** Counts the work of a transaction towards the end of the round. */
  countSlice(share = 1): void {
    this.#slices += share;
  }

  /** Closes this sorter, and returns the sorter of the next round. */
  nextRound(): EntrySorter {
    this.close();
    return new EntrySorter(this.#openFile, this.#earlierSlices + this.#slices);
  }

  /** The value of an `Entry` is copied. The merge returns the tag with the entry. */
  add(key: string, value: Row | Entry, tag: number): void {
    this.#buffer ??= takeBuffer();
    const out = this.#buffer;
    out.truncate(this.#end);
    out.reserve(headerBytes);
    const start = this.#end + headerBytes;
    out.end = start;
    this.#key.setKey(key).copyTo(out, this.#key.keyEnd);
    if (value instanceof Entry) value.copyTo(out, value.end, value.keyEnd);
    else writeValue(out, value, true);
    out.view.setInt32(start - headerBytes, out.end - start, true);
    out.view.setInt32(start - headerBytes / 2, tag, true);
    this.#end = out.end;
    this.#count++;
  }

  /** Empties the buffer. */
  *spill(): Generator<void, void, undefined> {
    this.#file ??= this.#openFile();
    yield* this.#writeRun();
    if (this.#file !== undefined) void this.#checkSpace(this.#file);
  }

  /** Nothing may be added afterwards. Equal keys come in the order in which they were added. */
  *finish(): Generator<void, SortedEntries, undefined> {
    yield* this.#writeRun();
    const cursors = this.#runs.splice(0).map((chunks, number) => new RunCursor(chunks, number, this.#file));
    return new SortedEntries(cursors, this.#totalBytes);
  }

  close(): void {
    this.#file?.close();
  }

  /** The stores are on the same disk, and a write that fails there restarts all tables of the task. */
  async #checkSpace(file: TemporaryFile): Promise<void> {
    const usableBytes = await file.usableBytes().catch(() => Number.POSITIVE_INFINITY);
    if (usableBytes < reserve.perSortedByte * file.size + reserve.slices * bulkLoad.sliceBytes) this.#lacksDisk = true;
  }

  /** Empties `out`. Its bytes stay in memory unless the file takes them. */
  #writeChunk(out: ByteWriter): Chunk {
    const file = this.#file;
    if (file === undefined || this.#lacksDisk) return out.take();
    const chunk = [file.size, out.length] as const;
    try {
      file.append([out.buffer.subarray(0, out.length)]);
    } catch {
      this.#lacksDisk = true;
      return out.take();
    }
    out.truncate(0);
    return chunk;
  }

  *#writeRun(): Generator<void, void, undefined> {
    const buffer = this.#buffer;
    if (buffer === undefined || this.#count === 0) return;
    const source = new EntryBytes(buffer.buffer);
    const starts = new Int32Array(this.#count);
    for (let index = 0, at = 1 + headerBytes; index < starts.length; index++) {
      starts[index] = at;
      at += headerBytes + source.view.getInt32(at - headerBytes, true);
    }
    yield* sortEntries(source, starts);
    const [chunks, out] = [[] as Chunk[], new ByteWriter()];
    for (let index = 0; index < starts.length; yield) {
      index = fillChunk(out, source, starts, index);
      chunks.push(this.#writeChunk(out));
    }
    this.#runs.push(chunks);
    this.#totalBytes += this.bufferedBytes;
    [this.#buffer, this.#count, this.#end] = [undefined, 0, 1];
    spareBuffers.push(new WeakRef(buffer));
  }
}

function takeBuffer(): ByteWriter {
  const buffer = spareBuffers.pop()?.deref() ?? new ByteWriter();
  buffer.truncate(0);
  buffer.byte(rowBytesVersion);
  return buffer;
}

/** Returns the index of the first entry that is left. */
function fillChunk(out: ByteWriter, source: EntryBytes, starts: Int32Array, first: number): number {
  const copied = new Entry();
  let index = first;
  for (out.byte(rowBytesVersion); index < starts.length && out.length < chunkBytes; index++) {
    const start = starts[index] as number;
    const end = start + source.view.getInt32(start - headerBytes, true);
    copied.pointTo(source, start, end).copyTo(out, end, start - headerBytes);
  }
  return index;
}

class RunCursor {
  readonly entry: Entry = new Entry();
  readonly number: number;
  readonly #chunks: readonly Chunk[];
  readonly #file: TemporaryFile | undefined;
  /** Chunks are read into these in turn. */
  readonly #buffers: Buffer[] = [];
  #nextChunk = 0;

  constructor(chunks: readonly Chunk[], number: number, file: TemporaryFile | undefined) {
    this.#chunks = chunks;
    this.number = number;
    this.#file = file;
  }

  /** Returns false at the end. */
  advance(): boolean {
    let { source, end } = this.entry;
    if (end >= source.bytes.length) {
      if (this.#nextChunk === this.#chunks.length) return false;
      [source, end] = [new EntryBytes(this.#read(this.#nextChunk++)), 1];
    }
    this.entry.pointTo(source, end + headerBytes, end + headerBytes + source.view.getInt32(end, true));
    if (this.entry.keyEnd > source.bytes.length) this.readValue();
    return true;
  }

  /** Reads the rest of a large entry. Before this call, only its key is valid. */
  readValue(): void {
    const { source, start, end } = this.entry;
    if (end <= source.bytes.length) return;
    const [position, length] = this.#chunks[this.#nextChunk - 1] as Exclude<Chunk, Buffer>;
    const bytes = Buffer.allocUnsafeSlow(length);
    this.#file?.read(bytes, position);
    this.entry.pointTo(new EntryBytes(bytes), start, end);
  }

  precedes(other: RunCursor): boolean {
    return (this.entry.compare(other.entry) || this.number - other.number) < 0;
  }

  #read(index: number): Buffer {
    const chunk = this.#chunks[index] as Chunk;
    if (Buffer.isBuffer(chunk)) return chunk;
    const [position, length] = chunk;
    this.#buffers[index % 2] ??= Buffer.allocUnsafeSlow(chunkHeadBytes);
    const bytes = (this.#buffers[index % 2] as Buffer).subarray(0, length);
    this.#file?.read(bytes, position);
    return bytes;
  }
}

/** The merged runs. */
export class SortedEntries {
  /** A binary heap. */
  readonly #cursors: RunCursor[];
  readonly #totalBytes: number;
  #passedBytes = 0;
  #sliceEnd = 0;

  constructor(cursors: readonly RunCursor[], totalBytes: number) {
    this.#cursors = cursors.filter((cursor) => cursor.advance()).sort((one, other) => (one.precedes(other) ? -1 : 1));
    this.#cursors[0]?.readValue();
    this.#totalBytes = totalBytes;
  }

  /** Undefined at the end. The object is reused, but its bytes stay valid until the second next `advance`. */
  get entry(): Entry | undefined {
    return this.#cursors[0]?.entry;
  }

  get tag(): number {
    const { source, start } = this.entry as Entry;
    return source.view.getInt32(start - headerBytes / 2, true);
  }

  /** From 0 to 1. */
  get passedShare(): number {
    return this.#passedBytes / Math.max(1, this.#totalBytes);
  }

  /** Whether the current entry belongs to the slice of this transaction. */
  get isInSlice(): boolean {
    return this.#cursors.length > 0 && this.#passedBytes < this.#sliceEnd;
  }

  beginSlice(): void {
    this.#sliceEnd = this.#passedBytes + bulkLoad.sliceBytes;
  }

  advance(): void {
    const heap = this.#cursors;
    let cursor = heap[0] as RunCursor;
    this.#passedBytes += headerBytes + cursor.entry.end - cursor.entry.start;
    if (!cursor.advance()) cursor = heap.pop() as RunCursor;
    if (heap.length === 0) return;
    let index = 0;
    for (let below = 1; below < heap.length; below = 2 * index + 1) {
      if (below + 1 < heap.length && (heap[below + 1] as RunCursor).precedes(heap[below] as RunCursor)) below++;
      if (cursor.precedes(heap[below] as RunCursor)) break;
      heap[index] = heap[below] as RunCursor;
      index = below;
    }
    heap[index] = cursor;
    (heap[0] as RunCursor).readValue();
  }
}
