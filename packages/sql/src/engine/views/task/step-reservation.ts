/**
 * Reserves the step numbers that a stored table may publish from memory. A checkpoint stores the end of the reserved
 * range as the table's step.
 *
 * For example, a checkpoint at step 40 stores 1040. The owner publishes 41 and 42 from memory, and crashes. The next
 * owner continues with 1041, and knows that readers can have seen later rows than the checkpoint contains.
 *
 *     none ── any step but the first ─▶ reserved ── `idleMs` without a step, or a clean stop ─▶ none
 *
 * Invariant: no step number is used twice.
 */

import { leaseMs } from "../../../common/lease.ts";
import { clockSkewMsMax } from "./barriers.ts";

/** Which servers must learn of the table's next steps. A table that is `leaving` takes no further steps. */
export type Audience = "this server" | "all servers" | "leaving";

const reservedSteps = 1000;
const idleMs = 10_000;
/** The epoch of a step in memory is at most this much later than the last checkpoint, by the clock of any server. */
export const unsavedStepsMsMax: number = idleMs + leaseMs + clockSkewMsMax;

export class StepReservation {
  /** The end of the reserved range, which is never published itself. 0 if nothing is reserved. */
  end = 0;
  /** Whether the last progress record allows steps without a record. */
  hasUnlistedSteps = false;
  /** Whether the next checkpoint must write the table's progress. */
  needsRecord = false;
  #steppedMs = Number.NEGATIVE_INFINITY;

  stepped(nowMs: number): void {
    this.#steppedMs = nowMs;
  }

  /** Whether a checkpoint must end the reservation, or must record the steps for another server. */
  isOutdated(audience: Audience, nowMs: number): boolean {
    if (this.end === 0) return false;
    return !this.#isBusy(audience, nowMs) || (this.hasUnlistedSteps && audience !== "this server");
  }

  /** Called before a checkpoint. Returns whether the checkpoint must write something for the table. */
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
