/** Compiles CASE in ksqlDB's dialect. Only the result of the first branch whose condition is true is evaluated. */

import type { CaseExpression } from "../../common/parser/expression-tree.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { evaluatingOnce } from "./cached-operand.ts";
import { coerceToCommonType } from "./coerce.ts";
import { compileComparison } from "./comparisons.ts";
import { type CompiledExpression, compiledLiteral } from "./compiled.ts";
import type { ExpressionCompiler } from "./compiler.ts";
import { compileCondition } from "./logic.ts";
import { withNullOperandReporting } from "./null-operands.ts";

export function compileCase(node: CaseExpression, compiler: ExpressionCompiler): CompiledExpression {
  const subject = node.subject && withNullOperandReporting(compiler.compile(node.subject));
  const whens = node.branches.map(({ when }) => withNullOperandReporting(compiler.compile(when)));
  const results = node.branches.map(({ result }) => compiler.compile(result));
  const otherwise = node.otherwise ? compiler.compile(node.otherwise) : compiledLiteral(null, null);
  const nodes = [...node.branches.map(({ result }) => result), node.otherwise ?? node];
  const { type, values } = coerceToCommonType(node, "branches", [...results, otherwise], nodes);
  return evaluatingOnce(subject ? [subject] : [], ([value]) => {
    const conditions = whens.map((when, index) => {
      const whenNode = node.branches[index]?.when ?? node;
      if (value === undefined || node.subject === undefined) return compileCondition(whenNode, when, "WHEN");
      return compileComparison(whenNode, "=", { node: node.subject, value }, { node: whenNode, value: when });
    });
    // Without a match, -1 selects the result of ELSE.
    const branchOf = (row: Row): number => conditions.findIndex(({ evaluate }) => evaluate(row) === true);
    return { type, evaluate: (row) => values.at(branchOf(row))?.evaluate(row) ?? null };
  });
}
