/**
 * What the active controller knows about brokers beyond the log: the last contact, the metadata offset each has
 * replayed, and the offset of its controlled shutdown. It is lost with the leadership; the next controller starts with
 * fresh sessions.
 *
 * Invariants: a broker is tracked from its registration on; only unfenced brokers have a session that can expire.
 */
import assert from "node:assert";
import { nodeOfBroker } from "../image/node-brokers.ts";

interface TrackedBroker {
  readonly id: number;
  fenced: boolean;
  /** Whether it has been unfenced since its registration, or since this controller became active. */
  wasUnfenced: boolean;
  lastContactMs: number;
  /** The last metadata offset that the broker has replayed; -1 until it reports one. */
  metadataOffset: number;
  /** Set during controlled shutdown: the offset that the other brokers must reach before this one may stop. */
  controlledShutdownOffset: number | undefined;
  /** When a new incarnation began to wait for this session to expire; undefined if none is waiting. */
  backSinceMs: number | undefined;
}

export type BrokerState = "fenced" | "unfenced" | "controlled-shutdown" | "shutdown-now";

/** The fields of a heartbeat that determine the broker's next state. */
export interface BrokerHeartbeatFields {
  readonly brokerId: number;
  readonly currentMetadataOffset: number;
  readonly wantFence: boolean;
  readonly wantShutDown: boolean;
}

export class BrokerHeartbeatTracker {
  readonly #brokers = new Map<number, TrackedBroker>();
  readonly #registrationOffsets = new Map<number, number>();
  readonly #sessionTimeoutMs: number;

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  /**
   * Called when a registration was replayed at `offset`. The broker may be unfenced once it has replayed that offset.
   */
  registered(brokerId: number, offset: number, fenced: boolean, nowMs: number): void {
    this.#registrationOffsets.set(brokerId, offset);
    this.#brokers.delete(brokerId);
    this.recordContact(brokerId, { fenced, metadataOffset: -1, nowMs });
  }

  /** Called when a record that fences or unfences the broker was replayed. */
  fencingChanged(brokerId: number, fenced: boolean, nowMs: number): void {
    const broker = this.#brokers.get(brokerId);
    if (broker === undefined) this.recordContact(brokerId, { fenced, metadataOffset: -1, nowMs });
    else if (broker.fenced !== fenced) {
      this.recordContact(brokerId, { fenced, metadataOffset: broker.metadataOffset, nowMs });
    }
  }

  remove(brokerId: number): void {
    this.#brokers.delete(brokerId);
    this.#registrationOffsets.delete(brokerId);
  }

  registrationOffset(brokerId: number): number {
    const offset = this.#registrationOffsets.get(brokerId);
    assert(offset !== undefined, "a broker that sends heartbeats must be registered");
    return offset;
  }

  recordContact(brokerId: number, contact: { fenced: boolean; metadataOffset: number; nowMs: number }): void {
    let broker = this.#brokers.get(brokerId);
    if (broker === undefined) {
      broker = {
        id: brokerId,
        fenced: true,
        wasUnfenced: false,
        lastContactMs: 0,
        metadataOffset: -1,
        controlledShutdownOffset: undefined,
        backSinceMs: undefined,
      };
      this.#brokers.set(brokerId, broker);
    }
    broker.fenced = contact.fenced;
    broker.wasUnfenced ||= !contact.fenced;
    broker.lastContactMs = contact.nowMs;
    broker.metadataOffset = contact.metadataOffset;
    // A fenced broker is no longer in controlled shutdown: its next heartbeat may let it stop at once.
    if (contact.fenced) broker.controlledShutdownOffset = undefined;
  }

  /** Renews the broker's session. Any contact counts, even if the request is then refused. */
  contacted(brokerId: number, nowMs: number): void {
    const broker = this.#brokers.get(brokerId);
    if (broker !== undefined) broker.lastContactMs = nowMs;
  }

  /**
   * Starts the broker's controlled shutdown: the others must replay up to `offset` before it may stop. Later calls do
   * not change the offset.
   */
  startControlledShutdown(brokerId: number, offset: number): void {
    const broker = this.#tracked(brokerId);
    assert(!broker.fenced, "a fenced broker cannot be in controlled shutdown");
    broker.controlledShutdownOffset ??= offset;
  }

  /** A session lasts until the broker is fenced, even after its timeout. */
  hasSession(brokerId: number): boolean {
    return this.#brokers.get(brokerId)?.fenced === false;
  }

  /** Whether the broker may be on its way from its registration to being unfenced. */
  isStarting(brokerId: number, nowMs: number): boolean {
    const broker = this.#brokers.get(brokerId);
    return broker?.wasUnfenced === false && nowMs < broker.lastContactMs + this.#sessionTimeoutMs;
  }

  /**
   * Called when a new incarnation registers with the broker's directories. Returns whether it may replace the old one
   * now: the old one is silent, and no other broker may have crashed with it unnoticed.
   */
  comesBack(brokerId: number, nowMs: number): boolean {
    const broker = this.#tracked(brokerId);
    broker.backSinceMs ??= nowMs;
    return broker.lastContactMs <= broker.backSinceMs && this.#othersAreKnown(brokerId);
  }

  /**
   * Whether the state of every other broker is known since this one restarted: it is fenced, has restarted too, or has
   * sent a heartbeat since. Otherwise it may have crashed at the same time and still count as alive.
   */
  #othersAreKnown(brokerId: number): boolean {
    const { backSinceMs = Number.POSITIVE_INFINITY } = this.#tracked(brokerId);
    return [...this.#brokers.values()].every(
      (other) =>
        other.id === brokerId || other.fenced || other.backSinceMs !== undefined || other.lastContactMs > backSinceMs,
    );
  }

  /** Whether the broker has a session, but neither it nor a new incarnation has had contact after that time. */
  isSilentSince(brokerId: number, sinceMs: number): boolean {
    const broker = this.#brokers.get(brokerId);
    return broker?.fenced === false && broker.lastContactMs <= sinceMs && broker.backSinceMs === undefined;
  }

  /**
   * Whether every broker of the other nodes has sent a heartbeat after that time, or was fenced more than a session
   * before. The brokers of its own node have other partitions, so their state does not matter.
   */
  hasFailedAlone(brokerId: number, sinceMs: number): boolean {
    return [...this.#brokers.values()].every(
      ({ id, fenced, lastContactMs }) =>
        nodeOfBroker(id) === nodeOfBroker(brokerId) ||
        (fenced ? lastContactMs + this.#sessionTimeoutMs < sinceMs : lastContactMs > sinceMs),
    );
  }

  inControlledShutdown(brokerId: number): boolean {
    return this.#brokers.get(brokerId)?.controlledShutdownOffset !== undefined;
  }

  /**
   * Returns the unfenced broker with an expired session that has been silent longest. A restarted broker is fenced
   * after those that may have crashed with it, because a partition without a leader waits for the broker that was
   * fenced last.
   */
  staleBroker(nowMs: number): number | undefined {
    const isStale = ({ id, fenced, lastContactMs, backSinceMs }: TrackedBroker) =>
      !fenced &&
      lastContactMs + this.#sessionTimeoutMs < nowMs &&
      (backSinceMs === undefined || this.#othersAreKnown(id));
    const [first] = [...this.#brokers.values()].filter(isStale).sort((a, b) => a.lastContactMs - b.lastContactMs);
    return first?.id;
  }

  /** When the next session expires without further heartbeats; undefined if there is no session. */
  nextExpiryMs(): number | undefined {
    const broker = this.#longestSilent();
    return broker === undefined ? undefined : broker.lastContactMs + this.#sessionTimeoutMs + 1;
  }

  /** The broker's state machine (KIP-631): its current state, and the next one for this heartbeat. */
  nextState(
    request: BrokerHeartbeatFields,
    hasLeaderships: () => boolean,
  ): { current: BrokerState; next: BrokerState } {
    const broker = this.#tracked(request.brokerId);
    if (broker.controlledShutdownOffset !== undefined) {
      const mayGo = !hasLeaderships() && broker.controlledShutdownOffset <= this.#lowestActiveOffset();
      return { current: "controlled-shutdown", next: mayGo ? "shutdown-now" : "controlled-shutdown" };
    }
    if (broker.fenced) {
      if (request.wantShutDown) return { current: "fenced", next: "shutdown-now" };
      const caughtUp = request.currentMetadataOffset >= this.registrationOffset(request.brokerId);
      return { current: "fenced", next: !request.wantFence && caughtUp ? "unfenced" : "fenced" };
    }
    if (request.wantFence) return { current: "unfenced", next: request.wantShutDown ? "shutdown-now" : "fenced" };
    if (!request.wantShutDown) return { current: "unfenced", next: "unfenced" };
    return { current: "unfenced", next: hasLeaderships() ? "controlled-shutdown" : "shutdown-now" };
  }

  #lowestActiveOffset(): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const broker of this.#brokers.values()) {
      if (!broker.fenced && broker.controlledShutdownOffset === undefined) {
        lowest = Math.min(lowest, broker.metadataOffset);
      }
    }
    return lowest;
  }

  #longestSilent(): TrackedBroker | undefined {
    let longest: TrackedBroker | undefined;
    for (const broker of this.#brokers.values()) {
      if (!broker.fenced && (longest === undefined || broker.lastContactMs < longest.lastContactMs)) longest = broker;
    }
    return longest;
  }

  #tracked(brokerId: number): TrackedBroker {
    const broker = this.#brokers.get(brokerId);
    assert(broker !== undefined, "a broker that sends heartbeats must be tracked");
    return broker;
  }
}
