/** A function that returns rows, such as UNNEST, joins each row with its results. */

import type { Expression, FunctionCall } from "../../parser/expression-tree.ts";
import { visitExpression } from "../../parser/visit.ts";
import { StatementError } from "../../statement-error.ts";
import { bigintType, type SqlType } from "../../values/sql-type.ts";
import type { Row } from "../../values/sql-value.ts";
import { isSetFunction } from "../expressions/calls.ts";
import type { FunctionTable } from "../parser/query-tree.ts";
import { withFacts } from "../relations/facts.ts";
import { type Column, columnScalar, computedScalar, tupleType } from "../relations/scalar.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import { type BoundTable, type Field, spelling, withAlias } from "./scope.ts";

/** `binder` has the tables to the left. With `isPadded`, a row without results gets one NULL. */
export function bindFunctionTable(
  { call, alias, hasOrdinality }: FunctionTable,
  binder: ExpressionBinder,
  isPadded = false,
): BoundTable {
  const { name } = call.name;
  if (!isSetFunction(name, binder.context.plan))
    throw new StatementError(
      call,
      `${name}(…) is not supported in FROM. The functions there are TUMBLE, HOP, SESSION, unnest, jsonb_array_elements and generate_series.`,
      "feature_not_supported",
    );
  const { item, position } = expand(call, binder, isPadded, hasOrdinality);
  const own: Field = { ...spelling(alias?.name ?? { name, written: item.name }), column: item };
  const fields = [...fieldsOfItem(call, own, binder), ...(hasOrdinality ? [namedField("ordinality", position)] : [])];
  const { relation } = binder;
  return { relation, fields: [...binder.fields, ...withAlias({ relation, fields }, alias).fields] };
}

const namedField = (written: string, column: Column): Field => ({ name: written.toUpperCase(), written, column });

const isZip = (call: FunctionCall): boolean => call.name.name === "UNNEST" && call.arguments.length > 1;

function fieldsOfItem(call: FunctionCall, own: Field, binder: ExpressionBinder): Field[] {
  const functionName = call.name.name;
  const { column } = own;
  // The elements of JSON are named `value`, and the table's name stands for them too.
  if (functionName.includes("_ELEMENTS")) return [namedField("value", column), { ...own, visibility: "pseudo" }];
  if (!(/_EACH|_TO_RECORD/.test(functionName) || isZip(call)) || column.type.kind !== "STRUCT") return [own];
  return column.type.fields.map(({ name, type }, index) => {
    const part = computedScalar(
      isZip(call) ? `${name} ${index + 1}` : name,
      type,
      [columnScalar(column)],
      ([entry]) => (entry as Row | null)?.[index] ?? null,
    );
    return namedField(name, binder.add(part));
  });
}

/** Returns a function that expands the rows when it first meets such a call in a result or in GROUP BY. */
export function createResultExpander(binder: ExpressionBinder): (value: Expression) => void {
  let expanded: string | undefined;
  return (value) =>
    visitExpression(value, (part) => {
      if (part.type !== "call" || !isSetFunction(part.name.name, binder.context.plan)) return true;
      if (isZip(part))
        throw new StatementError(part, "UNNEST takes several arrays only in FROM.", "undefined_function");
      if (expanded === undefined) binder.remember(part, expand(part, binder, false).item);
      expanded ??= binder.idOf(part);
      if (expanded === binder.idOf(part)) return false;
      throw new StatementError(part, "The result can have only one function that returns rows. Move this one to FROM.");
    });
}

function expand(
  call: FunctionCall,
  binder: ExpressionBinder,
  isPadded: boolean,
  hasOrdinality = false,
): Record<"item" | "position", Column> {
  const { name, at } = call.name;
  const array = binder.bind({ ...call, name: { name: `SETOF ${name}`, at } });
  const item: Column = { name: name.toLowerCase(), type: (array.type as Extract<SqlType, { kind: "ARRAY" }>).items };
  const position: Column = { name: "position", type: bigintType };
  const tuples = computedScalar(array.text, tupleType, [array], ([value]) => {
    const items = (value ?? []) as Row;
    if (isPadded && items.length === 0) return [[null, hasOrdinality ? null : 0]];
    return items.map((each, index) => [each, hasOrdinality ? index + 1 : index]);
  });
  binder.relation = withFacts({
    type: "expand",
    input: binder.relation,
    tuples,
    added: [item, position],
    addedKey: [position],
  });
  return { item, position };
}
