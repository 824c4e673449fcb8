/**
 * Counts the rows for which each expression of a dataflow has failed. A report has the weight of its row: 1 for an
 * insertion and -1 for a retraction, so retracting a failed row withdraws its error. A report without a `cause` is
 * about a value that was altered but did not fail.
 */

import type { ChangeContext } from "./operators/operator.ts";

/** `rows` is negative if more rows with an error were retracted than inserted. */
export interface RowErrors {
  readonly doing: string;
  reason: string;
  rows: number;
  cause?: unknown;
}

export class ErrorCounts {
  readonly #errors = new Map<string, RowErrors>();

  readonly report: ChangeContext["report"] = (doing, reason, weight, cause) => {
    // A value that is only changed must not count as a failed row.
    const key = cause === undefined ? `changing ${doing}` : doing;
    const errors = this.#errors.get(key) ?? { doing, reason, rows: 0 };
    errors.rows += weight;
    if (weight > 0) errors.reason = reason;
    if (cause !== undefined && (weight > 0 || errors.cause === undefined)) errors.cause = cause;
    this.#errors.set(key, errors);
  };

  /** Returns the errors since the last call, one for each expression. */
  take(): RowErrors[] {
    if (this.#errors.size === 0) return [];
    const errors = [...this.#errors.values()].filter(({ rows }) => rows !== 0);
    this.#errors.clear();
    return errors;
  }
}
