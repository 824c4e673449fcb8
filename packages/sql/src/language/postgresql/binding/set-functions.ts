/**
 * Binds set-returning functions such as UNNEST, in FROM and in the select list. Each function is evaluated to an array,
 * and an `expand` node of the plan repeats the input row once for each item, with the item and its position.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import type { FunctionTable } from "../../../common/parser/query-tree.ts";
import { findOutermostCalls } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { bigintType, type SqlType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { isSetFunction } from "../expressions/calls.ts";
import { expandRows } from "../relations/build.ts";
import {
  type Column,
  columnScalar,
  computedScalar,
  constantScalar,
  type Scalar,
  tupleType,
} from "../relations/scalar.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import { type BoundTable, type Field, fieldOfColumn, spelling, withAlias } from "./scope.ts";

/** `binder` has the tables to the left. With `isPadded`, a row without results gets one NULL. */
export function bindFunctionTable(
  { call, alias, hasOrdinality }: FunctionTable,
  binder: ExpressionBinder,
  isPadded = false,
): BoundTable {
  const { name } = call.name;
  const isScalar = !isSetFunction(name, binder.context.plan);
  if (isScalar && !dialectOf(binder.context.plan).hasFunctionsInFrom)
    throw new StatementError(
      call,
      `${name}(…) is not supported in FROM. The functions there are TUMBLE, HOP, SESSION, unnest, jsonb_array_elements and generate_series.`,
      "feature_not_supported",
    );
  const { item, position } = isScalar
    ? { item: binder.add(binder.bind(call)), position: binder.add(constantScalar(bigintType, 1)) }
    : expand(call, binder, isPadded, hasOrdinality);
  const own: Field = { ...spelling(alias?.name ?? { name, written: name.toLowerCase() }), column: item };
  const fields = [
    ...fieldsOfItem(call, own, binder),
    ...(hasOrdinality ? [fieldOfColumn(position, "ordinality")] : []),
  ];
  const { relation } = binder;
  return { relation, fields: [...binder.fields, ...withAlias({ relation, fields }, alias).fields] };
}

const isZip = (call: FunctionCall): boolean => call.name.name === "UNNEST" && call.arguments.length > 1;

function fieldsOfItem(call: FunctionCall, own: Field, binder: ExpressionBinder): Field[] {
  const functionName = call.name.name;
  const { column } = own;
  // The elements of JSON are named `value`, and the table's name stands for them too.
  if (functionName.includes("_ELEMENTS")) return [fieldOfColumn(column, "value"), { ...own, visibility: "pseudo" }];
  if (!(/_EACH|_TO_RECORD|^_?PG_/.test(functionName) || isZip(call)) || column.type.kind !== "STRUCT") return [own];
  return column.type.fields.map(({ name, type }, index) => {
    const part = computedScalar(
      isZip(call) ? `${name} ${index + 1}` : name,
      type,
      [columnScalar(column)],
      ([entry]) => (entry as Row | null)?.[index] ?? null,
    );
    return fieldOfColumn(binder.add(part), name);
  });
}

/**
 * Returns a function that expands the rows when it first meets such a call in a result or in GROUP BY. Several calls in
 * `results` advance together, and the shorter ones are padded with NULL.
 */
export function createResultExpander(
  binder: ExpressionBinder,
  results: readonly Expression[],
): (value: Expression) => void {
  let expanded: ReadonlyMap<string, FunctionCall> | undefined;
  return (value) => {
    for (const [id, call] of setCallsIn([value], binder)) {
      if (expanded === undefined) {
        const all = dialectOf(binder.context.plan).hasExtendedFunctions ? setCallsIn(results, binder) : undefined;
        expanded = all?.has(id) ? all : new Map([[id, call]]);
        if (expanded.size === 1) binder.remember(call, expand(call, binder, false).item);
        else expandTogether([...expanded.values()], binder);
      }
      if (!expanded.has(id))
        throw new StatementError(
          call,
          "The result can have only one function that returns rows. Move this one to FROM.",
        );
    }
  };
}

/** Returns the calls of set-returning functions by their `idOf`, which is equal for equal calls. */
function setCallsIn(values: readonly Expression[], binder: ExpressionBinder): Map<string, FunctionCall> {
  const calls = new Map<string, FunctionCall>();
  for (const call of findOutermostCalls(values, ({ name }) => isSetFunction(name.name, binder.context.plan))) {
    if (isZip(call)) throw new StatementError(call, "UNNEST takes several arrays only in FROM.", "undefined_function");
    calls.set(binder.idOf(call), call);
  }
  return calls;
}

function bindItems(call: FunctionCall, binder: ExpressionBinder): { readonly array: Scalar; readonly item: Column } {
  const { name, at } = call.name;
  const array = binder.bind({ ...call, name: { name: `SETOF ${name}`, at } });
  return { array, item: { name: name.toLowerCase(), type: (array.type as Extract<SqlType, { kind: "ARRAY" }>).items } };
}

function expandTogether(calls: readonly FunctionCall[], binder: ExpressionBinder): void {
  const bound = calls.map((call) => ({ call, ...bindItems(call, binder) }));
  const arrays = bound.map(({ array }) => array);
  const tuples = computedScalar(arrays.map(({ text }) => text).join(", "), tupleType, arrays, (values) => {
    const lists = values.map((value) => (value ?? []) as Row);
    const length = Math.max(...lists.map((list) => list.length));
    return Array.from({ length }, (_, index) => [...lists.map((list) => list[index] ?? null), index]);
  });
  const items = bound.map(({ item }) => item);
  binder.relation = expandRows(binder.relation, tuples, items)[0];
  for (const { call, item } of bound) binder.remember(call, item);
}

function expand(
  call: FunctionCall,
  binder: ExpressionBinder,
  isPadded: boolean,
  hasOrdinality = false,
): Record<"item" | "position", Column> {
  const { array, item } = bindItems(call, binder);
  const tuples = computedScalar(array.text, tupleType, [array], ([value]) => {
    const items = (value ?? []) as Row;
    if (isPadded && items.length === 0) return [[null, hasOrdinality ? null : 0]];
    return items.map((each, index) => [each, hasOrdinality ? index + 1 : index]);
  });
  const [relation, position] = expandRows(binder.relation, tuples, [item]);
  binder.relation = relation;
  return { item, position };
}
