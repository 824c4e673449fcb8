/**
 * The parts of a condition that have only literals and parameters are computed first, so that an optional filter can
 * use an index. This rule is for one-off SELECTs. Their plan then serves only the values that take the same branches.
 *
 *     WHERE $1 IS NULL OR team = $1                                ─▶      WHERE team = $1
 *     WHERE CASE WHEN $1 = 'all' THEN TRUE ELSE team = $2 END      ─▶      WHERE team = $2
 *
 * Only whether a condition is true counts here, so NULL is taken for false.
 */

import type { CaseExpression, Expression } from "../../../common/parser/expression-tree.ts";
import { hasSubexpression } from "../../../common/parser/visit.ts";
import type { QueryParameters } from "../../expressions/parameters.ts";
import { standardFunctions } from "../expressions/calls.ts";
import { tryEvaluate } from "../expressions/evaluation.ts";
import { isVolatile } from "../expressions/volatile.ts";
import { chainOf, operandsOf, oppositeOf, parameterIndexOf } from "../parser/nodes.ts";
import { type Scalar, withoutRow } from "../relations/scalar.ts";

/** `dropped` has the parts with columns that `condition` no longer has. */
export interface FoldedCondition {
  readonly condition: Expression;
  readonly dropped: readonly Expression[];
}

type Folded = Expression | boolean;

/** The syntax that the parser stores as calls, and that is no function. */
const pureCalls: readonly string[] = ["ANY", "ALL", "ROW"];

export class ConditionFolder {
  readonly #bind: (node: Expression) => Scalar;
  readonly #parameters: QueryParameters | undefined;
  #dropped: Expression[] = [];

  constructor(bind: (node: Expression) => Scalar, parameters: QueryParameters | undefined) {
    this.#bind = bind;
    this.#parameters = parameters;
  }

  /** Returns the condition unchanged if nothing is known about it, or if it is just a true constant. */
  fold(node: Expression): FoldedCondition {
    this.#dropped = [];
    const folded = this.#fold(node);
    const dropped = this.#dropped;
    if (typeof folded !== "boolean") return { condition: folded, dropped };
    return {
      condition: folded && dropped.length === 0 ? node : { type: "boolean", value: folded, at: node.at },
      dropped,
    };
  }

  /** Whether the expression is evaluated without any column, as `coalesce($1, team)` is if `$1` has a value. */
  skipsColumns(node: Expression): boolean {
    if (isConstant(node)) return true;
    if (node.type === "cast") return this.skipsColumns(node.value);
    if (node.type === "infix") return this.skipsColumns(node.left) && this.skipsColumns(node.right);
    if (node.type === "case") {
      const result = this.#takenResult(node);
      return result !== undefined && this.skipsColumns(result);
    }
    if (node.type !== "call" || node.name.name !== "COALESCE" || node.arguments === "*") return false;
    for (const value of node.arguments) {
      const isNull = this.#truthOf({ type: "is null", value, at: value.at });
      if (isNull !== true) return isNull === false;
    }
    return true;
  }

  #fold(node: Expression): Folded {
    const truth = this.#truthOf(node);
    if (truth !== undefined) return truth;
    if (node.type === "prefix" && node.operator === "NOT") {
      const opposite = oppositeOf(node.operand) ?? node;
      const folded = opposite === node ? node : this.#fold(opposite);
      return folded === opposite ? node : folded;
    }
    if (node.type === "case") {
      const result = this.#takenResult(node);
      if (result === undefined) return node;
      const parts = [...node.branches.flatMap(({ when, result }) => [when, result]), node.otherwise ?? result];
      this.#dropped.push(...parts.filter((part) => part !== result && !isConstant(part)));
      // Alone, a text would have another type than among the other results.
      return result.type === "text" ? node : this.#fold(result);
    }
    if (node.type !== "infix" || (node.operator !== "AND" && node.operator !== "OR")) return node;
    const operands = operandsOf(node, node.operator);
    const parts = operands.map((operand) => this.#fold(operand));
    const open = parts.filter((part) => typeof part !== "boolean");
    const deciding = node.operator === "OR";
    if (parts.includes(deciding)) {
      this.#dropped = this.#dropped.concat(open);
      return deciding;
    }
    if (parts.every((part, at) => part === operands[at])) return node;
    return chainOf(node.operator, open, node.at) ?? !deciding;
  }

  /** Returns undefined if the branch depends on the row. */
  #takenResult({ subject, branches, otherwise, at }: CaseExpression): Expression | undefined {
    for (const { when, result } of branches) {
      const isTaken = this.#truthOf(subject ? { type: "infix", operator: "=", left: subject, right: when, at } : when);
      if (isTaken !== false) return isTaken && result;
    }
    return otherwise ?? { type: "null", at };
  }

  /** Returns undefined if the condition depends on the row, or throws. No row may ever reach the part that throws. */
  #truthOf(node: Expression): boolean | undefined {
    if (node.type === "null") return false;
    if (!isConstant(node)) return undefined;
    const prepare = (): (() => boolean | undefined) => {
      const scalar = this.#bind(node);
      if (scalar.type.kind !== "BOOLEAN" || scalar.inputs.length > 0) return () => undefined;
      const { evaluate } = withoutRow(scalar);
      return () => {
        const value = tryEvaluate(evaluate, []);
        return value === undefined ? undefined : value === true;
      };
    };
    return this.#parameters && hasParameter(node) ? this.#parameters.decide(prepare) : prepare()();
  }
}

/** The clock does not count, because it is read only after the plan was chosen. */
function isConstant(node: Expression): boolean {
  return !hasSubexpression(node, (part) => {
    if (part.type !== "call") return part.type === "column" || part.type === "subquery";
    if (parameterIndexOf(part) !== undefined) return false;
    return isVolatile(part) || !(standardFunctions.has(part.name.name) || pureCalls.includes(part.name.name));
  });
}

function hasParameter(node: Expression): boolean {
  return hasSubexpression(node, (part) => parameterIndexOf(part) !== undefined);
}
