/**
 * Plans ksqlDB's SELECT as a tree of nodes, in the order of evaluation: FROM, WHERE, table functions, PARTITION BY,
 * GROUP BY, HAVING, and the select list. Each clause takes a *stage*, which is the plan so far with its columns and its
 * key, and returns the next one.
 *
 * A query that writes a stream or table must select the columns of its key. These go into the record's key, and the
 * others into its value. Expressions are matched by their *canonical texts*, which have column indexes instead of
 * names.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { printExpression } from "../../../common/parser/print-expression.ts";
import { findOutermostCalls, hasSubexpression } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import { canonicalColumnText, canonicalExpressionText } from "../../planning/expression-text.ts";
import { callResultColumns, findFunctionCalls, planTableFunctionCall } from "../../planning/plan-calls.ts";
import { type PlanContext, planCondition, planExpression } from "../../planning/plan-context.ts";
import type { KeyExpression, ProjectNode } from "../../planning/plan-nodes.ts";
import { pseudoColumnNames, windowColumnNames } from "../../planning/read-source.ts";
import { findColumnIndex, type KeyColumn, type Relation } from "../../planning/relation.ts";
import { type PlanStage, scopeOfRelation } from "../../planning/stage.ts";
import type { SourceKind } from "../../sources/declaration.ts";
import type { KeyWindow } from "../../sources/source.ts";
import { hasStandardExpressions, type SelectStatement } from "../parser/select.ts";
import { planGroupBy } from "./plan-groups.ts";
import { planFromClause } from "./plan-joins.ts";
import { expandSelectItems, keyColumnsOf, type ProjectionItem } from "./select-items.ts";
import { findSetCalls, planSetCall, withStandardExpressions } from "./standard-expressions.ts";

export interface ResultColumn {
  readonly name: string;
  readonly type: SqlType;
}

export interface OutputColumn extends ResultColumn {
  /**
   * The index among the key columns, followed by the start and the end of the window. Undefined if the column is not
   * part of the key.
   */
  readonly keyIndex?: number | undefined;
}

export interface PlannedQuery {
  readonly kind: SourceKind;
  readonly node: ProjectNode;
  /** The columns of the record's key. Empty for queries that only return rows: these have all columns in the row. */
  readonly keys: readonly ResultColumn[];
  /** The columns of the row. */
  readonly columns: readonly OutputColumn[];
  readonly window?: KeyWindow | undefined;
}

/** `into` is the stream or table that gets the result; undefined if the query only returns rows. */
export function planSelect(select: SelectStatement, given: PlanContext, into: string | undefined): PlannedQuery {
  const context = hasStandardExpressions(select) ? withStandardExpressions(select, given) : given;
  const stage = planSelectClauses(select, context, into);
  const items = expandSelectItems(select.items, stage, context, { showsWindows: into === undefined });
  return planProjection(select, stage, items, context, into);
}

export function planProjection(
  select: SelectStatement,
  stage: PlanStage,
  items: readonly ProjectionItem[],
  context: PlanContext,
  into: string | undefined,
): PlannedQuery {
  const keys = into === undefined ? [] : keyItems(items, stage.relation, into, select);
  const values = items.filter((item) => !keys.includes(item));
  if (into !== undefined) refuseTakenNames(items);
  if (values.length === 0) throw new StatementError(select, `${into} needs at least one value column.`);
  const columns = values.map(({ expression }) => planExpression(expression, stage.scope, context));
  const keyIndexes = into === undefined ? keyIndexesOf(stage.relation) : undefined;
  const keyIndexOf = ({ expression }: ProjectionItem): Pick<OutputColumn, "keyIndex"> =>
    keyIndexes === undefined ? {} : { keyIndex: keyIndexes.get(canonicalExpressionText(expression, stage.relation)) };
  return {
    kind: stage.relation.kind,
    node: { type: "project", from: stage.node, columns },
    keys: keys.map(({ name }, index) => ({ name, type: typeOfKey(stage.relation.keys[index]) })),
    columns: values.map((item, index) => ({
      name: item.name,
      type: columns[index]?.type ?? varcharType,
      ...keyIndexOf(item),
    })),
    window: stage.relation.window,
  };
}

/** Maps the canonical text of each key and window column to its index. */
function keyIndexesOf({ keys, columns, window }: Relation): ReadonlyMap<string, number> {
  const ofKeys = keys.flatMap(({ texts }, index) => texts.map((text) => [text, index] as const));
  const windows: readonly string[] = window === undefined ? [] : windowColumnNames;
  const ofWindows = columns.flatMap(({ name, isPseudo }, index) => {
    const position = isPseudo ? windows.indexOf(name) : -1;
    return position < 0 ? [] : [[canonicalColumnText(index), keys.length + position] as const];
  });
  return new Map([...ofWindows, ...ofKeys]);
}

/** `into` is as in `planSelect`. */
export function planSelectClauses(select: SelectStatement, context: PlanContext, into: string | undefined): PlanStage {
  const { where, groupBy, having, items, emit, window } = select;
  let stage = planFromClause(select, context);
  if (where !== undefined) stage = planFilter(stage, where, context, "WHERE");
  const expressions = items.flatMap((item) => (item.type === "value" ? [item.value] : []));
  const grouped = having === undefined ? expressions : [...expressions, having];
  const tableCalls = context.compileStandard
    ? findSetCalls(expressions, stage.relation, context)
    : findFunctionCalls("table", expressions, stage.relation, context);
  const aggregateCalls = findFunctionCalls("aggregate", grouped, stage.relation, context);
  const [firstCall] = aggregateCalls.values();
  if (firstCall !== undefined && groupBy.length === 0 && into !== undefined)
    throw new StatementError(firstCall, `${firstCall.name.name} needs GROUP BY.`);
  if (tableCalls.size > 0 && groupBy.length > 0)
    throw new StatementError(
      select,
      "A query with GROUP BY cannot use table functions. Use them in a separate query before it.",
    );
  stage = planTableFunctions(stage, tableCalls, context);
  stage = planPartitionBy(stage, select, context);
  if (groupBy.length > 0 || firstCall !== undefined) {
    if (firstCall === undefined) {
      // The error of a misspelt function is more helpful, and `choose` throws it.
      const [unknown] = findOutermostCalls(grouped, ({ name }) => context.functions.find(name.name).length === 0);
      if (unknown !== undefined) context.functions.choose(unknown, []);
      throw new StatementError(select, "GROUP BY needs an aggregate function such as COUNT(*) in SELECT or HAVING.");
    }
    stage = planGroupBy(stage, select, aggregateCalls, { ...context, wideSums: wideSumsOf(select, context, into) });
  } else if (window !== undefined) throw new StatementError(window, "WINDOW needs GROUP BY.");
  if (emit === "FINAL" && window === undefined)
    throw new StatementError(select, "EMIT FINAL needs a WINDOW, because other results are never final.");
  if (having === undefined) return stage;
  if (firstCall === undefined)
    throw new StatementError(having, "HAVING needs GROUP BY. Use WHERE to filter single rows.");
  return planFilter(stage, having, context, "HAVING");
}

/** Whether the query reads rows that come from a database. */
export function readsChangeEvents({ from, joins }: SelectStatement, { source }: PlanContext): boolean {
  return [from, ...joins.map((join) => join.source)].some(({ name }) => source(name).isOfDatabase === true);
}

/** Sums over a database's rows are as wide as there. Stored results of other queries keep the types of ksqlDB. */
function wideSumsOf(
  select: SelectStatement,
  context: PlanContext,
  into: string | undefined,
): readonly ("INT" | "DECIMAL")[] {
  if (readsChangeEvents(select, context)) return ["INT", "DECIMAL"];
  return into === undefined ? ["DECIMAL"] : [];
}

function planFilter(stage: PlanStage, where: Expression, context: PlanContext, clause: string): PlanStage {
  const condition = planCondition(where, stage.scope, context, clause);
  return { ...stage, node: { type: "filter", from: stage.node, condition } };
}

function planTableFunctions(stage: PlanStage, found: Map<string, FunctionCall>, context: PlanContext): PlanStage {
  const { relation, scope } = stage;
  const [first] = found.values();
  if (first === undefined) return stage;
  if (relation.kind === "TABLE")
    throw new StatementError(first, "Table functions are only allowed for streams, not for tables.");
  const planCall = context.compileStandard ? planSetCall : planTableFunctionCall;
  const calls = [...found.values()].map((call) => planCall(call, scope, context));
  const known = callResultColumns(found.keys(), calls, relation.columns.length);
  return { node: { type: "explode", from: stage.node, calls }, relation, scope: scopeOfRelation(relation, known) };
}

function planPartitionBy(stage: PlanStage, { partitionBy, groupBy }: SelectStatement, context: PlanContext): PlanStage {
  const { relation, scope, node } = stage;
  const [first, second] = partitionBy;
  if (first === undefined) return stage;
  if (relation.kind === "TABLE")
    throw new StatementError(first, "PARTITION BY is only allowed for streams. A table keeps its primary key.");
  if (groupBy.length > 0) throw new StatementError(first, "PARTITION BY and GROUP BY cannot be combined.");
  if (relation.window !== undefined)
    throw new StatementError(first, "The key of a stream with windowed keys cannot be changed.");
  if (first.type === "null" && second === undefined)
    return {
      ...stage,
      node: { type: "rekey", from: node, by: [] },
      relation: { ...relation, keys: [], isRekeyed: true },
    };
  const by = partitionBy.map((expression): KeyExpression => {
    return { ...planExpression(expression, scope, context), isOfKey: isOfKey(expression, relation) };
  });
  const keys = keyColumnsOf(partitionBy, by, relation);
  const isSame =
    keys.length === relation.keys.length && keys.every((key, index) => isSameKey(key, relation.keys[index]));
  if (isSame) return stage;
  return { node: { type: "rekey", from: node, by }, relation: { ...relation, keys, isRekeyed: true }, scope };
}

/** Whether the expression reads only columns of the key. */
function isOfKey(expression: Expression, relation: Relation): boolean {
  return !hasSubexpression(expression, (part) => {
    const index = part.type === "column" ? findColumnIndex(relation, part) : undefined;
    return index !== undefined && relation.columns[index]?.isKey !== true;
  });
}

function isSameKey({ texts: [text] }: KeyColumn, other: KeyColumn | undefined): boolean {
  return text !== undefined && other?.texts.includes(text) === true;
}

/** The result item for each column of the key. */
function keyItems(
  items: readonly ProjectionItem[],
  relation: Relation,
  into: string,
  select: SelectStatement,
): ProjectionItem[] {
  const texts = new Map(items.map((item) => [item, canonicalExpressionText(item.expression, relation)]));
  return relation.keys.map((key) => {
    for (const text of key.texts) {
      const [item, other] = items.filter((each) => texts.get(each) === text);
      if (item === undefined) continue;
      if (other !== undefined)
        throw new StatementError(
          other.expression,
          `The key column ${item.name} is in the result twice. Use AS_VALUE(…) for the copy in the value.`,
        );
      return item;
    }
    throw new StatementError(
      select,
      `The result needs the key of ${into}: add ${key.texts.map((text) => userTextOf(text, key, relation)).join(" or ")} to SELECT.`,
    );
  });
}

/** A canonical text as the user would write it. */
function userTextOf(text: string, key: KeyColumn, { columns }: Relation): string {
  const index = /^`#(\d+)`$/.exec(text)?.[1];
  const column = index === undefined ? undefined : columns[Number(index)];
  if (column === undefined) return key.expression === undefined ? text : printExpression(key.expression);
  const isShared = columns.filter(({ name }) => name === column.name).length > 1;
  return isShared ? `${column.source}.${column.name}` : column.name;
}

function refuseTakenNames(items: readonly ProjectionItem[]): void {
  for (const { name, expression } of items)
    if (pseudoColumnNames.has(name))
      throw new StatementError(expression, `${name} is reserved for a pseudo column. Add an alias with AS.`);
}

function typeOfKey(key: KeyColumn | undefined): SqlType {
  if (key === undefined) throw new Error("a key item of the query has no key column");
  return key.type;
}
