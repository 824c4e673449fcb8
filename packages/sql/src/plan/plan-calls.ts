/** Extracts the calls of aggregate and table functions from the expressions of a query. */
import { messageOf } from "@samsa/env";
import { resolveCall } from "../expressions/calls/compile-call.ts";
import { compilerOf } from "../expressions/compile.ts";
import type { CompiledExpression } from "../expressions/compiled.ts";
import type { ColumnSlot, Scope } from "../expressions/scope.ts";
import type { SqlFunction } from "../functions/sql-function.ts";
import type { Call, Expression } from "../parser/expression-tree.ts";
import { printExpression } from "../parser/print-expression.ts";
import { visit } from "../parser/visit.ts";
import { StatementError } from "../refusal.ts";
import { bigint, type SqlType, varchar } from "../values/sql-type.ts";
import { expressionText } from "./expression-text.ts";
import type { PlanContext } from "./plan-context.ts";
import type { Relation } from "./relation.ts";
import type { AggregateCall, PlannedExpression, TableCall } from "./steps.ts";

/** The calls of that kind in the expressions, without duplicates, by their texts. */
export function callsOf(
  kind: SqlFunction["kind"],
  expressions: readonly Expression[],
  relation: Relation,
  { functions }: PlanContext,
): Map<string, Call> {
  const calls = new Map<string, Call>();
  for (const expression of expressions)
    visit(expression, (part) => {
      if (part.type !== "call" || functions.find(part.name.name)[0]?.kind !== kind) return undefined;
      refuseInner(part, kind, functions);
      calls.set(expressionText(part, relation), part);
      return false;
    });
  return calls;
}

function refuseInner(call: Call, kind: SqlFunction["kind"], functions: PlanContext["functions"]): void {
  if (call.arguments === "*") return;
  for (const argument of call.arguments)
    visit(argument, (part) => {
      if (part.type === "call" && functions.find(part.name.name)[0]?.kind === kind)
        throw new StatementError(part, `${part.name.name} is not allowed inside ${call.name.name}.`);
      return undefined;
    });
}

/** The columns that have the results, in the order of the calls. */
export function resultColumnSlots(
  texts: Iterable<string>,
  types: readonly { readonly type: ColumnSlot["type"] }[],
  first: number,
): Map<string, ColumnSlot> {
  const slots = new Map<string, ColumnSlot>();
  for (const [index, text] of [...texts].entries()) {
    const type = types[index]?.type;
    if (type !== undefined) slots.set(text, { index: first + index, type });
  }
  return slots;
}

export function tableCall(call: Call, scope: Scope, context: PlanContext): TableCall {
  const { definition, types, arguments: values } = resolveCall(call, compilerOf(scope, context));
  if (definition.kind !== "table") throw new StatementError(call, `${definition.name} is not a table function.`);
  const text = printExpression(call);
  return {
    text,
    type: types.result,
    arguments: values.map((value) => withText(value, text)),
    call: definition.create(types),
  };
}

export function aggregateCall(call: Call, scope: Scope, context: PlanContext): AggregateCall {
  const { definition, types: own, arguments: values } = resolveCall(call, compilerOf(scope, context));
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
    aggregator: created(call, () => definition.create(types, constants)) as unknown as AggregateCall["aggregator"],
  };
}

const sumFunctions: ReadonlySet<string> = new Set(["SUM", "SUM_LIST"]);
/** The most digits that Iceberg, Parquet and many databases support. */
const sumPrecision = 38;

function typeOfSum(type: SqlType, { wideSums = [] }: PlanContext): SqlType {
  if (type.kind === "INT" && wideSums.includes("INT")) return bigint;
  if (type.kind !== "DECIMAL" || !wideSums.includes("DECIMAL")) return type;
  return { ...type, precision: Math.max(type.precision, sumPrecision) };
}

/** Functions may refuse a literal, such as 0 in TOPK(price, 0). */
function created<Result>(call: Call, create: () => Result): Result {
  try {
    return create();
  } catch (error) {
    throw new StatementError(call, messageOf(error));
  }
}

/** The arguments are already converted, so even NULL has a type. */
function withText({ type, evaluate }: CompiledExpression, text: string): PlannedExpression {
  return { text, type: type ?? varchar, evaluate };
}
