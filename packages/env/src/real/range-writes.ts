/**
 * The writes of a connection that contain file ranges or are encrypted in steps, and all later ones until those are
 * sent. Node's stream cannot queue a range, so they wait here, and the stream gets one piece at a time.
 *
 * Invariants: parts are sent in order; nothing bypasses the stream while it has queued data; if a range cannot be read,
 * the socket is destroyed, so the peer never receives a complete frame.
 */
import assert from "node:assert";
import type net from "node:net";
import type { BufferOrFileRange } from "../network.ts";
import { sendInSteps } from "./encrypted-steps.ts";
import { type FileRangeSocket, RealFileRange } from "./file-range.ts";
import { fileDescriptorOfHandle, nativeSocketHandle } from "./socket-handle.ts";
import { loadZeroCopySystemCalls } from "./system-calls.ts";

interface Write {
  readonly parts: readonly BufferOrFileRange[];
  readonly written: () => void;
}

const nothing = Buffer.alloc(0);

export class FileRangeWriteQueue implements FileRangeSocket {
  /** The bytes that neither the stream nor the kernel has yet. */
  queuedBytes = 0;
  /** The bytes that the kernel has accepted without the stream. */
  directBytes = 0;
  readonly #socket: net.Socket;
  readonly #isEncrypted: boolean;
  readonly #writes: Write[] = [];
  #afterwards: (() => void) | undefined;

  constructor(socket: net.Socket, { isEncrypted }: { readonly isEncrypted: boolean }) {
    this.#socket = socket;
    this.#isEncrypted = isEncrypted;
  }

  get isEmpty(): boolean {
    return this.#writes.length === 0;
  }

  /** `written` is called once, and never synchronously: when the parts are sent, or by `closed`. */
  add(parts: readonly BufferOrFileRange[], written: () => void): void {
    for (const part of parts) this.queuedBytes += part.length;
    this.#writes.push({ parts, written });
    if (this.#writes.length === 1) void this.#sendAll();
  }

  /** Calls `callback` when all writes are sent. There must be some. */
  whenEmpty(callback: () => void): void {
    this.#afterwards = callback;
  }

  closed(): void {
    this.queuedBytes = 0;
    for (const { written } of this.#writes.splice(0)) written();
  }

  async #sendAll(): Promise<void> {
    const socket = this.#socket;
    // Otherwise Node would end the stream between two pieces when the peer ends its side.
    socket.allowHalfOpen = true;
    for (let next = this.#writes[0]; next !== undefined; next = this.#writes[0]) {
      try {
        await (this.#isEncrypted ? sendInSteps(next.parts, (bytes) => this.write(bytes)) : this.#send(next.parts));
      } catch (error) {
        socket.destroy(error as Error);
      }
      if (socket.destroyed) return;
      this.#writes.shift();
      // Deferred, so that a write in the callback does not start a second loop.
      // Jest fakes `queueMicrotask`.
      void Promise.resolve().then(next.written);
    }
    socket.allowHalfOpen = false;
    if (this.#afterwards !== undefined) this.#afterwards();
    else if (socket.readableEnded) socket.end();
  }

  async #send(parts: readonly BufferOrFileRange[]): Promise<void> {
    if (this.#socket.writableLength > 0 || !this.#socket.writable) await this.write(nothing);
    let buffers: Buffer[] = [];
    for (const part of parts) {
      if (Buffer.isBuffer(part)) {
        buffers.push(part);
        continue;
      }
      assert(part instanceof RealFileRange, "a real connection cannot send a range of a simulated file");
      await this.#sendBeforeRange(buffers);
      buffers = [];
      await part.sendTo(this);
    }
    await this.#writeAll(buffers);
  }

  /** A header goes into the first packet of its range, so that the peer is not woken for it alone. */
  async #sendBeforeRange(buffers: Buffer[]): Promise<void> {
    const header = buffers.pop();
    await this.#writeAll(buffers);
    if (header === undefined) return;
    const sent = loadZeroCopySystemCalls()?.sendAhead(this.descriptor(), header) ?? 0;
    this.sentDirectly(sent);
    if (sent < header.length) await this.write(header.subarray(sent));
  }

  async #writeAll(buffers: readonly Buffer[]): Promise<void> {
    this.#socket.cork();
    const writes = buffers.map((bytes) => this.write(bytes));
    this.#socket.uncork();
    await Promise.all(writes);
  }

  descriptor(): number {
    const descriptor = this.#socket.destroyed ? -1 : fileDescriptorOfHandle(nativeSocketHandle(this.#socket));
    if (descriptor < 0) throw new Error("The connection was closed");
    return descriptor;
  }

  sentDirectly(bytes: number): void {
    this.queuedBytes -= bytes;
    this.directBytes += bytes;
  }

  write(bytes: Buffer): Promise<void> {
    if (!this.#socket.destroyed) this.queuedBytes -= bytes.length;
    return new Promise((resolve, reject) => this.#socket.write(bytes, (error) => (error ? reject(error) : resolve())));
  }
}
