/**
 * Plans FROM and JOIN of ksqlDB's SELECT. Each join extends a *stage*, which is the plan so far with its columns.
 *
 * A join has one equality, whose value becomes the key of the joined records. A key is described by the *canonical
 * texts* (with column indexes instead of names) of the expressions that have its value. If no column always has that
 * value, as in a FULL JOIN, a column ROWKEY is appended. Only a foreign-key join of two tables keeps the left key.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { printExpression } from "../../../common/parser/print-expression.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { subexpressionsOf } from "../../../common/parser/visit.ts";
import type { WithinClause } from "../../../common/parser/windows.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { durationToMs } from "../../../common/values/durations.ts";
import { haveSameJson } from "../../../common/values/postgresql-types.ts";
import { formatSqlType, isSameType } from "../../../common/values/sql-type.ts";
import { canonicalColumnText, canonicalExpressionText } from "../../planning/expression-text.ts";
import { type PlanContext, planExpression } from "../../planning/plan-context.ts";
import type { JoinKind, JoinNode, JoinSide } from "../../planning/plan-nodes.ts";
import { pseudoColumn, relationOfSource } from "../../planning/read-source.ts";
import {
  type KeyColumn,
  type Relation,
  type RelationColumn,
  requireColumnIndex,
  textsOfKey,
} from "../../planning/relation.ts";
import { planTimestampColumn } from "../../planning/row-time.ts";
import { type PlanStage, scopeOfRelation } from "../../planning/stage.ts";
import type { DataSource } from "../../sources/source.ts";
import type { JoinClause, AliasedSource as SourceClause } from "../parser/joins.ts";
import { expressionsOfSelect, hasStandardExpressions, type SelectStatement } from "../parser/select.ts";
import { freeName } from "./select-items.ts";
import { requireJoinKey } from "./standard-expressions.ts";

const kinds: Readonly<Record<JoinClause["kind"], JoinKind>> = {
  INNER: "inner",
  LEFT: "left",
  RIGHT: "right",
  FULL: "outer",
};

export function planFromClause(select: SelectStatement, context: PlanContext): PlanStage {
  const planOf = (clause: SourceClause): PlanStage => planSource(clause, select, context);
  return select.joins.reduce((left, join) => planJoin(left, planOf(join.source), join, context), planOf(select.from));
}

function planSource({ name, alias = name }: SourceClause, select: SelectStatement, context: PlanContext): PlanStage {
  const source = context.source(name);
  const relation = relationOfSource(source, alias.name);
  const time = source.timestamp === undefined ? {} : { time: planTimestampColumn(source.timestamp, relation, context) };
  const isStrict = hasStandardExpressions(select) && source.kind === "STREAM";
  const needed = isStrict ? { needed: neededColumnsOf(select, source, relation) } : {};
  return { node: { type: "read", source, ...time, ...needed }, relation, scope: scopeOfRelation(relation) };
}

/** A join of streams needs all columns, because a later version of the query can read any column of its stored rows. */
function neededColumnsOf(select: SelectStatement, { timestamp }: DataSource, { columns }: Relation): number[] {
  const needsAll = select.items.some(({ type }) => type === "all columns") || select.joins.some(({ within }) => within);
  const parts = expressionsOfSelect(select).flatMap(subexpressionsOf);
  const names = new Set(parts.flatMap((part) => (part.type === "column" ? part.name.name : [])));
  return columns.flatMap(({ name }, at) => (needsAll || names.has(name) || name === timestamp?.column ? at : []));
}

function planJoin(left: PlanStage, right: PlanStage, clause: JoinClause, context: PlanContext): PlanStage {
  const { source, on } = clause;
  refuseDuplicateSource(left.relation, source.alias ?? source.name);
  // The key column of an earlier join can no longer be named.
  const earlier = left.relation.columns.map((column) => (column.source === "" ? { ...column, name: "" } : column));
  const both = [...earlier, ...right.relation.columns];
  const [leftOn, rightOn] = sidesOf(on, both, left.relation.columns.length);
  const leftSide = joinSide(left, leftOn, context);
  const rightSide = joinSide(right, rightOn, context);
  if (!isSameType(leftSide.on.type, rightSide.on.type))
    throw new StatementError(
      on,
      `Both sides of a join need the same type, but ${leftSide.on.text} is ${formatSqlType(leftSide.on.type)} and ${rightSide.on.text} is ${formatSqlType(rightSide.on.type)}.`,
    );
  if (!haveSameJson(leftSide.on.type, rightSide.on.type))
    throw new StatementError(
      on,
      `${leftSide.on.text} and ${rightSide.on.text} have different forms as keys, because of a type of the dialect postgresql. CAST both, or join them in a view.`,
    );
  if (context.compileStandard) requireJoinKey(on, leftSide.on.type);
  const kind = kinds[clause.kind];
  const isForeign = leftSide.isTable && !leftSide.isKey;
  checkKinds(clause, leftSide, rightSide);
  if (JSON.stringify(left.relation.window) !== JSON.stringify(right.relation.window))
    throw new StatementError(
      source,
      "A source with windowed keys can only be joined with one that has the same windows.",
    );
  const keyColumn = isForeign ? undefined : joinedKey(left.relation, [leftOn, rightOn], both, kind, leftSide.on.type);
  const hasKeyColumn = keyColumn?.texts[0] === canonicalColumnText(both.length);
  const relation: Relation = {
    kind: leftSide.isTable ? "TABLE" : "STREAM",
    columns: hasKeyColumn ? [...both, pseudoColumn("", keyColumn.name ?? "", keyColumn.type)] : both,
    keys: keyColumn === undefined ? left.relation.keys : [keyColumn],
    window: left.relation.window,
  };
  const within = clause.within === undefined ? {} : { within: withinOf(clause.within) };
  const node: JoinNode = { type: "join", kind, left: leftSide, right: rightSide, hasKeyColumn, isForeign, ...within };
  return { node, relation, scope: scopeOfRelation(relation) };
}

function refuseDuplicateSource({ columns }: Relation, name: Identifier): void {
  if (columns.some(({ source }) => source === name.name))
    throw new StatementError(name, `${name.name} is already used in this query. Add an alias with AS.`);
}

/** The operand of the join condition for the left side, and the one for the right side. */
function sidesOf(on: Expression, columns: readonly RelationColumn[], leftWidth: number): [Expression, Expression] {
  if (on.type !== "infix" || on.operator !== "=")
    throw new StatementError(on, "A join needs exactly one equality, for example ON a.id = b.id.");
  const [one, other] = [on.left, on.right].map((operand) => {
    const parts = subexpressionsOf(operand).filter((part) => part.type === "column");
    const indexes = parts.map((part) => requireColumnIndex({ columns }, part));
    if (new Set(indexes.map((index) => columns[index]?.source)).size !== 1)
      throw new StatementError(
        operand,
        `${printExpression(operand)} in ${printExpression(on)} must refer to exactly one source.`,
      );
    return indexes.every((index) => index < leftWidth) ? "left" : "right";
  });
  if (one === other)
    throw new StatementError(on, "Each side of the equality must refer to a different source of the join.");
  return one === "left" ? [on.left, on.right] : [on.right, on.left];
}

function joinSide({ node, relation, scope }: PlanStage, on: Expression, context: PlanContext): JoinSide {
  const text = canonicalExpressionText(on, relation);
  const [key, ...others] = relation.keys;
  const isKey = others.length === 0 && key !== undefined && textsOfKey(key).includes(text);
  const side = { node, width: relation.columns.length, isTable: relation.kind === "TABLE" };
  const result = { ...side, on: planExpression(on, scope, context), isKey };
  if (!isKey && relation.window !== undefined)
    throw new StatementError(on, "A source with windowed keys can only be joined by its key.");
  return result;
}

/** Refuses the combinations of streams and tables that cannot be joined in this way. */
function checkKinds({ kind, source, within, on }: JoinClause, leftSide: JoinSide, rightSide: JoinSide): void {
  const areStreams = !leftSide.isTable && !rightSide.isTable;
  if (areStreams && within === undefined)
    throw new StatementError(source, "A join of two streams needs WITHIN, the maximum time between their rows.");
  if (!areStreams && within !== undefined)
    throw new StatementError(within, "WITHIN is only allowed in joins of two streams.");
  if (leftSide.isTable && !rightSide.isTable)
    throw new StatementError(source, "A table cannot be joined with a stream. Put the stream on the left of JOIN.");
  if (!leftSide.isTable && rightSide.isTable && (kind === "RIGHT" || kind === "FULL"))
    throw new StatementError(source, `A stream can be joined with a table by JOIN or LEFT JOIN, not by ${kind} JOIN.`);
  if (rightSide.isTable && !rightSide.isKey)
    throw new StatementError(on, `A table can only be joined by its primary key, but not by ${rightSide.on.text}.`);
  if (leftSide.isTable && !leftSide.isKey && (kind === "RIGHT" || kind === "FULL"))
    throw new StatementError(source, `A foreign-key join must be a JOIN or LEFT JOIN, not a ${kind} JOIN.`);
}

/** Determines which columns have the value of the key. If none always has it, a column is appended for it. */
function joinedKey(
  left: Relation,
  [leftOn, rightOn]: readonly [Expression, Expression],
  columns: readonly RelationColumn[],
  kind: JoinKind,
  type: KeyColumn["type"],
): KeyColumn {
  const leftText = canonicalExpressionText(leftOn, left);
  const earlier = left.keys.find((key) => textsOfKey(key).includes(leftText));
  const rightText = canonicalExpressionText(rightOn, { columns });
  const all = [...(earlier === undefined ? [leftText] : textsOfKey(earlier)), rightText];
  const columnTexts = new Set(columns.map((_, index) => canonicalColumnText(index)));
  const selectable = kind === "outer" ? [] : all.filter((text) => columnTexts.has(text));
  if (selectable.length > 0) {
    const equalTexts = all.filter((text) => !selectable.includes(text));
    return { type, name: undefined, texts: selectable, equalTexts };
  }
  const name = freeName("ROWKEY", new Set(columns.map((column) => column.name)));
  const expression: Expression = { type: "column", name: { name, at: leftOn.at }, at: leftOn.at };
  return {
    type,
    name,
    texts: [canonicalColumnText(columns.length)],
    equalTexts: kind === "outer" ? [] : all,
    expression,
  };
}

function withinOf({ before, after, grace }: WithinClause): NonNullable<JoinNode["within"]> {
  const graceMs = grace === undefined ? {} : { graceMs: durationToMs(grace) };
  return { beforeMs: durationToMs(before), afterMs: durationToMs(after), ...graceMs };
}
