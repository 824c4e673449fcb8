/**
 * An index file of a segment, with entries of fixed size in ascending order. Base class of the offset, time and
 * transaction indexes.
 *
 * The entries on disk are read in pages, which `IndexCache` limits. New entries are collected in a short tail, which is
 * written when it is full and by `persistNow`. If the process is killed, recovery rebuilds the lost entries.
 *
 * Invariant: the `count` entries are the ones on disk followed by the tail.
 */
import assert from "node:assert";
import { completed, type FileSystemError } from "@samsa/env";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { asFileSystemError, isDiskFull } from "../files/storage-error.ts";
import type { IndexCache, IndexPage } from "./index-cache.ts";

/** The number of new entries that are collected before they are written. On a full disk there may be more. */
const tailEntriesMax = 128;
const pageBytesMax = 4096;
/** A search in the thread pool reads further pages synchronously, so that it ends even if its pages are evicted. */
const pooledReadsMax = 32;
/** Entries of this byte follow all real ones. They fill a page that is missing in a file which somebody has truncated. */
const fillerByte = 0x7f;

/** Thrown instead of a synchronous read during `search`. It is no `Error`, because a stack trace costs time. */
class PageMiss {
  readonly number: number;

  constructor(number: number) {
    this.number = number;
  }
}

type SearchDone<T> = (...result: [error: FileSystemError, found: undefined] | [error: undefined, found: T]) => void;

interface TailWrite {
  readonly bytes: Buffer;
  /** The number of entries before it. */
  readonly onDisk: number;
  readonly hadLeftovers: boolean;
}

export class IndexFile {
  readonly file: CachedFileHandle;
  readonly entryBytes: number;
  isMismatchReported = false;
  /** Undefined until the file's size was read. */
  #diskCount: number | undefined;
  readonly #cache: IndexCache;
  /** Undefined until the index is searched. The last page may lack the newest entries. */
  #pages: Map<number, IndexPage> | undefined;
  #throwsOnMiss = false;
  #tail: Buffer | undefined;
  #tailCount = 0;
  /** Incremented whenever the pages are dropped, so that a concurrent read can detect that its result is outdated. */
  #generation = 0;
  /** The file may contain bytes after the last entry, from a failed write or from before `restart`. */
  #hasLeftovers = false;
  #isUnsynced = false;

  /** `count`: the number of entries on disk (0 for a new file). If undefined, the file's size is read when needed. */
  constructor(file: CachedFileHandle, cache: IndexCache, entryBytes: number, count: number | undefined) {
    this.#cache = cache;
    this.file = file;
    this.entryBytes = entryBytes;
    this.#diskCount = count;
  }

  /** Throws `FileSystemError` if the file's size must be read and cannot be. */
  get count(): number {
    return this.#countOnDisk() + this.#tailCount;
  }

  /** The file has changed since it was loaded, created or last synced by `sync`. */
  get isUnsynced(): boolean {
    return this.#isUnsynced;
  }

  /** Makes the written entries durable, unless they are. Rejects with `FileSystemError`. */
  async sync(): Promise<void> {
    if (!this.#isUnsynced) return;
    const file = this.file.pin();
    this.#isUnsynced = false;
    try {
      await completed((done) => file.sync(done));
    } catch (error) {
      this.#isUnsynced = true;
      throw error;
    } finally {
      this.file.unpin();
    }
  }

  get isTailFull(): boolean {
    return this.#tailCount >= tailEntriesMax;
  }

  get #entriesPerPage(): number {
    return Math.floor(pageBytesMax / this.entryBytes);
  }

  #countOnDisk(): number {
    this.#diskCount ??= Math.floor(this.file.now().sizeNow() / this.entryBytes);
    return this.#diskCount;
  }

  /**
   * Calls `lookup`, and reads the pages that it needs in the thread pool. It is called again after each page, so it must
   * be repeatable. Calls back synchronously if there is nothing to read.
   */
  search<T>(lookup: () => T, done: SearchDone<T>, readsLeft = pooledReadsMax): void {
    let found: T | PageMiss;
    try {
      found = this.#unlessMissing(lookup, readsLeft > 0);
      if (found instanceof PageMiss) {
        this.#readPage(found.number, (error) => {
          if (error === undefined) this.search(lookup, done, readsLeft - 1);
          else done(error, undefined);
        });
        return;
      }
    } catch (error) {
      done(asFileSystemError(error), undefined);
      return;
    }
    done(undefined, found);
  }

  /** Like `search`. Rejects with `FileSystemError`. */
  find<T>(lookup: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      this.search(lookup, (error, found) => (error === undefined ? resolve(found) : reject(error)));
    });
  }

  #unlessMissing<T>(lookup: () => T, throwsOnMiss: boolean): T | PageMiss {
    this.#throwsOnMiss = throwsOnMiss;
    try {
      return lookup();
    } catch (error) {
      if (error instanceof PageMiss) return error;
      throw error;
    } finally {
      this.#throwsOnMiss = false;
    }
  }

  #readPage(number: number, done: (error: FileSystemError | undefined) => void): void {
    const bytes = this.#allocatePage(number);
    const generation = this.#generation;
    this.file.pin().read(bytes, number * this.#entriesPerPage * this.entryBytes, (error, bytesRead) => {
      this.file.unpin();
      if (error === undefined && generation === this.#generation) this.#addPage(number, bytes, bytesRead);
      done(error);
    });
  }

  #readPageNow(number: number): Buffer {
    if (this.#throwsOnMiss) throw new PageMiss(number);
    const bytes = this.#allocatePage(number);
    const bytesRead = this.file.now().readNow(bytes, number * this.#entriesPerPage * this.entryBytes);
    this.#addPage(number, bytes, bytesRead);
    return bytes;
  }

  /** A slice of Node's shared buffer would keep all of that in memory. */
  #allocatePage(number: number): Buffer {
    const entries = Math.min(this.#entriesPerPage, this.#countOnDisk() - number * this.#entriesPerPage);
    return Buffer.allocUnsafeSlow(entries * this.entryBytes);
  }

  #addPage(number: number, bytes: Buffer, bytesRead: number): void {
    if (bytesRead === bytes.length) {
      this.#pages ??= new Map();
      this.#cache.add({ pages: this.#pages, number, bytes, isUsed: false });
      return;
    }
    const entries = Math.floor(bytesRead / this.entryBytes);
    bytes.fill(fillerByte, entries * this.entryBytes);
    this.#diskCount = Math.min(this.#countOnDisk(), number * this.#entriesPerPage + entries);
  }

  /** Drops the cached pages, which can be read from disk again. */
  unload(): void {
    this.#generation++;
    for (const page of this.#pages?.values() ?? []) this.#cache.remove(page);
    this.#pages = undefined;
  }

  /** Calls `read` with the buffer that contains the entry, and its position there. Throws `FileSystemError`. */
  entryAt<T>(index: number, read: (buffer: Buffer, at: number) => T): T {
    const onDisk = this.#countOnDisk();
    assert(index >= 0 && index < onDisk + this.#tailCount, "index entry out of range");
    if (index >= onDisk) {
      assert(this.#tail !== undefined, "the index has no cached tail");
      return read(this.#tail, (index - onDisk) * this.entryBytes);
    }
    const number = Math.floor(index / this.#entriesPerPage);
    const at = (index - number * this.#entriesPerPage) * this.entryBytes;
    const page = this.#pages?.get(number);
    if (page === undefined || at >= page.bytes.length) return read(this.#readPageNow(number), at);
    page.isUsed = true;
    return read(page.bytes, at);
  }

  /** Like `entryAt` for the last entry, but does not cache its page. Returns undefined if there is none. */
  lastEntry<T>(read: (buffer: Buffer, at: number) => T): T | undefined {
    const onDisk = this.#countOnDisk();
    if (this.#tailCount > 0) return this.entryAt(this.count - 1, read);
    if (onDisk === 0) return undefined;
    const entry = Buffer.allocUnsafe(this.entryBytes);
    const bytesRead = this.file.now().readNow(entry, (onDisk - 1) * this.entryBytes);
    assert(bytesRead === this.entryBytes, `${this.file.path} is shorter than expected`);
    return read(entry, 0);
  }

  /**
   * Binary search: returns the number of entries for which `isBefore` is true, which must be the first ones. Throws
   * `FileSystemError`.
   */
  partitionPoint(isBefore: (buffer: Buffer, at: number) => boolean): number {
    let low = 0;
    let high = this.count;
    // Most searches are for recent records, and then need only the last two pages.
    let middle = high > this.#entriesPerPage ? high - this.#entriesPerPage : high >>> 1;
    while (low < high) {
      if (this.entryAt(middle, isBefore)) low = middle + 1;
      else high = middle;
      // The page may have shown that the file is shorter.
      high = Math.min(high, this.count);
      middle = (low + high) >>> 1;
    }
    return high;
  }

  /**
   * Appends an entry, which `write` must fill in. Throws `FileSystemError` if the tail must be written and that fails,
   * except on a full disk. `persistsLater`: nothing is written, and the caller checks `isTailFull`.
   */
  append(write: (buffer: Buffer, at: number) => void, persistsLater = false): void {
    if (!persistsLater && this.#tailCount > 0 && this.#tailCount % tailEntriesMax === 0) this.#persistUnlessFull();
    const needed = (this.#tailCount + 1) * this.entryBytes;
    if (this.#tail === undefined || this.#tail.length < needed) {
      const grown = Buffer.allocUnsafe(Math.max(4, this.#tailCount * 2) * this.entryBytes);
      this.#tail?.copy(grown, 0, 0, this.#tailCount * this.entryBytes);
      this.#tail = grown;
    }
    write(this.#tail, this.#tailCount * this.entryBytes);
    this.#tailCount++;
  }

  #persistUnlessFull(): void {
    try {
      this.persistNow();
    } catch (error) {
      if (!isDiskFull(asFileSystemError(error))) throw error;
    }
  }

  /** Removes all entries. The file is changed only when new ones are written, and not at all if they are the same. */
  restart(): void {
    this.unload();
    this.#diskCount = 0;
    this.#tail = undefined;
    this.#tailCount = 0;
    this.#hasLeftovers = true;
  }

  /** Writes the tail. Throws `FileSystemError`. */
  persistNow(): void {
    const write = this.#beginTailWrite();
    if (write !== undefined) {
      this.file.now().writeNow([write.bytes], write.onDisk * this.entryBytes);
      this.#endTailWrite(write);
    }
    if (this.#hasLeftovers) this.truncateNow(this.count);
  }

  /** Like `persistNow`, in the thread pool. Meanwhile the index may be searched, but not changed. */
  async persist(): Promise<void> {
    const write = this.#beginTailWrite();
    if (write !== undefined) {
      await this.file.write([write.bytes], write.onDisk * this.entryBytes);
      this.#endTailWrite(write);
    }
    if (this.#hasLeftovers) this.truncateNow(this.count);
  }

  #beginTailWrite(): TailWrite | undefined {
    if (this.#tailCount === 0 || this.#tail === undefined) return undefined;
    const bytes = this.#tail.subarray(0, this.#tailCount * this.entryBytes);
    const write = { bytes, onDisk: this.#countOnDisk(), hadLeftovers: this.#hasLeftovers };
    this.#hasLeftovers = true;
    this.#isUnsynced = true;
    return write;
  }

  #endTailWrite({ bytes, onDisk, hadLeftovers }: TailWrite): void {
    assert(bytes.length === this.#tailCount * this.entryBytes, "an index must not change while it is written");
    this.#hasLeftovers = hadLeftovers;
    // A sync may have begun during the write.
    this.#isUnsynced = true;
    this.#diskCount = onDisk + this.#tailCount;
    this.#tailCount = 0;
    this.#tail = undefined;
  }

  /**
   * Keeps the first `count` entries, and truncates any other bytes of the file (preallocated space). Throws
   * `FileSystemError`.
   */
  truncateNow(count: number): void {
    const onDisk = this.#countOnDisk();
    assert(count <= onDisk + this.#tailCount, "cannot truncate an index to more entries than it has");
    this.unload();
    this.#diskCount = Math.min(onDisk, count);
    this.#tailCount = Math.max(0, count - onDisk);
    const file = this.file.now();
    const sizeInBytes = this.#diskCount * this.entryBytes;
    // After a crash most index files are empty and need no change.
    if (file.sizeNow() !== sizeInBytes) {
      this.#isUnsynced = true;
      file.truncateNow(sizeInBytes);
    }
    this.#hasLeftovers = false;
  }
}
