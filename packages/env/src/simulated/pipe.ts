/**
 * One direction of a connection: items arrive in order at the other end, or the connection fails.
 *
 * Invariants: items arrive in the order they were sent, and none after a lost one; while the connection is blocked (by
 * a partition, or because a host is off) they are held, and sent again afterwards unless the sender has timed out.
 */
import assert from "node:assert";
import type { SimulatedInternet } from "./internet.ts";
import type { NetworkHost } from "./network-host.ts";
import type { ConnectionDirection } from "./network-observer.ts";
import type { ScheduledEvent } from "./timeline.ts";

/** `roundTrip` is the number that the client's `CostCounter` gave to the request, also in its response. */
export type PipeEvent =
  | { readonly kind: "open"; readonly roundTrip: number }
  | { readonly kind: "data"; readonly bytes: Buffer; readonly roundTrip: number }
  | { readonly kind: "acknowledge"; readonly bytes: number }
  | { readonly kind: "end" }
  | { readonly kind: "reset"; readonly code: string };

interface Ports {
  readonly localPort: number;
  readonly remotePort: number;
}

export interface PipeCallbacks {
  /** Called at the receiving host. */
  arrived(item: PipeEvent): void;
  /** Called at the sending host if an item cannot arrive. */
  lost(code: string): void;
}

/** How long Linux retransmits with its default `tcp_retries2`. */
const forgottenRetransmissionMs = 924_600;

export class SimulatedPipe {
  readonly from: NetworkHost;
  readonly to: NetworkHost;
  readonly #ports: Ports;
  readonly #internet: SimulatedInternet;
  readonly #ends: PipeCallbacks;
  #lastArrivalUs = 0;
  /** `dropped`: a segment was lost, and both ends will fail. `forgotten`: nothing arrives, not even a reset. */
  #state: "working" | "dropped" | "forgotten" = "working";
  #held: PipeEvent[] = [];
  #givingUp: ScheduledEvent | undefined;

  constructor(
    internet: SimulatedInternet,
    hosts: { from: NetworkHost; to: NetworkHost },
    ports: Ports,
    ends: PipeCallbacks,
  ) {
    this.#internet = internet;
    this.from = hosts.from;
    this.to = hosts.to;
    this.#ports = ports;
    this.#ends = ends;
  }

  send(item: PipeEvent): void {
    const { timeline, conditions } = this.#internet;
    if (this.#state === "dropped") return;
    if (item.kind === "data" && this.#state === "working" && timeline.prng.chance(conditions.dropProbability)) {
      this.#drop();
      return;
    }
    if (item.kind === "data" && item.bytes.length > 1 && timeline.prng.chance(conditions.splitProbability)) {
      timeline.count("network-split");
      for (const bytes of this.#cut(item.bytes)) this.#sendWhole({ ...item, bytes });
    } else this.#sendWhole(item);
  }

  get remotePort(): number {
    return this.#ports.remotePort;
  }

  get #way(): ConnectionDirection {
    const { localPort, remotePort } = this.#ports;
    return { from: this.from.name, fromPort: localPort, to: this.to.name, toPort: remotePort };
  }

  #cut(bytes: Buffer): Buffer[] {
    const { prng } = this.#internet.timeline;
    const pieces: Buffer[] = [];
    let from = 0;
    // Usually small first pieces, so that even the shortest headers are split.
    while (from < bytes.length && pieces.length < 8) {
      const left = bytes.length - from;
      const length = 1 + prng.integer(prng.chance(0.5) ? Math.min(left, 16) : left);
      pieces.push(bytes.subarray(from, from + length));
      from += length;
    }
    if (from < bytes.length) pieces.push(bytes.subarray(from));
    return pieces;
  }

  #sendWhole(item: PipeEvent): void {
    const { timeline } = this.#internet;
    const sentAs = this.#internet.numberSegment();
    const arrivalUs = Math.max(this.#lastArrivalUs, timeline.nowUs + this.#internet.drawLatencyUs(this));
    this.#lastArrivalUs = arrivalUs;
    this.#internet.observer?.sent(item, this.#way, arrivalUs / 1000);
    timeline.schedule(
      this.#internet.wire,
      `${this.from.name} → ${this.to.name} ${item.kind}`,
      arrivalUs - timeline.nowUs,
      () => {
        if (item.kind === "data") timeline.trace.bytes(item.bytes);
        this.#internet.noteArrival(this, sentAs);
        this.#reach(item);
      },
    );
  }

  /** The connection has failed; both ends notice it after a while. */
  #drop(): void {
    const { timeline, conditions, wire } = this.#internet;
    timeline.count("network-drop");
    this.#state = "dropped";
    const stallUs = timeline.prng.within(conditions.dropStallMs) * 1000;
    timeline.schedule(wire, "stall over", stallUs, () => {
      this.#ends.lost("ETIMEDOUT");
      this.#ends.arrived({ kind: "reset", code: "ECONNRESET" });
    });
  }

  forget(): void {
    if (this.#state !== "working") return;
    this.#state = "forgotten";
    this.#givingUp?.cancel();
    this.#givingUp = undefined;
    this.#internet.blockedPipes.delete(this);
    for (const item of this.#held.splice(0)) this.#discard(item);
  }

  #discard(item: PipeEvent): void {
    const { timeline, observer, wire } = this.#internet;
    observer?.over(item);
    if (item.kind === "acknowledge") return;
    this.#givingUp ??= timeline.schedule(wire, "retransmission over", forgottenRetransmissionMs * 1000, () =>
      this.#ends.lost("ETIMEDOUT"),
    );
  }

  #reach(item: PipeEvent): void {
    const { observer } = this.#internet;
    if (this.#state === "forgotten") {
      this.#discard(item);
      return;
    }
    if (this.#held.length === 0 && !this.#internet.isBlocked(this)) {
      observer?.over(item);
      this.#ends.arrived(item);
      return;
    }
    observer?.held(item);
    this.#held.push(item);
    if (this.#held.length > 1) return;
    const { timeline, conditions, wire } = this.#internet;
    timeline.count("network-partition");
    this.#internet.blockedPipes.add(this);
    this.#givingUp = timeline.schedule(wire, "retransmission over", conditions.retransmissionMs * 1000, () => {
      for (const lost of this.#held) this.#internet.observer?.over(lost);
      // The sender has given up, so only the reset may still arrive.
      this.#held = [{ kind: "reset", code: "ECONNRESET" }];
      this.#ends.lost("ETIMEDOUT");
    });
  }

  /** The connection is no longer blocked: held items are sent again. */
  unblocked(): void {
    assert(!this.#internet.isBlocked(this));
    this.#givingUp?.cancel();
    this.#internet.blockedPipes.delete(this);
    const held = this.#held;
    this.#held = [];
    for (const item of held) this.#sendWhole(item);
  }
}
