/**
 * Visits or replaces the parts of an expression's syntax tree, but not the queries inside it. A node is plain data, so
 * these functions walk all its fields, and know an expression by its `type`.
 */
import type { Expression, FunctionCall } from "./expression-tree.ts";

/** Returns the expression with some parts replaced. `replace` is called for the outermost parts first. */
export function replaceSubexpressions(
  expression: Expression,
  replace: (part: Expression) => Expression | undefined,
): Expression {
  return replacedIn(expression, replace) as Expression;
}

function replacedIn(part: unknown, replace: (part: Expression) => Expression | undefined): unknown {
  if (Array.isArray(part)) return part.map((item) => replacedIn(item, replace));
  if (typeof part !== "object" || part === null) return part;
  const other = isExpression(part) ? replace(part) : undefined;
  if (other !== undefined) return other;
  const copy: Record<string, unknown> = { ...part };
  for (const key in copy) if (hasParts(key, copy[key])) copy[key] = replacedIn(copy[key], replace);
  return copy;
}

/** A walk skips positions, the query of a subquery, and the data type of a cast. */
const hasParts = (key: string, value: unknown): value is object =>
  typeof value === "object" && value !== null && key !== "at" && key !== "query" && key !== "to";

/** Among the nodes that a walk reaches, only expressions have a `type`. */
function isExpression(part: object): part is Expression {
  return "type" in part;
}

/** Calls `visitor` for each part, the outermost first. If it returns `false`, the children of that part are skipped. */
export function visitExpression(expression: Expression, visitor: (part: Expression) => boolean | undefined): void {
  visitIn(expression, visitor);
}

function visitIn(part: unknown, visitor: (part: Expression) => boolean | undefined): void {
  if (Array.isArray(part)) for (const item of part) visitIn(item, visitor);
  else if (typeof part === "object" && part !== null && !(isExpression(part) && visitor(part) === false))
    for (const key in part) {
      const value = part[key as keyof typeof part];
      if (hasParts(key, value)) visitIn(value, visitor);
    }
}

/** Returns the expression and all its parts, the outermost first. */
export function subexpressionsOf(expression: Expression): Expression[] {
  const parts: Expression[] = [];
  visitExpression(expression, (part) => void parts.push(part));
  return parts;
}

/** Whether the expression or one of its parts passes the test. */
export function hasSubexpression(expression: Expression, test: (part: Expression) => boolean): boolean {
  let isFound = false;
  visitExpression(expression, (part) => {
    isFound ||= test(part);
    return !isFound;
  });
  return isFound;
}

/** Returns the calls that pass the test, without those inside such a call. */
export function findOutermostCalls(
  expressions: readonly Expression[],
  test: (call: FunctionCall) => boolean,
): FunctionCall[] {
  const calls: FunctionCall[] = [];
  visitIn(expressions, (part) => {
    if (part.type !== "call" || !test(part)) return true;
    calls.push(part);
    return false;
  });
  return calls;
}

/** `COUNT(*)` has no arguments. */
export function argumentsOf({ arguments: given }: FunctionCall): readonly Expression[] {
  return given === "*" ? [] : given;
}
