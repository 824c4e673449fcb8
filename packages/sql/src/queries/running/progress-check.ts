/** Notices a running query that stands still. */
import { stalledMsMin } from "@samsa/health/problems";
import type { Application } from "@samsa/streams";

export const progressSampleIntervalMs = 5000;

export class ProgressCheck {
  /** By task: its last lag, and when that was last zero or fell. */
  #tasks = new Map<string, { readonly lag: number; readonly sinceMs: number }>();
  #rebalancingSinceMs: number | undefined;
  #reason: string | undefined;

  /** Undefined if the query made progress within the last minute, or has nothing to do. */
  get reason(): string | undefined {
    return this.#reason;
  }

  sample(application: Pick<Application, "state" | "tasks"> | undefined, nowMs: number): void {
    const isLasting = (sinceMs = nowMs): boolean => nowMs - sinceMs >= stalledMsMin;
    this.#rebalancingSinceMs = application?.state === "rebalancing" ? (this.#rebalancingSinceMs ?? nowMs) : undefined;
    const earlier = this.#tasks;
    this.#tasks = new Map();
    for (const { name, lag } of application?.state === "running" ? application.tasks : []) {
      const last = earlier.get(name);
      if (lag > 0)
        this.#tasks.set(name, { lag, sinceMs: last !== undefined && lag >= last.lag ? last.sinceMs : nowMs });
    }
    const [stalled] = [...this.#tasks].find(([, { sinceMs }]) => isLasting(sinceMs)) ?? [];
    if (isLasting(this.#rebalancingSinceMs)) this.#reason = "It is rebalancing or restoring its state.";
    else this.#reason = stalled && `The lag of its task ${stalled} does not fall.`;
  }
}
