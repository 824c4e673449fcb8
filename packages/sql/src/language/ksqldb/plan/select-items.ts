/**
 * Expands `*` and `struct->*` in the select list of ksqlDB's SELECT, and names each column as ksqlDB does. For example,
 * `SELECT o.id, a + 1 FROM o JOIN u …` has the columns O_ID, if both sources have an `id`, and KSQL_COL_0. A
 * pseudocolumn, such as ROWTIME, describes the record. A column with the source "" is a key that a join has added.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { canonicalColumnText, canonicalExpressionText } from "../../planning/expression-text.ts";
import { type PlanContext, planExpression } from "../../planning/plan-context.ts";
import type { PlannedExpression } from "../../planning/plan-nodes.ts";
import { isWindowColumn } from "../../planning/read-source.ts";
import {
  columnIndexesNamed,
  type KeyColumn,
  type Relation,
  type RelationColumn,
  requireColumnIndex,
  sourceColumnFilter,
} from "../../planning/relation.ts";
import type { PlanStage } from "../../planning/stage.ts";
import { versionOf } from "../../settings/statement-version.ts";
import type { AllColumnsItem, SelectItem } from "../parser/select.ts";

export interface ProjectionItem {
  readonly name: string;
  readonly expression: Expression;
}

/** An item before its name is final. It gets a numbered name if it has none. */
interface ExpandedItem {
  readonly name: string | undefined;
  readonly expression: Expression;
  /** The name is that of a struct field. */
  readonly isField?: boolean;
}

/** With `showsWindows`, `*` includes the window columns, as in queries that only return rows. */
export function expandSelectItems(
  items: readonly SelectItem[],
  stage: PlanStage,
  context: PlanContext,
  { showsWindows }: { readonly showsWindows: boolean },
): ProjectionItem[] {
  const unnamed = items.flatMap((item) => expandItem(item, stage, context, showsWindows));
  const taken = new Set([
    ...stage.relation.columns.map(({ name }) => name),
    ...unnamed.flatMap(({ name }) => name ?? []),
  ]);
  let number = 0;
  const nextName = (): string => {
    for (; ; number++) if (!taken.has(`KSQL_COL_${number}`)) return `KSQL_COL_${number++}`;
  };
  const given = new Set(stage.relation.columns.map(({ name }) => name));
  const named = unnamed.map(({ name = nextName(), expression, isField = false }) => {
    const free = isField ? freeName(name, given) : name;
    given.add(free);
    return { name: free, expression };
  });
  refuseDuplicateNames(named);
  return named;
}

/** The name of a result column without an alias. Undefined if the column gets a numbered name, such as KSQL_COL_0. */
function defaultColumnName(expression: Expression): string | undefined {
  return expression.type === "column" || expression.type === "field" ? expression.name.name : undefined;
}

/** The key that the expressions of GROUP BY or PARTITION BY give the result. `planned` has their types. */
export function keyColumnsOf(
  expressions: readonly Expression[],
  planned: readonly PlannedExpression[],
  relation: Relation,
): KeyColumn[] {
  return expressions.map((expression, index) => ({
    type: (planned[index] as PlannedExpression).type,
    name: defaultColumnName(expression),
    texts: [canonicalExpressionText(expression, relation)],
    expression,
  }));
}

/** The second B becomes B_1, as for struct fields that share a name. */
export function freeName(name: string, taken: ReadonlySet<string>): string {
  for (let number = 0; ; number++) {
    const free = number === 0 ? name : `${name}_${number}`;
    if (!taken.has(free)) return free;
  }
}

function refuseDuplicateNames(items: readonly ProjectionItem[]): void {
  const names = new Set<string>();
  for (const { name, expression } of items) {
    if (names.has(name))
      throw new StatementError(expression, `The result has the column ${name} twice. Add an alias with AS.`);
    names.add(name);
  }
}

function expandItem(item: SelectItem, stage: PlanStage, context: PlanContext, showsWindows: boolean): ExpandedItem[] {
  switch (item.type) {
    case "value": {
      const { value, alias } = item;
      const isField = alias === undefined && value.type === "field";
      return [{ name: alias?.name ?? shortName(value, stage.relation), expression: value, isField }];
    }
    case "all columns":
      return allColumns(item, stage.relation, context, showsWindows);
    case "all fields":
      return allFields(item.of, item, stage, context);
  }
}

/** In a join, a name that several sources have is prefixed with its source. */
function shortName(expression: Expression, relation: Relation): string | undefined {
  const name = defaultColumnName(expression);
  if (name === undefined || expression.type !== "column") return name;
  const column = relation.columns[requireColumnIndex(relation, expression)];
  const isOfSource = (index: number): boolean => relation.columns[index]?.source !== "";
  const isShared = columnIndexesNamed(relation.columns, name).filter(isOfSource).length > 1;
  return isShared && column !== undefined ? `${column.source}_${name}` : name;
}

function allFields(of: Expression, node: SyntaxNode, { scope }: PlanStage, context: PlanContext): ExpandedItem[] {
  const { type, text } = planExpression(of, scope, context);
  if (type.kind !== "STRUCT") throw new StatementError(node, `${text} is not a STRUCT, so it has no fields.`);
  return type.fields.map(({ name }) => ({
    name,
    expression: { type: "field", of, name: { name, at: node.at }, at: node.at },
  }));
}

function allColumns(
  item: AllColumnsItem,
  relation: Relation,
  context: PlanContext,
  showsWindows: boolean,
): ExpandedItem[] {
  const { columns, keys, isRekeyed = false } = relation;
  const sources = new Set(columns.flatMap(({ source }) => (source === "" ? [] : [source])));
  const isJoin = sources.size > 1;
  const only = item.source?.name;
  const isMeant = only === undefined ? undefined : sourceColumnFilter(columns, only);
  if (isMeant !== undefined && !columns.some(isMeant))
    throw new StatementError(item, `${only} is not a stream or table of this query.`);
  const nameOf = ({ source, name }: RelationColumn): string => (isJoin && source !== "" ? `${source}_${name}` : name);
  const columnOf = (column: RelationColumn): ExpandedItem => ({
    name: nameOf(column),
    expression: columnNode(column, item),
  });
  // Joined rows have no WINDOWSTART of their own, so those of the sources are normal columns.
  const hasWindows = isJoin && versionOf(context).joinsKeepWindowBounds;
  if (isMeant !== undefined) return inOwnOrder(columns.filter(isMeant), hasWindows).map(columnOf);
  const keyColumns = keys.map((key): number =>
    columns.findIndex((_, index) => canonicalColumnText(index) === key.texts[0]),
  );
  const first = keys.flatMap((key, index): ExpandedItem[] => {
    const column = columns[keyColumns[index] ?? -1];
    // A pseudocolumn such as ROWTIME needs another name if it is the key.
    if (column !== undefined)
      return [{ ...columnOf(column), ...(column.isPseudo && column.source !== "" ? { name: undefined } : {}) }];
    return key.expression === undefined ? [] : [{ name: key.name, expression: key.expression }];
  });
  const windows = showsWindows && relation.window !== undefined && !isJoin ? columns.filter(isWindowColumn) : [];
  const others = columns.filter((_, index) => !keyColumns.includes(index));
  // A join followed by PARTITION BY returns all columns, as in ksqlDB.
  const rest = isRekeyed ? others.filter(({ isPseudo }) => isJoin || !isPseudo) : inOwnOrder(others, hasWindows);
  return [...first, ...[...windows, ...rest].map(columnOf)];
}

/** Ordered by source, and in each the key first, then its window if `hasWindows`. */
function inOwnOrder(columns: readonly RelationColumn[], hasWindows: boolean): RelationColumn[] {
  const sources = [...new Set(columns.map(({ source }) => source))];
  return sources.flatMap((source) => {
    const all = columns.filter((column) => column.source === source);
    const own = all.filter(({ isPseudo }) => !isPseudo);
    const windows = hasWindows ? all.filter(isWindowColumn) : [];
    return [...own.filter(({ isKey }) => isKey), ...windows, ...own.filter(({ isKey }) => !isKey)];
  });
}

function columnNode({ source, name }: RelationColumn, { at }: SyntaxNode): Expression {
  return { type: "column", ...(source === "" ? {} : { source: { name: source, at } }), name: { name, at }, at };
}
