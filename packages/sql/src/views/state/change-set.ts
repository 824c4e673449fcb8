/** Changes that wait for a flush. Those of identical rows add up, so an insertion and its retraction cancel out. */
import type { Row } from "../../values/sql-value.ts";
import { rowText } from "./sort-keys.ts";

/** A positive weight inserts the row that many times, and a negative one retracts it. */
export interface Change {
  readonly row: Row;
  weight: number;
}

export class ChangeSet {
  #changes: Change[] = [];
  #hasRetractions = false;

  add(row: Row, weight: number): void {
    this.#changes.push({ row, weight });
    if (weight < 0) this.#hasRetractions = true;
  }

  /** Returns and removes the changes. Without retractions, a row may occur several times. */
  take(): Change[] {
    const changes = this.#hasRetractions ? consolidate(this.#changes) : this.#changes;
    this.#changes = [];
    this.#hasRetractions = false;
    return changes;
  }
}

/** Returns one change for each row whose weights do not cancel out. */
export function consolidate(changes: Change[]): Change[] {
  if (changes.length < 2) return changes;
  const byRow = new Map<string, Change>();
  for (const { row, weight } of changes) {
    const text = rowText(row);
    const known = byRow.get(text);
    if (known === undefined) byRow.set(text, { row, weight });
    else known.weight += weight;
  }
  return [...byRow.values()].filter(({ weight }) => weight !== 0);
}
