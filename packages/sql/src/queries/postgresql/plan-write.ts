/** INSERT, UPDATE and DELETE: which rows a statement needs, and the records that it then writes. */
import type { Expression } from "../../parser/expression-tree.ts";
import { defaultSpelling } from "../../parser/names.ts";
import type { Identifier } from "../../parser/tree.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { compileAssignment, fieldsOfRow } from "../../postgresql/binding/row-expressions.ts";
import { type Field, matchingName } from "../../postgresql/binding/scope.ts";
import { refusingAt } from "../../postgresql/expressions/evaluation.ts";
import { columnsWithRole, type DataSource, isGeneratedKey, type SourceColumn } from "../../sources/source.ts";
import { StatementError } from "../../statement-error.ts";
import type { DeleteAction, InsertAction, UpdateAction, WriteRows } from "../../statements/postgresql/write-rows.ts";
import { isSameValue } from "../../values/comparing.ts";
import { booleanType } from "../../values/sql-type.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import { formatSqlValue } from "../../values/value-text.ts";
import {
  checkSourceWritable,
  columnValuesToRecord,
  encodeKey,
  evaluateForColumn,
  insertedColumns,
  type RecordToInsert,
  rowTimeColumn,
  withDefaults,
} from "../insert-values.ts";

export interface PlannedWrite {
  readonly source: DataSource;
  /** The keys whose current rows are needed. */
  readonly reads: readonly Row[] | "all";
  /** The rows are laid out as in `ReadStep`. Throws StatementError if any row is invalid, so that none is written. */
  readonly recordsFor: (rows: readonly Row[]) => RecordToInsert[];
}

/** By the names of the columns. */
type Values = Map<string, SqlValue>;

interface Target {
  readonly statement: WriteRows;
  readonly source: DataSource;
  readonly keys: readonly SourceColumn[];
  readonly fields: readonly Field[];
  readonly context: PlanContext;
}

export function planWrite(statement: WriteRows, context: PlanContext): PlannedWrite {
  const { into, alias, action } = statement;
  const source = context.source(into);
  checkSourceWritable(source, into);
  if (source.kind === "STREAM" && (action.command !== "INSERT" || action.onConflict))
    throw new StatementError(into, `${into.token} is a stream, so rows can only be added to it.`);
  const target = {
    statement,
    source,
    context,
    keys: columnsWithRole(source, "key"),
    fields: fieldsOfRow(source, alias.name),
  };
  const plan = refusingAt(statement, () =>
    action.command === "INSERT" ? planInsert(action, target) : planChange(action, target),
  );
  return { ...plan, recordsFor: (rows) => refusingAt(statement, () => plan.recordsFor(rows)) };
}

function planInsert(insert: InsertAction, target: Target): PlannedWrite {
  const { statement, source, keys, fields } = target;
  const { onConflict } = insert;
  const inserted = evaluateRows(insert, target);
  const serials = source.columns.filter(
    (column) => column.default === "identity" && inserted.some((values) => !values.has(column.name)),
  );
  const named = findColumns(onConflict?.columns ?? [], target);
  if (named.length > 0 && (named.length !== keys.length || named.some(({ role }) => role !== "key")))
    throw new StatementError(onConflict?.columns[0] ?? statement, "ON CONFLICT is only supported for the PRIMARY KEY.");
  const excluded = fieldsOfRow(source, "EXCLUDED").map((field): Field => ({ ...field, visibility: "qualified" }));
  const update =
    onConflict?.update && compileUpdate(onConflict.update, { ...target, fields: [...fields, ...excluded] });
  const checksKeys =
    (source.ownsTopic ?? onConflict) !== undefined && !keys.some(({ name }) => isGeneratedKey(source, name));
  const keyOf = (values: Values): Row => keys.map(({ name }) => values.get(name) ?? null);
  const idOf = (key: Row): string => Buffer.from(encodeKey(key, source) ?? []).toString("latin1");
  const recordsFor = (rows: readonly Row[]): RecordToInsert[] => {
    for (const column of serials) numberRows(inserted, rows, column, target);
    const existing = new Map(rows.map((row) => [idOf(valuesIn(row, keys, fields)), row]));
    const written = new Set<string>();
    return inserted.flatMap((values) => {
      const record = columnValuesToRecord(values, source, statement);
      if (!checksKeys) return record;
      const id = idOf(keyOf(values));
      const [old, isRepeated] = [existing.get(id), written.has(id)];
      written.add(id);
      if (old === undefined && !isRepeated) return record;
      if (onConflict && !update) return [];
      if (update && old && !isRepeated) return update([...old, ...rowOf(values, target)]);
      const shown = keys.map(
        ({ name, type }) => `${defaultSpelling(name)} = ${formatSqlValue(values.get(name) ?? null, type)}`,
      );
      const reason = isRepeated
        ? "the statement has it twice"
        : "such a row exists. ON CONFLICT … DO UPDATE changes it";
      throw new StatementError(statement, `Duplicate key ${shown.join(", ")}: ${reason}.`);
    });
  };
  return { source, reads: serials.length > 0 ? "all" : checksKeys ? inserted.map(keyOf) : [], recordsFor };
}

function evaluateRows({ columns: names, rows }: InsertAction, target: Target): Values[] {
  const { statement, source, context } = target;
  const columns = names.length > 0 ? findColumns(names, target) : insertedColumns(source).slice(0, rows[0]?.length);
  return rows.map((row, number) => {
    if (row.length !== columns.length)
      throw new StatementError(statement, `Row ${number + 1} has ${row.length} values for ${columns.length} columns.`);
    const values: Values = new Map();
    for (const [index, column] of columns.entries()) {
      const value = row[index];
      if (typeof value === "object") values.set(column.name, evaluateForColumn(value, column, context));
    }
    withDefaults(values, source, context);
    if (source.ownsTopic)
      for (const column of insertedColumns(source))
        if (!column.default && !values.has(column.name)) values.set(column.name, null);
    return values;
  });
}

/** There are no sequences: a serial column continues after its highest value. */
function numberRows(
  inserted: readonly Values[],
  rows: readonly Row[],
  column: SourceColumn,
  { fields, statement, context }: Target,
): void {
  const taken = [
    ...rows.flatMap((row) => valuesIn(row, [column], fields)),
    ...inserted.map((values) => values.get(column.name)),
  ];
  let last = taken
    .map((value) => BigInt((value ?? 0) as number | bigint))
    .reduce((one, other) => (other > one ? other : one), 0n);
  for (const values of inserted)
    if (!values.has(column.name))
      values.set(
        column.name,
        evaluateForColumn({ type: "number", digits: String(++last), at: statement.at }, column, context),
      );
}

function planChange(action: UpdateAction | DeleteAction, target: Target): PlannedWrite {
  const { source, keys } = target;
  const change = action.command === "UPDATE" ? compileUpdate(action, target) : compileDelete(action, target);
  const key = keys.map((column) => requiredValue(action.where, column, target));
  return { source, reads: key.includes(null) ? "all" : [key], recordsFor: (rows) => rows.flatMap(change) };
}

function compileDelete({ where }: DeleteAction, target: Target): (row: Row) => RecordToInsert[] {
  const { source, keys, fields } = target;
  const matches = compileWhere(where, target);
  return (row) =>
    matches(row)
      ? [{ key: encodeKey(valuesIn(row, keys, fields), source), value: null, timestamp: undefined, losses: [] }]
      : [];
}

function compileUpdate({ assignments, where }: UpdateAction, target: Target): (row: Row) => RecordToInsert[] {
  const { statement, source, keys, fields, context } = target;
  const matches = compileWhere(where, target);
  const setters = findColumns(
    assignments.map(({ name }) => name),
    target,
  ).map(({ name, type }, index) => {
    const value = assignments[index]?.value;
    return { name, compiled: typeof value === "object" ? compileAssignment(value, type, fields, context) : undefined };
  });
  return (row) => {
    if (!matches(row)) return [];
    const old = valuesIn(row, source.columns, fields);
    const values: Values = new Map(source.columns.map(({ name }, index) => [name, old[index] ?? null]));
    for (const { name, compiled } of setters)
      if (compiled === undefined) values.delete(name);
      else values.set(name, compiled.evaluate(row));
    if (
      !isSameValue(
        keys.map(({ name }) => values.get(name) ?? null),
        valuesIn(row, keys, fields),
      )
    )
      throw new StatementError(statement, "Changing the PRIMARY KEY of a row is not supported. Use DELETE and INSERT.");
    return [columnValuesToRecord(withDefaults(values, source, context), source, statement)];
  };
}

function compileWhere(where: Expression | undefined, { fields, context }: Target): (row: Row) => boolean {
  const condition = where && compileAssignment(where, booleanType, fields, context);
  return (row) => condition === undefined || condition.evaluate(row) === true;
}

/** The literal that the condition requires the column to equal; null if there is none. */
function requiredValue(where: Expression | undefined, column: SourceColumn, target: Target): SqlValue {
  if (where?.type !== "infix") return null;
  const { operator, left, right } = where;
  if (operator === "AND") return requiredValue(left, column, target) ?? requiredValue(right, column, target);
  const isColumn =
    left.type === "column" &&
    left.name.name === column.name &&
    (left.source ?? target.statement.alias).name === target.statement.alias.name;
  if (operator !== "=" || !isColumn || (right.type !== "text" && right.type !== "number")) return null;
  try {
    return evaluateForColumn(right, column, target.context);
  } catch {
    // It does not fit into the column, but can still be compared with it.
    return null;
  }
}

function findColumns(names: readonly Identifier[], { source, statement }: Target): SourceColumn[] {
  const found = new Set<SourceColumn>();
  for (const name of names) {
    const [column] = matchingName([...source.columns, rowTimeColumn], name);
    if (column === undefined) throw new StatementError(name, `${statement.into.token} has no column ${name.token}.`);
    if (column.role === "computed") throw new StatementError(name, `${name.token} is computed, so it takes no value.`);
    if (found.has(column)) throw new StatementError(name, `${name.token} is specified twice.`);
    found.add(column);
  }
  return [...found];
}

function valuesIn(row: Row, columns: readonly SourceColumn[], fields: readonly Field[]): Row {
  return columns.map(({ name }) => row[fields.findIndex((field) => field.name === name)] ?? null);
}

function rowOf(values: Values, { source, fields }: Target): Row {
  const stored = fields.map(({ name }) => values.get(name) ?? null);
  return fields.map(
    ({ name }, index) => source.columns.find((each) => each.name === name)?.compute?.(stored) ?? stored[index] ?? null,
  );
}
