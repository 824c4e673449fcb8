/**
 * One limit for the rows that a server keeps only for slow clients. The newest result of a live query is shared and
 * counted with the query, but each client can be left with another earlier one, or with that of a one-off read.
 */

export interface RowRetainer {
  readonly retainedLength: number;
  /** Ends its stream at once. The client then connects again, and gets the newest rows. */
  abandon(): void;
}

const defaultLengthMax = 128 * 1024 * 1024;

export class RetainedRows {
  readonly #lengthMax: number;
  readonly #retainers = new Set<RowRetainer>();
  /** By the rows of a result, the length of those that it has replaced. All subscribers of a query share both. */
  readonly #replacedLengths = new WeakMap<readonly string[], number>();
  #length = 0;

  /** `lengthMax` is in characters. */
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
