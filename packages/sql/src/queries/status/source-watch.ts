/** What the connectors know of a view's tables. Nothing is stored, so the view continues when a table is read again. */
import { type Deadline, isUnread } from "@samsa/client/internals";
import { createProblem, type Problem } from "@samsa/health/problems";
import { isPostgresql } from "../../settings/statement-version.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { WatchOptions } from "./input-watch.ts";

const confirmMsMax = 3000;

export class SourceWatch {
  readonly #boundaries: ServiceEpochs["boundaries"];
  readonly #topics: readonly string[];
  /** A stream is a history, which stays true. Other views than consistent ones of `postgresql` continue in doubt. */
  readonly #stopping: readonly string[];

  constructor({ running, sources }: WatchOptions, { boundaries }: ServiceEpochs) {
    const stored = sources.filter(({ view }) => view === undefined);
    const canStop = isPostgresql(running.query) && running.target.view?.hasEpochs === true;
    this.#boundaries = boundaries;
    this.#topics = [...new Set(stored.map(({ topic }) => topic))];
    this.#stopping = stored.flatMap(({ kind, topic }) => (canStop && kind === "TABLE" ? topic : []));
  }

  /** Whether the view takes no step while this topic is not read. */
  stopsAt(topic: string): boolean {
    return this.#stopping.includes(topic);
  }

  get stopReason(): string | undefined {
    return this.#stopping.map((topic) => this.#boundaries.faultOf(topic)).find(isUnread)?.reason;
  }

  get problems(): Problem[] {
    return this.#topics.flatMap((topic) => {
      const fault = this.#boundaries.faultOf(topic);
      if (fault === undefined || fault.kind === "unknown") return [];
      return createProblem(
        isUnread(fault) && this.stopsAt(topic) ? "view-stopped" : "source-differs",
        topic,
        fault.reason,
      );
    });
  }

  /** A stop cancels a new version of a view, so the connector first looks whether the table is back. */
  async confirmStop(deadline: Deadline): Promise<void> {
    if (this.stopReason === undefined) return;
    await deadline.wait(
      this.#boundaries.fresh(this.#stopping, deadline).catch(() => {}),
      confirmMsMax,
    );
  }
}
