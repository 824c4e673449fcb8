/**
 * The entry to this folder: runs a one-off SELECT in standard SQL, which ksqlDB calls a pull query. The plan runs on
 * cursors (`../cursors/`) if they support it. Otherwise the plan runs once on the operators of a view, and its feeds
 * decide which rows these operators get.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { ScanNode } from "../../../engine/dataflow/nodes.ts";
import type { Work } from "../../../engine/dataflow/operators/operator.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { Change } from "../../../storage/stores/change-set.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { compareRows, orderedKeyOfColumns, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import type { IndexesOf } from "../access/plan-feeds.ts";
import type { StoreReader } from "../access/store-reader.ts";
import { chooseExecutor } from "../cursors/plan-cursors.ts";
import { runCursors } from "../cursors/run-cursors.ts";
import { FeedRunner } from "./feed-runner.ts";
import type { LocalQueryContext } from "./local-circuit.ts";
import { type RowBatches, type RunPlan, withNeededErrors } from "./needed-errors.ts";
import { type PlannedReads, planReads } from "./plan-reads.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";
import { isWait, type Wait } from "./waits.ts";

export interface ScanReader {
  /** Returns the rows that the scans of one source need, laid out as in `ReadNode`. */
  (scans: readonly [ScanNode, ...ScanNode[]]): AsyncIterable<readonly Row[]>;
  /** Returns undefined unless the source can be read by ranges. */
  readonly storeOf?: (source: DataSource) => StoreReader | undefined;
}

const batchLengthMax = 1000;
/** More results are sorted by keys, and incrementally. */
const comparedMax = 200;

export async function* runStandardPull(...query: Parameters<typeof pullBatches>): AsyncGenerator<Row, void, undefined> {
  for await (const rows of pullBatches(...query)) yield* rows;
}

/** No batch is empty. */
export function pullBatches(plan: PlannedStandardSelect, read: ScanReader, context: LocalQueryContext): RowBatches {
  const run: RunPlan = (each, own) => runPlan(each, read, own);
  return context.log.failsAtErrors ? withNeededErrors(plan, run, context) : run(plan, context);
}

/** Resolves to false only if the plan has no rows, and no error that could have hidden a row. */
export async function mayHaveRows(
  plan: PlannedStandardSelect,
  read: ScanReader,
  context: LocalQueryContext,
): Promise<boolean> {
  let [hasFailed, bytes] = [false, 0];
  const log: LocalQueryContext["log"] = ({ cause }) => {
    hasFailed ||= cause !== undefined;
  };
  const memory: LocalQueryContext["memory"] = {
    add(more) {
      bytes += more;
      context.memory.add(more);
    },
    close: () => context.memory.add(-bytes),
  };
  try {
    for await (const _ of runPlan(plan, read, { ...context, log, memory })) return true;
  } finally {
    memory.close();
  }
  context.signal.throwIfAborted();
  return hasFailed;
}

function runPlan(plan: PlannedStandardSelect, read: ScanReader, context: LocalQueryContext): RowBatches {
  const runOperators = (): RowBatches => runOnOperators(plan, read, context);
  if (plan.limit === 0 || context.needsOperators) return runOperators();
  const storeOf = (source: DataSource): StoreReader => read.storeOf?.(source) as StoreReader;
  const indexesOf: IndexesOf = (source) => read.storeOf?.(source)?.indexes;
  const reads = planReads(plan, indexesOf);
  const executor = chooseExecutor(reads);
  if (executor.type === "operators") return runOperators();
  return runCursors({ plan, reads, root: executor.root, storeOf, indexesOf, runOperators, context });
}

async function* runOnOperators(plan: PlannedStandardSelect, read: ScanReader, context: LocalQueryContext): RowBatches {
  const { offset, limit = Number.POSITIVE_INFINITY, fields } = plan;
  if (limit === 0) return;
  const storeOf = (source: DataSource): StoreReader | undefined => read.storeOf?.(source);
  const reads = planReads(plan, (source) => storeOf(source)?.indexes);
  const runner = new FeedRunner(reads, storeOf, context);
  const { slice } = runner.local;
  const count = reads.isStreamed && plan.limit !== undefined ? limit + offset : undefined;
  let position = 0;
  for await (const results of readSources(reads, runner, read, count)) {
    if (context.signal.aborted) return;
    for (const changes of results) {
      if (isWait(changes)) await changes;
      if (context.signal.aborted) return;
      if (isWait(changes)) continue;
      const rows: Row[] = [];
      for (const { row, weight } of changes)
        for (let copy = 0; copy < weight; copy++) {
          if (++position > offset) rows.push(row.length === fields.length ? row : row.slice(0, fields.length));
          if (position === offset + limit) return yield rows;
          if (position % batchLengthMax > 0) continue;
          if (rows.length > 0) yield rows.splice(0);
          if (slice.isOver) await slice.pause();
          if (context.signal.aborted) return;
        }
      if (rows.length > 0) yield rows;
    }
  }
}

type Results = Generator<readonly Change[] | Wait, void, undefined>;

/** Yields the work for each batch of the sources that have no feed, and then the work of all feeds. */
async function* readSources(
  reads: PlannedReads,
  runner: FeedRunner,
  read: ScanReader,
  count: number | undefined,
): AsyncGenerator<Results, void, undefined> {
  for (const scans of reads.wholeScans)
    for await (const rows of read(scans)) yield withEarlyResults(runner.emit(scans, rows), reads, runner);
  yield readFeeds(reads, runner, count);
}

function* readFeeds(reads: PlannedReads, runner: FeedRunner, count: number | undefined): Results {
  const { isStreamed, isBuffered, order } = reads;
  const { local } = runner;
  for (const isComplete of runner.run(reads.feed, undefined, count)) {
    if (isWait(isComplete)) yield isComplete;
    else if (isComplete && isBuffered) yield* withEarlyResults(runner.flush(), reads, runner);
    if (isStreamed) yield local.takeResults();
  }
  if (isBuffered) yield* withEarlyResults(runner.flush(), reads, runner);
  const results = local.takeResults();
  if (order.length > 0 && results.length > comparedMax) yield* local.run(sortByKeys(results, order));
  else if (order.length > 0) results.sort((one, other) => compareRows(one.row, other.row, order));
  yield results;
}

function* sortByKeys(changes: Change[], order: readonly SortIndex[]): Work {
  const sorted = yield* sortIncrementally(changes, (change) => ({
    change,
    key: orderedKeyOfColumns(change.row, order),
  }));
  for (const [at, { change }] of sorted.entries()) changes[at] = change;
}

function* withEarlyResults(work: Iterable<Wait>, { isStreamed }: PlannedReads, { local }: FeedRunner): Results {
  for (const wait of work) {
    yield wait;
    if (isStreamed) yield local.takeResults();
  }
  if (isStreamed) yield local.takeResults();
}
