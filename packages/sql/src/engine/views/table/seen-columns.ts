/**
 * Finds the columns that a database's table has lost, for a stored table's copy. A record also lacks a column that was
 * added after it. So a column is lost only if an earlier record of the same partition had it. A record's *fits* say for
 * each column whether the record has it. What was seen is stored with the copy's positions.
 */

import type { ColumnFit } from "../../../storage/formats/column-fits.ts";
import type { StoredPositions } from "../task/stored-positions.ts";

const seenKey = "seen columns";

export class SeenColumns {
  readonly #positions: StoredPositions;
  /** The columns that each partition has had, as "<partition> <name>". */
  readonly #seen: Set<string>;
  #savedCount: number;
  /** The last result, because most records have the same fields as the previous record. */
  #last: { readonly fits: readonly ColumnFit[]; readonly partition: number; readonly lost: string[] } | undefined;

  constructor(positions: StoredPositions) {
    this.#positions = positions;
    this.#seen = new Set(positions.get(seenKey) as string[] | undefined);
    this.#savedCount = this.#seen.size;
  }

  /** Must be called for each record, in order. */
  lostIn(fits: readonly ColumnFit[], partition: number): readonly string[] {
    if (this.#last?.fits === fits && this.#last.partition === partition) return this.#last.lost;
    const lost: string[] = [];
    for (const { name, state, isKey } of fits)
      if (state !== "missing") this.#seen.add(`${partition} ${name}`);
      else if (!isKey && this.#seen.has(`${partition} ${name}`)) lost.push(name);
    this.#last = { fits, partition, lost };
    return lost;
  }

  save(timestamp: number): void {
    if (this.#seen.size > this.#savedCount) this.#positions.set(seenKey, [...this.#seen], timestamp);
    this.#savedCount = this.#seen.size;
  }
}
