/**
 * An open file of a simulated host. Synchronous operations take effect at once; those in the thread pool take effect
 * after their latency, in order if they overlap.
 */
import assert from "node:assert";
import { type File, type FileRange, FileSystemError } from "../file-system.ts";
import { callKindOf } from "../thread-shares.ts";
import type { FileInode } from "./disk-node.ts";
import { SimulatedFileRange } from "./file-range.ts";
import type { SimulatedFileSystem } from "./file-system.ts";
import type { PoolJob } from "./pool-threads.ts";

type Kind = "read" | "write" | "sync" | "close";

interface Call {
  readonly kind: Kind;
  readonly from: number;
  readonly to: number;
  readonly job: PoolJob;
  /** The earlier calls that must finish first. The call holds no thread while it waits for them. */
  blockerCount: number;
  readonly followers: Call[];
}

const notCachedProbability = 0.1;

function mustFollow(later: Kind, earlier: Call): boolean {
  return later === "close" || earlier.kind === "write" || (earlier.kind === "read" && later === "write");
}

export class SimulatedFile implements File {
  readonly path: string;
  readonly #system: SimulatedFileSystem;
  readonly #node: FileInode;
  readonly #writable: boolean;
  readonly #calls = new Set<Call>();
  /** The end of the last range since it was opened: the bytes below it must not change. */
  #sentUpTo = 0;
  #closed: Promise<void> | undefined;

  constructor(system: SimulatedFileSystem, node: FileInode, path: string, writable: boolean) {
    this.#system = system;
    this.#node = node;
    this.path = path;
    this.#writable = writable;
  }

  size(): Promise<number> {
    return new Promise((resolve, reject) =>
      this.#enqueue("read", 0, Number.POSITIVE_INFINITY, () => {
        const { error, value } = attempt(() => this.#size());
        if (value === undefined) reject(error);
        else resolve(value);
      }),
    );
  }

  sizeNow(): number {
    this.#assertFree(0, Number.POSITIVE_INFINITY);
    return this.#size();
  }

  #size(): number {
    this.#system.now("size", this.path);
    return this.#node.current.size;
  }

  writeNow(parts: readonly Buffer[], position: number): void {
    const bytes = this.#join(parts);
    this.#assertFree(position, position + bytes.length);
    this.#write(bytes, position);
  }

  write(parts: readonly Buffer[], position: number, done: (error: FileSystemError | undefined) => void): void {
    const bytes = this.#join(parts);
    const inProgress = { node: this.#node, bytes, position };
    this.#system.files.pendingWrites.add(inProgress);
    this.#enqueue("write", position, position + bytes.length, () => {
      this.#system.files.pendingWrites.delete(inProgress);
      done(attempt(() => this.#write(bytes, position)).error);
    });
  }

  #join(parts: readonly Buffer[]): Buffer {
    for (const { length } of parts) this.#system.process.counter.countBuffer(length);
    return Buffer.concat(parts);
  }

  #write(bytes: Buffer, position: number): void {
    const { timeline, files } = this.#system;
    this.#assertUnsent(position);
    timeline.trace.number(position);
    timeline.trace.bytes(bytes);
    const code = this.#writable ? this.#system.drawFault("write", this.path) : "EBADF";
    // A failed write may have written any part of its bytes.
    const requested =
      code === undefined ? bytes.length : code === "EBADF" ? 0 : timeline.prng.integer(bytes.length + 1);
    const written = files.disk.write(this.#node, bytes.subarray(0, requested), position);
    this.#system.process.counter.countBytes("fileBytesWritten", written);
    this.#node.modifiedMs = this.#system.nowMs();
    if (code !== undefined) throw new FileSystemError({ code, operation: "write", path: this.path, written });
    if (written === bytes.length) return;
    timeline.count("file-no-space");
    throw new FileSystemError({ code: "ENOSPC", operation: "write", path: this.path, written });
  }

  readNow(target: Buffer, position: number): number {
    this.#assertFree(position, position + target.length);
    return this.#read(target, position);
  }

  read(target: Buffer, position: number, done: (error: FileSystemError | undefined, bytesRead: number) => void): void {
    this.#enqueue("read", position, position + target.length, () => {
      const { error, value } = attempt(() => this.#read(target, position));
      done(error, value ?? 0);
    });
  }

  #read(target: Buffer, position: number): number {
    this.#system.now("read", this.path);
    const bytesRead = this.#node.current.read(target, position);
    const { counter } = this.#system.process;
    counter.countBytes("fileBytesRead", bytesRead);
    counter.countBuffer(target.length);
    return bytesRead;
  }

  readCached(target: Buffer, position: number): number | undefined {
    const { prng } = this.#system.timeline;
    return prng.chance(notCachedProbability) ? undefined : this.readNow(target, position);
  }

  range(position: number, length: number, failed: (error: FileSystemError) => void): FileRange {
    this.#assertOpen();
    this.#sentUpTo = Math.max(this.#sentUpTo, position + length);
    this.#node.sentUpTo = Math.max(this.#node.sentUpTo, this.#sentUpTo);
    return new SimulatedFileRange((target, at) => this.#read(target, at), position, length, failed);
  }

  sentUpTo(): number {
    return this.#node.sentUpTo;
  }

  #assertUnsent(position: number): void {
    if (position < this.#sentUpTo)
      assert.fail(`${this.path} is modified at byte ${position}, in an already sent range`);
  }

  sync(done: (error: FileSystemError | undefined) => void): void {
    this.#enqueue("sync", 0, Number.POSITIVE_INFINITY, () => {
      const { files, timeline } = this.#system;
      const code = this.#system.drawFault("sync", this.path);
      if (code === undefined) files.disk.syncFile(this.#node);
      else this.#node.failSync(timeline.prng);
      done(code === undefined ? undefined : new FileSystemError({ code, operation: "sync", path: this.path }));
    });
  }

  truncate(size: number): Promise<void> {
    return new Promise((resolve, reject) =>
      this.#enqueue("write", 0, Number.POSITIVE_INFINITY, () => {
        const { error } = attempt(() => this.#truncate(size));
        if (error === undefined) resolve();
        else reject(error);
      }),
    );
  }

  truncateNow(size: number): void {
    this.#assertFree(0, Number.POSITIVE_INFINITY);
    this.#truncate(size);
  }

  #truncate(size: number): void {
    this.#assertUnsent(size);
    this.#system.timeline.trace.number(size);
    this.#system.now("truncate", this.path);
    if (!this.#writable) throw new FileSystemError({ code: "EINVAL", operation: "truncate", path: this.path });
    this.#system.files.disk.truncate(this.#node, size);
    this.#node.modifiedMs = this.#system.nowMs();
  }

  /** Waits for pending operations. */
  close(): Promise<void> {
    if (this.#closed === undefined) {
      const closing = new Promise<void>((resolve) => this.#enqueue("close", 0, Number.POSITIVE_INFINITY, resolve));
      this.#closed = closing;
    }
    return this.#closed;
  }

  closeNow(): void {
    if (this.#closed !== undefined) return;
    assert(this.#calls.size === 0, `${this.path} was closed during a pending call`);
    this.#closed = Promise.resolve();
  }

  #enqueue(kind: Kind, from: number, to: number, effect: () => void): void {
    this.#assertOpen();
    const submit = (ready: Call): void => this.#system.threads.submitCall(this.path, callKindOf(ready.kind), ready.job);
    const call: Call = {
      kind,
      from,
      to,
      blockerCount: 0,
      followers: [],
      job: {
        kind: `${kind} of a file`,
        drawDurationUs: () =>
          this.#system.drawLatencyUs(kind === "close" ? "open" : kind, this.path) + this.#seekUs(from, to),
        finish: () => {
          this.#calls.delete(call);
          for (const follower of call.followers) if (--follower.blockerCount === 0) submit(follower);
          effect();
        },
      },
    };
    for (const earlier of this.#calls) {
      const overlaps = from < earlier.to && earlier.from < to;
      if (!overlaps || !mustFollow(kind, earlier)) continue;
      call.blockerCount++;
      earlier.followers.push(call);
    }
    if (!this.#system.process.alive) return;
    this.#calls.add(call);
    if (call.blockerCount === 0) submit(call);
  }

  /** Operations on the whole file do not move the head. */
  #seekUs(from: number, to: number): number {
    const { files, timeline } = this.#system;
    const { seek } = files.conditions;
    if (seek === undefined || to === Number.POSITIVE_INFINITY) return 0;
    return files.head.move(this.#node, { from, to }, timeline.nowUs, seek);
  }

  #assertFree(from: number, to: number): void {
    this.#assertOpen();
    for (const call of this.#calls) {
      const overlaps = from < call.to && call.from < to;
      assert(call.kind !== "write" || !overlaps, `synchronous call on ${this.path} during a pending write`);
    }
  }

  #assertOpen(): void {
    assert(this.#closed === undefined, `${this.path} is closed`);
  }
}

/** Returns the outcome as a value, so that an exception in the callback is not mistaken for a failed operation. */
function attempt<T>(act: () => T): { error: FileSystemError | undefined; value: T | undefined } {
  try {
    return { error: undefined, value: act() };
  } catch (error) {
    if (error instanceof FileSystemError) return { error, value: undefined };
    throw error;
  }
}
