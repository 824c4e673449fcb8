/**
 * The state that all cursors share during one execution of a SELECT: the stores that they read, the memory account, the
 * errors of expressions, and the time slice after which they let the event loop run.
 */

import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { ErrorCounts } from "../../../engine/dataflow/error-counts.ts";
import { indexIn, reportingErrors } from "../../../engine/dataflow/flow.ts";
import type { Evaluate } from "../../../engine/dataflow/operators/operator.ts";
import type { Column, Scalar } from "../../../language/postgresql/relations/scalar.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { compareRows, orderedKeyOfColumns, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../access/store-reader.ts";
import type { MemoryAccount } from "../query-memory.ts";
import type { LocalQueryContext } from "../select/local-circuit.ts";
import type { Wait, Waits } from "../select/waits.ts";

/** A longer list is sorted in steps, so that the sort does not block the event loop. */
const sortedAtOnceMax = 2000;

export class CursorRun {
  readonly storeOf: (source: DataSource) => StoreReader;
  readonly errors: ErrorCounts = new ErrorCounts();
  /** A part of the query's memory account. `close` frees only the bytes that this run has added. */
  readonly memory: MemoryAccount;
  /** The seed of the run's hash tables. No result depends on it. */
  readonly seed: number;
  rowsRead = 0;
  /**
   * Once `rowsRead` reaches this number, a cursor yields a promise at each `pause`. The code that drives the run then
   * regains control, and can try another plan, even if the query has produced no row yet.
   */
  pausesAtRows: number = Number.POSITIVE_INFINITY;
  readonly #context: LocalQueryContext;
  readonly #slice: TimeSlice;
  #bytes = 0;

  constructor(storeOf: CursorRun["storeOf"], context: LocalQueryContext) {
    this.storeOf = storeOf;
    this.#context = context;
    this.seed = (1e6 * context.clock.monotonicMs()) | 0;
    this.#slice = new TimeSlice(context.clock, foregroundSliceMs);
    const add = (bytes: number): void => {
      this.#bytes += bytes;
      context.memory.add(bytes);
    };
    this.memory = { add, close: () => add(-this.#bytes) };
  }

  /**
   * Returns what the cursor must yield: one promise if other work should run first, and otherwise nothing. `steps` is
   * the work since the last call, apart from reading rows, and is charged to the cost of a live query.
   */
  pause(steps = 0): readonly Wait[] {
    if (steps > 0) this.#context.onWork?.(steps);
    if (this.#slice.isOver) return [this.#slice.pause()];
    return this.rowsRead < this.pausesAtRows ? [] : [Promise.resolve()];
  }

  /** Charges rows that a cursor holds to the memory account, and returns their bytes. Throws above the limit. */
  keep(rows: readonly Row[]): number {
    let bytes = rows.length * entryBytes;
    for (const row of rows) bytes += estimateBytes(row);
    this.memory.add(bytes);
    return bytes;
  }

  /**
   * Passes on the items of `work`, and at its end frees the memory that `work` has added. Memory that the caller adds
   * between two items stays charged.
   */
  *freeing<Item>(work: Generator<Item, void, undefined>): Generator<Item, void, undefined> {
    let bytes = 0;
    const counted = <Result>(step: () => Result): Result => {
      const before = this.#bytes;
      const result = step();
      bytes += this.#bytes - before;
      return result;
    };
    const next = (): IteratorResult<Item, void> => work.next();
    try {
      for (let step = counted(next); !step.done; step = counted(next)) yield step.value;
    } finally {
      counted(() => work.return());
      this.memory.add(-bytes);
    }
  }

  /** A stable sort, which may change the given list. */
  *sort(rows: Row[], order: readonly SortIndex[]): Waits<Row[]> {
    if (rows.length <= sortedAtOnceMax) return rows.sort((one, other) => compareRows(one, other, order));
    return yield* this.sortByKey(rows, (row) => orderedKeyOfColumns(row, order));
  }

  *sortByKey<Item>(items: readonly Item[], keyOf: (item: Item) => string): Waits<Item[]> {
    let [counted, bytes] = [0, 0];
    const work = sortIncrementally(items, (item) => {
      const key = keyOf(item);
      bytes += entryBytes + key.length;
      return { item, key };
    });
    for (let step = work.next(); ; step = work.next()) {
      this.memory.add((step.done ? 0 : bytes) - counted);
      if (step.done) return step.value.map(({ item }) => item);
      counted = bytes;
      yield* this.pause(1);
    }
  }

  logErrors(): void {
    for (const errors of this.errors.take()) this.#context.log(errors);
  }
}

/** An expression is compiled once, and then bound to each run. If it fails, it returns NULL and reports to that run. */
export type Expression = (run: CursorRun) => Evaluate;

export function expressionOf(scalar: Scalar, layout: readonly Column[]): Expression {
  const { evaluate } = scalar.compile(indexIn({ layout }));
  return (run) => reportingErrors(scalar, evaluate, run.errors);
}
