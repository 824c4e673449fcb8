/**
 * Remembers the topics in which a view has yet to read a connector's new snapshot. A connector reads its table again
 * when the topic differs from the table, or when a dropped column has returned. The connector reports such a *cause*
 * only until the snapshot is in the topic. But the view is wrong until one of its steps includes the snapshot, which
 * can take minutes.
 *
 * A *boundary* is the connector's latest report for a topic: its end offsets between two transactions of the database,
 * and any faults and dropped columns. The first boundary without a cause includes the snapshot.
 */
import { coversEnds, type SourceBoundary, type TopicEnds } from "@samsa/client/internals";

interface PendingSnapshot {
  /** All causes that were reported so far. */
  readonly causes: ReadonlySet<string>;
  /** The end offsets after the snapshot; undefined while the connector still reports a cause. */
  readonly ends: readonly number[] | undefined;
}

export class PendingSnapshots {
  /** By topic. */
  readonly #snapshots = new Map<string, PendingSnapshot>();

  /** Call this method for each sample of the sources. `boundaries` has all topics, and `topics` those of the view. */
  note(
    boundaries: ReadonlyMap<string, SourceBoundary>,
    topics: Iterable<string>,
    causesOf: (boundary: SourceBoundary, topic: string) => readonly string[],
  ): void {
    for (const topic of this.#snapshots.keys()) if (!boundaries.has(topic)) this.#snapshots.delete(topic);
    for (const topic of topics) {
      const boundary = boundaries.get(topic);
      if (boundary === undefined) continue;
      const [before, causes] = [this.#snapshots.get(topic), causesOf(boundary, topic)];
      if (causes.length > 0)
        this.#snapshots.set(topic, { causes: new Set([...(before?.causes ?? []), ...causes]), ends: undefined });
      else if (before === undefined || boundary.ends === undefined) continue;
      // The ends go back only if the topic has lost records.
      else if (before.ends === undefined || !coversEnds(boundary.ends, before.ends))
        this.#snapshots.set(topic, { causes: before.causes, ends: boundary.ends });
    }
  }

  /** Returns the topics whose snapshot is missing in a step with these ends of its sources. */
  missingIn(sources: TopicEnds): string[] {
    const missing: string[] = [];
    for (const [topic, { ends }] of this.#snapshots)
      if (ends === undefined || !coversEnds(sources.get(topic), ends)) missing.push(topic);
    return missing;
  }

  /** Whether a snapshot with this cause is in the topic, and ends after the offset. */
  follows(cause: string, topic: string, partition: number, offset: number): boolean {
    const snapshot = this.#snapshots.get(topic);
    return snapshot?.causes.has(cause) === true && offset < (snapshot.ends?.[partition] ?? 0);
  }
}
