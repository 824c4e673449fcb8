/**
 * The bounds on requests over all connections of a node:
 * - on how many connections requests wait for the node (`queued.max.requests`);
 * - how many bytes the waiting requests and those in progress hold (`queued.max.request.bytes`).
 *
 * A Produce request holds its bytes until its records are in the log. So a slow disk pauses the producers' sockets and
 * not the node.
 *
 * At either bound every producer's socket is paused at once. Any other connection is paused only when requests of it
 * wait, so consumers go on. Sockets are resumed a quarter below the bound, so that they are not switched for each
 * request.
 *
 * Requests that wait for their own client count for neither bound, since nothing the node does would make room again.
 * They have a bound of their own, by default with as many bytes. Above it, the connections that hold most are closed. A client
 * with one small request behind a waiting fetch is not affected.
 *
 * Invariant: what was added is subtracted exactly once, so the counts are zero when nothing is held.
 */
import assert from "node:assert";

export interface PausableConnection {
  /** Called when a bound is reached, and when there is room again. */
  pauseOrResume(): void;
  /** Closes the connection, which then calls `forget`. */
  refuse(reason: string): void;
}

const roomShare = 0.75;
/** The approximate memory of a request beside its bytes: the rest of its buffer, and the objects around it. */
const requestOverheadBytes = 512;
const tooMuchHeldUp = "too many requests behind its own waiting fetch or unread responses";

export class RequestMemoryBudget {
  readonly #requestsMax: number;
  readonly #bytesMax: number;
  readonly #heldUpBytesMax: number;
  #requests = 0;
  #requestsFull = false;
  #bytes = 0;
  #bytesFull = false;
  /** Bytes held up, by connection. */
  readonly #heldUp = new Map<PausableConnection, number>();
  #heldUpBytes = 0;
  readonly #producers = new Set<PausableConnection>();
  readonly #paused = new Set<PausableConnection>();

  constructor(options: { requestsMax: number; bytesMax: number; heldUpBytesMax?: number }) {
    this.#requestsMax = options.requestsMax;
    this.#bytesMax = options.bytesMax;
    this.#heldUpBytesMax = options.heldUpBytesMax ?? options.bytesMax;
  }

  get full(): boolean {
    return this.#bytesFull || this.#requestsFull;
  }

  get bytesHeld(): number {
    return this.#bytes;
  }

  /** Requests were read, or no longer wait for their own client. */
  add(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytesFull || this.#bytes < this.#bytesMax) return;
    this.#bytesFull = true;
    this.#pauseProducers();
  }

  /** A connection now has requests that wait for the node. */
  enterQueue(): void {
    this.#requests++;
    if (this.#requestsFull || this.#requests < this.#requestsMax) return;
    this.#requestsFull = true;
    this.#pauseProducers();
  }

  /**
   * The connection has no more requests that wait for the node: they were started, dropped or wait for their client.
   */
  leaveQueue(): void {
    this.#requests--;
    assert(this.#requests >= 0);
    if (this.#requestsFull && this.#requests <= roomShare * this.#requestsMax) this.#requestsFull = false;
    this.#resumeIfRoom();
  }

  /** The memory of requests was released, or they now wait for their own client. */
  release(bytes: number): void {
    this.#bytes -= bytes;
    assert(this.#bytes >= 0);
    if (this.#bytesFull && this.#bytes <= roomShare * this.#bytesMax) this.#bytesFull = false;
    this.#resumeIfRoom();
  }

  /**
   * Sets how many requests of the connection wait for its own client, and their bytes. May close other connections, but
   * never this one: it has bounds of its own, and the call may come from the middle of its work.
   */
  setHeldUp(connection: PausableConnection, requests: number, bytes: number): void {
    const heldBytes = bytes + requests * requestOverheadBytes;
    this.#heldUpBytes += heldBytes - (this.#heldUp.get(connection) ?? 0);
    this.#heldUp.set(connection, heldBytes);
    if (this.#heldUpBytes > this.#heldUpBytesMax) this.#closeLargestHeldUp(connection);
  }

  /** Nothing of the connection waits for its own client any more. Idempotent. */
  clearHeldUp(connection: PausableConnection): void {
    this.#heldUpBytes -= this.#heldUp.get(connection) ?? 0;
    this.#heldUp.delete(connection);
  }

  /** The connection is paused as soon as a bound is reached. Idempotent. */
  joinProducers(connection: PausableConnection): void {
    this.#producers.add(connection);
  }

  /** Calls `connection.pauseOrResume` once, when there is room again. */
  waitForRoom(connection: PausableConnection): void {
    this.#paused.add(connection);
  }

  /** The connection has closed. */
  forget(connection: PausableConnection): void {
    this.clearHeldUp(connection);
    this.#producers.delete(connection);
    this.#paused.delete(connection);
  }

  #pauseProducers(): void {
    for (const producer of this.#producers) producer.pauseOrResume();
  }

  #closeLargestHeldUp(spared: PausableConnection): void {
    const others = [...this.#heldUp].filter(([connection]) => connection !== spared);
    for (const [connection] of others.sort(([, left], [, right]) => right - left)) {
      if (this.#heldUpBytes <= this.#heldUpBytesMax) return;
      this.clearHeldUp(connection);
      connection.refuse(tooMuchHeldUp);
    }
  }

  #resumeIfRoom(): void {
    if (this.#paused.size === 0 || this.full) return;
    const waiting = [...this.#paused];
    this.#paused.clear();
    for (const connection of waiting) connection.pauseOrResume();
  }
}
