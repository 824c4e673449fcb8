/**
 * PostgreSQL's operators and functions of arrays with one dimension. Indexes start at 1.
 *
 * `simple(names, parameters, result, code)` defines a function of values that is NULL if an argument is. `prepared`
 * defines one that gets its compiled arguments once, and builds a `strict` (NULL for NULL) or `lenient` expression.
 */

import { conditionError } from "../../../../common/parser/sql-state.ts";
import { isSameValue } from "../../../../common/values/comparing.ts";
import { numericType } from "../../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../../common/values/sql-value.ts";
import { evaluatingOnce } from "../../../expressions/cached-operand.ts";
import type { Argument, Overload } from "../../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../../expressions/compiled.ts";
import { compileNot } from "../../../expressions/logic.ts";
import { comparisonKeyOf } from "../comparison-keys.ts";
import { compare, isComparison, quantify } from "../comparisons.ts";
import { cast, isUntyped, sharedType, type Unified, unify, withoutModifiers } from "../conversions.ts";
import { constantOf, lenient, strict } from "../evaluation.ts";
import { prepared, simple, unlessUserDefined } from "../overloads.ts";
import { inPlaceOf } from "../template-values.ts";
import { textOf } from "../texts.ts";
import { types } from "../types.ts";
import { mysqlCollationOf } from "./loose-searches.ts";
import { like } from "./patterns.ts";
import { join, split } from "./text.ts";

const itemsOf = ({ type }: CompiledExpression): SqlType => (type?.kind === "ARRAY" ? type.items : types.text);
const hasConstantTexts = (array: Argument): boolean =>
  array.isLiteral === true && itemsOf(array).kind === "VARCHAR" && !itemsOf(array).isExact;
/** Texts must not be rounded to the scale of the other operand. */
const adaptedType = (type: SqlType): SqlType =>
  type.kind === "DECIMAL" ? (type.isExact ? numericType : types.numeric) : withoutModifiers(type);

/** Converts both, so that the value could be an item of the array. Constant texts in the array adapt to the value. */
function withItem(array: Argument, value: Argument): [Argument, Argument] {
  const adapts = hasConstantTexts(array) || (!isUntyped(value) && inPlaceOf(value.type, array) !== array);
  const items = sharedType([{ type: adapts ? adaptedType(value.type) : itemsOf(array), evaluate: () => null }, value]);
  return [cast(array, { kind: "ARRAY", items }), cast(value, items)] as [Argument, Argument];
}

function quantified(quantifier: "ANY" | "ALL"): Overload {
  return prepared(quantifier, "any array text", (left, right, name) => {
    const [array, value] = withItem(right, left);
    const operator = String(constantOf(name));
    if (!isComparison(operator) && (value.type.kind !== "VARCHAR" || value.type.name !== undefined))
      throw conditionError("undefined_function", `${operator} requires texts.`);
    let current: SqlValue = null;
    const item = { type: value.type, evaluate: () => current };
    return evaluatingOnce([value], ([subject = value]) => {
      const positive = isComparison(operator)
        ? compare(operator, subject, item)
        : like(operator.replace("NOT ", ""), subject, item);
      const { evaluate } = operator.startsWith("NOT") ? compileNot(positive) : positive;
      const test = (each: SqlValue, row: Row): SqlValue => {
        current = each;
        return evaluate(row);
      };
      return {
        type: types.boolean,
        evaluate: (row) => {
          const items = array.evaluate(row) as Row | null;
          return items && quantify(quantifier, items, test, row);
        },
      };
    });
  });
}

type IsSame = (one: SqlValue, other: SqlValue) => boolean;

/** NULL equals NULL here. */
function equalityOf(type: SqlType): IsSame {
  const keyOf = comparisonKeyOf(type, "equality");
  return keyOf === undefined ? isSameValue : (one, other) => isSameValue(keyOf(one), keyOf(other));
}

/** The array and the value may be NULL. Without `result`, the type is that of the array. */
function onItem(names: string, call: (items: Row | null, value: SqlValue) => SqlValue, result?: SqlType): Overload {
  return prepared(names, "array any", (array, item) => {
    const values = withItem(array, item);
    return lenient(result ?? withoutModifiers(values[0].type), values, ([items, value = null]) =>
      call(items as Row | null, value),
    );
  });
}

function searching(
  name: string,
  call: (items: Row, isWanted: (item: SqlValue) => boolean) => SqlValue,
  result?: SqlType,
): Overload {
  return prepared(name, "array any", (array, item) => {
    const isSame = equalityOf(withItem(array, item)[1].type);
    return onItem(name, (items, value) => items && call(items, (each) => isSame(each, value)), result).compile(
      array,
      item,
    );
  });
}

function onSets(
  name: string,
  test: (one: Row, other: Row, has: (items: Row, value: SqlValue) => boolean) => boolean,
): Overload {
  return prepared(name, "array array", (...given) => {
    const { values } = bothArrays(given);
    const isSame = equalityOf(itemsOf(values[0] as CompiledExpression));
    const has = (items: Row, value: SqlValue): boolean => value !== null && items.some((item) => isSame(item, value));
    return strict(types.boolean, values, (one: Row, other: Row) => test(one, other, has));
  });
}

/** Constant texts adapt to the items of the other array. */
function bothArrays(values: readonly Argument[]): Unified {
  const typed = values.find((value) => !hasConstantTexts(value));
  const items = adaptedType(typed === undefined ? types.text : itemsOf(typed));
  return unify(values.map((value) => (hasConstantTexts(value) ? cast(value, { kind: "ARRAY", items }) : value)));
}

const concatenation = prepared("||,array_cat", "array array", (...given) => {
  const { type, values } = bothArrays(given);
  return lenient(type, values, ([one = null, other = null]) =>
    one === null || other === null ? (one ?? other) : (one as Row).concat(other),
  );
});
const append = onItem("array_append", (items, value) => [...(items ?? []), value]);
const prepend = onItem("array_prepend", (items, value) => [value, ...(items ?? [])]);

const stringToArray = prepared("string_to_array", "text text text?", (...values) => {
  mysqlCollationOf("string_to_array", values);
  return lenient(types["text[]"], values, ([text, separator, forNull]) => {
    if (typeof text !== "string") return null;
    return (typeof separator === "string" && text !== "" ? split(text, separator) : [...text]).map((item) =>
      item === forNull ? null : item,
    );
  });
});

function replaceItems(given: Argument, old: Argument, next: Argument): CompiledExpression {
  const [array] = withItem(withItem(given, old)[0], next);
  const type = itemsOf(array);
  const isSame = equalityOf(type);
  return lenient(
    withoutModifiers(array.type),
    [array, cast(old, type), cast(next, type)],
    ([items, from = null, to = null]) => (items as Row | null)?.map((item) => (isSame(item, from) ? to : item)) ?? null,
  );
}

export const arrayFunctions: readonly Overload[] = [
  prepared("[]", "array integer", (array, index) =>
    strict(itemsOf(array), [array, index], (items: Row, at: number) => items[at - 1] ?? null),
  ),
  simple("[:]", "array integer integer", 0, (items: Row, first: number, last: number) =>
    items.slice(Math.max(0, first - 1), Math.max(0, last)),
  ),
  quantified("ANY"),
  quantified("ALL"),
  simple("cardinality", "array", "integer", (items: Row) => items.length),
  simple(
    "array_length,array_upper",
    "array integer",
    "integer",
    (items: Row, dimension: number) => (dimension === 1 && items.length) || null,
  ),
  concatenation,
  append,
  prepared("array_prepend", "any array", (item, array) => prepend.compile(array, item)),
  // Beside an array, a constant text in braces is an array too.
  ...["text", "any"].flatMap((type) => [
    prepared("||", `array ${type}`, (array, item) => (isArrayText(item) ? concatenation : append).compile(array, item)),
    prepared("||", `${type} array`, (item, array) =>
      isArrayText(item) ? concatenation.compile(item, array) : prepend.compile(array, item),
    ),
  ]),
  searching("array_remove", (items, isWanted) => items.filter((item) => !isWanted(item))),
  searching("array_position", (items, isWanted) => items.findIndex(isWanted) + 1 || null, types.integer),
  onSets("@>", (one, other, has) => other.every((item) => has(one, item))),
  onSets("<@", (one, other, has) => one.every((item) => has(other, item))),
  onSets("&&", (one, other, has) => one.some((item) => has(other, item))),
  prepared("array_to_string", "array text text?", (array, ...others) =>
    lenient(types.text, [array, ...others], ([items, separator, forNull]) => {
      if (!Array.isArray(items) || typeof separator !== "string") return null;
      return join(
        items.flatMap((item) => (item === null ? (forNull?.toString() ?? []) : textOf(item, itemsOf(array)))),
        separator,
      );
    }),
  ),
  stringToArray,
  ...unlessUserDefined([
    { ...stringToArray, names: ["SETOF STRING_TO_TABLE"] },
    searching("array_positions", (items, isWanted) => items.flatMap((item, at) => (isWanted(item) ? at + 1 : [])), {
      kind: "ARRAY",
      items: types.integer,
    }),
    prepared("array_replace", "array any any", replaceItems),
  ]),
];

function isArrayText(value: Argument): boolean {
  return isUntyped(value) && String(constantOf(value) ?? "{}").startsWith("{");
}
