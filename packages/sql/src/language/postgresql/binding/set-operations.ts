/**
 * Binds UNION, INTERSECT, EXCEPT and VALUES to relational plans. INTERSECT and EXCEPT are planned as a UNION ALL whose
 * rows are marked with their side. Equal rows are grouped and counted for each side, and each group is then repeated as
 * often as the counts say. A row that is 3 times on the left and once on the right is twice in EXCEPT ALL.
 */

import type { SetOperation, ValuesList } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { bigintType, booleanType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { isCaseless } from "../expressions/comparison-keys.ts";
import { extremeAccumulator } from "../functions/aggregates.ts";
import { countFold } from "../functions/folds.ts";
import { aggregate, expandRows, singleRow, unionAll } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { AggregateCall } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  computedScalar,
  constantScalar,
  type Scalar,
  tupleScalar,
  tupleType,
  unifyScalars,
} from "../relations/scalar.ts";
import { distinctRows, requireComparable, withGroupingKeys } from "./comparable.ts";
import { ExpressionBinder } from "./expression-binder.ts";
import { greatestScales, scaleScalar } from "./kept-scales.ts";
import { type BindContext, type BoundTable, type Field, fieldOfColumn } from "./scope.ts";

export function bindSetOperation(
  node: SetOperation,
  left: BoundTable,
  right: BoundTable,
  context: BindContext,
): BoundTable {
  const { scales } = context;
  const { operator, isAll } = node;
  if (left.fields.length !== right.fields.length)
    throw new StatementError(
      node.right,
      `The queries of ${operator} have ${left.fields.length} and ${right.fields.length} columns.`,
      "syntax_error",
    );
  const pairs = left.fields.map((field, index) =>
    unifyScalars(node, [valueOfField(field), valueOfField(right.fields[index] as Field)]),
  );
  const scaled = [...pairs.keys()].filter(
    (index) =>
      pairs[index]?.[0].type.kind === "DECIMAL" &&
      [left, right].some(({ fields }) => scales.has(fields[index]?.column as Column)),
  );
  const union = unionAll(
    [left, right].map(({ relation, fields }, side) => {
      const marks = [0, 1].map((each) => constantScalar(booleanType, each === side || null));
      const own = scaled.map((index) => scaleScalar(valueOfField(fields[index] as Field), scales));
      return { input: relation, values: [...pairs.map((pair) => pair[side] as Scalar), ...own, ...marks] };
    }),
  );
  const columns = union.columns.slice(0, pairs.length);
  for (const [at, index] of scaled.entries())
    scales.set(columns[index] as Column, union.columns[pairs.length + at] as Column);
  const fields = left.fields.map(({ name, written, nestedNames }, index) => ({
    name,
    written,
    nestedNames,
    column: columns[index] as Column,
  }));
  if (operator !== "UNION" || !isAll)
    requireComparable(
      node,
      columns.filter(({ type }) => operator !== "UNION" || !isCaseless(type)),
    );
  if (operator === "UNION")
    return { relation: isAll ? union.input : distinctRows(node, union.input, columns, context), fields };

  const calls = union.columns.slice(-2).map((mark) => ({
    column: { name: "count(*)", type: bigintType },
    value: columnScalar(mark),
    accumulator: countFold,
  }));
  const tuples = computedScalar(
    operator,
    tupleType,
    calls.map(({ column }) => columnScalar(column)),
    (counts) => {
      const [one = 0, other = 0] = (counts as number[]).map((count) => (isAll ? count : Math.sign(count)));
      return Array.from({ length: operator === "INTERSECT" ? Math.min(one, other) : one - other }, (_, index) => [
        index,
      ]);
    },
  );
  const added = [{ name: "copy", type: bigintType }];
  const [keyed, keys] = withGroupingKeys(node, union.input, columns, context);
  const spellings = new Map(
    columns.filter((each) => !keys.includes(each)).map((each) => [each, firstSpellingOf(each)]),
  );
  const input = aggregate(keyed, keys, [...calls, ...spellings.values(), ...greatestScales(columns, scales)]);
  return {
    relation: withFacts({ type: "expand", input, tuples, added, addedKey: isAll ? added : [] }),
    fields: fields.map((field) => ({ ...field, column: spellings.get(field.column)?.column ?? field.column })),
  };
}

/** Picks one of several equal intervals or JSON documents, independently of the order of the input. */
function firstSpellingOf(column: Column): AggregateCall {
  const { name, type } = column;
  const accumulator = extremeAccumulator("MIN", type.variant === "interval" ? type : varcharType, false);
  return { column: { name, type }, value: columnScalar(column), accumulator };
}

/** NULL and a text literal take the type of the other side. */
function valueOfField({ column, literal }: Field): Scalar {
  return literal ?? columnScalar(column);
}

export function bindValues(node: ValuesList, context: BindContext): BoundTable {
  const binder = new ExpressionBinder({ relation: singleRow(), fields: [] }, context);
  const [first = []] = node.rows;
  const uneven = node.rows.find((row) => row.length !== first.length);
  if (uneven !== undefined)
    throw new StatementError(uneven[0] ?? node, "All rows of VALUES must have the same length.", "syntax_error");
  const rows = node.rows.map((row) => row.map((value) => binder.bind(value)));
  const lists = first.map((_, index) =>
    unifyScalars(
      node,
      rows.map((row) => row[index] as Scalar),
    ),
  );
  const columns = lists.map((list, index): Column => ({ name: `column${index + 1}`, type: (list[0] as Scalar).type }));
  const tuples = computedScalar("VALUES", tupleType, lists.map(tupleScalar), (values) =>
    rows.map((_, index) => [...values.map((list) => (list as Row)[index] ?? null), index]),
  );
  const [relation] = expandRows(binder.relation, tuples, columns);
  return { relation, fields: columns.map((column) => fieldOfColumn(column)) };
}
