/**
 * The operator for UNNEST and other functions that return rows. It emits its input row once for each returned tuple,
 * with the same weight (1 inserts, -1 retracts). A short list is emitted at once. A row with a long list waits for the
 * flush, which can pause or leave the row in the `Backlog` for the next transaction. All later rows then wait too, so
 * that the order stays.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { Backlog } from "../../../storage/stores/backlog.ts";
import {
  type ChangeContext,
  type ChangeOperator,
  concatRows,
  type Emit,
  type Evaluate,
  type Work,
} from "./operator.ts";

type WaitingRow = readonly [weight: number, row: Row, timestamp: number];

/** The longest list that is emitted at once, by the number of expansions directly below. Their lengths multiply. */
const immediateTuplesMax = [256, 16];

export class ExpandOperator implements ChangeOperator {
  readonly inputs: readonly Emit[] = [(row, weight) => this.#add(row, weight)];
  readonly #evaluate: Evaluate;
  readonly #context: ChangeContext;
  readonly #backlog: Backlog | undefined;
  readonly #tuplesMax: number;
  readonly #waiting: WaitingRow[] = [];

  constructor(evaluate: Evaluate, depth: number, context: ChangeContext) {
    this.#evaluate = evaluate;
    this.#context = context;
    this.#backlog = context.openBacklog();
    this.#tuplesMax = immediateTuplesMax[depth] ?? 1;
  }

  *flush(): Work {
    const backlog = this.#backlog;
    if (backlog !== undefined) yield* backlog.resume((job) => this.#expand(job));
    for (const job of this.#waiting)
      if (backlog?.mustDefer) yield backlog.add(job);
      else yield* this.#expand(job);
    this.#waiting.length = 0;
  }

  #add(row: Row, weight: number): void {
    const { emit, origin, buffer } = this.#context;
    const tuples = this.#waiting.length > 0 || this.#backlog?.hasWork ? undefined : this.#tuplesOf(row, weight);
    if (tuples === undefined || tuples.length > this.#tuplesMax) {
      this.#waiting.push([weight, row, origin.timestamp]);
      buffer(estimateBytes(row));
    } else for (const tuple of tuples) emit(concatRows(row, tuple), weight);
  }

  *#expand(job: Row): Generator<void, undefined, undefined> {
    const { emit, origin } = this.#context;
    // A stored job can lack the timestamp.
    const [weight, row, timestamp = -1] = job as WaitingRow;
    const tuples = this.#tuplesOf(row, weight);
    for (const tuple of tuples) {
      origin.timestamp = timestamp;
      emit(concatRows(row, tuple), weight);
      origin.timestamp = -1;
      yield;
    }
    yield this.#backlog?.countResults(tuples.length);
  }

  #tuplesOf(row: Row, weight: number): readonly Row[] {
    return (this.#evaluate(row, weight) ?? []) as readonly Row[];
  }
}
