/**
 * Derives the *bounds* of a condition: the ranges of column values that it allows, by which an index can be read. Only
 * comparisons of a column with constants and parameters count. For example, `a IN (1, $1) AND f(b) > 5` has the two
 * alternatives `a = 1` and `a = $1`. The condition is still tested on each row, so bounds may allow too many rows, but
 * never too few. `unbounded` allows all rows.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { identityConversion } from "../../../common/values/casts.ts";
import { collationOf, withCollationOf } from "../../../common/values/collations/collated-types.ts";
import { addTimes, floorMs, type Time } from "../../../common/values/microseconds.ts";
import type { SqlType, Zone } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import { standardFunctions } from "../expressions/calls.ts";
import { findStandardCast } from "../expressions/casts.ts";
import { cast, comparedType, withoutModifiers } from "../expressions/conversions.ts";
import { inPlaceOf } from "../expressions/template-values.ts";
import { dayMs } from "../expressions/times.ts";
import { isClockCall } from "../expressions/volatile.ts";
import {
  allNodes,
  conjunctsOf,
  disjunctsOf,
  isLongPlainList,
  oppositeOf,
  parameterIndexOf,
  rowItems,
} from "../parser/nodes.ts";
import {
  allBounds,
  allBoundsWithBranches,
  anyBounds,
  type Bound,
  type BoundKind,
  type Bounds,
  noRows,
  notNullBounds,
  unbounded,
} from "../relations/bounds.ts";
import { type Column, type Scalar, withoutRow } from "../relations/scalar.ts";
import { isPlainText } from "../text-search/documents.ts";

type Bind = (node: Expression) => Scalar;
type Operator = Exclude<Bound["operator"], "like" | "begins with" | "is not null">;

const mirrors: Readonly<Record<string, Operator>> = { "=": "=", "<": ">", "<=": ">=", ">": "<", ">=": "<=" };
const exactNumbers: readonly string[] = ["INT", "BIGINT", "DECIMAL"];

/** Whether equal values of the type have equal keys in an index. */
export function isIndexable({ kind, variant = "varchar", modifier }: SqlType): boolean {
  if (variant === "char") return modifier !== undefined;
  return !["ARRAY", "MAP", "STRUCT"].includes(kind) && !["json", "jsonb", "opaque"].includes(variant);
}

/** The condition must have no subquery. */
export function conditionBounds(node: Expression, bind: Bind): Bounds {
  // Such a list is bound once, as an array. Its items have one kind, so the array changes none of their values.
  if (node.type === "in" && isLongPlainList(node.list)) {
    const { value, list: items, at } = node;
    return callBounds("ANY", [value, { type: "array", items, at }, { type: "text", value: "=", at }], bind);
  }
  const [conjuncts, disjuncts] = [conjunctsOf(node), disjunctsOf(node)];
  if (conjuncts.length > 1) return allBoundsWithBranches(conjuncts.map((part) => conditionBounds(part, bind)));
  if (disjuncts[0] !== node) return anyBounds(disjuncts.map((part) => conditionBounds(part, bind)));
  switch (node.type) {
    case "infix":
      return node.operator in mirrors
        ? rowBounds(node.operator as Operator, rowItems(node.left), rowItems(node.right), bind)
        : unbounded;
    case "boolean":
      return node.value ? unbounded : noRows;
    case "column":
      return fixed(node, true, bind);
    case "prefix":
      return node.operator === "NOT" ? negatedBounds(node.operand, bind) : unbounded;
    case "is null":
      return fixed(node.value, null, bind);
    case "call":
      return node.arguments === "*" ? unbounded : callBounds(node.name.name, node.arguments, bind);
    default:
      return unbounded;
  }
}

function negatedBounds(node: Expression, bind: Bind): Bounds {
  const opposite = oppositeOf(node);
  if (opposite !== undefined) return conditionBounds(opposite, bind);
  const tested = node.type === "is null" ? columnOf(node.value, bind) : undefined;
  return tested ? notNullBounds(tested.column) : fixed(node, false, bind);
}

function fixed(node: Expression, value: SqlValue, bind: Bind): Bounds {
  const column = columnOf(node, bind)?.column;
  return column ? boundsOf(column, "value", () => [[{ column, operator: "=", value }]]) : unbounded;
}

/** `(a, b) < (1, 2)` means `a < 1 OR a = 1 AND b < 2`. */
function rowBounds(
  operator: Operator,
  lefts: readonly Expression[],
  rights: readonly Expression[],
  bind: Bind,
): Bounds {
  const pair = (own: Operator, at: number): Bounds => {
    const [left, right] = [lefts[at], rights[at]] as [Expression, Expression];
    return (
      comparisonBounds(left, own, right, bind) ??
      comparisonBounds(right, mirrors[own] as Operator, left, bind) ??
      unbounded
    );
  };
  const strict = operator[0] as Operator;
  return anyBounds(
    lefts.map((_, last) =>
      allBounds([
        ...lefts.slice(0, last).map((_, at) => pair("=", at)),
        pair(last === lefts.length - 1 ? operator : strict, last),
      ]),
    ),
  );
}

function comparisonBounds(left: Expression, operator: Operator, right: Expression, bind: Bind): Bounds | undefined {
  const subject = columnOf(left, bind);
  const value = subject && constantOperand(right, bind);
  const alternatives = subject && value && comparedWith(subject, operator, value);
  if (!alternatives) return undefined;
  const kind = operator === "=" ? "value" : "range";
  return inCollationOf(
    [subject, value],
    boundsOf(subject.column, kind, () => alternatives([])),
    kind === "range",
  );
}

/** Restricts the bounds of one column to the indexes that have the collation of its comparison. */
function inCollationOf(
  operands: readonly { readonly type: SqlType | null }[],
  bounds: Bounds,
  isOrder: boolean,
): Bounds {
  const [[column, kind]] = [...bounds.kinds] as [[Column, BoundKind]];
  const collation = collationOf(withCollationOf(operands, column.type));
  if (collation === undefined || !(isOrder || collation.isLoose)) return bounds;
  if (collation.version === undefined) return unbounded;
  const collate = (bound: Bound): Bound => ({
    ...bound,
    operator: bound.operator === "=" ? "like" : bound.operator,
    collation,
  });
  return {
    ...boundsOf(column, "range", () => bounds.alternatives().map((all) => all.map(collate))),
    collated: [{ column, version: collation.version, kind }],
  };
}

function callBounds(name: string, [first, second, third]: readonly Expression[], bind: Bind): Bounds {
  if (first && (name === "IS TRUE" || name === "IS FALSE")) return fixed(first, name === "IS TRUE", bind);
  const subject = first && ["ANY", "LIKE", "STARTS_WITH"].includes(name) ? columnOf(first, bind) : undefined;
  const given = subject && second && constantOperand(second, bind);
  const operand = given && inPlaceOf(subject.type, given);
  if (!subject || !operand?.type) return unbounded;
  const { column, type } = subject;
  if (name !== "ANY") {
    if (third !== undefined || !isPlainText(type) || operand.type.variant === "char") return unbounded;
    const prefix = (): string => String(operand.evaluate([])).split(/[%_\\]/, 1)[0] ?? "";
    if (operand.isLiteral && prefix() === "") return unbounded;
    const bounds = boundsOf(column, "range", () => [[{ column, operator: "begins with", value: prefix() }]]);
    return inCollationOf([subject, operand], bounds, false);
  }
  if (third?.type !== "text" || third.value !== "=") return unbounded;
  const hasTexts =
    operand.isLiteral && (operand.type.kind === "ARRAY" ? operand.type.items : operand.type).kind === "VARCHAR";
  const array = hasTexts ? tryCast(operand, () => ({ kind: "ARRAY", items: withoutModifiers(type) })) : operand;
  const ofItem =
    array?.type?.kind === "ARRAY" &&
    comparedWith(subject, "=", { type: array.type.items, evaluate: ([item = null]) => item });
  if (!ofItem) return unbounded;
  const bounds = boundsOf(column, "list", () => ((array.evaluate([]) ?? []) as Row).flatMap((item) => ofItem([item])));
  return inCollationOf([subject, operand], bounds, false);
}

/** A value of a wider type is rounded to the column's type, so `<` and `>` become `<=` and `>=`. */
function comparedWith(
  subject: Scalar & { readonly column: Column },
  given: Operator,
  operand: CompiledExpression,
): ((row: Row) => Bound[][]) | undefined {
  const { column, type } = subject;
  const value = tryCast(operand, () => comparedType([withoutRow(subject), operand]));
  const compared = value?.type;
  if (!compared || (given !== "=" && (type.variant === "enum" || type.variant === "char"))) return undefined;
  if (type.variant === "local" && compared.zone !== undefined) return localBounds(column, given, value, compared.zone);
  const isExact = type.variant !== "char" && findStandardCast(type, compared) === identityConversion;
  const isWider =
    [type, compared].every(({ kind }) => exactNumbers.includes(kind)) ||
    (type.kind === "DATE" && compared.kind === "TIMESTAMP") ||
    type.variant === "char";
  const narrow = isExact ? identityConversion : isWider && findStandardCast(compared, type);
  if (!narrow || (compared.variant === "char" && type.variant !== "char")) return undefined;
  const operator = isExact || given === "=" ? given : (`${given[0]}=` as Operator);
  return (row) => {
    const own = value.evaluate(row);
    try {
      return own === null ? [] : [[{ column, operator, value: narrow(own) }]];
    } catch {
      // The value is beyond the range of the column's type.
      return operator === "=" ? [] : [[]];
    }
  };
}

/** Around a change of the clocks, the local times of an instant can have either offset. */
function localBounds(
  column: Column,
  given: Operator,
  instant: CompiledExpression,
  zone: Zone,
): (row: Row) => Bound[][] {
  return (row) => {
    const ms = instant.evaluate(row) as Time | null;
    if (ms === null) return [];
    const times = [...new Set([-dayMs, dayMs].map((away) => addTimes(ms, zone(floorMs(ms) + away))))];
    const operator = given === "=" ? given : (`${given[0]}=` as Operator);
    return times.map((value) => [{ column, operator, value }]);
  };
}

/** The items of a list can fit their common type, but not the column's. */
function tryCast(value: CompiledExpression, typeOf: () => SqlType): CompiledExpression | undefined {
  try {
    return cast(value, typeOf());
  } catch {
    return undefined;
  }
}

function columnOf(node: Expression, bind: Bind): (Scalar & { readonly column: Column }) | undefined {
  // Django writes `name::text LIKE …`.
  const uncast = node.type === "cast" ? columnOf(node.value, bind) : undefined;
  if (uncast !== undefined) {
    const { type } = bind(node);
    return isPlainText(uncast.type) && isPlainText(type) && type.modifier === undefined ? uncast : undefined;
  }
  const scalar = node.type === "column" ? bind(node) : undefined;
  return scalar?.column && isIndexable(scalar.type) ? { ...scalar, column: scalar.column } : undefined;
}

/** Returns undefined unless the value is the same for all rows of one execution. */
export function constantOperand(node: Expression, bind: Bind): CompiledExpression | undefined {
  const scalar = bind(node);
  const value = scalar.inputs.length === 0 ? withoutRow(scalar) : undefined;
  if (value === undefined || value.isLiteral) return value;
  if (node.type === "array" && isLongPlainList(node.items) && node.items.some(isParameter)) return value;
  const parts = allNodes(node);
  // Any other constant would be a literal, unless it fails. A column here is constant, or in a branch that is not
  // taken.
  const isComputedLate = parts.some((part) =>
    part.type === "call" ? isOfRun(part) : part.type === "column" || part.type === "subquery",
  );
  return isComputedLate && hasStableCalls(node) ? value : undefined;
}

const isOfRun = (call: FunctionCall): boolean => parameterIndexOf(call) !== undefined || isClockCall(call);

export function hasStableCalls(node: Expression): boolean {
  return allNodes(node).every((part) => part.type !== "call" || isOfRun(part) || standardFunctions.has(part.name.name));
}

const isParameter = (node: Expression): boolean => parameterIndexOf(node) !== undefined;

function boundsOf(column: Column, kind: BoundKind, alternatives: Bounds["alternatives"]): Bounds {
  return { kinds: new Map([[column, kind]]), alternatives };
}
