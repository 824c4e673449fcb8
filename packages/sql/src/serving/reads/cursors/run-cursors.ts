/**
 * Drives the cursors of a SELECT: pulls their rows, awaits the promises that they yield, sorts the rows, and applies
 * OFFSET and LIMIT.
 *
 * The first rows are held back, because the query can change its plan only until a row has been sent. There are two
 * reasons to change. A query that has read many rows runs trials, which are short attempts with other plans, and takes
 * the result of a trial that finishes. A query that runs out of memory starts again on the operators of a view.
 *
 * A plan is called streamed if its rows arrive in their final order. Other plans collect all rows before they send any.
 */

import { conditionOf } from "../../../common/parser/sql-state.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { isRowByRow } from "../access/plan-feeds.ts";
import type { LocalQueryContext } from "../select/local-circuit.ts";
import type { RowBatches } from "../select/needed-errors.ts";
import { endOf, type PlannedReads } from "../select/plan-reads.ts";
import type { PlannedStandardSelect } from "../select/plan-select.ts";
import { inOrder } from "../select/range-reader.ts";
import { isWait, type Wait } from "../select/waits.ts";
import { type Batches, batchLength, noKeys } from "./cursor.ts";
import { CursorRun } from "./cursor-run.ts";
import { type CursorReads, type TriedQuery, trialLimits, trialsOf } from "./trial-plans.ts";

export interface CursorQuery extends TriedQuery {
  readonly context: LocalQueryContext;
  readonly storeOf: CursorRun["storeOf"];
  /** Runs the query on operators instead. They store their rows as bytes, so they need less memory. */
  readonly runOperators: () => RowBatches;
}

type Results = Generator<Row[] | Wait, void, undefined>;

/**
 * How many bytes of results a streamed plan holds back. A join can run out of memory after any row, so its whole result
 * is held back, and operators take over if the result exceeds this limit. A scan starts to send at its limit, because a
 * scan that finds so many results gains nothing from a trial.
 */
const heldBytesMax = { join: 16 * 2 ** 20, scan: 512 * 1024 };

/** Yields the query's result. No batch is empty. */
export async function* runCursors(query: CursorQuery): RowBatches {
  const { context } = query;
  const run = new CursorRun(query.storeOf, context);
  const results = resultsOf(query.plan, query, run);
  try {
    const held = await unlessOutOfMemory(holdBack(results, query, run));
    if (context.signal.aborted) return;
    if (held !== undefined) {
      run.pausesAtRows = Number.POSITIVE_INFINITY;
      for (const item of concatenated(held, results, run)) {
        if (isWait(item)) await item;
        if (context.signal.aborted) return;
        run.logErrors();
        if (!isWait(item)) yield item;
      }
      return run.logErrors();
    }
  } finally {
    results.return();
    run.memory.close();
  }
  yield* query.runOperators();
}

function* concatenated(held: Row[][], rest: Results, run: CursorRun): Results {
  for (let rows = held.shift(); rows !== undefined; rows = held.shift()) {
    yield rows;
    if (held.length > 0) yield* run.pause();
  }
  yield* rest;
}

function unlessOutOfMemory<Result>(work: Promise<Result>): Promise<Result | undefined> {
  return work.catch((error: unknown) => (conditionOf(error) === "out_of_memory" ? undefined : Promise.reject(error)));
}

/**
 * Returns the first batches of `results`, from which the caller then pulls the rest. If a trial finishes first, returns
 * the trial's whole result and closes `results`. Returns undefined if operators must run the query.
 */
async function holdBack(results: Results, query: CursorQuery, run: CursorRun): Promise<Row[][] | undefined> {
  const { isStreamed, isBuffered, relation } = query.reads;
  const isJoin = isBuffered && !isRowByRow(relation);
  const held: Row[][] = [];
  let bytes = 0;
  run.pausesAtRows = trialLimits.rows[0] as number;
  for (let step = results.next(); !step.done; step = results.next()) {
    if (isWait(step.value)) await step.value;
    else if (!isStreamed) return [step.value];
    else {
      held.push(step.value);
      bytes += run.keep(step.value);
    }
    if (query.context.signal.aborted) break;
    const tried = run.rowsRead < run.pausesAtRows ? undefined : await runTrials(query, run);
    if (tried !== undefined) {
      results.return();
      run.errors.take();
      for (const rows of tried) run.keep(rows);
      return tried;
    }
    if (isJoin && bytes > heldBytesMax.join) return undefined;
    if (!isJoin && isStreamed && (bytes > heldBytesMax.scan || !Number.isFinite(run.pausesAtRows))) break;
  }
  return held;
}

/** Returns the result of the first trial that finishes within its share of rows. Also schedules the next trials. */
async function runTrials(query: CursorQuery, first: CursorRun): Promise<Row[][] | undefined> {
  const trials = trialsOf(query);
  const rowsMax = first.pausesAtRows / trials.length;
  const next = trials.length === 0 ? undefined : trialLimits.rows.find((rows) => rows > first.rowsRead);
  first.pausesAtRows = next ?? Number.POSITIVE_INFINITY;
  for (const trial of trials) {
    const results = await unlessOutOfMemory(runTrial(query, trial, rowsMax));
    if (results !== undefined) return results;
  }
  return undefined;
}

async function runTrial(
  { plan, storeOf, context }: CursorQuery,
  trial: CursorReads,
  rowsMax: number,
): Promise<Row[][] | undefined> {
  const run = new CursorRun(storeOf, context);
  const results: Row[][] = [];
  let bytes = 0;
  run.pausesAtRows = rowsMax;
  try {
    for (const item of resultsOf(plan, trial, run)) {
      if (isWait(item)) await item;
      else {
        results.push(item);
        bytes += run.keep(item);
      }
      if (run.rowsRead >= rowsMax || bytes > heldBytesMax.join || context.signal.aborted) return undefined;
    }
    run.logErrors();
    return results;
  } finally {
    run.memory.close();
  }
}

/** Opens the cursors, and applies the sort, OFFSET and LIMIT to their rows. No batch is empty. */
function* resultsOf(plan: PlannedStandardSelect, { reads, root }: CursorReads, run: CursorRun): Results {
  const { offset, fields } = plan;
  const end = endOf(plan);
  const batches = root.open(run).read(noKeys, reads.isStreamed && Number.isFinite(end) ? end : undefined);
  const hasOtherColumns = root.layout.length > fields.length;
  let position = 0;
  for (const item of reads.isStreamed ? batches : collected(batches, reads, end, run)) {
    if (isWait(item)) yield item;
    if (!Array.isArray(item)) continue;
    const rows = item.slice(Math.max(0, offset - position), end - position);
    position += item.length;
    if (rows.length > 0) yield hasOtherColumns ? rows.map((row) => row.slice(0, fields.length)) : rows;
    if (position >= end) return;
  }
}

/** Collects and sorts all rows before it yields any, so a query that fails or starts again has sent nothing. */
function* collected(batches: Batches, { order }: PlannedReads, end: number, run: CursorRun): Batches {
  let all: Row[] = [];
  for (const item of batches)
    if (isWait(item)) yield item;
    else if (item !== inOrder) {
      run.keep(item);
      for (const row of item) all.push(row);
      if (order.length === 0 && all.length >= end) break;
    }
  if (order.length > 0) all = yield* run.sort(all, order);
  for (let at = 0; at < all.length; at += 2 * batchLength) {
    if (at > 0) yield* run.pause();
    yield all.slice(at, at + 2 * batchLength);
  }
}
