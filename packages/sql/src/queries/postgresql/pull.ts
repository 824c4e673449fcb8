/** Runs a pull query in standard SQL: the operators of a view, over the current rows. */

import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import type { ScanStep } from "../../postgresql/dataflow/steps.ts";
import { scansBySource } from "../../postgresql/graph/source-feeder.ts";
import { pickColumns, type Work } from "../../postgresql/operators/operator.ts";
import type { Change } from "../../postgresql/state/change-set.ts";
import { sortInSteps } from "../../postgresql/state/sort-in-steps.ts";
import { orderedKeyOfColumns } from "../../postgresql/state/sort-keys.ts";
import type { Row } from "../../values/sql-value.ts";
import { LocalCircuit, type LocalQueryContext } from "./local-circuit.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

/** Returns the rows that the scans of one source need, laid out as in `ReadStep`. */
export type ScanReader = (scans: readonly [ScanStep, ...ScanStep[]]) => AsyncIterable<readonly Row[]>;

export async function* runStandardPull(
  plan: PlannedStandardSelect,
  read: ScanReader,
  context: LocalQueryContext,
): AsyncGenerator<Row, void, undefined> {
  let left = plan.limit ?? Number.POSITIVE_INFINITY;
  if (left === 0) return;
  const slice = new TimeSlice(context.clock, foregroundSliceMs);
  for await (const changes of resultsOf(plan, read, context))
    for (const { row, weight } of changes)
      for (let copy = 0; copy < weight; copy++) {
        yield plan.order.length === 0 ? row : row.slice(0, plan.fields.length);
        if (--left === 0) return;
        if (!slice.isOverAfterStep()) continue;
        await slice.pause();
        if (context.signal.aborted) return;
      }
}

async function* resultsOf(
  plan: PlannedStandardSelect,
  read: ScanReader,
  context: LocalQueryContext,
): AsyncGenerator<readonly Change[], void, undefined> {
  const { root, isAppendOnly, fields, order } = plan;
  const local = new LocalCircuit(root, isAppendOnly, context);
  const early = (): Change[] => (isAppendOnly && order.length === 0 ? local.takeResults() : []);
  // The right sides of joins come first, so that few rows are padded and retracted again.
  for (const scans of [...scansBySource(local.circuit).values()].reverse())
    for await (const rows of read(scans.map(({ step }) => step) as [ScanStep])) {
      for (const row of rows)
        for (const {
          step: { columns },
          emit,
        } of scans)
          emit(pickColumns(row, columns), 1);
      local.account();
      if (local.circuit.isFull) for await (const _ of local.flush()) yield early();
      if (context.signal.aborted) return;
      yield early();
    }
  for await (const _ of local.flush()) yield early();
  if (context.signal.aborted) return;
  const indexes = order.map((each, index) => ({ ...each, index: fields.length + index }));
  let results = local.takeResults();
  function* sort(): Work {
    results = yield* sortInSteps(results, ({ row, weight }) => ({
      row,
      weight,
      key: orderedKeyOfColumns(row, indexes),
    }));
  }
  if (order.length > 0) for await (const _ of local.run(sort()));
  if (!context.signal.aborted) yield results;
}
