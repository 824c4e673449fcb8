/**
 * Compiles expressions to closures, once for each query; SQL text never becomes JavaScript code. Operands are compiled
 * before their node, because their types determine what it does.
 *
 * The results are ksqlDB's, and `testdata/` has several hundred. These are surprising:
 *
 * - A comparison with NULL is false, so its negation is true. AND, OR and NOT use SQL's three-valued logic.
 * - Arithmetic with NULL makes the whole expression NULL: `IFNULL(a + 1, 0)` is NULL if `a` is. If a function fails,
 *   only its own result is NULL.
 * - INT and BIGINT overflow, which is reported; a DECIMAL never does.
 * - Literals are converted to the type of the other operand: `3 IN (1, '3')` is true, while a VARCHAR column needs a
 *   CAST.
 */

import type {
  CastExpression,
  Expression,
  InfixExpression,
  PrefixExpression,
} from "../../common/parser/expression-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { findCast } from "../../common/values/casts.ts";
import { booleanType, formatSqlType } from "../../common/values/sql-type.ts";
import { compileArithmetic, compileUnarySign } from "./arithmetic.ts";
import { compileCall } from "./calls/compile-call.ts";
import { compileCase } from "./cases.ts";
import { withConversion } from "./coerce.ts";
import { compileArray, compileMap, compileStruct, compileStructFieldAccess, compileSubscript } from "./collections.ts";
import {
  type ComparisonOperand,
  compileBetween,
  compileComparison,
  compileIn,
  compileIsDistinct,
} from "./comparisons.ts";
import {
  asPlainOperand,
  type CompiledExpression,
  compiledLiteral,
  formatTypeOf,
  readSlot,
  reportingTextOrder,
} from "./compiled.ts";
import type { CompilerContext, ExpressionCompiler } from "./compiler.ts";
import { compileLike } from "./like.ts";
import { compileLiteral, compileNumber } from "./literals.ts";
import { compileAnd, compileCondition, compileNot, compileOr } from "./logic.ts";
import { toleratesNullOperands, withNullOperandReporting } from "./null-operands.ts";
import { type ColumnScope, type LambdaVariable, readColumn, scopeOfLambda } from "./scope.ts";

export function compileExpression(
  expression: Expression,
  scope: ColumnScope,
  context: CompilerContext,
): CompiledExpression {
  return new ScopedCompiler(scope, context).compileWhole(expression);
}

/** For callers that compile a call's arguments themselves, as plans do for aggregate functions. */
export function createExpressionCompiler(scope: ColumnScope, context: CompilerContext): ExpressionCompiler {
  return new ScopedCompiler(scope, context);
}

class ScopedCompiler implements ExpressionCompiler {
  readonly context: CompilerContext;
  readonly #scope: ColumnScope;

  constructor(scope: ColumnScope, context: CompilerContext) {
    this.#scope = scope;
    this.context = context;
  }

  withVariables(variables: readonly LambdaVariable[]): ExpressionCompiler {
    return new ScopedCompiler(scopeOfLambda(this.#scope, variables), this.context);
  }

  compile(expression: Expression): CompiledExpression {
    return asPlainOperand(this.compileWhole(expression));
  }

  /** A column of the dialect `postgresql` keeps its type if it is the whole expression. */
  compileWhole(expression: Expression): CompiledExpression {
    const slot = this.#scope.known(expression);
    if (slot !== undefined) return readSlot(slot);
    const compiled = this.#compileParts(expression);
    return toleratesNullOperands(expression) ? withNullOperandReporting(compiled) : compiled;
  }

  #compileParts(node: Expression): CompiledExpression {
    switch (node.type) {
      case "column":
        return readColumn(node, this.#scope);
      case "prefix":
        return this.#compilePrefix(node);
      case "infix":
        return this.#compileInfix(node);
      case "is null": {
        const { evaluate } = this.compile(node.value);
        return { type: booleanType, evaluate: (row) => evaluate(row) === null };
      }
      case "is distinct":
        return compileIsDistinct(node, this.#operand(node.value), this.#operand(node.from));
      case "between":
        return compileBetween(
          node,
          this.#compileOperand("<", node.value),
          this.compile(node.low),
          this.compile(node.high),
        );
      case "like":
        return compileLike(node, this.compile(node.value), this.compile(node.pattern));
      case "in": {
        const compileItem = (item: Expression): CompiledExpression => withNullOperandReporting(this.compile(item));
        return compileIn(node, this.compile(node.value), node.list.map(compileItem));
      }
      case "field":
        return compileStructFieldAccess(node, this.compile(node.of));
      case "subscript":
        return compileSubscript(node, this.compile(node.of), this.compile(node.index));
      case "call":
        return compileCall(node, this);
      case "cast":
        return this.#compileCast(node);
      case "case":
        return compileCase(node, this);
      case "array":
        return compileArray(node, this);
      case "map":
        return compileMap(node, this);
      case "struct":
        return compileStruct(node, this);
      case "lambda":
        throw new StatementError(node, "A lambda is only allowed as an argument of functions such as TRANSFORM.");
      case "subquery":
        throw new StatementError(node, "A subquery is not allowed here.");
      default:
        return compileLiteral(node);
    }
  }

  /** Warns if the operator compares a value of PostgreSQL, such as an enum, as a text although it has another order. */
  #compileOperand(operator: string, node: Expression): CompiledExpression {
    const value = this.compileWhole(node);
    const comparisons = value.type?.variant === "enum" ? /^[<>]=?$/ : /^[<>=]/;
    return asPlainOperand(comparisons.test(operator) ? reportingTextOrder(value) : value);
  }

  #operand(node: Expression): ComparisonOperand {
    return { node, value: this.compile(node) };
  }

  #compilePrefix(node: PrefixExpression): CompiledExpression {
    const { operator, operand } = node;
    if (operator === "NOT") return compileNot(compileCondition(operand, this.compile(operand), "NOT"));
    if (operator === "-" && operand.type === "number") return compileNumber(operand, "-");
    return compileUnarySign(node, this.compile(operand));
  }

  #compileInfix(node: InfixExpression): CompiledExpression {
    const { operator } = node;
    const [left, right] = [this.#compileOperand(operator, node.left), this.#compileOperand(operator, node.right)];
    switch (operator) {
      case "AND":
        return compileAnd(compileCondition(node.left, left, "AND"), compileCondition(node.right, right, "AND"));
      case "OR":
        return compileOr(compileCondition(node.left, left, "OR"), compileCondition(node.right, right, "OR"));
      case "+":
      case "-":
      case "*":
      case "/":
      case "%":
        return compileArithmetic(node, operator, left, right);
      case "||":
        return compileArithmetic(node, "+", this.#text(node.left, left), this.#text(node.right, right));
      default:
        return compileComparison(node, operator, { node: node.left, value: left }, { node: node.right, value: right });
    }
  }

  #text(node: Expression, value: CompiledExpression): CompiledExpression {
    if (value.type?.kind === "VARCHAR") return value;
    throw new StatementError(
      node,
      `|| concatenates texts, but this is ${formatTypeOf(value)}. Use CAST(… AS VARCHAR).`,
    );
  }

  #compileCast(node: CastExpression): CompiledExpression {
    const value = this.compile(node.value);
    const to = this.context.resolveType(node.to);
    if (value.type === null) return compiledLiteral(to, null);
    const cast = findCast(value.type, to);
    if (cast !== undefined) return withConversion(value, to, cast);
    const hint = value.type.kind === "BYTES" && to.kind === "VARCHAR" ? " Use FROM_BYTES." : "";
    throw new StatementError(node, `${formatSqlType(value.type)} cannot be cast to ${formatSqlType(to)}.${hint}`);
  }
}
