/** Counts the rows of a database source's snapshot, and estimates the time left. */
import type { Clock } from "@samsa/env";
import type { InternalSourceContext } from "./internal-source-context.ts";

export interface SnapshotCounts {
  readonly tables: number;
  readonly tablesDone: number;
  readonly rows: number;
  /** By the database's statistics. */
  readonly rowsLeft: number;
  readonly startedMs: number;
}

/** Until then, the speed says little. */
const measuredMsMin = 1000;

/** Returns undefined if the speed is unknown, or if there are more rows than the statistics have. */
export function snapshotTimeLeftMs({ rows, rowsLeft, startedMs }: SnapshotCounts, nowMs: number): number | undefined {
  const elapsedMs = nowMs - startedMs;
  return rows === 0 || rowsLeft === 0 || elapsedMs < measuredMsMin
    ? undefined
    : Math.ceil((elapsedMs * rowsLeft) / rows);
}

export class SnapshotMeter implements Disposable {
  readonly #context: InternalSourceContext;
  /** The rows that each table has left. */
  readonly #left: Map<string, number>;
  readonly #counts: { -readonly [Name in keyof SnapshotCounts]: number };

  /** `estimates`: the rows of each table; 0 if they are unknown. */
  constructor(context: InternalSourceContext & { readonly clock: Clock }, estimates: ReadonlyMap<string, number>) {
    this.#context = context;
    this.#left = new Map(estimates);
    const rowsLeft = [...estimates.values()].reduce((sum, rows) => sum + rows, 0);
    this.#counts = { tables: estimates.size, tablesDone: 0, rows: 0, rowsLeft, startedMs: context.clock.nowMs() };
    if (estimates.size > 0) context.reportSnapshot?.(this.#counts);
  }

  /** Replaces the estimate, such as for a table of which only a part is read. */
  expect(table: string, rows: number): void {
    this.#counts.rowsLeft += rows - (this.#left.get(table) ?? 0);
    this.#left.set(table, rows);
  }

  add(table: string, rows: number): void {
    this.#counts.rows += rows;
    this.expect(table, Math.max(0, (this.#left.get(table) ?? 0) - rows));
  }

  finish(table: string): void {
    this.expect(table, 0);
    this.#counts.tablesDone++;
  }

  [Symbol.dispose](): void {
    this.#context.reportSnapshot?.(undefined);
  }
}
