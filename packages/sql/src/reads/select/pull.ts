/** Runs a pull query in standard SQL: the operators of a view, over the current rows. */

import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import type { Work } from "../../dataflow/operators/operator.ts";
import type { ScanStep } from "../../dataflow/steps.ts";
import type { DataSource } from "../../sources/source.ts";
import type { Change } from "../../storage/change-set.ts";
import { sortInSteps } from "../../storage/sort-in-steps.ts";
import { orderedKeyOfColumns } from "../../storage/sort-keys.ts";
import type { Row } from "../../values/sql-value.ts";
import { FeedRunner, type StoreReader } from "./feed-runner.ts";
import type { LocalQueryContext } from "./local-circuit.ts";
import { planReads } from "./plan-reads.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

export interface ScanReader {
  /** Returns the rows that the scans of one source need, laid out as in `ReadStep`. */
  (scans: readonly [ScanStep, ...ScanStep[]]): AsyncIterable<readonly Row[]>;
  /** Returns undefined unless the source can be read by ranges. */
  readonly storeOf?: (source: DataSource) => StoreReader | undefined;
}

const batchLengthMax = 1000;

export async function* runStandardPull(...query: Parameters<typeof pullBatches>): AsyncGenerator<Row, void, undefined> {
  for await (const rows of pullBatches(...query)) yield* rows;
}

/** No batch is empty. */
export async function* pullBatches(
  plan: PlannedStandardSelect,
  read: ScanReader,
  context: LocalQueryContext,
): AsyncGenerator<Row[], void, undefined> {
  const { offset, limit = Number.POSITIVE_INFINITY, fields } = plan;
  let [position, rows] = [0, [] as Row[]];
  if (limit === 0) return;
  const slice = new TimeSlice(context.clock, foregroundSliceMs);
  for await (const changes of resultsOf(plan, read, context)) {
    if (context.signal.aborted) return;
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
    rows = [];
  }
}

async function* resultsOf(
  plan: PlannedStandardSelect,
  read: ScanReader,
  context: LocalQueryContext,
): AsyncGenerator<readonly Change[], void, undefined> {
  const storeOf = (source: DataSource): StoreReader | undefined => read.storeOf?.(source);
  const reads = planReads(plan, (source) => storeOf(source)?.indexes);
  const { isStreamed, isBuffered, order } = reads;
  const runner = new FeedRunner(reads, storeOf, context);
  const early = (): Change[] => (isStreamed ? runner.local.takeResults() : []);
  for (const scans of reads.wholeScans)
    for await (const rows of read(scans)) {
      for await (const _ of runner.emit(scans, rows)) yield early();
      yield early();
    }
  const count = isStreamed && plan.limit !== undefined ? plan.limit + plan.offset : undefined;
  for await (const isComplete of runner.run(reads.feed, undefined, count)) {
    if (isComplete && isBuffered) for await (const _ of runner.flush()) yield early();
    yield early();
  }
  if (isBuffered) for await (const _ of runner.flush()) yield early();
  if (context.signal.aborted) return;
  let results = runner.local.takeResults();
  function* sort(): Work {
    results = yield* sortInSteps(results, ({ row, weight }) => ({ row, weight, key: orderedKeyOfColumns(row, order) }));
  }
  if (order.length > 0) for await (const _ of runner.local.run(sort()));
  if (results.length > 0) yield results;
}
