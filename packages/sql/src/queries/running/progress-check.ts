/** Notices a query that stands still. A lag alone does not show that, because it stays level under a steady load. */
import { stalledMsMin } from "@samsa/health/problems";
import type { Application } from "@samsa/streams";

export const progressSampleIntervalMs = 5000;

export class ProgressCheck {
  /** What waits now, each with its position and since when it has that. */
  #waiting = new Map<string, { readonly position: number; readonly sinceMs: number }>();

  /** `application`: undefined while the query has failed. */
  sample(application: Pick<Application, "state" | "taskPositions"> | undefined, nowMs: number): void {
    const earlier = this.#waiting;
    this.#waiting = new Map();
    const note = (reason: string, position = 0): void => {
      const last = earlier.get(reason);
      this.#waiting.set(reason, last?.position === position ? last : { position, sinceMs: nowMs });
    };
    if (application?.state === "starting") note("It has not processed records yet.");
    if (application?.state === "rebalancing") note("It is rebalancing or restoring its state.");
    for (const { name, lag, position } of application?.state === "running" ? application.taskPositions : [])
      if (lag > 0) note(`Its task ${name} does not process the records that it has.`, position);
  }

  reasonsAt(nowMs: number): string[] {
    return [...this.#waiting].flatMap(([reason, { sinceMs }]) => (nowMs - sinceMs >= stalledMsMin ? [reason] : []));
  }
}
