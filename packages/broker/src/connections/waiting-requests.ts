/**
 * The requests of one connection that were read and not started yet. They decide whether the connection is read:
 * `pauseReason` has every reason against it.
 *
 * They wait either for the node or for their own client. A client holds its requests up when a fetch before them waits
 * for records, when it does not read its responses, or when it is throttled.
 * - The requests that wait for the node take one slot in its queue, however many they are: in Kafka the others would
 *   wait in the socket.
 * - Those that wait for their client take no slot there, and their bytes are not in the budget. Otherwise one client
 *   could stop every producer for as long as its fetch waits.
 *
 * Invariant: a frame's bytes are in the budget from its arrival until whoever took it releases them, except while its
 * own client holds it up.
 */
import assert from "node:assert";
import type { SharedBuffer } from "@samsa/env";
import { apiKey } from "@samsa/protocol";
import type { FrameConnection } from "@samsa/transport";
import {
  connectionRequestBytesQueuedMax,
  connectionRequestsQueuedMax,
  connectionResponseBytesUnsentMax,
  nonProduceRequestBytesMax,
} from "../limits.ts";
import type { PartialRequestConnection, PartialRequestLimiter } from "./partial-requests.ts";
import type { PausableConnection, RequestMemoryBudget } from "./request-budget.ts";

/** The limits that all connections of a node share. */
export interface SharedRequestLimits {
  readonly budget: RequestMemoryBudget;
  readonly partialRequests: PartialRequestLimiter;
}

/** The reasons why requests may wait for their own client. */
export interface ClientBackpressureState {
  /** Whether its oldest request in progress waits for something other than the node's own work. */
  isOldestParked(): boolean;
  /** Whether it is over a quota. */
  isThrottled(): boolean;
}

export class WaitingRequestQueue implements PausableConnection, PartialRequestConnection {
  readonly #connection: FrameConnection;
  readonly #budget: RequestMemoryBudget;
  readonly #partialRequests: PartialRequestLimiter;
  readonly #client: ClientBackpressureState;
  /** Oldest first. */
  #frames: SharedBuffer[] = [];
  /** The arrival time of each frame (`Clock.monotonicMs`). */
  #arrivalsMs: number[] = [];
  /** The arrival time of the request that was taken last (`Clock.monotonicMs`). */
  takenArrivedMs = 0;
  #bytes = 0;
  /**
   * What the budget counts the waiting requests as waiting for. Undefined when none waits, or when new ones are not
   * counted yet.
   */
  #waitsFor: "node" | "client" | undefined;
  /** Whether the client has sent a Produce request. */
  #produces = false;
  #growsPartial = false;
  #isPaused = false;
  #isOver = false;

  constructor(connection: FrameConnection, bounds: SharedRequestLimits, client: ClientBackpressureState) {
    this.#connection = connection;
    this.#budget = bounds.budget;
    this.#partialRequests = bounds.partialRequests;
    this.#client = client;
  }

  get isEmpty(): boolean {
    return this.#frames.length === 0;
  }

  get isNextProduce(): boolean {
    const next = this.#frames[0];
    return next !== undefined && isProduce(next.bytes);
  }

  add(frame: SharedBuffer): void {
    if (this.#growsPartial) this.#forgetPartial();
    if (!this.#produces && isProduce(frame.bytes)) this.#becomeProducer();
    // A request that is held up must not enter the budget even for a moment: near the bound that would pause every
    // producer.
    if (this.isEmpty && this.#isHeldUpByClient()) this.#waitsFor = "client";
    this.#frames.push(frame);
    this.#arrivalsMs.push(this.#connection.lastActiveMs);
    this.#bytes += frame.bytes.length;
    if (this.#waitsFor !== "client") this.#budget.add(frame.bytes.length);
  }

  /**
   * A large request is arriving, and is about to hold `heldBytes`. Returns the reason if the connection must be closed.
   */
  grow(head: Buffer, frameBytes: number, heldBytes: number): string | undefined {
    if (!isProduce(head) && frameBytes > nonProduceRequestBytesMax) {
      return `a request of ${frameBytes} bytes, above the limit of ${nonProduceRequestBytesMax} for requests other than Produce`;
    }
    this.#growsPartial = true;
    const refusal = this.#partialRequests.grow(this, heldBytes);
    if (refusal === undefined && !this.#produces && isProduce(head)) this.#becomeProducer();
    return refusal;
  }

  /** Returns the oldest request, to be started. Its bytes stay in the budget until the caller releases them. */
  take(): SharedBuffer {
    if (this.#waitsFor === "client") this.#setWaitsFor(undefined);
    const frame = removeFirstElement(this.#frames);
    this.takenArrivedMs = removeFirstElement(this.#arrivalsMs) ?? 0;
    assert(frame !== undefined);
    this.#bytes -= frame.bytes.length;
    return frame;
  }

  /**
   * Updates the budget with the requests that still wait, and resumes reading if nothing speaks against it any more.
   */
  update(): void {
    this.#count();
    if (this.#isPaused) this.pauseOrResume();
  }

  /** Drops all waiting requests. */
  drop(): void {
    const frames = this.#frames;
    const bytes = this.#bytes;
    this.#frames = [];
    this.#arrivalsMs = [];
    this.#bytes = 0;
    if (this.#waitsFor !== "client") this.#budget.release(bytes);
    for (const frame of frames) frame.release();
    this.#count();
  }

  /** The connection has closed. */
  close(): void {
    this.#isOver = true;
    this.drop();
    this.#budget.forget(this);
    this.#forgetPartial();
  }

  refuse(reason: string): void {
    this.#connection.refuse(reason);
  }

  /**
   * Pauses or resumes reading, as `pauseReason` specifies.
   *
   * While a socket is not read, the platform does not report that its client has disconnected. So requests that such a
   * client leaves behind its own fetch are held until that fetch returns, after `fetchWaitMsMax` at the latest. The
   * bounds on requests that are held up apply to them too.
   */
  pauseOrResume(): void {
    if (this.#isOver) return;
    const reason = this.#pauseReason();
    if (reason === "queue full") this.#budget.waitForRoom(this);
    const isPaused = reason !== undefined;
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.#connection.pause();
    else this.#connection.resume();
  }

  /** Returns why the connection must not be read; undefined if it may be. */
  #pauseReason(): "queue full" | "connection queue full" | "unread responses" | "throttled" | undefined {
    if (this.#client.isThrottled()) return "throttled";
    if ((this.#produces || !this.isEmpty) && this.#budget.full) return "queue full";
    if (this.#frames.length >= connectionRequestsQueuedMax) return "connection queue full";
    if (this.#bytes >= connectionRequestBytesQueuedMax) return "connection queue full";
    if (!this.isEmpty && this.#hasUnreadResponses()) return "unread responses";
    return undefined;
  }

  #hasUnreadResponses(): boolean {
    return this.#connection.unsentBytes > connectionResponseBytesUnsentMax;
  }

  #isHeldUpByClient(): boolean {
    return this.#client.isThrottled() || this.#client.isOldestParked() || this.#hasUnreadResponses();
  }

  #count(): void {
    if (this.isEmpty) this.#setWaitsFor(undefined);
    else this.#setWaitsFor(this.#isHeldUpByClient() ? "client" : "node");
    if (this.#waitsFor === "client") this.#budget.setHeldUp(this, this.#frames.length, this.#bytes);
  }

  #setWaitsFor(next: "node" | "client" | undefined): void {
    const budget = this.#budget;
    const before = this.#waitsFor;
    if (next === before) return;
    this.#waitsFor = next;
    if (before === "node") budget.leaveQueue();
    if (next === "node") budget.enterQueue();
    if (next === "client") budget.release(this.#bytes);
    if (before !== "client") return;
    budget.clearHeldUp(this);
    budget.add(this.#bytes);
  }

  #becomeProducer(): void {
    this.#produces = true;
    this.#budget.joinProducers(this);
    this.pauseOrResume();
  }

  #forgetPartial(): void {
    this.#growsPartial = false;
    this.#partialRequests.forget(this);
  }
}

/** `shift` leaves compiled code, even for a list of one, which is the common case. */
export function removeFirstElement<T>(list: T[]): T | undefined {
  return list.length === 1 ? list.pop() : list.shift();
}

/** The first two bytes of the request are enough. */
function isProduce(request: Buffer): boolean {
  return request.length >= 2 && isProduceApi(request.readInt16BE(0));
}

/** Conditional appends count as Produce requests, for the order of a connection, its memory and its quota. */
export function isProduceApi(key: number): boolean {
  return key === apiKey.PRODUCE || key === apiKey.APPEND_TO_KEYS;
}
