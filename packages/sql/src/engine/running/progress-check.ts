/**
 * Detects a query that stands still. A lag alone does not show that, because it stays level under a steady load. So the
 * query is sampled regularly, and a reason to wait is reported once it has lasted with the same position.
 */
import { explainStoppedWriter } from "@samsa/client/internals";
import { stalledMsMin } from "@samsa/health/problems";
import type { Application } from "@samsa/streams";

export const progressSampleIntervalMs = 5000;
const failingCommits = "failing commits";

type SampledApplication = Pick<Application, "state" | "taskPositions"> &
  Partial<Pick<Application, "problem" | "stoppedWriter">>;

export class ProgressCheck {
  #problem: string | undefined;
  /** The current reasons to wait, each with a position and the time since which that position has not moved. */
  #waiting = new Map<string, { readonly position: number; readonly sinceMs: number }>();

  /** `application` is undefined while the query has failed. With `awaitsEpoch`, a lag is no reason for a report. */
  sample(application: SampledApplication | undefined, nowMs: number, awaitsEpoch = false): void {
    const earlier = this.#waiting;
    this.#waiting = new Map();
    const note = (reason: string, position = 0): void => {
      const last = earlier.get(reason);
      this.#waiting.set(reason, last?.position === position ? last : { position, sinceMs: nowMs });
    };
    this.#problem = application?.problem;
    // The positions move before each abort, and the reason may change.
    if (this.#problem !== undefined) note(failingCommits);
    if (application?.stoppedWriter !== undefined) note(explainStoppedWriter(application.stoppedWriter));
    if (application?.state === "starting") note("It has not processed records yet.");
    if (application?.state === "rebalancing") note("It is rebalancing or restoring its state.");
    for (const { name, lag, position } of application?.state === "running" ? application.taskPositions : [])
      if (lag > 0 && !awaitsEpoch) note(`Its task ${name} does not process the records that it has.`, position);
  }

  reasonsAt(nowMs: number): string[] {
    return [...this.#waiting]
      .filter(([, { sinceMs }]) => nowMs - sinceMs >= stalledMsMin)
      .map(([reason]) => (reason === failingCommits ? (this.#problem ?? reason) : reason));
  }
}
