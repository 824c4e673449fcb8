/**
 * UPDATE and DELETE find their rows with a query:
 *
 *     SELECT the table's fields, the assigned values, the columns of FROM for RETURNING FROM table, … WHERE …
 */

import type { ColumnReference, Expression } from "../../common/parser/expression-tree.ts";
import { mapIncrementally } from "../../common/parser/incremental-work.ts";
import type { FromItem } from "../../common/parser/query-tree.ts";
import { present } from "../../common/parser/tree.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { withTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { scaleFieldOf, withScalesApart } from "../../language/postgresql/binding/row-expressions.ts";
import { type Field, findField } from "../../language/postgresql/binding/scope.ts";
import { scaleCall } from "../../language/postgresql/expressions/scales.ts";
import { allNodes } from "../../language/postgresql/parser/nodes.ts";
import { isGuarded } from "../../language/sources/constraints.ts";
import { type SourceColumn, scaledColumnsOf } from "../../language/sources/source.ts";
import type { DeleteAction, UpdateAction } from "../../language/statements/postgresql/write-rows.ts";
import { rowText } from "../../storage/stores/sort-keys.ts";
import { encodeKey } from "./insert-values.ts";
import { numberRows } from "./plan-insert.ts";
import { highestNumber } from "./table-records.ts";
import {
  assignField,
  type ColumnValues,
  findTargetColumns,
  itemOfValue,
  planQueryOfWrite,
  primaryKeyOf,
  requireOverridable,
  typedFor,
  updateRow,
  type WriteTarget,
  type WriteWork,
  type WrittenRow,
} from "./write-target.ts";

export interface PlannedRows {
  /** Those of the written rows: the table's, and then those of FROM. */
  readonly fields: readonly Field[];
  readonly run: () => WriteWork<WrittenRow[]>;
}

export function planChange(action: UpdateAction | DeleteAction, target: WriteTarget): PlannedRows {
  const { statement, source, fields } = target;
  const { into, alias, at } = statement;
  const assignments = action.command === "UPDATE" ? action.assignments : [];
  const columns = findTargetColumns(
    assignments.map(({ name }) => name),
    target,
  );
  const isDefault = (column: SourceColumn): boolean => assignments[columns.indexOf(column)]?.value === "default";
  for (const column of columns) if (!isDefault(column)) requireOverridable(column, "UPDATE", statement);
  const renumbered = columns.filter((column) => column.default === "identity" && isDefault(column));
  const serials = (action.command === "UPDATE" ? columns : source.columns).filter(
    (each) => each.default === "identity",
  );
  // Without constraints, a deletion needs only the key and the serial numbers, so the other values take no memory.
  const isRead = (name: string): boolean =>
    action.command === "UPDATE" ||
    statement.returning !== undefined ||
    isGuarded(source) ||
    [...target.keys, ...serials].some((each) => each.name === name);
  const assigned = assignments.map(
    ({ value }, index): Expression => (value === "default" ? { type: "null", at } : typedFor(value, columns[index])),
  );
  const scaled = scaledColumnsOf(source).filter((column) => columns.includes(column));
  const items = [
    ...fields.map(
      ({ name, scaleOf }): Expression =>
        isRead(name) && !scaleOf ? { type: "column", source: alias, name: { name, at }, at } : { type: "null", at },
    ),
    ...assigned,
    ...scaled.map((column) => scaleCall(assigned[columns.indexOf(column)] as Expression)),
  ].map(itemOfValue);
  const joined = action.from === undefined ? [] : joinedColumns(target);
  const hasAll = action.from !== undefined && statement.returning?.some((item) => item.type === "all" && !item.source);
  // An alias would hide the name without its schema.
  const naming = alias.schema === undefined && { alias: { name: alias, columns: [] } };
  const table: FromItem = { type: "named", name: into, schema: "public", ...naming, at };
  const select = planQueryOfWrite(
    {
      type: "select",
      items: [...items, ...joined.map(itemOfValue), ...(hasAll ? [{ type: "all" as const, at }] : [])],
      from: action.from === undefined ? table : { type: "join", kind: "CROSS", left: table, right: action.from, at },
      ...present("where", action.where),
      groupBy: [],
      at,
    },
    target,
  );
  const setterOf = (column: SourceColumn, index: number): ((row: Row) => SqlValue) => {
    const evaluate = assignField(select, fields.length + index, column, target);
    const scaleAt = fields.length + assigned.length + scaled.indexOf(column);
    return scaled.includes(column) ? (row) => withTrailingZeros(evaluate(row), column.type, row[scaleAt]) : evaluate;
  };
  const setters = new Map(
    columns.map((column, index) => [column.name, isDefault(column) ? undefined : setterOf(column, index)]),
  );
  const change = (row: Row, numbers: ColumnValues | undefined): WrittenRow => {
    if (action.command !== "UPDATE") return deleteRow(row, target);
    if (numbers === undefined) return updateRow(row, setters, target);
    const numbering = Array.from(numbers, ([name, number]) => [name, () => number] as const);
    return updateRow(row, new Map([...setters, ...numbering]), target);
  };
  // What `*` stands for has no name here, so that it makes no other name ambiguous.
  const others = select.fields.slice(items.length).map(({ written, type }, index): Field => {
    const { name, source } = joined[index] ?? {};
    return {
      name: name?.name ?? "",
      written,
      table: source?.name,
      column: { name: written, type },
      ...(source && { visibility: "qualified" }),
    };
  });
  others.push(...others.filter(({ column }) => column.type.variant === "numeric").map(scaleFieldOf));
  return {
    fields: [...fields, ...others],
    *run() {
      const rows = yield* mapIncrementally(yield { type: "select", select }, (row) => [
        ...withScalesApart(row, fields),
        ...row.slice(fields.length),
      ]);
      yield* retireSerials(rows, serials, target);
      // A row with several matches in FROM is changed once.
      const distinct = new Map<string, Row>();
      yield* mapIncrementally(rows, (row) => distinct.set(rowText(primaryKeyOf(row, target)), row));
      const numbers = renumbered.length > 0 ? Array.from(distinct, (): ColumnValues => new Map()) : [];
      for (const column of renumbered) yield* numberRows(numbers, column, target);
      return yield* mapIncrementally(distinct.values(), (found, index) => {
        const { record, row } = change(found, numbers[index]);
        return { record, row: [...row, ...withScalesApart(found.slice(items.length), others)] };
      });
    },
  };
}

export function deleteRow(found: Row, target: WriteTarget): WrittenRow {
  const { source, fields } = target;
  const row = found.slice(0, fields.length);
  const record = { key: encodeKey(primaryKeyOf(row, target), source), value: null, timestamp: undefined, losses: [] };
  return { record: source.constraints ? { ...record, before: row } : record, row };
}

/** The rows are about to lose their values in these columns. */
export function* retireSerials(
  rows: readonly Row[],
  columns: readonly SourceColumn[],
  { fields }: WriteTarget,
): WriteWork<void> {
  for (const { name } of columns.filter((each) => each.default === "identity")) {
    const at = fields.findIndex((field) => field.name === name);
    const highest = highestNumber(rows.map((row) => row[at]));
    if (highest > 0n) yield { type: "retire", column: name, highest };
  }
}

/** The columns in RETURNING that the table does not have. */
function joinedColumns({ statement, fields }: WriteTarget): ColumnReference[] {
  const nodes = (statement.returning ?? []).flatMap((item) => (item.type === "all" ? [] : allNodes(item.value)));
  const columns = nodes.filter((node) => node.type === "column").filter((node) => !findField([fields], node));
  return [...new Map(columns.map((node) => [`${node.source?.name}.${node.name.name}`, node])).values()];
}
