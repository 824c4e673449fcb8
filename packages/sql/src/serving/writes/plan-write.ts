/**
 * The entry to planning INSERT, UPDATE, DELETE, TRUNCATE and SELECT … FOR UPDATE. A plan computes the records that its
 * statement writes, and the rows of RETURNING. It does no I/O: `run` is a generator that yields requests for the rows
 * that it needs. The caller answers these requests, locks the rows and commits the records.
 */

import { type IncrementalWork, mapIncrementally, wrapWork } from "../../common/parser/incremental-work.ts";
import { withoutSchema } from "../../common/parser/qualified-names.ts";
import type { QueryItem } from "../../common/parser/query-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { exactType, withZone } from "../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { withTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { type Catalogue, tryFindSource } from "../../engine/catalogue/catalogue.ts";
import { referencingTables, requireAllChildren } from "../../engine/catalogue/constraints/referencing-tables.ts";
import { requireQualifiedTables } from "../../engine/catalogue/search-path.ts";
import { compileOverRow, fieldsOfRow, withScaleOf } from "../../language/postgresql/binding/row-expressions.ts";
import { findField } from "../../language/postgresql/binding/scope.ts";
import { spellingOfColumn } from "../../language/postgresql/binding/sources.ts";
import { defaultColumnName } from "../../language/postgresql/expressions/column-names.ts";
import { refusingAt } from "../../language/postgresql/expressions/evaluation.ts";
import { timeZoneOf } from "../../language/settings/time-zone.ts";
import { type DataSource, isGeneratedKey } from "../../language/sources/source.ts";
import type { WriteRows } from "../../language/statements/postgresql/write-rows.ts";
import type { Statement } from "../../language/statements/statement.ts";
import type { SelectContext } from "../reads/select/plan-select.ts";
import { checkSourceWritable } from "./insert-values.ts";
import { planChange } from "./plan-change.ts";
import { planInsert } from "./plan-insert.ts";
import { planLock } from "./plan-lock.ts";
import { type WriteTarget, type WriteWork, type WrittenRow, withoutSubquery, writeTargetOf } from "./write-target.ts";

export interface PlannedWrite {
  readonly source: DataSource;
  /** The columns of RETURNING. */
  readonly columns: readonly Omit<ReturnedColumn, "evaluate">[] | undefined;
  /** Throws if any row is invalid, so that none is written. The rows have the values of `columns`. */
  readonly run: () => WriteWork<WrittenRow[]>;
  /** Set for SELECT … FOR UPDATE. Its records only name the rows, and are not written. */
  readonly isLock?: true;
  /** The plans for the further tables of a TRUNCATE: first the named tables, and then those that CASCADE adds. */
  readonly others?: readonly PlannedWrite[];
}

interface ReturnedColumn {
  readonly name: string;
  readonly type: SqlType;
  readonly evaluate: (row: Row) => SqlValue;
}

/** Makes `INSERT INTO name SELECT` a one-off write if its target is a table. Returns other statements as they are. */
export function resolveInsert(statement: Statement, catalogue: Catalogue): Statement {
  const isOneOff = statement.type === "insert select" && tryFindSource(statement.into, catalogue)?.kind === "TABLE";
  return (isOneOff && statement.asWrite) || statement;
}

export function* planWrite(statement: WriteRows, selectContext: SelectContext): IncrementalWork<PlannedWrite> {
  requireQualifiedTables(statement, selectContext.properties, selectContext.catalogue);
  const context = { ...selectContext.plan, timeZone: timeZoneOf(selectContext.properties), showsScales: true };
  const { into, alias, action, returning } = statement;
  const source = context.source(into);
  checkSourceWritable(source, into);
  if (source.kind === "STREAM" && (action.command !== "INSERT" || action.onConflict))
    throw new StatementError(into, `${into.token} is a stream, so rows can only be added to it.`, "wrong_object_type");
  const own = fieldsOfRow(source, alias.name).map((field) => ({
    ...field,
    written: spellingOfColumn(source, field.name),
    unqualifiedTable: alias.schema && withoutSchema(alias).name,
  }));
  const target = writeTargetOf(source, statement, { ...selectContext, plan: context }, own);
  if (action.command === "SELECT") return refusingAt(statement, () => planLock(action, target));
  const { fields, run } =
    action.command === "INSERT"
      ? { fields: own, run: yield* wrapWork(planInsert(action, target), (resume) => refusingAt(statement, resume)) }
      : refusingAt(statement, () => planChange(action, target));
  const columns = returning?.flatMap((item) => compileReturned(item, { ...target, fields }));
  const others: PlannedWrite[] = [];
  if (action.command === "TRUNCATE" && action.others !== undefined) {
    const { others: named, isCascading } = action;
    const tables = [into, ...named].map((name) => context.source(name).name);
    const referencing = isCascading ? referencingTables(tables, selectContext.catalogue) : [];
    refusingAt(statement, () => requireAllChildren([...tables, ...referencing], selectContext.catalogue));
    const { others: _, ...single } = action;
    for (const name of [...named, ...referencing.map((name) => ({ name, token: name, at: into.at }))])
      others.push(yield* planWrite({ ...statement, into: name, alias: name, action: single }, selectContext));
  }
  return {
    source,
    columns,
    others,
    *run() {
      return yield* mapIncrementally(yield* run(), ({ record, row }) => ({
        record,
        row: columns?.map(({ evaluate }) => evaluate(row)) ?? [],
      }));
    },
  };
}

function compileReturned(item: QueryItem, { statement, source, fields, context }: WriteTarget): ReturnedColumn[] {
  if (item.type === "value") {
    const { value, alias } = item;
    const { type, evaluate: plain } = compileOverRow(withoutSubquery(value, "RETURNING"), fields, context);
    const evaluate = withScaleOf(value, { type, evaluate: plain }, fields, context);
    const named = alias ?? (value.type === "column" ? findField([fields], value) : undefined);
    return [
      { name: named?.written ?? defaultColumnName(value), type: withZone(type ?? varcharType, undefined), evaluate },
    ];
  }
  if (item.source !== undefined && item.source.name !== statement.alias.name)
    throw new StatementError(
      item,
      `RETURNING ${item.source.token}.* is not supported. Name the columns.`,
      "feature_not_supported",
    );
  const own = source.columns
    .filter(({ name }) => !isGeneratedKey(source, name))
    .flatMap(({ name }) => fields.find((field) => field.name === name) ?? []);
  const joined = item.source === undefined ? fields.filter(({ name }) => name === "").slice(own.length) : [];
  return [...own, ...joined].map((field) => {
    const [index, scaleAt] = [fields.indexOf(field), fields.findIndex(({ scaleOf }) => scaleOf === field.column)];
    const type = exactType(field.column.type);
    const evaluate = (row: Row): SqlValue =>
      scaleAt < 0 ? (row[index] ?? null) : withTrailingZeros(row[index] ?? null, type, row[scaleAt]);
    return { name: field.written, type, evaluate };
  });
}
