/**
 * Chooses between the short session and the usual one. A step that blocks the event loop for longer than the short
 * session would be repeated for ever, so a member that was blocked has the usual session until that work is committed.
 *
 *   short ─ blocked ─▶ finishing ─ all work is committed ─▶ short
 *                       │     ▲
 *           tasks lost  ▼     │ blocked
 *                      repeating
 *
 * The repetition can happen on another member, so both long states also end after a time without a block.
 */
import type { Clock } from "@samsa/env";

/** A longer time between two heartbeats counts as a block. The short session lasts 10 seconds. */
const blockMsMin = 9000;
/** With open tasks, for each loss in a row. Without them, the member waits for the others to fail at the same step. */
const longSessionMs = { withTasks: 10_000, max: 300_000 };

/** `none`: the member has no active task, or is restoring one. `idle`: all that it has read is committed. */
export type MemberWork = "none" | "busy" | "idle";

export class SessionChoice {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #state: "short" | "finishing" | "repeating" = "short";
  #losses = 0;
  #heartbeatMs: number | undefined;
  #blockedMs = 0;
  #workingSinceMs = 0;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** The next heartbeat should come soon, because it may shorten the session. */
  get isFinishing(): boolean {
    return this.#state === "finishing";
  }

  /** Returns the session that a heartbeat requests now. */
  choose(work: MemberWork): "short" | "usual" {
    const nowMs = this.#clock.monotonicMs();
    const wasBlocked = nowMs - (this.#heartbeatMs ?? nowMs) > blockMsMin;
    this.#heartbeatMs = nowMs;
    if (wasBlocked || work === "none") this.#workingSinceMs = nowMs;
    if (wasBlocked) {
      this.#state = "finishing";
      this.#blockedMs = nowMs;
    } else if (this.#isOver(work, nowMs)) {
      this.#state = "short";
      this.#losses = 0;
    }
    return this.#state === "short" ? "short" : "usual";
  }

  /** Called when the group has removed the member. */
  expired(): void {
    if (this.#state === "short") return;
    this.#state = "repeating";
    this.#losses++;
  }

  #isOver(work: MemberWork, nowMs: number): boolean {
    return (
      (this.#state === "finishing" && work === "idle") ||
      nowMs - this.#workingSinceMs > longSessionMs.withTasks * Math.max(1, this.#losses) ||
      nowMs - this.#blockedMs > longSessionMs.max
    );
  }
}
