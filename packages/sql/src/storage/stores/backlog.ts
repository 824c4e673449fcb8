/**
 * A stored queue of the work that a view's operator leaves to the next transaction. A few input rows can have any
 * number of results, as in a join, but a transaction has a timeout and keeps its writes in memory.
 *
 * So each operator counts its results. Once any operator has reached the limit, `mustDefer` is true for all operators
 * of the view, which then `add` their remaining work as *jobs*. A job is a row whose meaning only its operator knows.
 * The next transaction calls `resume` before it takes new work.
 */
import type { Row } from "../../common/values/sql-value.ts";
import { groupPrefix, type OperatorStore } from "./operator-store.ts";
import { afterAllKeys, sortKey } from "./sort-keys.ts";

/** What all operators of one view share. */
export interface TransactionBudget {
  readonly store: OperatorStore;
  /** The most results of one operator in one transaction. */
  readonly rowsMax: number;
  /** Whether the view shares its task, so that tables and other views wait for its transactions. */
  readonly isShared: boolean;
  /**
   * Set when an operator reaches `rowsMax`. It stays set until the next transaction, so no work overtakes a backlog.
   */
  isSpent: boolean;
}

type StoredJob = readonly [number: number, job: Row];

export class Backlog {
  /** Whether the operator must be flushed again. */
  hasWork: boolean;
  readonly #budget: TransactionBudget;
  readonly #prefix: string;
  #lastNumber: number;
  #rows = 0;

  constructor(budget: TransactionBudget, id: number) {
    this.#budget = budget;
    this.#prefix = groupPrefix(sortKey(id));
    const last = budget.store.lastBefore(this.#prefix, this.#prefix + afterAllKeys)?.[1] as StoredJob | undefined;
    this.#lastNumber = last?.[0] ?? 0;
    this.hasWork = last !== undefined;
  }

  /** Whether further work belongs to the next transaction. */
  get mustDefer(): boolean {
    return this.#budget.isSpent;
  }

  beginTransaction(): void {
    this.#rows = 0;
  }

  countResults(rows: number): void {
    this.#rows += rows;
    if (this.#rows >= this.#budget.rowsMax) this.#budget.isSpent = true;
  }

  add(job: Row): void {
    const number = ++this.#lastNumber;
    this.#budget.store.write(this.#prefix + sortKey(number), [number, job] satisfies StoredJob);
    this.hasWork = true;
  }

  /** Runs jobs until `mustDefer`. `run` returns the rest of a job that it has interrupted. */
  *resume(run: (job: Row) => Generator<void, Row | undefined, undefined>): Generator<void, void, undefined> {
    if (!this.hasWork) return;
    const { store } = this.#budget;
    for (const [key, value] of store.scan(this.#prefix)) {
      if (this.mustDefer) return;
      const [number, job] = value as StoredJob;
      const rest = yield* run(job);
      yield void store.write(key, rest && ([number, rest] satisfies StoredJob));
      if (rest !== undefined) return;
    }
    this.hasWork = false;
  }
}
