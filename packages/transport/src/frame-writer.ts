/**
 * Sends frames, each as a list of parts. All frames of one turn are sent in one write.
 *
 * Invariants: frames are sent in the order of `send`; every `sent` is called exactly once, when the kernel has accepted
 * its bytes, or with the error that closed the connection.
 */
import type { BufferOrFileRange, Clock, Connection } from "@samsa/env";

type Sent = (error: Error | undefined) => void;

export class FrameWriter {
  readonly #connection: Connection;
  readonly #clock: Clock;
  #parts: BufferOrFileRange[] = [];
  #waiting: Sent[] = [];
  #pendingBytes = 0;
  #flushing = false;
  #ended = false;

  constructor(connection: Connection, clock: Clock) {
    this.#connection = connection;
    this.#clock = clock;
  }

  /** Bytes passed to `send` that the kernel has not accepted yet. */
  get unsentBytes(): number {
    return this.#ended ? 0 : this.#pendingBytes + this.#connection.queuedBytes;
  }

  send(parts: readonly BufferOrFileRange[], sent?: Sent): void {
    if (this.#ended) {
      sent?.(new Error("the connection is closed"));
      return;
    }
    for (const part of parts) {
      this.#parts.push(part);
      this.#pendingBytes += part.length;
    }
    if (sent !== undefined) this.#waiting.push(sent);
    if (this.#flushing) return;
    this.#flushing = true;
    this.#clock.defer(() => this.flush());
  }

  /** Writes pending frames to the connection now. */
  flush(): void {
    this.#flushing = false;
    if (this.#ended || this.#parts.length === 0) return;
    const parts = this.#parts;
    const waiting = this.#waiting;
    this.#parts = [];
    this.#waiting = [];
    this.#pendingBytes = 0;
    this.#connection.write(parts, waiting.length === 0 ? undefined : (error) => callAll(waiting, error));
  }

  /** Called when the connection is closed; nothing is written afterwards. Idempotent. */
  end(error: Error | undefined): void {
    if (this.#ended) return;
    this.#ended = true;
    const waiting = this.#waiting;
    this.#parts = [];
    this.#waiting = [];
    this.#pendingBytes = 0;
    callAll(waiting, error ?? new Error("the connection is closed"));
  }
}

function callAll(waiting: readonly Sent[], error: Error | undefined): void {
  for (const sent of waiting) sent(error);
}
