/** Traverses expressions, but not the queries inside them. */
import type { Expression } from "./expression-tree.ts";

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
  const entries = Object.entries(part).map(([key, value]) => [
    key,
    key === "at" || key === "query" ? value : replacedIn(value, replace),
  ]);
  return Object.fromEntries(entries);
}

const expressionTypes: ReadonlySet<string> = new Set<Expression["type"]>([
  "null",
  "boolean",
  "number",
  "text",
  "column",
  "prefix",
  "infix",
  "is null",
  "is distinct",
  "between",
  "like",
  "in",
  "field",
  "subscript",
  "call",
  "cast",
  "case",
  "array",
  "map",
  "struct",
  "lambda",
  "subquery",
]);

function isExpression(part: object): part is Expression {
  return "type" in part && typeof part.type === "string" && expressionTypes.has(part.type);
}

/** Calls `look` for each part, the outermost first. If it returns `false`, the children of that part are skipped. */
export function visitExpression(expression: Expression, look: (part: Expression) => boolean | undefined): void {
  replaceSubexpressions(expression, (part) => (look(part) === false ? part : undefined));
}
