/**
 * Computes the event time of a source's row from its timestamp column. A text without a declared format is parsed as a
 * `timestamptz`, as windows parse it. If the two disagreed, the windows would never close.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import type { PlannedExpression } from "../../planning/plan-nodes.ts";
import type { Relation } from "../../planning/relation.ts";
import { planTimestampColumn } from "../../planning/row-time.ts";
import { scopeOfRelation } from "../../planning/stage.ts";
import type { TimestampColumn } from "../../sources/source.ts";
import { compileStandardExpression } from "../expressions/compile.ts";

/** Casts to `timestamptz`, so that a zone offset in a text counts. */
export function asInstant(value: Expression): Expression {
  const { at } = value;
  return { type: "cast", value, to: { type: "own", name: { name: "timestamptz", at }, at }, at };
}

/** The result is negative for a row without a time. */
export function planEventTime(
  timestamp: TimestampColumn,
  { columns }: Pick<Relation, "columns">,
  context: PlanContext,
): PlannedExpression {
  const planned = planTimestampColumn(timestamp, { columns }, context);
  const isText = columns.some(({ name, type }) => name === timestamp.column && type.kind === "VARCHAR");
  if (!isText || timestamp.format !== undefined) return planned;
  const at = { start: 0, end: 0 };
  const instant = asInstant({ type: "column", name: { name: timestamp.column, at }, at });
  const { evaluate } = compileStandardExpression(instant, scopeOfRelation({ columns }), context);
  return { ...planned, evaluate: (row) => Math.floor((evaluate(row) ?? -1) as number) };
}
