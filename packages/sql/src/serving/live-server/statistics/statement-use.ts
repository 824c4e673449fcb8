/**
 * The state of one subscriber of a live query, for the statistics. The subscriber counts for a *statement*, which
 * stands for all queries that differ only in their values. It moves to another statement when its query gets another
 * plan.
 */
import type { Clock } from "@samsa/env";
import type { Failure } from "../../../live-client/protocol.ts";
import type { StatementCost } from "../statement-costs.ts";

export class StatementUse {
  readonly name: string | undefined;
  state: "loading" | "live" | "failed" = "loading";
  /** By the monotonic clock: when it got its state. */
  sinceMs: number;
  readonly #clock: Clock;
  #statement: StatementCost | undefined;
  #hasHadUpdate = false;

  constructor(name: string | undefined, clock: Clock) {
    this.name = name;
    this.#clock = clock;
    this.sinceMs = clock.monotonicMs();
  }

  /** Pass undefined when the subscription has ended. */
  moveTo(statement: StatementCost | undefined): void {
    this.#statement?.leave(this);
    this.#statement = statement;
    statement?.enter(this);
  }

  noteResult(): void {
    if (!this.#hasHadUpdate) this.#statement?.add("firstResultMs", this.#clock.monotonicMs() - this.sinceMs);
    this.#become("live");
  }

  /** `message` must not quote the query's values, because other users can read it. */
  noteFailure(error: Failure["error"], message: string): void {
    this.#become(error === "unavailable" ? "loading" : "failed");
    this.#statement?.noteFailure(message);
  }

  #become(state: StatementUse["state"]): void {
    this.#hasHadUpdate ||= state !== "loading";
    if (state !== this.state) [this.state, this.sinceMs] = [state, this.#clock.monotonicMs()];
  }
}
