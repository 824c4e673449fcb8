/**
 * The steps of a query, for EXPLAIN: one on each line, with its inputs indented below.
 *
 *     PROJECT CITY, COUNT(*)
 *       AGGREGATE COUNT(*) BY CITY, WINDOW TUMBLING 1 HOUR, GRACE 1 DAY
 *         READ ORDERS
 */

import { formatDuration } from "../../../common/values/durations.ts";
import type { AggregateStep, AggregationWindow, JoinStep, PlanStep } from "../../planning/steps.ts";

/** `depth` is the indentation of the first line. */
export function printPlanSteps(step: PlanStep, depth = 0): string {
  const before = sourcesOf(step).map((each) => `\n${printPlanSteps(each, depth + 1)}`);
  return `${"  ".repeat(depth)}${printStep(step)}${before.join("")}`;
}

function sourcesOf(step: PlanStep): readonly PlanStep[] {
  if (step.type === "read") return [];
  return step.type === "join" ? [step.left.step, step.right.step] : [step.from];
}

function printStep(step: PlanStep): string {
  switch (step.type) {
    case "read":
      return `READ ${step.source.name}${step.time === undefined ? "" : `, TIME ${step.time.text}`}`;
    case "join":
      return printJoin(step);
    case "filter":
      return `FILTER ${step.condition.text}`;
    case "explode":
      return `EXPLODE ${textsOf(step.calls)}`;
    case "rekey":
      return step.by.length === 0 ? "REKEY BY NULL" : `REKEY BY ${textsOf(step.by)}`;
    case "aggregate":
      return printAggregate(step);
    case "project":
      return `PROJECT ${textsOf(step.columns)}`;
  }
}

function textsOf(parts: readonly { readonly text: string }[]): string {
  return parts.map(({ text }) => text).join(", ");
}

function printJoin({ kind, left, right, isForeign, within }: JoinStep): string {
  const on = `${kind.toUpperCase()} JOIN ON ${left.on.text} = ${right.on.text}${isForeign ? ", FOREIGN KEY" : ""}`;
  if (within === undefined) return on;
  const { beforeMs, afterMs, graceMs } = within;
  const span = `${on}, WITHIN ${formatDuration(beforeMs)} BEFORE AND ${formatDuration(afterMs)} AFTER`;
  return graceMs === undefined ? span : `${span}, GRACE ${formatDuration(graceMs)}`;
}

function printAggregate({ groupBy, calls, window, isFinal }: AggregateStep): string {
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
