/**
 * The messages of one socket, with backpressure in both directions. Responses are sent when no request is left, so those
 * of a pipeline take one write.
 */
import { addAbortListener } from "node:events";
import type { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { type SecureContext, TLSSocket } from "node:tls";
import type { MemoryAccount, PgLimits } from "./limits.ts";
import { MessageReader } from "./message-reader.ts";
import { MessageWriter } from "./message-writer.ts";
import { PgError } from "./pg-error.ts";
import { writeError } from "./responses.ts";

/** Requests are read ahead, and responses collected, up to this size. */
const bufferBytes = 64 * 1024;
/** How long responses wait for those of a slow statement. */
const flushDelayMs = 5;
/** How long the client has to read the reason of the end. */
const closeMs = 1000;
const noBytes: Buffer = Buffer.alloc(0);

export class Channel {
  readonly output: MessageWriter = new MessageWriter();
  readonly limits: PgLimits;
  readonly memory: MemoryAccount;
  readonly remoteAddress: string | undefined;
  readonly #closing = new AbortController();
  #socket: Socket;
  /** The unread bytes are between `#start` and `#end`. Those before are never overwritten. */
  #input = noBytes;
  #start = 0;
  #end = 0;
  #flushTimer: NodeJS.Timeout | undefined;
  #isTickDue = false;
  /** Continues the caller of `receive` or `drain`. */
  #wake: (() => void) | undefined;

  constructor(socket: Socket, limits: PgLimits, memory: MemoryAccount) {
    this.limits = limits;
    this.memory = memory;
    this.remoteAddress = socket.remoteAddress;
    this.#socket = this.#follow(socket);
  }

  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  get isEncrypted(): boolean {
    return this.#socket instanceof TLSSocket;
  }

  /** Whether the caller must wait for `drain` before it adds more responses. */
  get isFull(): boolean {
    return this.output.sizeBytes >= bufferBytes || this.#socket.writableNeedDrain;
  }

  /** Undefined if no further message has begun to arrive. */
  get nextType(): string | undefined {
    return this.#start < this.#end ? String.fromCharCode(this.#input.readUInt8(this.#start)) : undefined;
  }

  /** Returns the next message if it has arrived. The first messages of a connection have no byte for their type. */
  poll(bytesMax: number, typeBytes: 0 | 1 = 1): MessageReader | undefined {
    this.closed.throwIfAborted();
    const lengthAt = this.#start + typeBytes;
    if (lengthAt + 4 > this.#end) return undefined;
    const length = this.#input.readUInt32BE(lengthAt);
    if (length < 4 || length > bytesMax)
      throw new PgError("protocol_violation", `The message has ${length} bytes, but must have from 4 to ${bytesMax}.`);
    if (lengthAt + length > this.#end) return undefined;
    const type = typeBytes === 0 ? "" : (this.nextType ?? "");
    this.#start = lengthAt + length;
    const message = new MessageReader(type, this.#input, lengthAt + 4, this.#start);
    if (this.#start === this.#end) this.#replaceInput(noBytes, 0);
    return message;
  }

  /** Rejects when the connection has ended, or the signal aborts. */
  async receive(bytesMax: number, typeBytes: 0 | 1 = 1, signal?: AbortSignal): Promise<MessageReader> {
    using _ = signal && addAbortListener(signal, () => this.#wake?.());
    for (;;) {
      signal?.throwIfAborted();
      const message = this.poll(bytesMax, typeBytes);
      if (message !== undefined) return message;
      this.#flush();
      this.#socket.resume();
      await this.#nextEvent();
    }
  }

  /** Sends the responses soon, in case the caller now waits for long. */
  flushSoon(): void {
    // A statement that waits for nothing has ended by then, and needs no timer.
    if (!this.#isTickDue) process.nextTick(this.#startFlushTimer);
    this.#isTickDue = true;
  }

  /** Sends the responses, lets other connections run, and waits until the client has read enough. */
  async drain(): Promise<void> {
    this.#flush();
    await setImmediate();
    const { slowClientMs } = this.limits;
    using _ = setTimeout(
      () => this.close(new PgError("connection_failure", `The client has read nothing for ${slowClientMs} ms.`)),
      slowClientMs,
    );
    while (this.#socket.writableNeedDrain && !this.closed.aborted) await this.#nextEvent();
    this.closed.throwIfAborted();
  }

  /** Responds to a request for encryption. Without a context it declines. */
  negotiateTls(secureContext: SecureContext | undefined): void {
    // Somebody on the path could have added them, and they would count as encrypted.
    if (this.#start < this.#end) throw new PgError("protocol_violation", "Bytes follow the request for encryption.");
    this.#socket.write(secureContext === undefined ? "N" : "S");
    if (secureContext === undefined) return;
    this.#socket.removeAllListeners("data");
    this.#socket = this.#follow(new TLSSocket(this.#socket, { isServer: true, secureContext }));
  }

  /** Idempotent. The client gets the reason. */
  close(reason?: unknown): void {
    if (this.closed.aborted) return;
    if (reason !== undefined) writeError(this.output, "FATAL", reason);
    this.#flush();
    const socket = this.#socket;
    // Unread bytes would reset the connection, and the client could lose the reason.
    socket.removeAllListeners("data").resume().end();
    const timer = setTimeout(() => socket.destroy(), closeMs).unref();
    if (socket.destroyed) clearTimeout(timer);
    else socket.once("close", () => clearTimeout(timer));
    this.#replaceInput(noBytes, 0);
    this.#closing.abort();
    this.#wake?.();
  }

  #follow(socket: Socket): Socket {
    return socket
      .on("data", (chunk: Buffer) => {
        try {
          this.#append(chunk);
        } catch (error) {
          this.close(error);
        }
      })
      .on("drain", () => this.#wake?.())
      .on("error", () => socket.destroy())
      .on("close", () => this.close());
  }

  /** The buffer grows with the bytes that have arrived, and not with the length that a message claims. */
  #append(chunk: Buffer): void {
    const unreadBytes = this.#end - this.#start;
    if (unreadBytes === 0) this.#replaceInput(chunk, chunk.length);
    else {
      if (this.#end + chunk.length > this.#input.length) {
        const larger = Buffer.allocUnsafeSlow(unreadBytes * 2 + chunk.length);
        this.#replaceInput(larger, this.#input.copy(larger, 0, this.#start, this.#end));
      }
      this.#end += chunk.copy(this.#input, this.#end);
    }
    if (this.#end - this.#start >= bufferBytes) this.#socket.pause();
    this.#wake?.();
  }

  #replaceInput(input: Buffer, end: number): void {
    const growthBytes = input.length - this.#input.length;
    if (growthBytes > 0) this.memory.reserve(growthBytes);
    else this.memory.release(-growthBytes);
    this.#input = input;
    this.#start = 0;
    this.#end = end;
    // A paused socket would not report that the client has left.
    if (end === 0) this.#socket.resume();
  }

  #nextEvent(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  readonly #startFlushTimer = (): void => {
    this.#isTickDue = false;
    if (this.output.sizeBytes > 0) this.#flushTimer ??= setTimeout(this.#flush, flushDelayMs);
  };

  readonly #flush = (): void => {
    clearTimeout(this.#flushTimer);
    this.#flushTimer = undefined;
    if (this.output.sizeBytes > 0 && this.#socket.writable) this.#socket.write(this.output.take());
  };
}
