/** For tests: evaluates an expression to text. */

import { createSimulation } from "@samsa/env/simulated";
import { StatementError, withSqlErrors } from "../common/statement-error.ts";
import { resolveType } from "../common/values/resolve-type.ts";
import { bigintType, formatSqlType } from "../common/values/sql-type.ts";
import { takeValueLosses } from "../common/values/value-losses.ts";
import { formatSqlValue } from "../common/values/value-text.ts";
import { FunctionRegistry } from "../language/expressions/calls/registry.ts";
import { compileExpression } from "../language/expressions/compile.ts";
import { nullOperandError } from "../language/expressions/compiled.ts";
import type { ColumnScope } from "../language/expressions/scope.ts";
import { builtInFunctions } from "../language/functions/built-in.ts";
import { parseStatements } from "../language/statements/read-statements.ts";

const functions = new FunctionRegistry(builtInFunctions(createSimulation({ seed: 1 }).world("sql")));

/** The only column is ROWTIME, with the value 2021-03-17T08:00. */
const row = [1_615_968_000_000];

const scope: ColumnScope = {
  column: (node) => {
    if (node.name.name === "ROWTIME") return { index: 0, type: bigintType };
    throw new StatementError(node, "There is no such column.");
  },
  known: () => undefined,
};

export interface EvaluationResult {
  readonly type: string;
  /** The error message if the evaluation fails. */
  readonly value: string;
}

export function evaluateSqlWithType(expression: string): EvaluationResult {
  const text = `SELECT ${expression} FROM nothing;`;
  const [statement] = parseStatements(text);
  const item = statement?.type === "select" ? statement.items[0] : undefined;
  if (item?.type !== "value") throw new Error(`'${expression}' is not an expression.`);
  const context = {
    functions,
    resolveType: (type: Parameters<typeof resolveType>[0]) => resolveType(type, new Map()),
  };
  const { type, evaluate } = withSqlErrors(text, () => compileExpression(item.value, scope, context));
  try {
    takeValueLosses();
    const value = evaluate(row);
    const failure = takeValueLosses().find((loss) => /^\w+ failed: /.test(loss));
    const shown = value === null || type === null ? "NULL" : formatSqlValue(value, type);
    return { type: type === null ? "NULL" : formatSqlType(type), value: failure ?? shown };
  } catch (error) {
    if (!Error.isError(error) || type === null) throw error;
    return { type: formatSqlType(type), value: error === nullOperandError ? "NULL" : error.message };
  }
}

export function evaluateSql(expression: string): string {
  return evaluateSqlWithType(expression).value;
}
