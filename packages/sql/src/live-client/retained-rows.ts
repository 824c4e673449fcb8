/**
 * Limits the memory that slow clients cost a server. All clients of a live query share its newest result, which is
 * counted with the query. A slow client also *retains* rows: an outdated result that it was last sent, or the result of
 * a one-off read. All retained rows share one limit. A row is an encoded text, so lengths are in characters.
 */

/** The stream of one client. */
export interface RowRetainer {
  readonly retainedLength: number;
  /** Ends its stream at once. The client then connects again, and gets the newest rows. */
  abandon(): void;
}

const defaultLengthMax = 128 * 1024 * 1024;

export class RetainedRows {
  readonly #lengthMax: number;
  readonly #retainers = new Set<RowRetainer>();
  /** Caches `replacedLength` by `after`, because all subscribers of a query ask for the same pair of results. */
  readonly #replacedLengths = new WeakMap<readonly string[], number>();
  #length = 0;

  constructor(lengthMax: number = defaultLengthMax) {
    this.#lengthMax = lengthMax;
  }

  /** Called after `retainedLength` has changed by this much. Beyond the limit, the retainer with the most is abandoned. */
  add(retainer: RowRetainer, length: number): void {
    if (length === 0) return;
    this.#length += length;
    if (retainer.retainedLength > 0) this.#retainers.add(retainer);
    else this.#retainers.delete(retainer);
    while (length > 0 && this.#length > this.#lengthMax)
      [...this.#retainers].reduce((most, each) => (each.retainedLength > most.retainedLength ? each : most)).abandon();
  }

  /** Returns the total length of the rows that are in `before`, but not in `after`. */
  replacedLength(before: readonly string[], after: readonly string[]): number {
    let length = before === after ? 0 : this.#replacedLengths.get(after);
    if (length === undefined) {
      const kept = new Set(after);
      length = lengthOf(before.filter((row) => !kept.has(row)));
      this.#replacedLengths.set(after, length);
    }
    return length;
  }
}

export function lengthOf(rows: readonly string[]): number {
  return rows.reduce((sum, row) => sum + row.length, 0);
}
