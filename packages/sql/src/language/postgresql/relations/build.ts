/**
 * Constructors for the nodes of a relational plan. Each returns its node with the derived facts, such as columns and
 * unique keys. A *scalar* is an expression over the columns of one row. Filters and joins are not built here, but by
 * the rules that place their conditions.
 */
import { bigintType, intType } from "../../../common/values/sql-type.ts";
import { rowNumber } from "../functions/window-function.ts";
import { withFacts } from "./facts.ts";
import type { AggregateCall, Relation, SortColumn } from "./relation.ts";
import {
  type Column,
  columnScalar,
  constantScalar,
  distinctColumns,
  type Scalar,
  tupleScalar,
  tupleType,
} from "./scalar.ts";

/** A relation, and some of its columns. */
export interface Selection {
  readonly input: Relation;
  readonly columns: readonly Column[];
}

/** Adds a new column, also for an expression that is just a column. */
export function extend(input: Relation, definition: Scalar): readonly [Relation, Column] {
  const column = { name: definition.text, label: definition.label, type: definition.type, definition };
  return [withFacts({ type: "extend", input, column, definition }), column];
}

export function rename(input: Relation, renamed: ReadonlyMap<Column, Column>): Relation {
  return withFacts({ type: "rename", input, renamed });
}

/** Returns a column with the expression's value, and adds it if necessary. */
export function withColumn(input: Relation, scalar: Scalar): readonly [Relation, Column] {
  const { column } = scalar;
  return column !== undefined && input.columns.includes(column) ? [input, column] : extend(input, scalar);
}

export function withColumns(
  relation: Relation,
  scalars: readonly Scalar[],
  add: typeof extend = withColumn,
): Selection {
  let input = relation;
  const columns = scalars.map((scalar) => {
    const added = add(input, scalar);
    input = added[0];
    return added[1];
  });
  return { input, columns };
}

/**
 * Repeats each row once for each of its tuples. A tuple has the values of `columns`, and then its position among the
 * row's tuples. Returns the column with that position too.
 */
export function expandRows(input: Relation, tuples: Scalar, columns: readonly Column[]): readonly [Relation, Column] {
  const position: Column = { name: "position", type: bigintType };
  return [withFacts({ type: "expand", input, tuples, added: [...columns, position], addedKey: [position] }), position];
}

export function aggregate(input: Relation, groupBy: readonly Column[], calls: readonly AggregateCall[] = []): Relation {
  return withFacts({ type: "aggregate", input, groupBy: distinctColumns(groupBy), calls });
}

/** One row without columns. */
export function singleRow(): Relation {
  return aggregate(withFacts({ type: "union", branches: [], columns: [] }), []);
}

export function isSingleRow({ type, columns }: Relation): boolean {
  return type === "aggregate" && columns.length === 0;
}

export function hasExactlyOneRow(node: Relation): boolean {
  return node.type === "extend" ? hasExactlyOneRow(node.input) : node.type === "aggregate" && node.groupBy.length === 0;
}

/**
 * The branches must have the same types. A last column is added as the unique key: the branch's number with its key.
 */
export function unionAll(
  parts: readonly { readonly input: Relation; readonly values: readonly Scalar[] }[],
): Selection {
  const branches = parts.map(({ input, values }, index) =>
    withColumns(input, [...values, tupleScalar([constantScalar(intType, index), ...input.keys[0].map(columnScalar)])]),
  );
  const columns = (parts[0]?.values ?? []).map(({ text, type }): Column => ({ name: text, type }));
  return {
    input: withFacts({ type: "union", branches, columns: [...columns, { name: "row", type: tupleType }] }),
    columns,
  };
}

/** Keeps the first rows of each partition. Returns the column with their numbers too. */
export function firstRows(
  input: Relation,
  partitionBy: readonly Column[],
  order: readonly SortColumn[],
  limit: number | undefined,
): readonly [Relation, Column] {
  const column: Column = { name: "row_number()", type: bigintType };
  const call = {
    column,
    inputs: [],
    create: () => rowNumber,
    ranking: "unique",
    ...(limit !== undefined && { limit }),
  } as const;
  return [
    withFacts({ type: "ordered", input, partitionBy: distinctColumns(partitionBy), order, calls: [call] }),
    column,
  ];
}
