/**
 * An open file of the real file system.
 *
 * The thread pool may reorder operations. So each one waits here for earlier ones that overlap and do not commute with
 * it; a sync waits for all earlier writes. A synchronous operation cannot wait: if it overlaps a pending write, that is
 * a bug in the caller, and an assertion fails.
 */
import assert from "node:assert";
import fs from "node:fs";
import { completed, type File, type FileRange, type FileSystemError } from "../file-system.ts";
import type { CallKind, ThreadShare } from "../thread-shares.ts";
import { RealFileRange } from "./file-range.ts";
import { fileSystemError } from "./file-system-error.ts";
import { SentBytesFileAttribute } from "./sent-bytes-attribute.ts";
import { loadZeroCopySystemCalls } from "./system-calls.ts";
import { setImmediate } from "./timers.ts";

/** An operation in progress. What `start` begins must call `finished`. */
interface Call {
  readonly kind: CallKind;
  readonly from: number;
  readonly to: number;
  readonly start: (finished: () => void) => void;
  started: boolean;
}

function mustFollow(later: Call, earlier: Call): boolean {
  if (later.kind !== "write" && earlier.kind !== "write") return false;
  if (earlier.kind === "sync") return false;
  return later.from < earlier.to && earlier.from < later.to;
}

export class RealFile implements File {
  readonly path: string;
  readonly #descriptor: number;
  /** Only Linux ignores the position of a write with O_APPEND. */
  readonly #isAppending: boolean;
  readonly #syncs: boolean;
  readonly #share: ThreadShare;
  /** In order. The length is limited by the number of operations that the callers have in flight. */
  readonly #calls: Call[] = [];
  /** The ranges that are not sent yet. */
  #ranges: Set<RealFileRange> | undefined;
  #sentMark: SentBytesFileAttribute | undefined;
  #closed: Promise<void> | undefined;
  #idle: (() => void) | undefined;

  constructor(path: string, descriptor: number, isAppending: boolean, syncs: boolean, share: ThreadShare) {
    this.#syncs = syncs;
    this.#share = share;
    this.path = path;
    this.#isAppending = isAppending;
    this.#descriptor = descriptor;
  }

  size(): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#enqueue("read", 0, Number.POSITIVE_INFINITY, (finished) =>
        fs.fstat(this.#descriptor, (error, status) => {
          finished();
          if (error === null) resolve(status.size);
          else reject(fileSystemError("size", this.path, error));
        }),
      );
    });
  }

  sizeNow(): number {
    this.#assertFree(0, Number.POSITIVE_INFINITY);
    return this.#now("size", () => fs.fstatSync(this.#descriptor).size);
  }

  writeNow(parts: readonly Buffer[], position: number): void {
    let left = parts;
    let leftBytes = totalBytes(parts);
    this.#assertFree(position, position + leftBytes);
    let written = 0;
    while (leftBytes > 0) {
      let count: number;
      try {
        count = writeOnceNow(this.#descriptor, left, this.#isAppending ? undefined : position + written);
      } catch (cause) {
        throw fileSystemError("write", this.path, cause, written);
      }
      if (count === leftBytes) return;
      if (count === 0) throw fileSystemError("write", this.path, undefined, written);
      written += count;
      leftBytes -= count;
      left = partsAfter(left, count);
    }
  }

  write(parts: readonly Buffer[], position: number, done: (error: FileSystemError | undefined) => void): void {
    this.#enqueue("write", position, position + totalBytes(parts), (finished) =>
      this.#writeAll(parts, position, 0, (error) => {
        finished();
        done(error);
      }),
    );
  }

  #writeAll(
    parts: readonly Buffer[],
    position: number,
    written: number,
    done: (error: FileSystemError | undefined) => void,
  ): void {
    const bytes = totalBytes(parts);
    const wrote = (error: Error | null, count: number): void => {
      if (error !== null) done(fileSystemError("write", this.path, error, written));
      else if (count === bytes) done(undefined);
      else if (count === 0) done(fileSystemError("write", this.path, undefined, written));
      else this.#writeAll(partsAfter(parts, count), position, written + count, done);
    };
    const first = parts[0];
    if (first !== undefined && parts.length === 1)
      fs.write(this.#descriptor, first, 0, bytes, position + written, wrote);
    else fs.writev(this.#descriptor, parts, position + written, wrote);
  }

  readNow(target: Buffer, position: number): number {
    this.#assertFree(position, position + target.length);
    return this.#now("read", () => {
      let filled = 0;
      while (filled < target.length) {
        const count = fs.readSync(this.#descriptor, target, filled, target.length - filled, position + filled);
        if (count === 0) break;
        filled += count;
      }
      return filled;
    });
  }

  read(target: Buffer, position: number, done: (error: FileSystemError | undefined, bytesRead: number) => void): void {
    this.#enqueue("read", position, position + target.length, (finished) =>
      this.#readAll(target, position, 0, (error, bytesRead) => {
        finished();
        done(error, bytesRead);
      }),
    );
  }

  #readAll(
    target: Buffer,
    position: number,
    filled: number,
    done: (error: FileSystemError | undefined, bytesRead: number) => void,
  ): void {
    fs.read(this.#descriptor, target, filled, target.length - filled, position + filled, (error, count) => {
      if (error !== null) done(fileSystemError("read", this.path, error), filled);
      else if (count === 0 || filled + count === target.length) done(undefined, filled + count);
      else this.#readAll(target, position, filled + count, done);
    });
  }

  readCached(target: Buffer, position: number): number | undefined {
    this.#assertFree(position, position + target.length);
    const calls = loadZeroCopySystemCalls();
    if (calls?.readWithoutWaiting(this.#descriptor, target, position)) return target.length;
    // Some file systems, such as overlayfs, refuse the first call. This way costs ten times as much.
    return calls?.isCached(this.#descriptor, position, target.length) ? this.readNow(target, position) : undefined;
  }

  range(position: number, length: number, failed: (error: FileSystemError) => void): FileRange | undefined {
    this.#assertOpen();
    if (!this.#now("status", () => this.#mark.raise(position + length))) return undefined;
    this.#ranges ??= new Set();
    return new RealFileRange(
      { file: this, descriptor: this.#descriptor, ranges: this.#ranges },
      position,
      length,
      failed,
    );
  }

  sentUpTo(): number {
    this.#assertOpen();
    return this.#now("status", () => this.#mark.read());
  }

  get #mark(): SentBytesFileAttribute {
    this.#sentMark ??= new SentBytesFileAttribute(this.#descriptor);
    return this.#sentMark;
  }

  sync(done: (error: FileSystemError | undefined) => void): void {
    const sync = this.#syncs ? fs.fdatasync : skipSync;
    this.#enqueue("sync", 0, Number.POSITIVE_INFINITY, (finished) =>
      sync(this.#descriptor, (error) => {
        finished();
        done(error === null ? undefined : fileSystemError("sync", this.path, error));
      }),
    );
  }

  truncate(size: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#enqueue("write", 0, Number.POSITIVE_INFINITY, (finished) =>
        fs.ftruncate(this.#descriptor, size, (error) => {
          finished();
          if (error === null) resolve();
          else reject(fileSystemError("truncate", this.path, error));
        }),
      );
    });
  }

  truncateNow(size: number): void {
    this.#assertFree(0, Number.POSITIVE_INFINITY);
    this.#now("truncate", () => fs.ftruncateSync(this.#descriptor, size));
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /**
   * Waits for pending operations, because their descriptor could be reused for another file after closing. Unsent
   * ranges are read into memory, so that a slow reader does not keep a deleted file on the disk.
   */
  async #close(): Promise<void> {
    for (const range of this.#ranges ?? []) range.detach();
    if (this.#calls.length > 0) await new Promise<void>((resolve) => (this.#idle = resolve));
    await this.#share.write
      .run(() => completed((done) => fs.close(this.#descriptor, (error) => done(error ?? undefined))))
      .catch((error: unknown) => Promise.reject(fileSystemError("close", this.path, error)));
  }

  closeNow(): void {
    if (this.#closed !== undefined) return;
    for (const range of this.#ranges ?? []) range.detach();
    // The owner does not know when its ranges are read, and cannot wait for that.
    if (this.#ranges !== undefined && this.#calls.length > 0) {
      this.close().catch(() => {});
      return;
    }
    assert(this.#calls.length === 0, `${this.path} was closed during a pending call`);
    this.#closed = Promise.resolve();
    try {
      fs.closeSync(this.#descriptor);
    } catch {
      // The descriptor is closed in any case.
    }
  }

  #enqueue(kind: CallKind, from: number, to: number, start: (finished: () => void) => void): void {
    this.#assertOpen();
    this.#calls.push({ kind, from, to, start, started: false });
    this.#startWhatMay(this.#calls.length - 1);
  }

  #startWhatMay(firstIndex: number): void {
    for (let index = firstIndex; index < this.#calls.length; index++) {
      const call = this.#calls[index];
      if (call === undefined || call.started || this.#isBlocked(call, index)) continue;
      call.started = true;
      this.#share[call.kind].enter((leave) =>
        call.start(() => {
          leave();
          this.#finish(call);
        }),
      );
    }
  }

  #isBlocked(call: Call, index: number): boolean {
    for (let earlier = 0; earlier < index; earlier++) {
      const other = this.#calls[earlier];
      if (other !== undefined && mustFollow(call, other)) return true;
    }
    return false;
  }

  #finish(call: Call): void {
    this.#calls.splice(this.#calls.indexOf(call), 1);
    if (this.#calls.length > 0) this.#startWhatMay(0);
    else this.#idle?.();
  }

  #now<T>(operation: string, call: () => T): T {
    try {
      return call();
    } catch (cause) {
      throw fileSystemError(operation, this.path, cause);
    }
  }

  #assertFree(from: number, to: number): void {
    this.#assertOpen();
    for (const call of this.#calls) {
      const overlaps = from < call.to && call.from < to;
      if (call.kind === "write" && overlaps) assert.fail(`synchronous call on ${this.path} during a pending write`);
    }
  }

  #assertOpen(): void {
    // Build the message only on failure: the path is elsewhere in memory.
    if (this.#closed !== undefined) assert.fail(`${this.path} is closed`);
  }
}

function skipSync(_descriptor: number, done: fs.NoParamCallback): void {
  setImmediate(done, null);
}

function writeOnceNow(descriptor: number, parts: readonly Buffer[], position: number | undefined): number {
  const first = parts[0];
  if (first !== undefined && parts.length === 1) return fs.writeSync(descriptor, first, 0, first.length, position);
  return fs.writevSync(descriptor, parts, position);
}

function totalBytes(parts: readonly Buffer[]): number {
  let bytes = 0;
  for (const part of parts) bytes += part.length;
  return bytes;
}

/** Returns the parts without their first `count` bytes. */
function partsAfter(parts: readonly Buffer[], count: number): Buffer[] {
  let skipped = 0;
  for (const [index, part] of parts.entries()) {
    if (skipped + part.length > count) return [part.subarray(count - skipped), ...parts.slice(index + 1)];
    skipped += part.length;
  }
  return [];
}
