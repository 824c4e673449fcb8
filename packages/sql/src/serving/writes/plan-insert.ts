/** INSERT: the given rows with their defaults and serial numbers, and then their conflicts. */

import type { Expression } from "../../common/parser/expression-tree.ts";
import { type IncrementalWork, mapIncrementally } from "../../common/parser/incremental-work.ts";
import type { Query, QueryItem } from "../../common/parser/query-tree.ts";
import { withViolation } from "../../common/parser/violations.ts";
import { StatementError } from "../../common/statement-error.ts";
import { booleanType, type SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { hasSubquery } from "../../language/postgresql/binding/expression-binder.ts";
import { compileWrittenValue, fieldsOfRow, withScaleOf } from "../../language/postgresql/binding/row-expressions.ts";
import type { Field } from "../../language/postgresql/binding/scope.ts";
import { checksWrites, enforcesKey, type SourceColumn } from "../../language/sources/source.ts";
import type { AssignedValue, InsertAction, UpdateAction } from "../../language/statements/postgresql/write-rows.ts";
import { rowText } from "../../storage/stores/sort-keys.ts";
import { hasCaselessKey, keyFolderOf } from "./caseless-keys.ts";
import { findArbiters, resolveByArbiters } from "./constraints/arbiters.ts";
import { evaluateForColumn, insertedColumns, withDefaults } from "./insert-values.ts";
import { highestNumber } from "./table-records.ts";
import {
  assignField,
  type ColumnValues,
  duplicateKeyViolation,
  findTargetColumns,
  formatKey,
  hasOpenType,
  itemOfValue,
  planQueryOfWrite,
  primaryKeyOf,
  requireAssignable,
  requireOverridable,
  typedFor,
  updateRow,
  type WriteTarget,
  type WriteWork,
  type WrittenRow,
  withoutSubquery,
  writtenRowOf,
} from "./write-target.ts";

export function* planInsert(insert: InsertAction, target: WriteTarget): IncrementalWork<() => WriteWork<WrittenRow[]>> {
  const { source, context } = target;
  const { rows, onConflict } = insert;
  for (const column of source.columns)
    if (column.isAlways && insert.values?.some((values) => values.has(column.name)))
      requireOverridable(column, "INSERT", target.statement);
  const given = "body" in rows ? planSelected(insert, rows, target) : yield* planValues(insert, rows, target);
  const arbiters = onConflict && findArbiters(onConflict, target);
  const update = onConflict?.update && compileUpdate(onConflict.update, target);
  const onExistingKey = arbiters || !onConflict ? "fail" : (update ?? "skip");
  const checksKeys = checksWrites(source) ? enforcesKey(source) : onConflict !== undefined;
  return function* () {
    const inserted = insert.values?.map((values) => new Map(values)) ?? (yield* given());
    yield* mapIncrementally(inserted, (values) => withDefaults(values, source, context));
    for (const column of insertedColumns(source))
      if (column.default === "identity") yield* numberRows(inserted, column, target);
      else if (source.ownsTopic)
        yield* mapIncrementally(inserted, (values) => values.set(column.name, values.get(column.name) ?? null));
    const proposed = yield* mapIncrementally(inserted, (values) => writtenRowOf(values, target));
    const written = arbiters ? yield* resolveByArbiters(proposed, arbiters, update, target) : proposed;
    if (!checksKeys) return written;
    const added = arbiters ? written.filter(({ record }) => record.before === undefined) : written;
    const addedKeys = yield* mapIncrementally(added, ({ row }) => primaryKeyOf(row, target));
    const resolved = yield* resolveConflicts(added, yield { type: "keys", keys: addedKeys }, onExistingKey, target);
    return arbiters ? written : resolved;
  };
}

function columnsOf({ columns }: InsertAction, target: WriteTarget, count?: number): SourceColumn[] {
  return columns.length > 0 ? findTargetColumns(columns, target) : insertedColumns(target.source).slice(0, count);
}

function* planValues(
  insert: InsertAction,
  rows: readonly (readonly AssignedValue[])[],
  target: WriteTarget,
): IncrementalWork<() => WriteWork<ColumnValues[]>> {
  const { statement, context } = target;
  const columns = columnsOf(insert, target, rows[0]?.length);
  // One query computes all values that have a subquery.
  const queried: Expression[] = [];
  yield* mapIncrementally(rows, (row) =>
    queried.push(...row.filter((value) => value !== "default").filter(hasSubquery)),
  );
  const select =
    queried[0] &&
    planQueryOfWrite({ type: "select", items: queried.map(itemOfValue), groupBy: [], at: statement.at }, target);
  const compile = (value: Expression, column: SourceColumn): ((row: Row) => SqlValue) => {
    requireAssignable(column, value);
    if (!insert.overridesSystemValue) requireOverridable(column, "INSERT", value);
    if (select && queried.includes(value)) return assignField(select, queried.indexOf(value), column, target);
    return compileWrittenValue(value, column.type, [], context);
  };
  const compiled = yield* mapIncrementally(rows, (row, number) => {
    if (row.length !== columns.length)
      throw new StatementError(
        statement,
        `Row ${number + 1} has ${row.length} values for ${columns.length} columns.`,
        "syntax_error",
      );
    return columns.flatMap((column, index) => {
      const value = row[index];
      return typeof value === "object" ? { name: column.name, evaluate: compile(value, column) } : [];
    });
  });
  return function* () {
    const [results = []]: readonly Row[] = select === undefined ? [] : yield { type: "select", select };
    return yield* mapIncrementally(
      compiled,
      (row) => new Map(row.map(({ name, evaluate }) => [name, evaluate(results)])),
    );
  };
}

function planSelected(insert: InsertAction, query: Query, target: WriteTarget): () => WriteWork<ColumnValues[]> {
  if (target.source.kind === "STREAM" && insert.columns.length === 0)
    throw new StatementError(
      query,
      "INSERT INTO stream SELECT keeps running, and needs the clauses of CREATE STREAM … AS. To insert the rows once, list the columns.",
    );
  const select = planQueryOfWrite(withTypedItems(query, columnsOf(insert, target)), target);
  const columns = columnsOf(insert, target, select.fields.length);
  if (select.fields.length !== columns.length)
    throw new StatementError(
      query,
      `The query has ${select.fields.length} values for ${columns.length} columns.`,
      "syntax_error",
    );
  const setters = columns.map((column, index) => {
    if (!insert.overridesSystemValue) requireOverridable(column, "INSERT", query);
    const [evaluate, value] = [assignField(select, index, column, target), valueItemsOf(query)?.[index]?.value];
    // Only the columns of tables have their scales in a query.
    const isConstant = value !== undefined && hasOpenType(value);
    const own = isConstant ? withScaleOf(value, { type: column.type, evaluate }, [], target.context) : evaluate;
    return [column.name, own] as const;
  });
  return function* () {
    const rows = yield { type: "select", select };
    return yield* mapIncrementally(rows, (row) => new Map(setters.map(([name, get]) => [name, get(row)])));
  };
}

/** Undefined unless each column of the result has its own item. */
function valueItemsOf({ body }: Query): readonly (QueryItem & { readonly type: "value" })[] | undefined {
  return body.type === "select" && body.items.every((item) => item.type === "value") ? body.items : undefined;
}

function withTypedItems(query: Query, columns: readonly SourceColumn[]): Query {
  const { body } = query;
  const items = valueItemsOf(query)?.map((item, index) => ({ ...item, value: typedFor(item.value, columns[index]) }));
  return body.type === "select" && items ? { ...query, body: { ...body, items } } : query;
}

export function* numberRows(
  inserted: readonly ColumnValues[],
  column: SourceColumn,
  { statement: { at }, context }: WriteTarget,
): WriteWork<void> {
  const missing = inserted.filter((values) => !values.has(column.name));
  if (missing.length === 0) return;
  const above = highestNumber([(column.firstNumber ?? 1) - 1, ...inserted.map((values) => values.get(column.name))]);
  const [first] = yield { type: "numbers", column: column.name, count: missing.length, above };
  let next = first?.[0] as bigint;
  yield* mapIncrementally(missing, (values) =>
    values.set(column.name, evaluateForColumn({ type: "number", digits: String(next++), at }, column, context)),
  );
}

/** `rows` are the table's rows with the written keys. `action` is for a written row whose PRIMARY KEY exists. */
function* resolveConflicts(
  written: readonly WrittenRow[],
  rows: readonly Row[],
  action: "fail" | "skip" | ReturnType<typeof compileUpdate>,
  target: WriteTarget,
): IncrementalWork<WrittenRow[]> {
  const { statement, source } = target;
  const update = typeof action === "function" ? action : undefined;
  const fold = keyFolderOf(target.source);
  const idOf = (row: Row): string => rowText(fold(primaryKeyOf(row, target)));
  const spellingOf = (row: Row): string => rowText(primaryKeyOf(row, target));
  const existing = new Map<string, Row>();
  // Of several rows with the same key in lower case, that with the same spelling counts.
  const spellings = new Set(hasCaselessKey(target.source) ? written.map(({ row }) => spellingOf(row)) : []);
  yield* mapIncrementally(rows, (row) => {
    const id = idOf(row);
    if (!existing.has(id) || spellings.has(spellingOf(row))) existing.set(id, row);
  });
  const seen = new Set<string>();
  const resolved = yield* mapIncrementally(written, (each) => {
    const id = idOf(each.row);
    const [old, isRepeated] = [existing.get(id), seen.has(id)];
    seen.add(id);
    if (old === undefined && !isRepeated) return each;
    if (action === "skip") return [];
    if (update && old && !isRepeated) return update([...old, ...each.row]);
    const reason = isRepeated ? "the statement has it twice" : "such a row exists. ON CONFLICT … DO UPDATE changes it";
    const key = primaryKeyOf(each.row, target);
    const message = `Duplicate key ${formatKey(source, key)}: ${reason}.`;
    if (update) throw new StatementError(statement, message, "cardinality_violation");
    throw withViolation(duplicateKeyViolation(source, key), new StatementError(statement, message, "unique_violation"));
  });
  return resolved.flat();
}

/** The function takes the existing row, followed by the excluded one. */
function compileUpdate({ assignments, from, where }: UpdateAction, target: WriteTarget): (row: Row) => WrittenRow[] {
  if (from !== undefined) throw new StatementError(from, "DO UPDATE takes no FROM.", "syntax_error");
  const excluded = fieldsOfRow(target.source, "EXCLUDED").map(
    (field): Field => ({ ...field, visibility: "qualified" }),
  );
  const compile = (value: Expression, type: SqlType) =>
    compileWrittenValue(withoutSubquery(value, "ON CONFLICT"), type, [...target.fields, ...excluded], target.context);
  const setters = new Map(
    findTargetColumns(
      assignments.map(({ name }) => name),
      target,
    ).map((column, index) => {
      const value = assignments[index]?.value;
      if (value === "default" && column.default === "identity")
        throw new StatementError(
          target.statement,
          "DO UPDATE cannot set a serial column to DEFAULT. Use UPDATE.",
          "feature_not_supported",
        );
      if (typeof value !== "object") return [column.name, undefined];
      requireAssignable(column, value);
      requireOverridable(column, "UPDATE", value);
      return [column.name, compile(value, column.type)];
    }),
  );
  const condition = where && compile(where, booleanType);
  return (row) => (condition === undefined || condition(row) === true ? [updateRow(row, setters, target)] : []);
}
