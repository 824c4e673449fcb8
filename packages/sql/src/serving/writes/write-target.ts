/** What the plans of INSERT, UPDATE and DELETE share: their table, and how they ask for rows. */

import type { Expression } from "../../common/parser/expression-tree.ts";
import { defaultSpelling } from "../../common/parser/names.ts";
import type { Query, QueryBody, QueryItem } from "../../common/parser/query-tree.ts";
import type { Identifier, SyntaxNode } from "../../common/parser/tree.ts";
import type { Violation } from "../../common/parser/violations.ts";
import { StatementError } from "../../common/statement-error.ts";
import { isSameValue } from "../../common/values/comparing.ts";
import { postgresqlDataType } from "../../common/values/postgresql-types.ts";
import { varcharType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { withoutTrailingZeros, withTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { formatSqlValue } from "../../common/values/value-text.ts";
import { keyNameOf } from "../../engine/catalogue/constraints/define-constraint.ts";
import { isText } from "../../engine/catalogue/wider-types.ts";
import type { StoredRecord } from "../../engine/topics/topic-records.ts";
import type { CompiledExpression } from "../../language/expressions/compiled.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { hasSubquery } from "../../language/postgresql/binding/expression-binder.ts";
import {
  asAssigned,
  fieldsOfRow,
  valuesOfRow,
  withScalesApart,
} from "../../language/postgresql/binding/row-expressions.ts";
import { type Field, matchingName } from "../../language/postgresql/binding/scope.ts";
import { describeKey, labelOfColumn } from "../../language/postgresql/constraints/row-keys.ts";
import { compileRowRules } from "../../language/postgresql/constraints/row-rules.ts";
import { withoutModifiers } from "../../language/postgresql/expressions/conversions.ts";
import { decimalOf } from "../../language/postgresql/expressions/scales.ts";
import { parameterIndexOf } from "../../language/postgresql/parser/nodes.ts";
import { columnsWithRole, type DataSource, type SourceColumn } from "../../language/sources/source.ts";
import type { WriteRows } from "../../language/statements/postgresql/write-rows.ts";
import { type PlannedStandardSelect, planStandardSelect, type SelectContext } from "../reads/select/plan-select.ts";
import type { RowChange } from "./constraints/changed-values.ts";
import type { MatchesRequest } from "./constraints/claims.ts";
import { columnValuesToRecord, type RecordToInsert, rowTimeColumn, withDefaults } from "./insert-values.ts";

/**
 * `keys` asks for the table's rows with these keys. `numbers` reserves values of a serial column, and gets the first.
 * `retire` names the highest serial number that the statement removes from a row, which must not be given out again.
 */
export type WriteRequest =
  | MatchesRequest
  | { readonly type: "select"; readonly select: PlannedStandardSelect }
  | { readonly type: "keys"; readonly keys: readonly Row[] }
  | { readonly type: "retire"; readonly column: string; readonly highest: bigint }
  | { readonly type: "numbers"; readonly column: string; readonly count: number; readonly above: bigint };

/**
 * A write does no I/O. It yields what it needs, and its caller resumes it with the rows. It yields undefined now and
 * then during long work.
 */
export type WriteWork<Result> = Generator<WriteRequest | undefined, Result, readonly Row[]>;

/** The record from which a changed row was read. */
export interface ReplacedRecord {
  readonly partition: number;
  readonly offset: number;
  /** The columns that get a new value. */
  readonly assigned: readonly string[];
}

export interface WrittenRow {
  /**
   * The record has `replaced` if other producers can have given the row further fields or headers. It has the row
   * `before` and `after` the write if its table has constraints.
   */
  readonly record: RecordToInsert &
    RowChange & { readonly replaced?: ReplacedRecord } & Partial<Pick<StoredRecord, "headers">>;
  readonly row: Row;
  /** Set by SELECT … FOR UPDATE: the locks on the row's values that foreign keys refer to. */
  readonly valueLocks?: readonly string[];
}

/** A row's values by the names of their columns. A `numeric` has its trailing zeros. */
export type ColumnValues = Map<string, SqlValue>;

export interface WriteTarget {
  readonly statement: WriteRows;
  readonly selectContext: SelectContext;
  readonly source: DataSource;
  readonly keys: readonly SourceColumn[];
  /** The layout of the table's rows, from `fieldsOfRow`. */
  readonly fields: readonly Field[];
  readonly context: PlanContext;
}

export function writeTargetOf(
  source: DataSource,
  statement: WriteRows,
  selectContext: SelectContext,
  fields: readonly Field[] = fieldsOfRow(source),
): WriteTarget {
  return {
    statement,
    selectContext,
    source,
    keys: columnsWithRole(source, "key"),
    fields,
    context: selectContext.plan,
  };
}

/** Plans a query that can use the statement's WITH. */
export function planQueryOfWrite(body: QueryBody, { statement, selectContext }: WriteTarget): PlannedStandardSelect {
  const { at } = statement;
  const query: Query = { type: "query", with: statement.with, body, orderBy: [], at };
  return planStandardSelect({ type: "standard select", query, queryText: statement.text, at }, selectContext);
}

export const itemOfValue = (value: Expression): QueryItem => ({ type: "value", value, at: value.at });

export const hasOpenType = (value: Expression): boolean =>
  value.type === "text" || value.type === "null" || parameterIndexOf(value) !== undefined;

/** A literal or a parameter gets the type of its column, which a query's result would not give it. */
export function typedFor(value: Expression, column: SourceColumn | undefined): Expression {
  if (column === undefined || !hasOpenType(value)) return value;
  return { type: "cast", value, to: postgresqlDataType(withoutModifiers(column.type), value.at), at: value.at };
}

/** Converts one field of a query's rows for a column. */
export function assignField(
  select: PlannedStandardSelect,
  index: number,
  column: SourceColumn,
  { statement, context }: WriteTarget,
): (row: Row) => SqlValue {
  requireAssignable(column, statement);
  const type = select.fields[index]?.type ?? null;
  const assign = (value: CompiledExpression) => asAssigned(statement, value, column.type, context).evaluate;
  const field = (row: Row): SqlValue => row[index] ?? null;
  if (type?.variant === "numeric" && isText(column.type))
    return assign({
      type: varcharType,
      evaluate: (row) => (field(row) === null ? null : formatSqlValue(field(row), type)),
    });
  const evaluate = assign({ type, evaluate: (row) => withoutTrailingZeros(field(row), type) });
  if (column.type.variant !== "numeric") return evaluate;
  return (row) => withTrailingZeros(evaluate(row), column.type, decimalOf(field(row), type)?.scale);
}

/** Returns the change of a row. A column without a setter gets its DEFAULT. */
export function updateRow(
  row: Row,
  setters: ReadonlyMap<string, ((row: Row) => SqlValue) | undefined>,
  target: WriteTarget,
): WrittenRow {
  const { statement, source, fields, context } = target;
  const old = valuesOfRow(row, fields);
  const values: ColumnValues = new Map(source.columns.map(({ name }) => [name, old.get(name) ?? null]));
  for (const [name, set] of setters)
    if (set === undefined) values.delete(name);
    else values.set(name, set(row));
  const written = writtenRowOf(withDefaults(values, source, context), target);
  if (!isSameValue(primaryKeyOf(written.row, target), primaryKeyOf(row, target)))
    throw new StatementError(
      statement,
      "Changing the PRIMARY KEY of a row is not supported. Use DELETE and INSERT.",
      "feature_not_supported",
    );
  const record = source.constraints ? { ...written.record, before: row } : written.record;
  if (source.ownsTopic) return { ...written, record };
  const pseudo = (name: string): number => Number(row[fields.findLastIndex((field) => field.name === name)]);
  const replaced = { partition: pseudo("ROWPARTITION"), offset: pseudo("ROWOFFSET"), assigned: [...setters.keys()] };
  return { ...written, record: { ...record, replaced } };
}

/** The compiled checks of a row. Each plan compiles its own, because they can use `now()`. */
const rowChecks = new WeakMap<WriteTarget, (row: Row) => void>();

/** Throws if the row by itself breaks a constraint. */
export function writtenRowOf(values: ColumnValues, target: WriteTarget): WrittenRow {
  const { statement, source, fields, context } = target;
  const row = withScalesApart(
    fields.map(({ name }) => values.get(name) ?? null),
    fields,
  );
  for (const { name, compute } of source.columns)
    if (compute !== undefined) row[fields.findIndex((field) => field.name === name)] = compute(row);
  const record = columnValuesToRecord(values, source, statement);
  const { constraints } = source;
  if (constraints === undefined) return { record, row };
  const check = rowChecks.getOrInsertComputed(target, () =>
    compileRowRules(constraints.rowRules, source, context, "new"),
  );
  check(row);
  return { record: { ...record, after: row }, row };
}

export function primaryKeyOf(row: Row, { keys, fields }: WriteTarget): Row {
  return keys.map(({ name }) => row[fields.findIndex((field) => field.name === name)] ?? null);
}

export function findTargetColumns(names: readonly Identifier[], { source, statement }: WriteTarget): SourceColumn[] {
  const found = new Set<SourceColumn>();
  for (const name of names) {
    const [column] = matchingName([...source.columns, rowTimeColumn], name);
    if (column === undefined)
      throw new StatementError(name, `${statement.into.token} has no column ${name.token}.`, "undefined_column");
    if (found.has(column)) throw new StatementError(name, `${name.token} is specified twice.`, "duplicate_column");
    found.add(column);
  }
  return [...found];
}

export function requireAssignable({ name, role }: SourceColumn, node: SyntaxNode): void {
  if (role === "computed")
    throw new StatementError(node, `${defaultSpelling(name)} is computed, so it takes no value.`, "generated_always");
}

/** For a value other than DEFAULT. COPY needs no such check. */
export function requireOverridable(
  { name, isAlways }: SourceColumn,
  command: "INSERT" | "UPDATE",
  node: SyntaxNode,
): void {
  if (!isAlways) return;
  const remedy =
    command === "INSERT"
      ? "Leave it out, or use INSERT … OVERRIDING SYSTEM VALUE"
      : "UPDATE can only set it to DEFAULT";
  throw new StatementError(
    node,
    `${defaultSpelling(name)} is GENERATED ALWAYS, so it takes no value. ${remedy}.`,
    "generated_always",
  );
}

export function withoutSubquery(value: Expression, clause: string): Expression {
  if (!hasSubquery(value)) return value;
  throw new StatementError(value, `A subquery is not supported in ${clause}.`, "feature_not_supported");
}

export function formatKey(source: DataSource, key: Row): string {
  return columnsWithRole(source, "key")
    .map(({ name, type }, index) => `${defaultSpelling(name)} = ${formatSqlValue(key[index] ?? null, type)}`)
    .join(", ");
}

/** Describes a duplicate key in the fields that drivers expose on an error. */
export function duplicateKeyViolation(source: DataSource, key: Row): Violation {
  const parts = columnsWithRole(source, "key").map(({ name, type }) => ({ label: labelOfColumn(name), type }));
  const detail = `${describeKey({ parts }, key)} already exists.`;
  return { detail, table: defaultSpelling(source.name), constraint: keyNameOf(source) };
}
