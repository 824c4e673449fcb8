/**
 * Tracks the columns that a database's table has lost and got back, as when the reset of a database replays its
 * migrations. The connector then reads the table again. So the records without these columns are harmless for a view,
 * as long as its next step goes beyond that snapshot.
 *
 * A *boundary* is the connector's latest report for a topic: its end offsets between two transactions, and the columns
 * that are dropped.
 */
import { coversEnds, type SourceBoundary, type TopicEnds } from "@samsa/client/internals";
import { isAmong, type ReadColumn } from "../epochs/read-columns.ts";
import type { RecordPlace } from "../views/source-decoder.ts";

interface Absence {
  readonly names: ReadonlySet<string>;
  /** The end offsets of the first boundary after all these columns have returned; undefined until then. */
  readonly ends: readonly number[] | undefined;
}

export class ReturnedColumns {
  /** By topic. */
  readonly #absences = new Map<string, Absence>();

  note(boundaries: ReadonlyMap<string, SourceBoundary>, columns: readonly ReadColumn[]): void {
    for (const topic of this.#absences.keys()) if (!boundaries.has(topic)) this.#absences.delete(topic);
    // Each view gets the boundaries of all topics.
    for (const topic of new Set(columns.map(({ source }) => source.topic))) {
      const { ends, droppedColumns } = boundaries.get(topic) ?? {};
      const before = this.#absences.get(topic);
      const lost = droppedColumns && columns.filter((column) => isAmong(column, topic, droppedColumns));
      if (lost?.length) {
        const names = new Set([...(before?.names ?? []), ...lost.map(({ name }) => name)]);
        this.#absences.set(topic, { names, ends: undefined });
      } else if (before === undefined || ends === undefined) continue;
      // The ends go back only if the topic has lost records.
      else if (before.ends === undefined || !coversEnds(ends, before.ends))
        this.#absences.set(topic, { names: before.names, ends });
    }
  }

  /** Whether a step may end here. */
  allows(ends: TopicEnds): boolean {
    for (const [topic, absence] of this.#absences)
      if (absence.ends === undefined || !coversEnds(ends.get(topic), absence.ends)) return false;
    return true;
  }

  /** Whether the record is from before the column's return. */
  explains({ source, name }: ReadColumn, { partition, offset }: RecordPlace): boolean {
    const absence = source.kind === "TABLE" ? this.#absences.get(source.topic) : undefined;
    return absence?.names.has(name) === true && offset < (absence.ends?.[partition] ?? 0);
  }
}
