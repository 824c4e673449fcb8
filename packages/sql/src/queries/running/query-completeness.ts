/** Up to which time a query's result has everything that the original sources had committed. */
import {
  type Completeness,
  CompletenessProbe,
  completenessWaitMs,
  Deadline,
  fetchCompleteness,
} from "@samsa/client/internals";
import { sourcesReadByPlan } from "../../catalogue/new-query.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { RunningQuery } from "./running-query.ts";

/** An outage must not delay the list of problems. */
const boundariesWaitMs = 500;

export class QueryCompleteness {
  readonly #running: RunningQuery;
  readonly #epochs: ServiceEpochs;
  readonly #probe: CompletenessProbe;

  constructor(running: RunningQuery, epochs: ServiceEpochs, signal: AbortSignal) {
    this.#running = running;
    this.#epochs = epochs;
    this.#probe = new CompletenessProbe(epochs.kafka, signal, async () => {
      const ofWriters = this.#writersOf(this.#inputs).map(({ completeness }) =>
        completeness.completeMs(completenessWaitMs.single),
      );
      const [{ completeMs }, ...others] = await Promise.all([this.#fetch(this.#inputs), ...ofWriters]);
      return { groupId: running.applicationId, completeMs: Math.min(completeMs, ...others.map((each) => each ?? 0)) };
    });
    epochs.queries.add(running);
    signal.addEventListener("abort", () => epochs.queries.delete(running));
  }

  /** Returns an earlier time, or none, if a query in stages does not catch up within `waitMs`. */
  async completeMs(waitMs: number): Promise<number | undefined> {
    const { view, stopReason } = this.#running;
    // A stopped view in stages still commits its offsets.
    if (stopReason !== undefined) return view?.completeMs;
    if (view === undefined || this.#writersOf(view.allSourceTopics).length > 0) return this.#probe.read(waitMs);
    return view.completeMs || undefined;
  }

  /** The topics that it reads, also through other queries. */
  get #upstreamTopics(): string[] {
    const topics = new Set(this.#inputs);
    for (const topic of topics)
      for (const { completeness } of this.#writersOf([topic]))
        for (const input of completeness.#inputs) topics.add(input);
    return [...topics];
  }

  async silentConnectors(): Promise<readonly string[]> {
    const topics = this.#upstreamTopics;
    // The epochs keep the boundaries of a consistent view current.
    if (this.#running.view === undefined)
      await new Deadline(this.#epochs.kafka.cluster.world.clock, boundariesWaitMs).wait(
        this.#fetch(topics).catch(() => {}),
      );
    return this.#epochs.boundaries.silentConnectorsOf(topics);
  }

  get #inputs(): string[] {
    return sourcesReadByPlan(this.#running.query.plan).map(({ topic }) => topic);
  }

  #writersOf(topics: readonly string[]): RunningQuery[] {
    return [...this.#epochs.queries].filter(
      (each) =>
        each !== this.#running && !each.query.isKeeper && !each.query.replacement && topics.includes(each.target.topic),
    );
  }

  #fetch(topics: readonly string[]): Promise<Completeness> {
    return fetchCompleteness(this.#epochs.kafka, this.#epochs.boundaries, topics);
  }
}
