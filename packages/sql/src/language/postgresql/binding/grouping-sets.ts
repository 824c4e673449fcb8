/**
 * Plans ROLLUP, CUBE and GROUPING SETS. All grouping sets share one aggregate. It gets each row once for each set, with
 * the set's number, and with NULL for the keys that the set lacks. A key that all sets have stays as it is, so windows
 * still close.
 *
 * For example, `ROLLUP (a, b)` expands the row (a, b) to (0, a, b), (1, a, NULL) and (2, NULL, NULL).
 */

import type { FunctionCall } from "../../../common/parser/expression-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { intType } from "../../../common/values/sql-type.ts";
import { extend, rename, type Selection, singleRow, unionAll, withColumns } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { Aggregate, Relation } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  computedScalar,
  constantScalar,
  distinctColumns,
  type Scalar,
  tupleType,
} from "../relations/scalar.ts";
import { requireArguments } from "./aggregate-calls.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import type { BoundTable } from "./scope.ts";

export type GroupingSets = readonly (readonly Column[])[];

/** GROUPING returns one bit of an integer for each argument. */
const groupingArgumentsMax = 31;

/** A set can have only one of two names for a column, as in `SELECT a, a AS b`. So each name gets its own column. */
export function withSeparateColumns(from: BoundTable): BoundTable {
  let { relation } = from;
  const fields = from.fields.map((field) => {
    if (from.fields.find(({ column }) => column === field.column)?.name === field.name) return field;
    const [extended, column] = extend(relation, columnScalar(field.column));
    relation = extended;
    return { ...field, column };
  });
  return { relation, fields, order: from.order ?? [] };
}

/** `node` groups by the keys that all sets have. Also returns the column with the number of each group's set. */
export function aggregateSets(node: Aggregate, sets: GroupingSets): readonly [Relation, Column] {
  const keys = distinctColumns(...sets).filter((key) => !node.groupBy.includes(key));
  const number: Column = { name: "grouping set", type: intType };
  const added = [number, ...keys.map(({ name, type }): Column => ({ name, type }))];
  const masks = sets.map((set) => keys.map((key) => set.includes(key)));
  const text = `GROUPING SETS ${sets.map((set) => `(${set.map(({ name }) => name).join(", ")})`).join(", ")}`;
  const tuples = computedScalar(text, tupleType, keys.map(columnScalar), (row) =>
    masks.map((mask, index) => [index, ...row.map((value, at) => (mask[at] ? value : null))]),
  );
  const values = withColumns(
    node.input,
    node.calls.map(({ value }) => value),
  );
  const { input, columns } = withEmptySets(sets, {
    input: withFacts({ type: "expand", input: values.input, tuples, added, addedKey: [number] }),
    columns: [...added, ...values.columns],
  });
  const groups = withFacts({
    ...node,
    input,
    groupBy: [...node.groupBy, ...columns.slice(0, added.length)],
    calls: node.calls.map((call, index) => ({ ...call, value: columnScalar(columns[added.length + index] as Column) })),
  });
  return [rename(groups, new Map([number, ...keys].map((key, index) => [columns[index] as Column, key]))), number];
}

/** An empty set has a group without any input. So it gets a row of NULLs, which no call counts. */
function withEmptySets(sets: GroupingSets, rows: Selection): Selection {
  const seeds = [...sets.keys()]
    .filter((index) => sets[index]?.length === 0)
    .map((index) => ({
      input: singleRow(),
      values: rows.columns.map(({ type }, at) => constantScalar(type, at === 0 ? index : null)),
    }));
  return seeds.length === 0
    ? rows
    : unionAll([{ input: rows.input, values: rows.columns.map(columnScalar) }, ...seeds]);
}

/** `GROUPING(a, b)` has a bit for each argument that the group's set lacks. There is no `number` for a single set. */
export function bindGroupingCall(
  call: FunctionCall,
  sets: GroupingSets,
  number: Column | undefined,
  binder: ExpressionBinder,
): Scalar {
  const keys = requireArguments(call, 1, groupingArgumentsMax).map((node) => {
    const { column } = binder.bind(node);
    if (column !== undefined && sets.some((set) => set.includes(column))) return column;
    throw new StatementError(node, "An argument of GROUPING must be one of the values in GROUP BY.", "grouping_error");
  });
  const results = sets.map((set) => keys.reduce((bits, key) => 2 * bits + Number(!set.includes(key)), 0));
  const parts = number === undefined ? [] : [columnScalar(number)];
  return computedScalar(binder.context.textOf(call), intType, parts, ([index = 0]) => results[index as number] ?? null);
}
