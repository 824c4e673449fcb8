/**
 * Finds and compiles the calls of ksqlDB's aggregate functions, such as SUM, and table functions, such as EXPLODE. A
 * node of the plan computes these calls, and adds their results to the row. The expressions around a call then find its
 * result by the call's *canonical text*, which is equal for calls that mean the same.
 */
import { messageOf } from "@samsa/env";
import type { Expression, FunctionCall } from "../../common/parser/expression-tree.ts";
import { printExpression } from "../../common/parser/print-expression.ts";
import { argumentsOf, findOutermostCalls } from "../../common/parser/visit.ts";
import { StatementError } from "../../common/statement-error.ts";
import { bigintType, type SqlType, varcharType } from "../../common/values/sql-type.ts";
import { resolveCall } from "../expressions/calls/compile-call.ts";
import { createExpressionCompiler } from "../expressions/compile.ts";
import { type CompiledExpression, reportingTextOrder } from "../expressions/compiled.ts";
import type { ExpressionCompiler } from "../expressions/compiler.ts";
import type { ColumnIndexAndType, ColumnScope } from "../expressions/scope.ts";
import type { SqlFunction } from "../functions/sql-function.ts";
import { canonicalExpressionText } from "./expression-text.ts";
import { compileForPlan, type PlanContext } from "./plan-context.ts";
import type { AggregateCall, PlannedExpression, TableFunctionCall } from "./plan-nodes.ts";
import type { Relation } from "./relation.ts";

/** The calls of that kind in the expressions, without duplicates, by their texts. */
export function findFunctionCalls(
  kind: SqlFunction["kind"],
  expressions: readonly Expression[],
  relation: Relation,
  { functions }: PlanContext,
): Map<string, FunctionCall> {
  const isOfKind = ({ name }: FunctionCall): boolean => functions.find(name.name)[0]?.kind === kind;
  const calls = findOutermostCalls(expressions, isOfKind);
  for (const call of calls) {
    const [inner] = findOutermostCalls(argumentsOf(call), isOfKind);
    if (inner !== undefined)
      throw new StatementError(inner, `${inner.name.name} is not allowed inside ${call.name.name}.`);
  }
  return new Map(calls.map((call) => [canonicalExpressionText(call, relation), call]));
}

/** Maps the canonical text of each call to the column with its result. These columns begin at the index `first`. */
export function callResultColumns(
  texts: Iterable<string>,
  results: readonly { readonly type: SqlType }[],
  first: number,
): Map<string, ColumnIndexAndType> {
  const keys = [...texts];
  return new Map(results.map(({ type }, index) => [keys[index] as string, { index: first + index, type }]));
}

export function planTableFunctionCall(
  call: FunctionCall,
  scope: ColumnScope,
  context: PlanContext,
  compiler: ExpressionCompiler = createExpressionCompiler(scope, context),
): TableFunctionCall {
  const { definition, types, arguments: values } = resolveCall(call, compiler);
  if (definition.kind !== "table") throw new StatementError(call, `${definition.name} is not a table function.`);
  const text = printExpression(call);
  return {
    text,
    type: types.result,
    arguments: values.map((value) => withText(value, text)),
    call: definition.create(types),
  };
}

export function planAggregateCall(call: FunctionCall, scope: ColumnScope, context: PlanContext): AggregateCall {
  const compiler: ExpressionCompiler = {
    context,
    compile(argument) {
      const value = compileForPlan(argument, scope, context);
      return /^(?:MIN|MAX|TOPK.*)$/.test(call.name.name) ? reportingTextOrder(value) : value;
    },
    withVariables: (variables) => createExpressionCompiler(scope, context).withVariables(variables),
  };
  const { definition, types: own, arguments: values } = resolveCall(call, compiler);
  if (definition.kind !== "aggregate")
    throw new StatementError(call, `${definition.name} is not an aggregate function.`);
  const types = sumFunctions.has(definition.name) ? { ...own, result: typeOfSum(own.result, context) } : own;
  const text = printExpression(call);
  const firstConstant = values.length - definition.constantParameters;
  const constants = values.slice(firstConstant).map((value) => {
    if (value.isLiteral) return value.evaluate([]);
    throw new StatementError(call, `The last arguments of ${definition.name} must be literals.`);
  });
  return {
    text,
    type: types.result,
    arguments: values.slice(0, firstConstant).map((value) => withText(value, text)),
    name: definition.name,
    aggregator: withErrorAtCall(call, () =>
      definition.create(types, constants),
    ) as unknown as AggregateCall["aggregator"],
  };
}

const sumFunctions: ReadonlySet<string> = new Set(["SUM", "SUM_LIST"]);
/** The most digits that Iceberg, Parquet and many databases support. */
const sumPrecision = 38;

function typeOfSum(type: SqlType, { wideSums = [] }: PlanContext): SqlType {
  if (type.kind === "INT" && wideSums.includes("INT")) return bigintType;
  if (type.kind !== "DECIMAL" || !wideSums.includes("DECIMAL")) return type;
  return { ...type, precision: Math.max(type.precision, sumPrecision) };
}

/** Functions may refuse a literal, such as 0 in TOPK(price, 0). */
function withErrorAtCall<Result>(call: FunctionCall, create: () => Result): Result {
  try {
    return create();
  } catch (error) {
    throw new StatementError(call, messageOf(error));
  }
}

/** The arguments are already converted, so even NULL has a type. */
function withText({ type, evaluate }: CompiledExpression, text: string): PlannedExpression {
  return { text, type: type ?? varcharType, evaluate };
}
