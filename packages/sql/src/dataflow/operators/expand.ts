/** Joins each row with its list of tuples. A long list waits for the flush, which can pause, and so do the rows after it. */
import type { Row } from "../../values/sql-value.ts";
import { estimateBytes } from "../../values/value-bytes.ts";
import { type ChangeContext, type ChangeOperator, concatRows, type Evaluate } from "./operator.ts";

type WaitingRow = readonly [weight: number, row: Row, timestamp: number];

/** The longest list that is emitted at once, by the number of expansions directly below. Their lengths multiply. */
const immediateTuplesMax = [256, 16];

export function expandOperator(evaluate: Evaluate, depth: number, context: ChangeContext): ChangeOperator {
  const { emit, origin, buffer } = context;
  const backlog = context.openBacklog();
  const tuplesMax = immediateTuplesMax[depth] ?? 1;
  const waiting: WaitingRow[] = [];
  const tuplesOf = (row: Row, weight: number): readonly Row[] => (evaluate(row, weight) ?? []) as readonly Row[];

  function add(row: Row, weight: number): void {
    const tuples = waiting.length > 0 || backlog?.hasWork ? undefined : tuplesOf(row, weight);
    if (tuples === undefined || tuples.length > tuplesMax) {
      waiting.push([weight, row, origin.timestamp]);
      buffer(estimateBytes(row));
    } else for (const tuple of tuples) emit(concatRows(row, tuple), weight);
  }

  function* expand(job: Row): Generator<void, undefined, undefined> {
    // The backlogs of 0.10 have no timestamp.
    const [weight, row, timestamp = -1] = job as WaitingRow;
    const tuples = tuplesOf(row, weight);
    for (const tuple of tuples) {
      origin.timestamp = timestamp;
      emit(concatRows(row, tuple), weight);
      origin.timestamp = -1;
      yield;
    }
    yield backlog?.countResults(tuples.length);
  }

  return {
    inputs: [add],
    *flush() {
      if (backlog !== undefined) yield* backlog.resume(expand);
      for (const job of waiting)
        if (backlog?.mustDefer) yield backlog.add(job);
        else yield* expand(job);
      waiting.length = 0;
    },
  };
}
