/**
 * A range of a real file, and how it is sent to a socket (docs/internals/network.md#zero-copy).
 *
 * Invariants: the event loop only reads bytes that are in the page cache, except beyond `detachingMax`; the file's
 * descriptor is not used after `detach` or `release`; all bytes are sent in order, or `sendTo` rejects.
 */
import assert from "node:assert";
import { type File, type FileRange, FileSystemError } from "../file-system.ts";
import { loadZeroCopySystemCalls } from "./system-calls.ts";

/** The most bytes of one `sendfile`, and of one read ahead. */
const stepBytesMax = 1024 * 1024;
/** The bytes that wait in Node's stream while the socket is full, because only the stream can wait for room. */
const waitingBytes = 4096;

/**
 * The most ranges of closed files that are read on the thread pool at once. Each keeps a descriptor that the owner of
 * the file no longer counts, and one fetch can evict hundreds of files before the event loop turns.
 */
const detachingMax = 16;
let detaching = 0;

/** The target of all reads ahead, which only serve to fill the page cache. */
let scratch: Buffer | undefined;

/** A socket whose stream has no queued data. */
export interface FileRangeSocket {
  /** Throws if the socket is closed. */
  descriptor(): number;
  /** The kernel has accepted these bytes, bypassing the stream. */
  sentDirectly(bytes: number): void;
  /** Resolves when the kernel has accepted all bytes; rejects if the socket is closed. */
  write(bytes: Buffer): Promise<void>;
}

export interface FileRangeSource {
  readonly file: File;
  readonly descriptor: number;
  /** The ranges that still use the descriptor. */
  readonly ranges: Set<RealFileRange>;
}

export class RealFileRange implements FileRange {
  readonly length: number;
  zeroCopyBytes = 0;
  readonly #source: FileRangeSource;
  readonly #failed: (error: FileSystemError) => void;
  readonly #end: number;
  /** The next byte to send. */
  #position: number;
  /** The unsent bytes, after the file was closed. */
  #detached: Promise<Buffer> | undefined;

  constructor(source: FileRangeSource, position: number, length: number, failed: (error: FileSystemError) => void) {
    this.length = length;
    this.#source = source;
    this.#failed = failed;
    this.#position = position;
    this.#end = position + length;
    source.ranges.add(this);
  }

  release(): void {
    this.#source.ranges.delete(this);
  }

  /** Starts to read the unsent bytes into memory, because the file is about to be closed. */
  detach(): void {
    this.release();
    this.#detached = this.#readRest();
    // `sendTo` gets the error, unless the connection has closed before.
    this.#detached.catch(() => {});
  }

  async #readRest(): Promise<Buffer> {
    const length = this.#end - this.#position;
    if (detaching >= detachingMax) return this.#readNow(length);
    detaching++;
    try {
      return await this.#read(Buffer.allocUnsafeSlow(length));
    } finally {
      detaching--;
    }
  }

  async sendTo(socket: FileRangeSocket): Promise<void> {
    const calls = loadZeroCopySystemCalls();
    assert(calls !== undefined, "file ranges require the zero-copy system calls");
    const { descriptor, ranges } = this.#source;
    try {
      while (this.#position < this.#end && ranges.has(this)) {
        const length = Math.min(this.#end - this.#position, stepBytesMax);
        if (!calls.isCached(descriptor, this.#position, length)) await this.#readAhead(length);
        if (!ranges.has(this)) break;
        const sent = calls.sendFile(socket.descriptor(), descriptor, this.#position, length);
        socket.sentDirectly(sent);
        this.zeroCopyBytes += sent;
        this.#position += sent;
        if (sent < length) await socket.write(this.#takeNow(Math.min(length - sent, waitingBytes)));
      }
      if (this.#position < this.#end) await socket.write(await this.#rest());
    } catch (error) {
      if (error instanceof FileSystemError) this.#failed(error);
      throw error;
    }
  }

  /** Fills `target` with the next bytes, for a connection that must encrypt them. */
  async readNext(target: Buffer): Promise<void> {
    const { file, ranges } = this.#source;
    const position = this.#position;
    this.#position += target.length;
    try {
      if (!ranges.has(this)) {
        const rest = await this.#rest();
        rest.copy(target, 0, rest.length - (this.#end - position));
      } else if (file.readCached(target, position) !== target.length) await this.#read(target, position);
    } catch (error) {
      if (error instanceof FileSystemError) this.#failed(error);
      throw error;
    }
  }

  /** The bytes that were unsent when the file was closed. */
  #rest(): Promise<Buffer> {
    return this.#detached ?? Promise.reject(new Error("The file range was released before it was sent"));
  }

  async #readAhead(length: number): Promise<void> {
    scratch ??= Buffer.allocUnsafeSlow(stepBytesMax);
    await this.#read(scratch.subarray(0, length));
  }

  #read(target: Buffer, position: number = this.#position): Promise<Buffer> {
    return new Promise((resolve, reject) =>
      this.#source.file.read(target, position, (error, bytesRead) => {
        if (error === undefined && bytesRead === target.length) resolve(target);
        else reject(error ?? this.#endedEarly());
      }),
    );
  }

  #takeNow(length: number): Buffer {
    const bytes = this.#readNow(length);
    this.#position += length;
    return bytes;
  }

  #readNow(length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    if (this.#source.file.readNow(bytes, this.#position) < length) throw this.#endedEarly();
    return bytes;
  }

  /** Another program has truncated the file. */
  #endedEarly(): FileSystemError {
    return new FileSystemError({ code: "ENODATA", operation: "read", path: this.#source.file.path });
  }
}
