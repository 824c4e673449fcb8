/**
 * Tells how current a query's result is. Its *complete time* (`completeMs`) is the time up to which the result has
 * everything that the original sources had committed, also through the queries and connectors before it.
 *
 * A consistent view knows that time from its steps. Any other query needs a *probe*, which notes the end offsets of the
 * sources and then waits until the query's group has committed them. A *boundary* is a connector's report of its
 * topics' end offsets between two transactions of its database.
 */
import {
  type Completeness,
  CompletenessProbe,
  completenessWaitMs,
  Deadline,
  fetchCompleteness,
} from "@samsa/client/internals";
import { sourcesReadByPlan } from "../catalogue/new-query.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { TrackedQuery } from "../epochs/tracked-query.ts";
import { clockSkewMsMax } from "../views/task/barriers.ts";

/** An outage must not delay the list of problems. */
const boundariesWaitMs = 500;
/** Three heartbeats of a database source. */
export const staleMsMin = 15_000;

export class QueryCompleteness {
  readonly #running: TrackedQuery;
  readonly #epochs: ServiceEpochs;
  readonly #probe: CompletenessProbe;
  readonly #createdMs: number;

  constructor(running: TrackedQuery, epochs: ServiceEpochs, signal: AbortSignal) {
    this.#running = running;
    this.#epochs = epochs;
    this.#createdMs = epochs.clock.monotonicMs();
    this.#probe = new CompletenessProbe(epochs.kafka, signal, async () => {
      const ofWriters = this.#writersOf(this.inputs).map(({ completeness }) =>
        completeness.completeMs(completenessWaitMs.single),
      );
      const [{ completeMs }, ...others] = await Promise.all([this.#fetch(this.inputs), ...ofWriters]);
      const { tableSet, view } = running;
      // The group of stored tables that share a task commits no offsets for them, so the probe waits for a step.
      const isRead = (): true | undefined => (view?.completeMs ?? 0) >= completeMs || undefined;
      if (tableSet && !(await epochs.until(isRead, new Deadline(epochs.clock, staleMsMin, signal))))
        throw new Error(`${running.query.id} has not caught up.`);
      return {
        groupId: (tableSet ?? running).applicationId,
        completeMs: Math.min(completeMs, ...others.map((each) => each ?? 0)),
      };
    });
    epochs.queries.add(running);
    signal.addEventListener("abort", () => epochs.queries.delete(running));
  }

  /** Returns an earlier time, or none, if a query in stages does not catch up within `waitMs`. */
  async completeMs(waitMs: number): Promise<number | undefined> {
    const { view, stopReason } = this.#running;
    // A stopped view in stages still commits its offsets.
    if (stopReason !== undefined) return view?.completeMs;
    if (view === undefined || this.#needsProbes) return this.#probe.read(waitMs);
    await this.#epochs.confirmQuiet(view.allSourceTopics, waitMs);
    return view.completeMs || undefined;
  }

  /** The last known complete time, without waiting. It is 0 if no time is known. */
  get lastCompleteMs(): number {
    return this.#needsProbes ? this.#probe.peek().completeMs : (this.#running.view?.completeMs ?? 0);
  }

  /** Probes run only on demand, so without this call the first read after a quiet time would not see a standstill. */
  keepMeasuring(): void {
    if (this.#needsProbes) this.#probe.peek();
  }

  /**
   * Whether the complete time stands still, or is older than different clocks can explain. A view without a step has no
   * rows that could be stale.
   */
  get isStale(): boolean {
    const { view } = this.#running;
    const { clock } = this.#epochs;
    if (view?.steps.length === 0) return false;
    const { completeMs = 0, standstillMs } =
      view === undefined || this.#needsProbes
        ? this.#probe.peek()
        : { completeMs: view.completeMs, standstillMs: clock.monotonicMs() - view.advancedMs };
    const limitMs = staleMsMin + (view?.intervalMs ?? 0);
    const ageMs = clock.nowMs() - completeMs;
    if (ageMs <= limitMs) return false;
    if (standstillMs > limitMs || this.#epochs.boundaries.silentConnectorsOf(this.upstreamTopics).length > 0)
      return true;
    // The last step of a quiet view can be old, and probes can have paused.
    const isMeasured = !this.#needsProbes && completeMs > 0 && clock.monotonicMs() - this.#createdMs > limitMs;
    return isMeasured && ageMs > limitMs + clockSkewMsMax;
  }

  /**
   * Whether this query, or a query that writes one of its sources, has no steps. Only its group tells how far it is.
   */
  get #needsProbes(): boolean {
    const { view } = this.#running;
    if (view === undefined) return true;
    const topics = view.allSourceTopics;
    for (const each of this.#epochs.queries)
      if (topics.includes(each.target.topic) && this.#isOtherWriter(each)) return true;
    return false;
  }

  /** The topics that the query reads, directly or through other queries. */
  get upstreamTopics(): string[] {
    const topics = new Set(this.inputs);
    for (const topic of topics)
      for (const { completeness } of this.#writersOf([topic]))
        for (const input of completeness.inputs) topics.add(input);
    return [...topics];
  }

  async silentConnectors(): Promise<readonly string[]> {
    const topics = this.upstreamTopics;
    // The epochs keep the boundaries of a consistent view current.
    if (this.#running.view === undefined)
      await new Deadline(this.#epochs.clock, boundariesWaitMs).wait(this.#fetch(topics).catch(() => {}));
    return this.#epochs.boundaries.silentConnectorsOf(topics);
  }

  /** The connectors from which its tables were imported, and that have no progress topic any more. */
  get absentConnectors(): string[] {
    return [...new Set(this.upstreamTopics.flatMap((topic) => this.#epochs.boundaries.absentConnectorOf(topic) ?? []))];
  }

  get inputs(): string[] {
    return sourcesReadByPlan(this.#running.query.plan).map(({ topic }) => topic);
  }

  #writersOf(topics: readonly string[]): TrackedQuery[] {
    return [...this.#epochs.queries].filter((each) => this.#isOtherWriter(each) && topics.includes(each.target.topic));
  }

  #isOtherWriter(other: TrackedQuery): boolean {
    return other !== this.#running && !other.query.isKeeper && !other.query.replacement;
  }

  #fetch(topics: readonly string[]): Promise<Completeness> {
    return fetchCompleteness(this.#epochs.kafka, this.#epochs.boundaries, topics);
  }
}
