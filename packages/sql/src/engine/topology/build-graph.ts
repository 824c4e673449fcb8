/** Builds a streams graph from the steps of a query. */
import { addLateRecordListener } from "@samsa/streams/internals";
import type { PlanStep } from "../../language/planning/steps.ts";
import type { RowStream, RowStreamOrTable } from "../records/flow.ts";
import type { TopologyContext } from "../records/graph-context.ts";
import { aggregateRows } from "./aggregate-rows.ts";
import { joinRows } from "./join-rows.ts";
import { readRows } from "./read-rows.ts";
import { explodeRows, filterRows, projectRows, rekeyRows } from "./row-steps.ts";

export function buildTopologyOfStep(step: PlanStep, context: TopologyContext): RowStreamOrTable {
  addLateRecordListener(context.builder, (reason) =>
    context.log({
      doing: "processing a row after the GRACE PERIOD",
      reason: reason + (context.lateRowsHint?.() ?? ""),
    }),
  );
  return flowOf(step, context);
}

function flowOf(step: PlanStep, context: TopologyContext): RowStreamOrTable {
  switch (step.type) {
    case "read":
      return readRows(step, context);
    case "join":
      return joinRows(step, flowOf(step.left.step, context), flowOf(step.right.step, context), context);
    case "filter":
      return filterRows(step, flowOf(step.from, context), context);
    case "project":
      return projectRows(step, flowOf(step.from, context), context);
    case "aggregate":
      return aggregateRows(step, flowOf(step.from, context), context);
    case "explode":
      return explodeRows(step, streamOf(flowOf(step.from, context)), context);
    case "rekey":
      return rekeyRows(step, streamOf(flowOf(step.from, context)), context);
  }
}

function streamOf(flow: RowStreamOrTable): RowStream {
  if (flow.kind === "stream") return flow;
  throw new Error("the query plan applies a step for streams to a table");
}
