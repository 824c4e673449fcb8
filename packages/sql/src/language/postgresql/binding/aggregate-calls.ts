/**
 * Binds the call of an aggregate function: turns its syntax into the value that it takes from each row, and an
 * *accumulator* that combines these values. An accumulator of the kind `fold` keeps a running state, like a sum. A
 * `list` keeps all values in order, as `array_agg` must. In a view, rows can also be *retracted* (removed again),
 * unless the input is append-only, and that can need a costlier accumulator.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { argumentsOf } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { collationOf } from "../../../common/values/collations/collated-types.ts";
import { jsonbOf } from "../../../common/values/jsonb.ts";
import type { SecondDigits } from "../../../common/values/microseconds.ts";
import { exactType, formatPostgresqlType, hasExactType } from "../../../common/values/postgresql-types.ts";
import { booleanType, doubleType, formatSqlType, type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { ascending, orderedKeyOfColumns, sortKey } from "../../../storage/stores/sort-keys.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import { planAggregateCall } from "../../planning/plan-calls.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { withoutModifiers } from "../expressions/conversions.ts";
import { pairedValueOf } from "../expressions/scales.ts";
import { jsonOf } from "../expressions/texts.ts";
import { isInterval, secondDigitsOf, types } from "../expressions/types.ts";
import type { CountedValues } from "../functions/accumulator.ts";
import { orderedKeyOfType, type TypedAccumulator, unaryAggregates } from "../functions/aggregates.ts";
import {
  continuousPercentile,
  discretePercentile,
  listBytesMax,
  listItems,
  listMeter,
  mostFrequent,
  oneOffListBytesMax,
} from "../functions/lists.ts";
import { rowItems } from "../parser/nodes.ts";
import type { AggregateCall } from "../relations/relation.ts";
import {
  columnScalar,
  computedScalar,
  constantScalar,
  convertScalar,
  type Scalar,
  tupleScalar,
  tupleType,
  withoutRow,
} from "../relations/scalar.ts";
import { keyScalar, sortableScalar, sortingScalar } from "./comparable.ts";
import type { ExpressionBinder } from "./expression-binder.ts";

type Bound = TypedAccumulator & { readonly value: Scalar };

/** The functions that collect their values in a list, with their numbers of arguments. */
const listFunctions: ReadonlyMap<string, number> = new Map([
  ["STRING_AGG", 2],
  ["ARRAY_AGG", 1],
  ["JSON_AGG", 1],
  ["JSONB_AGG", 1],
]);
/**
 * How often a list is in memory: its items, their joined text, and the stored and the former result. A `jsonb` is also
 * parsed.
 */
const listCopies = { plain: 4, parsed: 8 };
const orderedSetFunctions: ReadonlyMap<
  string,
  (values: CountedValues, fraction: number, digits: SecondDigits) => SqlValue
> = new Map([
  ["PERCENTILE_CONT", continuousPercentile],
  ["PERCENTILE_DISC", discretePercentile],
  ["MODE", mostFrequent],
]);

/** Functions that are not built, or whose result would depend on the order of reading, with their replacements. */
const unsupported: ReadonlyMap<string, string> = new Map([
  ["LATEST_BY_OFFSET", "DISTINCT ON (key) … ORDER BY key, time DESC"],
  ["EARLIEST_BY_OFFSET", "DISTINCT ON (key) … ORDER BY key, time"],
  ["COUNT_DISTINCT", "count(DISTINCT …)"],
]);

export const isUnsupportedAggregate = (name: string): boolean => unsupported.has(name);

const isObjectAggregate = (name: string, plan: PlanContext): boolean =>
  dialectOf(plan).hasExtendedFunctions && /^JSONB?_OBJECT_AGG$/.test(name);

export function isAggregateCall({ name: { name } }: FunctionCall, plan: PlanContext): boolean {
  const isOwn = [unaryAggregates, listFunctions, orderedSetFunctions].some((names) => names.has(name));
  const kind = plan.functions.find(name)[0]?.kind;
  return (
    isOwn || isObjectAggregate(name, plan) || kind === "aggregate" || (kind === undefined && unsupported.has(name))
  );
}

export function bindAggregateCalls(calls: readonly FunctionCall[], binder: ExpressionBinder): AggregateCall[] {
  // A subquery in any argument can bring retractions, which all accumulators must take.
  const bound = calls.map((call) => bindAggregateCall(call, binder, false));
  if (!binder.relation.isAppendOnly) return bound;
  return calls.map((call, index) => ({
    ...bindAggregateCall(call, binder, true),
    withRetractions: bound[index]?.accumulator,
  }));
}

export function bindAggregateCall(call: FunctionCall, binder: ExpressionBinder, isAppendOnly: boolean): AggregateCall {
  const { name } = call.name;
  if (unsupported.has(name))
    throw new StatementError(
      call,
      `${name} is not supported in standard SQL. Use ${unsupported.get(name)}.`,
      "feature_not_supported",
    );
  if (orderedSetFunctions.has(name) !== (call.withinGroup?.length === 1))
    throw new StatementError(
      call,
      "WITHIN GROUP (ORDER BY value) belongs to percentile_cont, percentile_disc and mode.",
      "wrong_object_type",
    );
  const condition = call.filter && convertScalar(call, binder.bind(call.filter), booleanType);
  const { type, accumulator, value } = unaryAggregates.has(name)
    ? bindUnary(call, binder, isAppendOnly)
    : orderedSetFunctions.has(name)
      ? bindOrderedSet(call, binder)
      : bindList(call, binder);
  const paired = pairedValueOf(argumentsOf(call)[0]);
  const { column } = paired === undefined ? value : binder.bind(paired);
  const collation = collationOf(value.type);
  return {
    column: {
      name: binder.context.textOf(call),
      label: binder.context.labelOf(call),
      type: dialectOf(binder.context.plan).hasExactTypes ? exactType(type) : type,
    },
    accumulator,
    ...((name === "MIN" || name === "MAX") &&
      !condition &&
      column && { firstBy: { column, isDescending: name === "MAX", areNullsFirst: false, collation } }),
    ...(name === "COUNT" && { nulls: "never" }),
    ...(/^(?:SUM|AVG|MIN|MAX|ANY_VALUE|BOOL_AND|BOOL_OR|(?:ARRAY|JSONB?)_AGG)$/.test(name) && { nulls: "if empty" }),
    value: condition ? filtered(value, condition) : value,
  };
}

/** Throws StatementError unless the call has between `least` and `most` arguments. */
export function requireArguments(call: FunctionCall, least: number, most: number = least): readonly Expression[] {
  const given = argumentsOf(call);
  if (given.length >= least && given.length <= most) return given;
  const count = least === most ? String(least) : `${least} to ${most}`;
  throw new StatementError(
    call,
    `${call.name.name} takes ${count} ${count === "1" ? "argument" : "arguments"}.`,
    "undefined_function",
  );
}

/** Throws StatementError unless the expression is a number that does not depend on the row. */
export function constantNumber(expression: Expression, binder: ExpressionBinder): number {
  const { isLiteral, evaluate } = withoutRow(convertScalar(expression, binder.bind(expression), doubleType));
  const value = isLiteral ? evaluate([]) : null;
  if (typeof value !== "number")
    throw new StatementError(expression, "This must be a constant number.", "feature_not_supported");
  return value;
}

/** Returns NULL where the condition fails. The value is not evaluated there, so the condition can guard a division. */
export function filtered(value: Scalar, condition: Scalar): Scalar {
  const { text, type } = value;
  return {
    text,
    type,
    inputs: [...value.inputs, ...condition.inputs],
    compile(indexOf) {
      const [holds, evaluate] = [condition.compile(indexOf).evaluate, value.compile(indexOf).evaluate];
      return { type, evaluate: (row) => (holds(row) === true ? evaluate(row) : null) };
    },
  };
}

function bindUnary(call: FunctionCall, binder: ExpressionBinder, isAppendOnly: boolean): Bound {
  const { name } = call.name;
  const nodes = name === "COUNT" ? requireArguments(call, 0, 1).flatMap(rowItems) : requireArguments(call, 1);
  const parts = nodes.map((node) => {
    const part = binder.bind(node);
    if (name === "MIN" || name === "MAX") return sortableScalar(node, part);
    if (name === "COUNT" && call.isDistinct) return keyScalar(node, part, "distinctness");
    return part.type.variant === "float4" && name !== "ANY_VALUE"
      ? { ...convertScalar(node, part, doubleType), type: part.type }
      : part;
  });
  const value = parts.length > 1 ? tupleScalar(parts) : (parts[0] ?? constantScalar(booleanType, true));
  const isExact = dialectOf(binder.context.plan).hasExactTypes || hasExactType(value.type);
  const typed = unaryAggregates.get(name)?.(withoutModifiers(value.type), isAppendOnly, isExact);
  if (typed === undefined) {
    const format = dialectOf(binder.context.plan).hasPostgresqlTypeNames ? formatPostgresqlType : formatSqlType;
    const cast = `${name.toLowerCase()}(x::${/^(?:BOOL_|EVERY)/.test(name) ? "boolean" : "numeric"})`;
    const hint = value.type.kind === "VARCHAR" ? ` Cast the value, as in ${cast}.` : "";
    throw new StatementError(call, `${name} does not take ${format(value.type)}.${hint}`, "undefined_function");
  }
  const { type, accumulator: fold } = typed;
  return {
    type,
    value,
    accumulator: call.isDistinct && fold.kind === "fold" ? { kind: "distinct", keyOf: sortKey, fold } : fold,
  };
}

function bindOrderedSet(call: FunctionCall, binder: ExpressionBinder): Bound {
  const { name } = call.name;
  const [order] = call.withinGroup as [NonNullable<FunctionCall["withinGroup"]>[number]];
  const [argument] = requireArguments(call, name === "MODE" ? 0 : 1);
  const fraction = argument === undefined ? 0 : constantNumber(argument, binder);
  if (!(fraction >= 0 && fraction <= 1))
    throw new StatementError(call, "A percentile must be between 0 and 1.", "numeric_value_out_of_range");
  const given = sortableScalar(order, binder.bind(order.value));
  const value = name === "PERCENTILE_CONT" && !isInterval(given.type) ? convertScalar(order, given, doubleType) : given;
  const result = (values: CountedValues): SqlValue =>
    orderedSetFunctions.get(name)?.(values, fraction, secondDigitsOf(value.type)) ?? null;
  return {
    type: withoutModifiers(value.type),
    value,
    accumulator: { kind: "list", keyOf: orderedKeyOfType(value.type, order), result },
  };
}

/** The value of a row is a tuple of the arguments and the sort values. The arguments decide the remaining ties. */
function bindList(call: FunctionCall, binder: ExpressionBinder): Bound {
  const { name, orderBy = [], isDistinct = false } = call;
  const isObject = isObjectAggregate(name.name, binder.context.plan);
  const count = isObject ? 2 : listFunctions.get(name.name);
  const nodes = requireArguments(call, count ?? 0, count ?? Number.POSITIVE_INFINITY);
  if (isDistinct && !orderBy.every(({ value }) => nodes.some((node) => binder.idOf(node) === binder.idOf(value))))
    throw new StatementError(
      call,
      "With DISTINCT, ORDER BY can only have the function's arguments.",
      "invalid_column_reference",
    );
  const given = nodes.map((node) => binder.bind(node));
  // The lists of one group have their rows in the same order.
  const ties =
    isDistinct || count === undefined
      ? []
      : [...binder.order, ...binder.relation.keys[0].map((column) => ({ column, ...ascending }))];
  // DISTINCT sorts the values.
  const distinctKeys = isDistinct
    ? given.map((each) => keyScalar(call, each, "order")).filter((key) => !given.includes(key))
    : [];
  const sortValues = [
    ...orderBy.map(({ value }) => sortingScalar(value, binder.bind(value))),
    ...ties.map(({ column }) => columnScalar(column)),
    ...distinctKeys,
  ];
  const order = [...orderBy, ...ties, ...distinctKeys.map(() => ascending)].map((item, index) => ({
    ...item,
    index: given.length + index,
  }));
  const keyOf = (tuple: SqlValue): string => orderedKeyOfColumns(tuple as Row, order) + sortKey(tuple);
  const { kind } = binder.context;
  const isOneOff = kind === "pull" || kind === "live";
  const options = { isDistinct, width: isObject ? 2 : 1, bytesMax: isOneOff ? oneOffListBytesMax : listBytesMax };
  const nameBytes = name.name.startsWith("JSON") ? given.reduce((sum, { type }) => sum + bytesOfNames(type), 0) : 0;
  const listed = <Item>(
    itemOf: (tuple: Row, index: number) => Item,
    finish: (items: Item[]) => SqlValue,
  ): Bound["accumulator"] => ({
    kind: "list",
    keyOf,
    result(values) {
      const items = listItems(values, options, itemOf);
      return items.length === 0 ? null : finish(items);
    },
    meter: isOneOff
      ? listMeter(options, listCopies[name.name.startsWith("JSONB") ? "parsed" : "plain"], nameBytes)
      : undefined,
  });
  if (name.name === "STRING_AGG") {
    const parts = [...given.map((each) => convertScalar(call, each, varcharType)), ...sortValues];
    const value = computedScalar(binder.context.textOf(call), tupleType, parts, (tuple) =>
      tuple[0] === null ? null : tuple,
    );
    const textOf = ([text, before]: Row, index: number): string => `${index > 0 ? (before ?? "") : ""}${text}`;
    return { type: varcharType, value, accumulator: listed(textOf, (texts) => texts.join("")) };
  }
  const value = tupleScalar([...given, ...sortValues]);
  if (name.name === "ARRAY_AGG")
    return {
      type: { kind: "ARRAY", items: withoutModifiers((given[0] as Scalar).type) },
      value,
      accumulator: listed(
        ([item = null]) => item,
        (items) => items,
      ),
    };
  if (count !== undefined) {
    const itemOf = isObject
      ? (tuple: Row): string => jsonEntry(tuple, given as [Scalar, Scalar])
      : jsonItemFunction((given[0] as Scalar).type, binder.context.plan);
    const json = (items: string[]): string => (isObject ? `{ ${items.join(", ")} }` : `[${items.join(", ")}]`);
    return name.name.startsWith("JSON_")
      ? { type: types.json, value, accumulator: listed(itemOf, json) }
      : { type: types.jsonb, value, accumulator: listed(itemOf, (items) => jsonbOf(json(items))) };
  }
  const { type, result } = planOtherAggregate(call, given, binder.context.plan);
  return { type, value, accumulator: { kind: "list", keyOf, result } };
}

function jsonEntry([key = null, value = null]: Row, [keys, values]: readonly [Scalar, Scalar]): string {
  if (key === null) throw conditionError("null_value_not_allowed", "A key cannot be NULL.");
  const json = jsonOf(key, keys.type);
  if (/^[[{]/.test(json)) throw conditionError("invalid_parameter_value", "A key cannot be an object or an array.");
  return `${json.startsWith('"') ? json : `"${json}"`} : ${jsonOf(value, values.type)}`;
}

/** PostgreSQL starts a line for each further row or array. */
function jsonItemFunction(type: SqlType, plan: PlanContext): (tuple: Row, index: number) => string {
  const breaksLines = dialectOf(plan).hasExactTypes && ["ARRAY", "STRUCT"].includes(type.kind) && !isInterval(type);
  return ([item = null], index) => (breaksLines && index > 0 && item !== null ? "\n " : "") + jsonOf(item, type);
}

/** JSON repeats the names of a row's fields in each item. */
function bytesOfNames(type: SqlType): number {
  if (type.kind === "ARRAY") return bytesOfNames(type.items);
  if (type.kind !== "STRUCT") return 0;
  return type.fields.reduce((sum, field) => sum + field.name.length + bytesOfNames(field.type), 0);
}

/** ksqlDB's and users' functions get all values in order, so they need neither retractions nor an order of reading. */
function planOtherAggregate(
  call: FunctionCall,
  given: readonly Scalar[],
  plan: PlanContext,
): Pick<Bound, "type"> & { result(values: CountedValues): SqlValue } {
  const scope: ColumnScope = {
    known(node) {
      const index = argumentsOf(call).indexOf(node);
      const scalar = given[index];
      return scalar === undefined || scalar.inputs.length === 0 ? undefined : { index, type: scalar.type };
    },
    column(node) {
      throw new StatementError(node, "This must be a constant.", "feature_not_supported");
    },
  };
  const { type, arguments: values, aggregator } = planAggregateCall(call, scope, plan);
  return {
    type,
    result(tuples) {
      let state = aggregator.initial();
      for (const [tuple, count] of tuples)
        for (let left = call.isDistinct ? 1 : count; left > 0; left--)
          state = aggregator.add(state, ...values.map(({ evaluate }) => evaluate(tuple as Row)));
      return aggregator.result(state);
    },
  };
}
