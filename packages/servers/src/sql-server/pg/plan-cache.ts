/** The recent statements of a connection. `pg`, and with it Kysely and Drizzle, send the text anew for each run. */
import type { PgLimits } from "./limits.ts";
import type { Statement } from "./statement.ts";

export class PlanCache {
  /** In the order of their last use. */
  readonly #statements = new Map<string, Statement>();
  readonly #limits: PgLimits;
  readonly #total: { bytes: number };

  /** `total` counts the caches of all connections. */
  constructor(limits: PgLimits, total: { bytes: number }) {
    this.#limits = limits;
    this.#total = total;
  }

  /** Removes the statement. Undefined unless its plan is still valid. */
  take(key: string): Statement | undefined {
    const statement = this.#statements.get(key);
    this.#statements.delete(key);
    this.#total.bytes -= statement?.sizeBytes ?? 0;
    return statement?.prepared.isCurrent ? statement : undefined;
  }

  /** The key must have been taken. */
  put(key: string, statement: Statement): void {
    const { cachedPlansMax, cachedPlansBytesMax } = this.#limits;
    if (!statement.prepared.isCurrent) return;
    this.#statements.set(key, statement);
    this.#total.bytes += statement.sizeBytes;
    for (const oldest of this.#statements.keys()) {
      if (this.#statements.size <= cachedPlansMax && this.#total.bytes <= cachedPlansBytesMax) return;
      this.take(oldest);
    }
  }

  clear(): void {
    for (const key of this.#statements.keys()) this.take(key);
  }
}
