/**
 * Columns, and *scalars*: typed expressions over the columns of one row. A column is known by its object identity and
 * not by a position, so rules can move nodes without renumbering. A scalar gets positions only when it is compiled. Its
 * optional properties tell the rules what is known of it. A view's *fingerprint* is a hash of its plan.
 */

import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { identityConversion } from "../../../common/values/casts.ts";
import { newRow } from "../../../common/values/new-row.ts";
import { hasExactType } from "../../../common/values/postgresql-types.ts";
import { booleanType, type Collation, isSameType, type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { type CompiledExpression, readSlot } from "../../expressions/compiled.ts";
import type { ClockUse } from "../clock/clock-columns.ts";
import { findStandardCast } from "../expressions/casts.ts";
import { compareStandard } from "../expressions/comparisons.ts";
import { convertTo, sharedType } from "../expressions/conversions.ts";
import { refusingAt } from "../expressions/evaluation.ts";
import type { Bounds } from "./bounds.ts";
import type { SearchCondition } from "./search.ts";

export interface Column {
  /** Fingerprints hash it, so it never changes for a released statement. */
  readonly name: string;
  /** What EXPLAIN shows instead of the name. It can change in any release. */
  readonly label?: string | undefined;
  readonly type: SqlType;
  /** Set if the column is computed. */
  readonly definition?: Scalar;
  /** Set for the start of a tumbling or hopping window. The start and the end determine each other. */
  readonly windowEnd?: Column;
  /** Set for an ENUM of MySQL. ORDER BY sorts the column in the order of these labels. Elsewhere it is a text. */
  readonly labels?: readonly string[] | undefined;
}

/** Returns the position of a column in the rows of a node. */
export type IndexOf = (column: Column) => number;

/** Whether a value is never NULL if these columns are not. */
export type NotNullTest = (notNull: readonly Column[]) => boolean;

export interface Scalar {
  /** Fingerprints hash it, so it never changes for a released statement. */
  readonly text: string;
  /** What EXPLAIN shows instead of the text. It can change in any release. */
  readonly label?: string | undefined;
  readonly type: SqlType;
  readonly inputs: readonly Column[];
  readonly compile: (indexOf: IndexOf) => CompiledExpression;
  /** Set if the value is just that of a column. */
  readonly column?: Column | undefined;
  /** Set if the value is the sort key of a column's text in a collation, which an index in that collation has too. */
  readonly keyOf?: { readonly column: Column; readonly collation: Collation } | undefined;
  /** Set if the value is the time in a column plus a constant. */
  readonly shift?: { readonly column: Column; readonly ms: number } | undefined;
  /** NULL in one of these columns makes the value NULL. */
  readonly strictIn?: readonly Column[] | undefined;
  readonly isNotNull?: NotNullTest | undefined;
  /** Whether the same inputs give the same value throughout one execution of the query. */
  readonly isStable?: (() => boolean) | undefined;
  /** Set for a condition that only these values of a column satisfy. */
  readonly restriction?: { readonly column: Column; readonly values: readonly SqlValue[] } | undefined;
  /** Set for a condition of a one-off SELECT: the ranges of values that it allows, for choosing an index. */
  readonly bounds?: Bounds | undefined;
  readonly search?: SearchCondition | undefined;
  readonly comparison?: Comparison<Scalar> | undefined;
  /** Set if the scalar also reads the clock. It is then a whole condition, or the whole definition of a column. */
  readonly clock?: ClockUse | undefined;
  /** Set for a short OR or IN: the equalities in each of its branches. */
  readonly branches?: readonly (readonly Scalar[])[] | undefined;
}

/** Both operands have the same type. */
export interface Comparison<Operand> {
  readonly operator: ComparisonOperator;
  readonly left: Operand;
  readonly right: Operand;
}

export type ComparisonOperator = keyof typeof comparisons;

const comparisons = {
  "=": { mirror: "=", holds: (order: number): boolean => order === 0 },
  "IS NOT DISTINCT FROM": { mirror: "IS NOT DISTINCT FROM", holds: (order: number): boolean => order === 0 },
  "<": { mirror: ">", holds: (order: number): boolean => order < 0 },
  "<=": { mirror: ">=", holds: (order: number): boolean => order <= 0 },
  ">": { mirror: "<", holds: (order: number): boolean => order > 0 },
  ">=": { mirror: "<=", holds: (order: number): boolean => order >= 0 },
} as const;

/** The type of lists that only operators read. */
export const tupleType: SqlType = { kind: "ARRAY", items: varcharType };

export function isComparisonOperator(operator: string): operator is ComparisonOperator {
  return Object.hasOwn(comparisons, operator);
}

export function isEquality({ operator }: Comparison<unknown>): boolean {
  return comparisons[operator].mirror === operator;
}

export function mirrored<Operand>({ operator, left, right }: Comparison<Operand>): Comparison<Operand> {
  return { operator: comparisons[operator].mirror, left: right, right: left };
}

export function labelOf(item: Column | Scalar): string {
  return item.label ?? ("name" in item ? item.name : item.text);
}

export function readsClock({ clock }: Scalar): boolean {
  return clock !== undefined;
}

export function columnScalar(column: Column): Scalar {
  const { name: text, label, type } = column;
  return {
    text,
    label,
    type,
    inputs: [column],
    compile: (indexOf) => readSlot({ index: indexOf(column), type }),
    column,
    shift: { column, ms: 0 },
    strictIn: [column],
    isNotNull: (known) => known.includes(column),
  };
}

export function constantScalar(type: SqlType, value: SqlValue): Scalar {
  return { text: String(value), type, inputs: [], compile: () => ({ type, evaluate: () => value }) };
}

/** A function of the values of other expressions. */
export function computedScalar(
  text: string,
  type: SqlType,
  parts: readonly Scalar[],
  compute: (values: Row) => SqlValue,
): Scalar {
  const compile = (indexOf: IndexOf): CompiledExpression => {
    const compiled = parts.map((part) => part.compile(indexOf).evaluate);
    const evaluate = (row: Row): SqlValue => {
      const values = newRow(compiled.length);
      for (let at = 0; at < values.length; at++) values[at] = compiled[at]?.(row) ?? null;
      return compute(values);
    };
    return { type, evaluate };
  };
  return { text, type, inputs: parts.flatMap(({ inputs }) => inputs), compile };
}

export function tupleScalar(parts: readonly Scalar[]): Scalar {
  const tuple = computedScalar(`(${parts.map(({ text }) => text).join(", ")})`, tupleType, parts, (values) => values);
  return { ...tuple, isNotNull: () => true };
}

export function comparisonScalar(comparison: Comparison<Scalar>): Scalar {
  const { operator, left, right } = comparison;
  const { holds } = comparisons[operator];
  const isNullSafe = operator === "IS NOT DISTINCT FROM";
  const compile = (indexOf: IndexOf): CompiledExpression => {
    const [leftOf, rightOf] = [left.compile(indexOf).evaluate, right.compile(indexOf).evaluate];
    const evaluate = (row: Row): SqlValue => {
      const one = leftOf(row);
      const other = rightOf(row);
      if (one !== null && other !== null) return holds(compareStandard(one, other));
      return isNullSafe ? one === other : null;
    };
    return { type: booleanType, evaluate };
  };
  return {
    text: `${left.text} ${operator} ${right.text}`,
    label: `${labelOf(left)} ${operator} ${labelOf(right)}`,
    type: booleanType,
    inputs: [...left.inputs, ...right.inputs],
    compile,
    comparison,
    strictIn: isNullSafe ? [] : [...(left.strictIn ?? []), ...(right.strictIn ?? [])],
  };
}

export function columnComparison({ operator, left, right }: Comparison<Column>): Scalar {
  return comparisonScalar({ operator, left: columnScalar(left), right: columnScalar(right) });
}

/** The expression without a row: for its type, or for the value of a constant. */
export function withoutRow(scalar: Scalar): CompiledExpression {
  return scalar.compile(() => 0);
}

export function convertScalar(node: SyntaxNode, scalar: Scalar, type: SqlType): Scalar {
  // Both kinds of integers have the same values in JavaScript.
  const hasSameValues = [scalar.type, type].some(hasExactType)
    ? findStandardCast(scalar.type, type) === identityConversion
    : isSameType(scalar.type, type) || (scalar.type.kind === "INT" && type.kind === "BIGINT");
  if (hasSameValues) return { ...scalar, type };
  const { text, label, inputs, strictIn, isNotNull } = scalar;
  const converted: Scalar = {
    text,
    label,
    type,
    inputs,
    strictIn,
    isNotNull,
    compile: (indexOf) => convertTo(node, scalar.compile(indexOf), type),
  };
  // This refuses an invalid conversion now.
  withoutRow(converted);
  return converted;
}

/** Converts the expressions to their common type. */
export function unifyScalars<const Scalars extends readonly Scalar[]>(
  node: SyntaxNode,
  scalars: Scalars,
): { [Index in keyof Scalars]: Scalar } {
  const values = scalars.map(withoutRow);
  const type = refusingAt(node, () => sharedType(values));
  return scalars.map((scalar) => convertScalar(node, scalar, type)) as never;
}

export function isSubset(some: readonly Column[], all: readonly Column[]): boolean {
  return some.every((column) => all.includes(column));
}

export function overlap(some: readonly Column[], others: readonly Column[]): boolean {
  return some.some((column) => others.includes(column));
}

export function distinctColumns(...lists: readonly (readonly Column[])[]): Column[] {
  return [...new Set(lists.flat())];
}

/** Returns the comparison so that its left operand reads only `own` columns, and its right one only others. */
export function comparisonAcross({ comparison }: Scalar, own: readonly Column[]): Comparison<Scalar> | undefined {
  if (comparison === undefined) return undefined;
  return [comparison, mirrored(comparison)].find(
    ({ left, right }) => left.inputs.length > 0 && isSubset(left.inputs, own) && !overlap(right.inputs, own),
  );
}
