/**
 * The nodes of a query, for EXPLAIN: one on each line, with its inputs indented below.
 *
 *     PROJECT CITY, COUNT(*)
 *       AGGREGATE COUNT(*) BY CITY, WINDOW TUMBLING 1 HOUR, GRACE 1 DAY
 *         READ ORDERS
 */

import { formatDuration } from "../../../common/values/durations.ts";
import type { AggregateNode, AggregationWindow, JoinNode, PlanNode } from "../../planning/plan-nodes.ts";

/** `depth` is the indentation of the first line. */
export function printPlanNodes(node: PlanNode, depth = 0): string {
  const before = sourcesOf(node).map((each) => `\n${printPlanNodes(each, depth + 1)}`);
  return `${"  ".repeat(depth)}${printNode(node)}${before.join("")}`;
}

function sourcesOf(node: PlanNode): readonly PlanNode[] {
  if (node.type === "read") return [];
  return node.type === "join" ? [node.left.node, node.right.node] : [node.from];
}

function printNode(node: PlanNode): string {
  switch (node.type) {
    case "read":
      return `READ ${node.source.name}${node.time === undefined ? "" : `, TIME ${node.time.text}`}`;
    case "join":
      return printJoin(node);
    case "filter":
      return `FILTER ${node.condition.text}`;
    case "explode":
      return `EXPLODE ${textsOf(node.calls)}`;
    case "rekey":
      return node.by.length === 0 ? "REKEY BY NULL" : `REKEY BY ${textsOf(node.by)}`;
    case "aggregate":
      return printAggregate(node);
    case "project":
      return `PROJECT ${textsOf(node.columns)}`;
  }
}

function textsOf(parts: readonly { readonly text: string }[]): string {
  return parts.map(({ text }) => text).join(", ");
}

function printJoin({ kind, left, right, isForeign, within }: JoinNode): string {
  const on = `${kind.toUpperCase()} JOIN ON ${left.on.text} = ${right.on.text}${isForeign ? ", FOREIGN KEY" : ""}`;
  if (within === undefined) return on;
  const { beforeMs, afterMs, graceMs } = within;
  const span = `${on}, WITHIN ${formatDuration(beforeMs)} BEFORE AND ${formatDuration(afterMs)} AFTER`;
  return graceMs === undefined ? span : `${span}, GRACE ${formatDuration(graceMs)}`;
}

function printAggregate({ groupBy, calls, window, isFinal }: AggregateNode): string {
  const grouped = `AGGREGATE ${textsOf(calls)} BY ${textsOf(groupBy)}`;
  const windowed = window === undefined ? grouped : `${grouped}, WINDOW ${printWindow(window)}`;
  return isFinal ? `${windowed}, FINAL` : windowed;
}

function printWindow(window: AggregationWindow): string {
  const grace = `, GRACE ${formatDuration(window.graceMs)}`;
  if (window.type === "SESSION") return `SESSION ${formatDuration(window.gapMs)}${grace}`;
  const advance = window.type === "HOPPING" ? ` EVERY ${formatDuration(window.advanceMs)}` : "";
  return `${window.type} ${formatDuration(window.sizeMs)}${advance}${grace}`;
}
