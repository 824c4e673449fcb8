/** The timestamp of a row if WITH (TIMESTAMP = …) takes it from a column. */

import type { Expression } from "../../common/parser/expression-tree.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { plainConversion } from "../../common/values/plain-types.ts";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { TimestampColumn } from "../sources/source.ts";
import { type PlanContext, planExpression } from "./plan-context.ts";
import type { PlannedExpression } from "./plan-nodes.ts";
import { type Relation, resolveColumnReference } from "./relation.ts";
import { scopeOfRelation } from "./stage.ts";

const nowhere: SyntaxNode = { at: { start: 0, end: 0 } };

/** Throws StatementError at `node` if the column does not exist or is not a time. */
export function planTimestampColumn(
  { column, format }: TimestampColumn,
  relation: Pick<Relation, "columns">,
  context: PlanContext,
  node: SyntaxNode = nowhere,
): PlannedExpression {
  const { at } = node;
  const name: Expression = { type: "column", name: { name: column, at }, at };
  const { kind } = resolveColumnReference(relation, name).type;
  if (format !== undefined && kind !== "VARCHAR")
    throw new StatementError(node, `TIMESTAMP_FORMAT requires a VARCHAR column, but ${column} is ${kind}.`);
  const expression = kind === "VARCHAR" ? timeOfText(name, format) : name;
  const scope = scopeOfRelation(relation);
  // A source has the same times for all its readers.
  const result = planExpression(expression, scope, { ...context, compileStandard: undefined });
  const toWholeMs = plainConversion(result.type);
  if (result.type.kind === "BIGINT" || result.type.kind === "TIMESTAMP")
    // A row without a timestamp is skipped: Kafka Streams skips records with a negative one.
    return { ...result, evaluate: (row) => toWholeMs(result.evaluate(row) ?? -1) };
  throw new StatementError(
    node,
    `TIMESTAMP requires a column of BIGINT, TIMESTAMP or VARCHAR, but ${column} is ${formatSqlType(result.type)}.`,
  );
}

function timeOfText(column: Expression, format: string | undefined): Expression {
  const { at } = column;
  if (format === undefined) return { type: "cast", value: column, to: { type: "TIMESTAMP", at }, at };
  const pattern: Expression = { type: "text", value: format, at };
  return { type: "call", name: { name: "PARSE_TIMESTAMP", at }, arguments: [column, pattern], at };
}
