/** Extracts the calls of aggregate and table functions from the expressions of a query. */
import { messageOf } from "@samsa/env";
import type { Expression, FunctionCall } from "../../common/parser/expression-tree.ts";
import { printExpression } from "../../common/parser/print-expression.ts";
import { visitExpression } from "../../common/parser/visit.ts";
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
  const calls = new Map<string, FunctionCall>();
  for (const expression of expressions)
    visitExpression(expression, (part) => {
      if (part.type !== "call" || functions.find(part.name.name)[0]?.kind !== kind) return undefined;
      refuseInner(part, kind, functions);
      calls.set(canonicalExpressionText(part, relation), part);
      return false;
    });
  return calls;
}

function refuseInner(call: FunctionCall, kind: SqlFunction["kind"], functions: PlanContext["functions"]): void {
  if (call.arguments === "*") return;
  for (const argument of call.arguments)
    visitExpression(argument, (part) => {
      if (part.type === "call" && functions.find(part.name.name)[0]?.kind === kind)
        throw new StatementError(part, `${part.name.name} is not allowed inside ${call.name.name}.`);
      return undefined;
    });
}

/** The columns that have the results, in the order of the calls. */
export function callResultColumns(
  texts: Iterable<string>,
  types: readonly { readonly type: ColumnIndexAndType["type"] }[],
  first: number,
): Map<string, ColumnIndexAndType> {
  const slots = new Map<string, ColumnIndexAndType>();
  for (const [index, text] of [...texts].entries()) {
    const type = types[index]?.type;
    if (type !== undefined) slots.set(text, { index: first + index, type });
  }
  return slots;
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
  const {
    definition,
    types: own,
    arguments: values,
  } = resolveCall(call, {
    context,
    compile(argument) {
      const value = compileForPlan(argument, scope, context);
      return /^(?:MIN|MAX|TOPK.*)$/.test(call.name.name) ? reportingTextOrder(value) : value;
    },
    withVariables: (variables) => createExpressionCompiler(scope, context).withVariables(variables),
  });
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
    aggregator: created(call, () => definition.create(types, constants)) as unknown as AggregateCall["aggregator"],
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
function created<Result>(call: FunctionCall, create: () => Result): Result {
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
