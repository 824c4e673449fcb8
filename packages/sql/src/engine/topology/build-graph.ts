/**
 * Builds the `streams` topology of a query in ksqlDB's language from the nodes of its plan. Each node gets the *flows*
 * of its inputs, which are streams or tables of rows, and returns its own flow.
 */
import { addLateRecordListener } from "@samsa/streams/internals";
import type { PlanNode } from "../../language/planning/plan-nodes.ts";
import type { RowStream, RowStreamOrTable } from "../records/flow.ts";
import type { TopologyContext } from "../records/graph-context.ts";
import { aggregateRows } from "./aggregate-rows.ts";
import { joinRows } from "./join-rows.ts";
import { readRows } from "./read-rows.ts";
import { explodeRows, filterRows, projectRows, rekeyRows } from "./row-nodes.ts";

export function buildTopologyOfNode(node: PlanNode, context: TopologyContext): RowStreamOrTable {
  // An outer join emits a row without a match at once, as ksqlDB does for a join without GRACE PERIOD.
  context.builder.topologyBuilder.emitsUnmatchedAtOnce = true;
  addLateRecordListener(context.builder, (reason) =>
    context.log({
      doing: "processing a row after the GRACE PERIOD",
      reason: reason + (context.lateRowsHint?.() ?? ""),
    }),
  );
  return flowOf(node, context);
}

function flowOf(node: PlanNode, context: TopologyContext): RowStreamOrTable {
  switch (node.type) {
    case "read":
      return readRows(node, context);
    case "join":
      return joinRows(node, flowOf(node.left.node, context), flowOf(node.right.node, context), context);
    case "filter":
      return filterRows(node, flowOf(node.from, context), context);
    case "project":
      return projectRows(node, flowOf(node.from, context), context);
    case "aggregate":
      return aggregateRows(node, flowOf(node.from, context), context);
    case "explode":
      return explodeRows(node, streamOf(flowOf(node.from, context)), context);
    case "rekey":
      return rekeyRows(node, streamOf(flowOf(node.from, context)), context);
  }
}

function streamOf(flow: RowStreamOrTable): RowStream {
  if (flow.kind === "stream") return flow;
  throw new Error("the query plan applies a node for streams to a table");
}
