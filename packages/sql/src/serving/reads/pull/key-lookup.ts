/** The keys that a WHERE condition restricts a query to: `id = 5`, `id IN (5, 6)`. Only their rows are read. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { printIdentifier } from "../../../common/parser/names.ts";
import { printExpression } from "../../../common/parser/print-expression.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { findCast } from "../../../common/values/casts.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { SelectStatement } from "../../../language/ksqldb/parser/select.ts";
import { type PlanContext, planExpression } from "../../../language/planning/plan-context.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { findColumnIndex, type Relation } from "../../../language/planning/relation.ts";
import { scopeOfRelation } from "../../../language/planning/stage.ts";
import { operandsOf } from "../../../language/postgresql/parser/nodes.ts";

export interface LookupKey {
  /** The values of the key columns. */
  readonly values: Row;
  /** An SQL condition that only this key satisfies. */
  readonly condition: string;
  /** Other keys may satisfy the condition too, so only a scan finds all rows. */
  readonly isAmbiguous?: true;
}

/** The keys of the rows that a query needs; undefined for all rows. */
export type NeededKeys = readonly LookupKey[] | undefined;

/** If WHERE names more keys, all rows are read. */
const namedKeysMax = 1000;

/** Returns undefined if WHERE does not restrict the keys. */
export function lookupKeysOf({ from, joins, where }: SelectStatement, context: PlanContext): NeededKeys {
  if (joins.length > 0 || where === undefined) return undefined;
  const relation = relationOfSource(context.source(from.name), (from.alias ?? from.name).name);
  const conditions = operandsOf(where, "AND");
  const keys = [...relation.columns.keys()].filter((index) => relation.columns[index]?.isKey);
  return combineLookupKeys(
    keys.map((index) => conditions.map((condition) => namedValues(condition, index, relation, context)).find(Boolean)),
  );
}

/** Returns all combinations of the values of the key columns; undefined if a column can have any value. */
export function combineLookupKeys(columns: readonly NeededKeys[]): NeededKeys {
  let keys: readonly LookupKey[] = [{ values: [], condition: "" }];
  for (const values of columns) {
    if (values === undefined || values.length * keys.length > namedKeysMax) return undefined;
    keys = keys.flatMap((key) => values.map((value) => joined(key, value)));
  }
  return columns.length === 0 ? undefined : keys;
}

export function tableScanRefusal(table: string): string {
  return `This query reads all rows of ${table}, but ksql.query.pull.table.scan.enabled is false. Restrict the key in WHERE.`;
}

/** Throws StatementError if a query over a table may need a full scan. */
export function requireKeyLookup(select: SelectStatement, context: PlanContext): void {
  const sources = [select.from, ...select.joins.map(({ source }) => source)];
  const table = sources.find(({ name }) => context.source(name).kind === "TABLE");
  if (table === undefined || lookupKeysOf(select, context) !== undefined) return;
  const { from, joins, where } = select;
  const relation = relationOfSource(context.source(from.name), (from.alias ?? from.name).name);
  if (joins.length === 0 && where !== undefined && relation.keys.length === 1 && limitsKey(where, relation)) return;
  throw new StatementError(select.where ?? table, tableScanRefusal(table.name.name));
}

/** Whether the condition allows only ranges of the key, which ksqlDB does not count as a table scan. */
function limitsKey(condition: Expression, relation: Relation): boolean {
  if (condition.type !== "infix") return false;
  const { operator, left, right } = condition;
  if (operator === "AND") return limitsKey(left, relation) || limitsKey(right, relation);
  if (operator === "OR") return limitsKey(left, relation) && limitsKey(right, relation);
  const isKey = (node: Expression): boolean =>
    node.type === "column" && relation.columns[findColumnIndex(relation, node) ?? -1]?.isKey === true;
  const isBound = (isKey(left) && isLiteral(right)) || (isKey(right) && isLiteral(left));
  return isBound && ["<", "<=", "=", ">=", ">"].includes(operator);
}

function joined(one: LookupKey, other: LookupKey): LookupKey {
  const conditions = [one.condition, other.condition].filter((condition) => condition !== "");
  return { ...one, ...other, values: [...one.values, ...other.values], condition: conditions.join(" AND ") };
}

/**
 * Returns the values that the condition allows. The list is empty if no value matches, as for `a = 5.5` with an integer
 * column. Returns undefined if the condition does not restrict the column.
 */
function namedValues(condition: Expression, column: number, relation: Relation, context: PlanContext): NeededKeys {
  const isColumn = (node: Expression): boolean => node.type === "column" && findColumnIndex(relation, node) === column;
  const listed = (): readonly Expression[] => {
    if (condition.type === "in") return isColumn(condition.value) ? condition.list : [];
    if (condition.type !== "infix" || condition.operator !== "=") return [];
    if (isColumn(condition.left)) return [condition.right];
    return isColumn(condition.right) ? [condition.left] : [];
  };
  const literals = listed();
  const { name, type } = relation.columns[column] ?? {};
  if (literals.length === 0 || name === undefined || type === undefined || !literals.every(isLiteral)) return undefined;
  const scope = scopeOfRelation(relation);
  const check = planExpression(condition, scope, context);
  const found = new Map<SqlValue, LookupKey>();
  for (const literal of literals) {
    if (literal.type === "null") continue;
    const { type: from, evaluate } = planExpression(literal, scope, context);
    const convert = findCast(from, type);
    // A number matches several texts: 5 equals '5' and '05'.
    if (convert === undefined || (type.kind === "VARCHAR" && from.kind !== "VARCHAR")) return undefined;
    const written = `${printIdentifier({ name })} = ${printExpression(literal)}`;
    const ambiguous: LookupKey[] = [{ values: [null], condition: written, isAmbiguous: true }];
    // Several exact numbers round to one DOUBLE, and CAST does not know 'yes'.
    if (from.kind === "DOUBLE" && (type.kind === "BIGINT" || type.kind === "DECIMAL")) return ambiguous;
    if (from.kind === "VARCHAR" && type.kind === "BOOLEAN") return ambiguous;
    let value: SqlValue;
    try {
      value = convert(evaluate([]));
    } catch {
      // No key can have a value that does not fit its type.
      continue;
    }
    const row = relation.columns.map((_, index) => (index === column ? value : null));
    // The conversion rounds: 5.5 becomes 6, which does not satisfy the condition.
    if (check.evaluate(row) !== true) continue;
    // 0.0 and -0.0 are different keys.
    if (type.kind === "DOUBLE" && value === 0) return ambiguous;
    found.set(value, { values: [value], condition: written });
  }
  return [...found.values()];
}

function isLiteral(node: Expression): boolean {
  if (node.type === "prefix") return node.operator === "-" && node.operand.type === "number";
  return ["null", "boolean", "number", "text"].includes(node.type);
}
