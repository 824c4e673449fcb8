/** CASE: the first branch whose condition is true. The other branches are not evaluated. */
import type { CaseExpression } from "../../common/parser/expression-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { createCachedOperand } from "./cached-operand.ts";
import { coerceToType, commonTypeOfValues } from "./coerce.ts";
import { compileComparison } from "./comparisons.ts";
import { type CompiledExpression, compiledLiteral } from "./compiled.ts";
import { compileCondition } from "./logic.ts";

export interface CompiledCase {
  readonly subject: CompiledExpression | undefined;
  readonly whens: readonly CompiledExpression[];
  readonly results: readonly CompiledExpression[];
  readonly otherwise: CompiledExpression | undefined;
}

export function compileCase(
  node: CaseExpression,
  { subject, whens, results, otherwise }: CompiledCase,
): CompiledExpression {
  const all = [...results, otherwise ?? compiledLiteral(null, null)];
  const nodes = [...node.branches.map(({ result }) => result), node.otherwise ?? node];
  const type = commonTypeOfValues(all, nodes);
  if (type === null)
    throw new StatementError(node, "All branches are NULL, so their type is unknown. Use CAST(NULL AS …).");
  const values = all.map((value, index) => coerceToType(value, type, nodes[index] ?? node));
  const cachedSubject = subject && createCachedOperand(subject);
  const conditions = whens.map((when, index) => {
    const whenNode = node.branches[index]?.when ?? node;
    if (cachedSubject === undefined || node.subject === undefined) return compileCondition(whenNode, when, "WHEN");
    const operand = { node: node.subject, value: cachedSubject.value };
    return compileComparison(whenNode, "=", operand, { node: whenNode, value: when });
  });
  return {
    type,
    evaluate: (row) => {
      cachedSubject?.take(row);
      const found = conditions.findIndex(({ evaluate }) => evaluate(row) === true);
      return values.at(found)?.evaluate(row) ?? null;
    },
  };
}
