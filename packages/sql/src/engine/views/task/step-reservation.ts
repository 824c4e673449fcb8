/**
 * The step numbers that a stored table may show from memory. A checkpoint stores the end of this range as the table's
 * step. So after a crash the next owner, of any release, repeats no number, and knows that readers can have seen later
 * rows than it has.
 *
 *     none ── a second step within `idleMs` ─▶ reserved ── `idleMs` without a step, or a clean stop ─▶ none
 */

import { leaseMs } from "../../../common/lease.ts";
import { clockSkewMsMax } from "./barriers.ts";

/** Who must learn of the table's next steps. It takes none once it is `leaving`. */
export type Audience = "this server" | "all servers" | "leaving";

const reservedSteps = 1000;
const idleMs = 10_000;
/** No step in memory has an epoch that is so much later than the table's last checkpoint, by the clock of any server. */
export const unsavedStepsMsMax: number = idleMs + leaseMs + clockSkewMsMax;

export class StepReservation {
  /** It is never shown itself. 0 if nothing is reserved. */
  end = 0;
  /** Whether the last progress record allows steps without a record. */
  hasUnlistedSteps = false;
  /** Whether the next checkpoint must write the table's progress. */
  needsRecord = false;
  #steppedMs = Number.NEGATIVE_INFINITY;

  stepped(nowMs: number): void {
    this.#steppedMs = nowMs;
  }

  /** Whether a checkpoint must end it, or list its steps for another server. */
  isOutdated(audience: Audience, nowMs: number): boolean {
    if (this.end === 0) return false;
    return !this.#isBusy(audience, nowMs) || (this.hasUnlistedSteps && audience !== "this server");
  }

  /** Called before a checkpoint. Returns whether that must write something for the table. */
  renew(step: number, audience: Audience, nowMs: number): boolean {
    const [before, isBusy] = [this.end, this.#isBusy(audience, nowMs)];
    const hasUnlistedSteps = isBusy && audience === "this server";
    if (!isBusy) this.end = 0;
    else if (before - step < reservedSteps / 2) this.end = step + reservedSteps;
    this.needsRecord ||= hasUnlistedSteps !== this.hasUnlistedSteps;
    this.hasUnlistedSteps = hasUnlistedSteps;
    return this.needsRecord || this.end !== before;
  }

  #isBusy(audience: Audience, nowMs: number): boolean {
    return audience !== "leaving" && nowMs - this.#steppedMs < idleMs;
  }
}
