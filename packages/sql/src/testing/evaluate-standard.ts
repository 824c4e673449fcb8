/** For tests: evaluates a standard expression over one row, which PostgreSQL can build from the same text. */
import { messageOf } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { Expression } from "../common/parser/expression-tree.ts";
import { SqlError } from "../common/parser/sql-error.ts";
import { resolveType } from "../common/values/resolve-type.ts";
import { createFunctionRegistry } from "../language/expressions/calls/registry.ts";
import type { CompiledExpression } from "../language/expressions/compiled.ts";
import type { CompilerContext } from "../language/expressions/compiler.ts";
import type { ColumnScope } from "../language/expressions/scope.ts";
import { compileStandardExpression } from "../language/postgresql/expressions/compile.ts";
import { asResult } from "../language/postgresql/expressions/conversions.ts";
import { textOf } from "../language/postgresql/expressions/texts.ts";
import { typeName, types } from "../language/postgresql/expressions/types.ts";
import { readAsStandardSelect } from "../language/statements/views.ts";

export const sampleColumns: Readonly<Record<string, string>> = {
  i: "7",
  n: "NULL::int",
  big: "9007199254740993",
  d: "12.50::numeric(10, 2)",
  f: "2.5::float8",
  s: "'Hello, World'::text",
  ns: "NULL::text",
  ts: "'2024-03-31 00:30:15.25'::timestamp",
  dt: "'2024-02-29'::date",
  a: "ARRAY[1, 2, NULL]",
  j: `'{"a": {"b": [1.10, "x", null]}, "n": 5, "s": "t"}'::json`,
};

export function parseStandardExpression(expression: string): Expression {
  const text = `SELECT ${expression}`;
  const { body } = readAsStandardSelect(text, { start: 0, end: text.length }).query;
  const item = body.type === "select" ? body.items[0] : undefined;
  if (item?.type !== "value" || item.alias !== undefined) throw new TypeError(`'${expression}' is not an expression.`);
  return item.value;
}

const defaultContext: CompilerContext = {
  functions: createFunctionRegistry(createSimulation({ seed: 1 }).world("sql")),
  resolveType: (type) => resolveType(type, new Map()),
};

const scope: ColumnScope = {
  known: () => undefined,
  column: ({ name }) => {
    const index = Object.keys(sampleColumns).indexOf(name.name.toLowerCase());
    const column = columns[index];
    if (column === undefined) throw new Error("There is no such column.");
    return { index, type: asResult(column).type };
  },
};

function compile(expression: string, context = defaultContext): CompiledExpression {
  return compileStandardExpression(parseStandardExpression(expression), scope, context);
}

const columns = Object.values(sampleColumns).map((text) => compile(text));
const row = columns.map(({ evaluate }) => evaluate([]));

/** Returns `type: value`, or `error: reason`. */
export function evaluateStandard(expression: string, context?: CompilerContext): string {
  try {
    const { type, evaluate } = compile(expression, context);
    const value = evaluate(row);
    return `${typeName(type)}: ${value === null ? "NULL" : JSON.stringify(textOf(value, type ?? types.text))}`;
  } catch (error) {
    if (Error.isError(error) && error.name === "TypeError") throw error;
    return `error: ${error instanceof SqlError ? error.reason : messageOf(error)}`;
  }
}
