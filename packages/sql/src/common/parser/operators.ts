/** Operator precedence. The parser and the printer share this table, so they agree on the parentheses. */
import type { Expression, InfixOperator, PredicateExpression, PrefixOperator } from "./expression-tree.ts";

const lambdaPrecedence = 0;
/** `=`, `<`, IS, IN, LIKE, BETWEEN: all operators that return a BOOLEAN for values. */
export const comparisonPrecedence = 4;
/** `->` and `[…]`. */
export const memberAccessPrecedence = 9;
const operandPrecedence = 10;

export const infixPrecedences: Readonly<Record<InfixOperator, number>> = {
  OR: 1,
  AND: 2,
  "=": comparisonPrecedence,
  "<>": comparisonPrecedence,
  "<": comparisonPrecedence,
  "<=": comparisonPrecedence,
  ">": comparisonPrecedence,
  ">=": comparisonPrecedence,
  "||": 5,
  "+": 6,
  "-": 6,
  "*": 7,
  "/": 7,
  "%": 7,
};

export const prefixPrecedences: Readonly<Record<PrefixOperator, number>> = { NOT: 3, "-": 8, "+": 8 };

/** Operators that may follow a value, to suggest one for a misspelt word. */
export const operatorWords: readonly string[] = ["AND", "OR", "NOT", "IS", "IN", "LIKE", "BETWEEN"];

export function isInfixOperator(operator: string): operator is InfixOperator {
  return Object.hasOwn(infixPrecedences, operator);
}

/** The precedence of the outermost operator. */
export function precedenceOf(expression: Expression): number {
  if (isPredicate(expression)) return comparisonPrecedence;
  switch (expression.type) {
    case "lambda":
      return lambdaPrecedence;
    case "infix":
      return infixPrecedences[expression.operator];
    case "prefix":
      return prefixPrecedences[expression.operator];
    case "field":
    case "subscript":
      return memberAccessPrecedence;
    default:
      return operandPrecedence;
  }
}

export function isPredicate(expression: Expression): expression is PredicateExpression {
  return ["is null", "is distinct", "between", "in", "like"].includes(expression.type);
}
