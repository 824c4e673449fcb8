/**
 * What this broker knows of its link to another one. It has no clock and no I/O; all times are `Clock.monotonicMs`.
 *
 * A follower is cut off if it does not fetch, and a new connection between the two brokers fails. A dead follower looks
 * the same, so the controller must confirm that it is alive.
 */
import type { FailedLink } from "@samsa/client/connections";

/** A broker fetches the metadata log twice a second. */
const aliveMsMax = 2500;
/** Probes that failed during a wider outage are replaced by new ones within this time. */
const doubtMs = 5000;
/** A link counts as repaired after this time, like a slow disk. */
const recoveryMs = 60_000;
const never = Number.NEGATIVE_INFINITY;

export type ProbeResult =
  | { readonly kind: "works" }
  /** The other broker responds, and reports that it cannot connect to this one. */
  | { readonly kind: "inbound failure" }
  | { readonly kind: "outbound failure"; readonly address: string; readonly reason: string };

export class BrokerLink {
  readonly brokerId: number;
  isProbing = false;
  /** `idle`: the other broker is no in-sync follower of this one. */
  #follower: "idle" | "fetching" | "silent" | "cut off" = "idle";
  /** When the follower's next fetch is overdue. */
  #overdueMs = never;
  #lastCutOffMs = never;
  #aliveMs = never;
  #doubtedMs = never;
  #failure: { readonly sinceMs: number; readonly address: string; readonly reason: string } | undefined;

  constructor(brokerId: number) {
    this.brokerId = brokerId;
  }

  /** A follower that is cut off stays so when this broker no longer leads, until a probe succeeds. */
  updateFollower(follower: { isInSync: boolean; lastFetchMs: number; silenceMsMax: number }, nowMs: number): void {
    const { isInSync, lastFetchMs, silenceMsMax } = follower;
    const heardMs = this.#follower === "idle" ? nowMs : lastFetchMs;
    this.#overdueMs = Math.max(this.#overdueMs, heardMs + silenceMsMax);
    const isOverdue = nowMs >= this.#overdueMs;
    if (this.#follower === "cut off" && isOverdue) this.#lastCutOffMs = nowMs;
    else if (!isInSync) this.#follower = "idle";
    else this.#follower = isOverdue ? "silent" : "fetching";
  }

  probed(result: ProbeResult, nowMs: number): void {
    const sinceMs = this.#failure?.sinceMs ?? nowMs;
    this.#failure = result.kind === "outbound failure" ? { ...result, sinceMs } : undefined;
    if (this.isFollowerSilent) this.#follower = result.kind === "works" ? "silent" : "cut off";
  }

  /** `aliveMs`: when the controller last heard from the other broker; undefined if it did not respond in time. */
  controllerResponded(aliveMs: number | undefined, nowMs: number): void {
    if (aliveMs === undefined || nowMs - aliveMs > aliveMsMax) this.#doubtedMs = nowMs;
    else this.#aliveMs = aliveMs;
  }

  get isFollowerSilent(): boolean {
    return this.#follower === "silent" || this.#follower === "cut off";
  }

  get isUnreachable(): boolean {
    return this.#failure !== undefined;
  }

  /** Whether the follower is cut off from this broker alone: the controller has heard from it since. */
  isCutOffAndAlive(nowMs: number): boolean {
    const isAlive = this.#aliveMs >= Math.max(this.#overdueMs, nowMs - aliveMsMax);
    return this.#follower === "cut off" && isAlive && nowMs - this.#doubtedMs > doubtMs;
  }

  wasRecentlyCutOff(nowMs: number): boolean {
    return this.#follower === "cut off" || nowMs - this.#lastCutOffMs < recoveryMs;
  }

  failure(nowMs: number): FailedLink | undefined {
    if (this.#failure === undefined) return undefined;
    const { sinceMs, address, reason } = this.#failure;
    return { brokerId: this.brokerId, address, reason, durationMs: Math.round(nowMs - sinceMs) };
  }
}
