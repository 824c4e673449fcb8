/**
 * An index file of a segment, with entries of fixed size in ascending order. Base class of the offset, time and
 * transaction indexes.
 *
 * The entries on disk are loaded when they are first searched, and can be dropped again (`unload`). New entries are
 * collected in a short tail, which is written when it is full and by `persistNow`. If the process is killed, lost
 * entries are rebuilt, because recovery rebuilds the indexes of all segments above the recovery point.
 *
 * Invariant: the `count` entries are the ones on disk followed by the tail.
 */
import assert from "node:assert";
import type { FileSystemError } from "@samsa/env";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { asFileSystemError, isDiskFull } from "../files/storage-error.ts";

/** The number of new entries that are collected before they are written. On a full disk there may be more. */
const tailEntriesMax = 128;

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
  /** The entries on disk, possibly followed by unused space. */
  #loaded: Buffer | undefined;
  #searchedLately = false;
  #tail: Buffer | undefined;
  #tailCount = 0;
  /**
   * Incremented whenever the entries on disk change, so that a concurrent read can detect that its result is outdated.
   */
  #generation = 0;
  /** The file may contain bytes after the last entry, from a failed write or from before `restart`. */
  #hasLeftovers = false;
  #isUnsynced = false;

  /** `count`: the number of entries on disk (0 for a new file). If undefined, the file's size is read when needed. */
  constructor(file: CachedFileHandle, entryBytes: number, count: number | undefined) {
    this.file = file;
    this.entryBytes = entryBytes;
    this.#diskCount = count;
  }

  /** Throws `FileSystemError` if the file's size must be read and cannot be. */
  get count(): number {
    return this.#countOnDisk() + this.#tailCount;
  }

  /** The file has changed since it was loaded or created. */
  get isUnsynced(): boolean {
    return this.#isUnsynced;
  }

  get isLoaded(): boolean {
    return this.#loaded !== undefined || this.#diskCount === 0;
  }

  get isTailFull(): boolean {
    return this.#tailCount >= tailEntriesMax;
  }

  get bytesInMemory(): number {
    return (this.#loaded?.length ?? 0) + (this.#tail?.length ?? 0);
  }

  #countOnDisk(): number {
    this.#diskCount ??= Math.floor(this.file.now().sizeNow() / this.entryBytes);
    return this.#diskCount;
  }

  /** Reads the entries on the thread pool. Calls back synchronously if there is nothing to read. */
  load(done: (error: FileSystemError | undefined) => void): void {
    let target: Buffer;
    try {
      if (this.isLoaded || this.#countOnDisk() === 0) {
        done(undefined);
        return;
      }
      target = Buffer.allocUnsafe(this.#countOnDisk() * this.entryBytes);
      const generation = this.#generation;
      this.file.pin().read(target, 0, (error, bytesRead) => {
        this.file.unpin();
        // If entries were written or removed meanwhile, the search reads them again.
        if (error === undefined && generation === this.#generation) this.#finishLoading(target, bytesRead);
        done(error);
      });
    } catch (error) {
      done(asFileSystemError(error));
    }
  }

  #finishLoading(target: Buffer, bytesRead: number): void {
    this.#diskCount = Math.floor(bytesRead / this.entryBytes);
    this.#loaded = target;
  }

  /** Throws `FileSystemError`. */
  loadNow(): void {
    if (this.isLoaded) return;
    const target = Buffer.allocUnsafe(this.#countOnDisk() * this.entryBytes);
    if (target.length === 0) return;
    this.#finishLoading(target, this.file.now().readNow(target, 0));
  }

  /** Drops the loaded entries, which can be read from disk again. */
  unload(): void {
    this.#loaded = undefined;
  }

  /** Calls `read` with the buffer that contains the entry, and its position there. */
  entryAt<T>(index: number, read: (buffer: Buffer, at: number) => T): T {
    const onDisk = this.#countOnDisk();
    assert(index >= 0 && index < onDisk + this.#tailCount, "index entry out of range");
    if (index >= onDisk) {
      assert(this.#tail !== undefined, "the index has no cached tail");
      return read(this.#tail, (index - onDisk) * this.entryBytes);
    }
    this.#searchedLately = true;
    this.loadNow();
    assert(this.#loaded !== undefined, "index is not loaded");
    return read(this.#loaded, index * this.entryBytes);
  }

  /** Like `entryAt` for the last entry, but does not load the others. Returns undefined if there is none. */
  lastEntry<T>(read: (buffer: Buffer, at: number) => T): T | undefined {
    const onDisk = this.#countOnDisk();
    if (this.#tailCount > 0 || this.#loaded !== undefined) {
      return this.count === 0 ? undefined : this.entryAt(this.count - 1, read);
    }
    if (onDisk === 0) return undefined;
    const entry = Buffer.allocUnsafe(this.entryBytes);
    const bytesRead = this.file.now().readNow(entry, (onDisk - 1) * this.entryBytes);
    assert(bytesRead === this.entryBytes, `${this.file.path} is shorter than expected`);
    return read(entry, 0);
  }

  /**
   * Binary search: returns the number of entries for which `isBefore` is true, which must be the first ones. Loads the
   * entries if necessary.
   */
  partitionPoint(isBefore: (buffer: Buffer, at: number) => boolean): number {
    this.loadNow();
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.entryAt(middle, isBefore)) low = middle + 1;
      else high = middle;
    }
    return low;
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
    this.#generation++;
    this.#diskCount = 0;
    this.#loaded = undefined;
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
    this.#generation++;
    this.#hasLeftovers = hadLeftovers;
    // Keep the entries in memory only if they are searched, not just because new ones are added.
    if (this.#searchedLately) this.#appendLoaded(bytes, onDisk * this.entryBytes);
    else this.#loaded = undefined;
    this.#searchedLately = false;
    this.#diskCount = onDisk + this.#tailCount;
    this.#tailCount = 0;
    this.#tail = undefined;
  }

  #appendLoaded(bytes: Buffer, at: number): void {
    if (this.#loaded === undefined) return;
    if (this.#loaded.length < at + bytes.length) {
      const grown = Buffer.allocUnsafe((at + bytes.length) * 2);
      this.#loaded.copy(grown, 0, 0, at);
      this.#loaded = grown;
    }
    bytes.copy(this.#loaded, at);
  }

  /**
   * Keeps the first `count` entries, and truncates any other bytes of the file (preallocated space). Throws
   * `FileSystemError`.
   */
  truncateNow(count: number): void {
    const onDisk = this.#countOnDisk();
    assert(count <= onDisk + this.#tailCount, "cannot truncate an index to more entries than it has");
    this.#generation++;
    this.#diskCount = Math.min(onDisk, count);
    this.#tailCount = Math.max(0, count - onDisk);
    if (this.#diskCount === 0) this.#loaded = undefined;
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
