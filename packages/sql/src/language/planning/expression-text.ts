/**
 * Gives an expression a *canonical text*, which has column indexes instead of names. So `o.price + 1` in SELECT and
 * `PRICE + 1` in GROUP BY both become `#3 + 1`, and the planner can tell that they mean the same.
 */
import type { Expression } from "../../common/parser/expression-tree.ts";
import { printExpression } from "../../common/parser/print-expression.ts";
import { replaceSubexpressions } from "../../common/parser/visit.ts";
import { findColumnIndex, type Relation } from "./relation.ts";

/** Names that are not columns stay, such as lambda parameters and units of time. */
export function canonicalExpressionText(expression: Expression, relation: Pick<Relation, "columns">): string {
  return printExpression(withColumnIndexes(expression, relation, new Set()));
}

export function canonicalColumnText(index: number): string {
  return `\`#${index}\``;
}

/** `bound` are the parameters of enclosing lambdas. */
function withColumnIndexes(
  expression: Expression,
  relation: Pick<Relation, "columns">,
  bound: ReadonlySet<string>,
): Expression {
  return replaceSubexpressions(expression, (part) => {
    if (part.type === "lambda") {
      const inner = new Set([...bound, ...part.parameters.map(({ name }) => name)]);
      return { ...part, body: withColumnIndexes(part.body, relation, inner) };
    }
    // COUNT() means the same as COUNT(*).
    if (part.type === "call" && part.arguments.length === 0) return { ...part, arguments: "*" };
    if (part.type !== "column" || (part.source === undefined && bound.has(part.name.name))) return undefined;
    const index = findColumnIndex(relation, part);
    if (index === undefined) return undefined;
    return { type: "column", name: { name: `#${index}`, at: part.at }, at: part.at };
  });
}
