/** Tells a compiler where the row has the values that an expression reads: its columns, and parts computed earlier. */
import type { ColumnReference, Expression } from "../../common/parser/expression-tree.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { type CompiledExpression, readSlot } from "./compiled.ts";

/** A column's index in the row, and its type. */
export interface ColumnIndexAndType {
  readonly index: number;
  readonly type: SqlType;
}

export interface ColumnScope {
  /** Throws StatementError if there is no such column, or if the name is ambiguous. */
  column(node: ColumnReference): ColumnIndexAndType;
  /**
   * Returns where the row already has the value of a whole expression, such as one in GROUP BY or an aggregate. Called
   * before the expression is compiled.
   */
  known(expression: Expression): ColumnIndexAndType | undefined;
  /** Returns the index of the hidden column with the number of decimals of a `numeric`, if the row has one. */
  readonly scaleOf?: ((expression: Expression) => number | undefined) | undefined;
  /** Set in the body of a lambda: its parameters, and those of the lambdas around it. They hide columns. */
  readonly variables?: ReadonlyMap<string, LambdaVariable>;
}

/** A lambda parameter. Its value changes with each call. */
export interface LambdaVariable {
  readonly name: string;
  readonly type: SqlType;
  value: SqlValue;
}

/** The scope of a lambda's body. It has no scales, and the row never has the value of a part that uses a parameter. */
export function scopeOfLambda(outer: ColumnScope, parameters: readonly LambdaVariable[]): ColumnScope {
  const variables = new Map([...(outer.variables ?? []), ...parameters.map((each) => [each.name, each] as const)]);
  return {
    variables,
    column: (node) => outer.column(node),
    known: (expression) => (usesColumn(expression, variables) ? undefined : outer.known(expression)),
  };
}

/** Whether one of the names is an unqualified column. Unlike `visitExpression`, it also looks into subqueries. */
function usesColumn(part: unknown, names: ReadonlyMap<string, unknown>): boolean {
  if (typeof part !== "object" || part === null) return false;
  const node = part as Partial<ColumnReference>;
  if (node.type === "column") return node.source === undefined && names.has(node.name?.name ?? "");
  return Object.values(part).some((inner) => usesColumn(inner, names));
}

/** Reads the lambda parameter of that name, or else the column. */
export function readColumn(node: ColumnReference, scope: ColumnScope): CompiledExpression {
  const variable = node.source === undefined ? scope.variables?.get(node.name.name) : undefined;
  return variable ? { type: variable.type, evaluate: () => variable.value } : readSlot(scope.column(node));
}
