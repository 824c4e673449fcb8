/**
 * Tracks the repairs that a consistent view has not applied yet. When a connector finds that its topic differs from its
 * table, it reports a fault and *repairs* the topic with a new snapshot. It ends the report once the snapshot is in the
 * topic. But the view has wrong rows until one of its steps includes that snapshot, which can take minutes.
 *
 * A *boundary* is the connector's latest report for a topic: its end offsets between two transactions, and any fault.
 */
import { coversEnds, type SourceBoundary, type TopicEnds } from "@samsa/client/internals";

type Repair = { readonly state: "awaited" } | { readonly state: "written"; readonly ends: readonly number[] };

export class PendingRepairs {
  /** By topic. */
  readonly #repairs = new Map<string, Repair>();

  /** Call this method for each sample of the sources. */
  note(boundaries: ReadonlyMap<string, SourceBoundary>): void {
    for (const topic of this.#repairs.keys()) if (!boundaries.has(topic)) this.#repairs.delete(topic);
    for (const [topic, { fault, ends }] of boundaries) {
      const repair = this.#repairs.get(topic);
      if (fault?.kind === "differs") this.#repairs.set(topic, { state: "awaited" });
      else if (repair === undefined || ends === undefined) continue;
      // The ends go back only if the topic has lost records.
      else if (repair.state === "awaited" || !coversEnds(ends, repair.ends))
        this.#repairs.set(topic, { state: "written", ends });
    }
  }

  /** Returns the topics whose repair is missing in a step with these ends of its sources. */
  missingIn(sources: TopicEnds): string[] {
    const missing: string[] = [];
    for (const [topic, repair] of this.#repairs)
      if (sources.has(topic) && (repair.state === "awaited" || !coversEnds(sources.get(topic), repair.ends)))
        missing.push(topic);
    return missing;
  }
}
