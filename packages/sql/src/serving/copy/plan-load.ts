/**
 * Plans a *load* (COPY FROM) as an INSERT, and turns its parsed rows into records with their defaults and serial
 * numbers. A `WriteWork` is a generator that yields requests, such as for the existing rows with some keys, and gets
 * the answers from its caller. So this file does no I/O.
 */

import { messageOf } from "@samsa/env";
import { mapIncrementally } from "../../common/parser/incremental-work.ts";
import { conditionOf } from "../../common/parser/sql-state.ts";
import { violationOf, withViolation } from "../../common/parser/violations.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { compileWrittenValue } from "../../language/postgresql/binding/row-expressions.ts";
import { spellingOfColumn } from "../../language/postgresql/binding/sources.ts";
import { type DataSource, enforcesKey, type SourceColumn } from "../../language/sources/source.ts";
import type { CopyLoad, CopyStatement } from "../../language/statements/postgresql/copy.ts";
import { insertOfValues } from "../../language/statements/postgresql/write-rows.ts";
import { rowText } from "../../storage/stores/sort-keys.ts";
import type { SelectContext } from "../reads/select/plan-select.ts";
import { keyFolderOf } from "../writes/caseless-keys.ts";
import { checkSourceWritable, insertedColumns } from "../writes/insert-values.ts";
import { numberRows } from "../writes/plan-insert.ts";
import {
  type ColumnValues,
  duplicateKeyViolation,
  findTargetColumns,
  formatKey,
  primaryKeyOf,
  requireAssignable,
  type WriteWork,
  type WrittenRow,
  writeTargetOf,
  writtenRowOf,
} from "../writes/write-target.ts";
import { copyFormatOf } from "./copy-format.ts";
import type { LoadedRow, LoadPlan } from "./loaded-columns.ts";
import { lineError } from "./split-rows.ts";

/** Resolves the table, the columns and the format. Throws StatementError. */
export function planLoad(
  copy: CopyStatement,
  { into, columns: names }: CopyLoad,
  selectContext: SelectContext,
): LoadPlan {
  const source = selectContext.plan.source(into);
  checkSourceWritable(source, into);
  const target = writeTargetOf(source, { ...insertOfValues(into, []), text: copy.text, at: copy.at }, selectContext);
  const columns = names.length > 0 ? findTargetColumns(names, target) : insertedColumns(source);
  for (const column of columns) requireAssignable(column, copy);
  const spellings = columns.map(({ name }) => spellingOfColumn(source, name));
  return { target, columns, format: copyFormatOf(copy, spellings) };
}

/** The serial columns that the data does not have. */
export function numberedColumnsOf({ target, columns }: LoadPlan): SourceColumn[] {
  return insertedColumns(target.source).filter((each) => each.default === "identity" && !columns.includes(each));
}

/** The work can run again. It asks only for serial numbers. */
export function* encodeLoadedRows(rows: readonly LoadedRow[], plan: LoadPlan): WriteWork<WrittenRow[]> {
  const { target, columns } = plan;
  const { source, context } = target;
  const defaults = source.columns.flatMap((column) => {
    const { name, type, role, default: initial } = column;
    if (columns.includes(column) || initial === "identity") return [];
    if (initial === undefined) return source.ownsTopic && role !== "computed" ? { name, evaluate: () => null } : [];
    return { name, evaluate: compileWrittenValue(initial.expression, type, [], context) };
  });
  const all = yield* mapIncrementally(rows, ({ values }) => {
    const own: ColumnValues = new Map();
    for (const [index, { name }] of columns.entries()) own.set(name, values[index] ?? null);
    for (const { name, evaluate } of defaults) own.set(name, evaluate([]));
    return own;
  });
  for (const column of numberedColumnsOf(plan)) yield* numberRows(all, column, target);
  return yield* mapIncrementally(rows, ({ line }, index) => {
    try {
      return writtenRowOf(all[index] as ColumnValues, target);
    } catch (error) {
      const { message: _, ...violation } = violationOf(error) ?? {};
      throw withViolation(violation, lineError(line, messageOf(error), conditionOf(error) ?? "data_exception"));
    }
  });
}

/** Like `encodeLoadedRows`, but also refuses duplicate keys. */
export function* insertLoadedRows(rows: readonly LoadedRow[], plan: LoadPlan): WriteWork<WrittenRow[]> {
  const { target } = plan;
  const written = yield* encodeLoadedRows(rows, plan);
  if (!enforcesKey(target.source)) return written;
  const keys = yield* mapIncrementally(written, ({ row }) => primaryKeyOf(row, target));
  const fold = keyFolderOf(target.source);
  const lines = new Map<string, number | undefined>();
  yield* mapIncrementally(yield { type: "keys", keys }, (row) =>
    lines.set(rowText(fold(primaryKeyOf(row, target))), undefined),
  );
  yield* mapIncrementally(rows, ({ line }, index) => {
    const key = keys[index] as Row;
    const id = rowText(fold(key));
    if (lines.has(id)) throw duplicateKeyError(target.source, key, line, lines.get(id));
    lines.set(id, line);
  });
  return written;
}

/** Without an earlier line, the table has the key. */
export function duplicateKeyError(source: DataSource, key: Row, line: number, earlierLine: number | undefined): Error {
  const reason = earlierLine === undefined ? "such a row exists" : `line ${earlierLine} has it too`;
  const error = lineError(line, `Duplicate key ${formatKey(source, key)}: ${reason}.`, "unique_violation");
  return withViolation(duplicateKeyViolation(source, key), error);
}
