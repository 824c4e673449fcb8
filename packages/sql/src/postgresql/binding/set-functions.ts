/** A function that returns rows, such as UNNEST, joins each row with its results. */

import type { Expression, FunctionCall } from "../../parser/expression-tree.ts";
import { visitExpression } from "../../parser/visit.ts";
import { StatementError } from "../../statement-error.ts";
import { bigintType, type SqlType } from "../../values/sql-type.ts";
import type { Row } from "../../values/sql-value.ts";
import { isSetFunction } from "../expressions/calls.ts";
import type { FunctionTable } from "../parser/query-tree.ts";
import { withFacts } from "../relations/facts.ts";
import { type Column, computedScalar, tupleType } from "../relations/scalar.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import { type BoundTable, type Field, spelling, withAlias } from "./scope.ts";

/** `binder` has the tables to the left. With `isPadded`, a row without results gets one NULL. */
export function bindFunctionTable(
  { call, alias }: FunctionTable,
  binder: ExpressionBinder,
  isPadded = false,
): BoundTable {
  const { name } = call.name;
  if (!isSetFunction(name))
    throw new StatementError(
      call,
      `${name}(…) is not supported in FROM. The functions there are TUMBLE, HOP, SESSION, unnest, jsonb_array_elements and generate_series.`,
    );
  const column = expand(call, binder, isPadded);
  const own: Field = { ...spelling(alias?.name ?? { name, written: column.name }), column };
  // The elements of JSON are named `value`, and the table's name stands for them too.
  const fields: Field[] = name.startsWith("JSON")
    ? [
        { name: "VALUE", written: "value", column },
        { ...own, visibility: "pseudo" },
      ]
    : [own];
  const { relation } = binder;
  return { relation, fields: [...binder.fields, ...withAlias({ relation, fields }, alias).fields] };
}

/** Returns a function that expands the rows when it first meets such a call in a result or in GROUP BY. */
export function createResultExpander(binder: ExpressionBinder): (value: Expression) => void {
  let expanded: string | undefined;
  return (value) =>
    visitExpression(value, (part) => {
      if (part.type !== "call" || !isSetFunction(part.name.name)) return true;
      if (expanded === undefined) binder.remember(part, expand(part, binder, false));
      expanded ??= binder.idOf(part);
      if (expanded === binder.idOf(part)) return false;
      throw new StatementError(part, "The result can have only one function that returns rows. Move this one to FROM.");
    });
}

function expand(call: FunctionCall, binder: ExpressionBinder, isPadded: boolean): Column {
  const { name, at } = call.name;
  const array = binder.bind({ ...call, name: { name: `SETOF ${name}`, at } });
  const item: Column = { name: name.toLowerCase(), type: (array.type as Extract<SqlType, { kind: "ARRAY" }>).items };
  const position: Column = { name: "position", type: bigintType };
  const tuples = computedScalar(array.text, tupleType, [array], ([value]) => {
    const items = (value ?? []) as Row;
    return (isPadded && items.length === 0 ? [null] : items).map((each, index) => [each, index]);
  });
  binder.relation = withFacts({
    type: "expand",
    input: binder.relation,
    tuples,
    added: [item, position],
    addedKey: [position],
  });
  return item;
}
