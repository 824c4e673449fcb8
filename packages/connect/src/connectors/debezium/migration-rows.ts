/**
 * Decides when a source writes one row of a table again, so that the topic has a record whose header lists the table's
 * migrations. A reader such as `kafka.table` has no other way to learn what its older rows lack.
 *
 * Any new or changed row is such a record, but compaction removes it some days after that row was deleted. So a table
 * also needs a row if it stays quiet after a deletion. A restart forgets the last change, and assumes a deletion.
 */
import type { Clock } from "@samsa/env";
import { isPlainObject } from "@samsa/values";
import type { SourceRecord } from "../../connector/index.ts";

/** Far less than the week for which a copy's topic keeps all changes. */
const quietMs = 3_600_000;

/** `migrated`: the survey has found a migration. `older`: some rows were last written before an earlier migration. */
export type RowsState = "migrated" | "older" | "current";

export class MigrationRows {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** By the topics that have older rows: when a row must be written. */
  readonly #due = new Map<string, "now" | "never" | { readonly atMs: number }>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  noteSurvey(topic: string, state: RowsState): void {
    if (state === "current") this.#due.delete(topic);
    else if (state === "migrated") this.#due.set(topic, "now");
    else if (!this.#due.has(topic)) this.#due.set(topic, this.#afterQuiet());
  }

  noteWritten(records: readonly SourceRecord[]): void {
    if (this.#due.size === 0) return;
    for (const { topic = "", value } of records) {
      // A change can be older than the migration that a survey has found.
      if ((this.#due.get(topic) ?? "now") === "now") continue;
      this.#due.set(topic, isPlainObject(value.value) && value.value.after !== null ? "never" : this.#afterQuiet());
    }
  }

  /** If it returns true, the caller writes a row. */
  takeDue(topic: string): boolean {
    const due = this.#due.get(topic) ?? "never";
    if (due === "never" || (due !== "now" && this.#clock.monotonicMs() < due.atMs)) return false;
    this.#due.set(topic, "never");
    return true;
  }

  #afterQuiet(): { readonly atMs: number } {
    return { atMs: this.#clock.monotonicMs() + quietMs };
  }
}
