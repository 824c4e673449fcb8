/**
 * Finds the columns that a database's table has lost. A record also lacks a column that was added after it, so only an
 * earlier record of its partition shows that.
 */

import type { ColumnFit } from "../../../storage/formats/column-fits.ts";
import type { StoredPositions } from "../task/stored-positions.ts";

const seenKey = "seen columns";

export class SeenColumns {
  readonly #positions: StoredPositions;
  /** Each is a partition and a name. */
  readonly #seen: Set<string>;
  #savedCount: number;
  /** Most records have the fields of the one before. */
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
