/**
 * Compiles expressions to closures with PostgreSQL's results. `evaluate` throws where PostgreSQL raises an error.
 *
 * The compiler walks the syntax tree, and hands each node with its compiled operands to the function for its kind. The
 * `scope` says where the row has a column, or a part that was computed earlier, such as an aggregate. If the row has
 * the scales (numbers of decimals) of `numeric` values, a `ScaleCompiler` gives their texts trailing zeros.
 */

import type { DataType } from "../../../common/parser/data-types.ts";
import type {
  CaseExpression,
  CastExpression,
  Expression,
  InfixExpression,
  PrefixExpression,
} from "../../../common/parser/expression-tree.ts";
import type { NumberLiteral } from "../../../common/parser/tree.ts";
import { visitExpression } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { decimalOfText } from "../../../common/values/casts.ts";
import { withCollationOf } from "../../../common/values/collations/collated-types.ts";
import { hasCutTimes, withCutTimes } from "../../../common/values/cut-times.ts";
import { typeOfDecimal } from "../../../common/values/decimals.ts";
import type { IntervalParts } from "../../../common/values/interval-text.ts";
import { partsOf } from "../../../common/values/intervals.ts";
import { exactType, numericType, withZone } from "../../../common/values/postgresql-types.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import { intType, type SqlType } from "../../../common/values/sql-type.ts";
import { evaluatingOnce } from "../../expressions/cached-operand.ts";
import { FunctionRegistry } from "../../expressions/calls/registry.ts";
import { typeOfIntegerLiteral } from "../../expressions/coerce.ts";
import { compileMap, compileStruct } from "../../expressions/collections.ts";
import { type CompiledExpression, compiledLiteral, readSlot } from "../../expressions/compiled.ts";
import type { CompilerContext, ExpressionCompiler } from "../../expressions/compiler.ts";
import { compileLiteral } from "../../expressions/literals.ts";
import { compileAnd, compileCondition, compileNot, compileOr } from "../../expressions/logic.ts";
import { type ColumnScope, type LambdaVariable, readColumn, scopeOfLambda } from "../../expressions/scope.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { resultsOfCase, rowItems } from "../parser/nodes.ts";
import { applyOperator, compileStandardCall } from "./calls.ts";
import { findStandardCast } from "./casts.ts";
import { withDefaultCollation } from "./collation.ts";
import { combine, compareRows, isComparison, isDistinct, isIn } from "./comparisons.ts";
import { cast, cuttingTimes, inZone, isUntyped, numericTypeOf, unify } from "./conversions.ts";
import { inDomain } from "./domains.ts";
import { computed, constantOf, lenient, refusingAt } from "./evaluation.ts";
import { fieldOf } from "./functions/json.ts";
import { like } from "./functions/patterns.ts";
import { flaggedOperandsOf, keepingMoney } from "./printed-operands.ts";
import { ScaleCompiler } from "./scales.ts";
import { requireZoneIndependence, shiftedFor } from "./stored-zone.ts";
import { asSentText, sentTextOfArray } from "./template-values.ts";
import { zoneOfSession } from "./times.ts";
import { types, typesByName } from "./types.ts";
import { requireSupportedSettings } from "./unsupported-settings.ts";
import { isClockCall } from "./volatile.ts";

export function compileStandardExpression(
  expression: Expression,
  scope: ColumnScope,
  context: CompilerContext,
): CompiledExpression {
  return createStandardCompiler(scope, context).compile(expression);
}

export function createStandardCompiler(scope: ColumnScope, context: CompilerContext): ExpressionCompiler {
  return new StandardCompiler(scope, context);
}

/** The value of `INTERVAL '1' HOUR`, `2 * INTERVAL '1 day'` or `'5 minutes'`; undefined for anything but such a constant. */
export function constantInterval(expression: Expression): IntervalParts | undefined {
  const scope: ColumnScope = { known: () => undefined, column: () => ({ index: 0, type: types.text }) };
  const context: CompilerContext = {
    functions: new FunctionRegistry([]),
    resolveType: (type) => resolveType(type, new Map()),
  };
  try {
    const value = refusingAt(expression, () =>
      constantOf(cast(compileStandardExpression(expression, scope, context), types.interval)),
    );
    return value ? partsOf(value) : undefined;
  } catch (error) {
    if (error instanceof StatementError) return undefined;
    throw error;
  }
}

class StandardCompiler implements ExpressionCompiler {
  readonly context: CompilerContext;
  readonly #scope: ColumnScope;
  /** The arguments of a call are needed again if none of PostgreSQL's overloads takes them. */
  readonly #compiled = new Map<Expression, CompiledExpression>();
  readonly #scales: ScaleCompiler | undefined;

  constructor(scope: ColumnScope, context: CompilerContext) {
    this.#scope = scope;
    this.context = context;
    if (scope.scaleOf !== undefined)
      this.#scales = new ScaleCompiler(scope, {
        compile: (node) => this.compile(node),
        choose: (node, results) => this.#compileCase(node, () => results),
        parameters: context.parameters,
      });
  }

  withVariables(variables: readonly LambdaVariable[]): ExpressionCompiler {
    return new StandardCompiler(scopeOfLambda(this.#scope, variables), this.context);
  }

  compile(node: Expression): CompiledExpression {
    // A chain of operators is compiled in a loop, since it can be deeper than the stack.
    const chain: Expression[] = [];
    for (
      let part: Expression | undefined = node;
      part !== undefined && !this.#compiled.has(part);
      part = firstOperand(part)
    ) {
      const slot = this.#scope.known(part);
      if (slot !== undefined) {
        this.#compiled.set(part, this.#inDialect(readSlot(slot)));
        this.context.observer?.slot(part, slot.type);
        if (part.type === "call" && isClockCall(part))
          refusingAt(part, () => requireSupportedSettings(part, [], slot.type, this.context));
        break;
      }
      chain.push(part);
    }
    for (const part of chain.reverse())
      this.#compiled.set(
        part,
        refusingAt(part, () => this.#inspect(part, this.#compileNode(part))),
      );
    return this.#compiled.get(node) as CompiledExpression;
  }

  /** Shows the node to the observer, and refuses the node if it depends on a setting or zone that is not followed. */
  #inspect(node: Expression, result: CompiledExpression): CompiledExpression {
    const { castZone, observer, database } = this.context;
    if (castZone === undefined && observer === undefined && database === undefined) return result;
    const operands = new Map<Expression, CompiledExpression>();
    visitExpression(node, (part) => {
      const operand = this.#compiled.get(part);
      if (operand !== undefined) operands.set(part, operand);
      return operand === undefined;
    });
    observer?.expression(node, operands, result);
    requireSupportedSettings(node, [...operands.values()], result.type, this.context);
    if (castZone !== undefined) requireZoneIndependence(node, [...operands.values()], result.type, castZone);
    return result;
  }

  /** In the dialect `postgresql`, a type gets its precise rules, the database's collation and the session's zone. */
  #inDialect(value: CompiledExpression): CompiledExpression {
    if (!dialectOf(this.context).hasExactTypes || value.type === null) return value;
    const type = withDefaultCollation(exactType(value.type), this.context);
    return inZone(type === value.type ? value : { ...value, type }, zoneOfSession(this.context));
  }

  #compileNode(node: Expression): CompiledExpression {
    const value = keepingMoney(node, this.#inDialect(this.#compileParts(node)), (part) => this.compile(part));
    const { type } = value;
    if (type === null || node.type === "column") return value;
    return hasCutTimes(this.context.keepsInexactValues ? withCutTimes(type) : type) ? cuttingTimes(value) : value;
  }

  #compileParts(node: Expression): CompiledExpression {
    if (this.#scales !== undefined)
      for (const [operand, printed] of this.#scales.printedOperandsOf(node)) this.#compiled.set(operand, printed);
    if (dialectOf(this.context).hasExactTypes && !this.context.keepsInexactValues)
      for (const [operand, flagged] of flaggedOperandsOf(node, (part) => this.compile(part), this.context))
        this.#compiled.set(operand, flagged);
    switch (node.type) {
      case "column":
        return readColumn(node, this.#scope);
      case "prefix":
        return this.#compilePrefix(node);
      case "infix":
        return this.#compileInfix(node);
      case "is null": {
        const value = this.compile(node.value);
        return computed(types.boolean, [value], (row) => value.evaluate(row) === null);
      }
      case "is distinct":
        return isDistinct(this.#row(node.value), this.#row(node.from));
      case "between":
        return evaluatingOnce(this.#row(node.value), (once) =>
          combine("ALL", [compareRows(">=", once, this.#row(node.low)), compareRows("<=", once, this.#row(node.high))]),
        );
      case "in":
        return isIn(
          this.#row(node.value),
          node.list.map((item) => this.#row(item)),
        );
      case "field":
        return fieldOf(this.compile(node.of), node.name.name);
      case "subscript":
        return applyOperator("[]", this.#all([node.of, node.index]), this.context);
      case "call":
        return this.#scales?.compileCall(node) ?? compileStandardCall(node, this);
      case "cast":
        return inDomain(this.#compileCast(node), node.to, this.context);
      case "case":
        return this.#compileCase(node, () => this.#all(resultsOfCase(node)));
      case "array": {
        const given = this.#all(node.items);
        const { type, values } = unify(given);
        return {
          ...lenient({ kind: "ARRAY", items: type }, values, (items) => items),
          sentText: sentTextOfArray(given),
        };
      }
      case "map":
        return compileMap(node, this);
      case "struct":
        return compileStruct(node, this);
      case "like":
        return like("LIKE", this.compile(node.value), this.compile(node.pattern), node.escape);
      case "lambda":
      case "subquery":
        throw new StatementError(
          node,
          `A ${node.type}${node.type === "lambda" && dialectOf(this.context).hasNamedArguments ? " or a named argument" : ""} is not allowed here.`,
          "feature_not_supported",
        );
      case "number":
        return numberOf(node, "");
      case "boolean":
        return { ...compileLiteral(node), sentText: node.isParameter && String(node.value) };
      default:
        return compileLiteral(node);
    }
  }

  #all(nodes: readonly Expression[]): CompiledExpression[] {
    return nodes.map((node) => this.compile(node));
  }

  #row(node: Expression): CompiledExpression[] {
    return this.#all(rowItems(node));
  }

  #condition(node: Expression, word: string): CompiledExpression {
    const value = this.compile(node);
    return isUntyped(value) ? cast(value, types.boolean) : compileCondition(node, value, word);
  }

  #compilePrefix({ operator, operand }: PrefixExpression): CompiledExpression {
    if (operator === "NOT") return compileNot(this.#condition(operand, operator));
    return operand.type === "number"
      ? numberOf(operand, operator)
      : applyOperator(operator, [this.compile(operand)], this.context);
  }

  #compileInfix({ operator, left, right }: InfixExpression): CompiledExpression {
    if (isComparison(operator)) return compareRows(operator, this.#row(left), this.#row(right));
    if (operator !== "AND" && operator !== "OR") return applyOperator(operator, this.#all([left, right]), this.context);
    return (operator === "AND" ? compileAnd : compileOr)(
      this.#condition(left, operator),
      this.#condition(right, operator),
    );
  }

  #compileCast(node: CastExpression): CompiledExpression {
    const given = this.compile(node.value);
    const type = this.#resolveType(node.to);
    const hasCast = given.sentText === undefined || findStandardCast(given.type as SqlType, type) !== undefined;
    const value = { ...(hasCast ? given : asSentText(given)), exact: undefined, sentText: undefined };
    if (type === types.numeric || type === numericType) return cast(value, numericTypeOf(value, type.isExact));
    if (!dialectOf(this.context).hasExactTypes) return cast(value, type);
    const target = withCollationOf([value], withZone(exactType(type), zoneOfSession(this.context)));
    return { ...cast(shiftedFor(value, type, this.context.castZone), target), isCast: true };
  }

  #resolveType(type: DataType): SqlType {
    if (type.type === "ARRAY") return { kind: "ARRAY", items: this.#resolveType(type.items) };
    if (type.type === "TIMESTAMP") return types.local;
    return (
      (type.type === "own" && (typesByName.get(type.name.name) ?? this.context.findColumnEnum?.(type.name))) ||
      this.context.resolveType(type)
    );
  }

  /** The results are compiled after the conditions, so that the first error is the one that is reported. */
  #compileCase(node: CaseExpression, resultsOf: () => readonly CompiledExpression[]): CompiledExpression {
    return evaluatingOnce(node.subject === undefined ? [] : this.#row(node.subject), (subject) => {
      const conditions = node.branches.map(({ when }) =>
        subject.length === 0 ? this.#condition(when, "WHEN") : compareRows("=", subject, this.#row(when)),
      );
      const { type, values } = unify(resultsOf());
      return computed(type, [...conditions, ...values], (row) => {
        let index = 0;
        while (index < conditions.length && conditions[index]?.evaluate(row) !== true) index++;
        return values[index]?.evaluate(row) ?? null;
      });
    });
  }
}

/** The left side of an operator, unless it is a row, which is no value. */
function firstOperand(node: Expression): Expression | undefined {
  return node.type === "infix" && rowItems(node.left)[0] === node.left ? node.left : undefined;
}

function numberOf({ digits, isParameter }: NumberLiteral, sign: string): CompiledExpression {
  const value = compileNumber(digits, sign);
  return isParameter ? { ...value, sentText: (sign === "-" ? sign : "") + digits } : value;
}

/** A number with an exponent is exact too. */
function compileNumber(digits: string, sign: string): CompiledExpression {
  // An integer has no negative zero.
  if (/^\d{1,9}$/.test(digits)) return compiledLiteral(intType, Number(sign + digits) || 0);
  const decimal = decimalOfText(sign + digits);
  const exact = compiledLiteral(typeOfDecimal(decimal), decimal.digits);
  return /^\d+$/.test(digits) ? cast(exact, typeOfIntegerLiteral(decimal.digits)) : exact;
}
