/** Prints expressions as SQL, with only the parentheses that are needed. */
import { printDataType } from "./data-types.ts";
import type {
  CaseExpression,
  Expression,
  InfixExpression,
  PredicateExpression,
  PrefixExpression,
} from "./expression-tree.ts";
import { printIdentifier, printLiteral, printTextLiteral } from "./names.ts";
import {
  comparisonPrecedence,
  infixPrecedences,
  isPredicate,
  memberAccessPrecedence,
  precedenceOf,
  prefixPrecedences,
} from "./operators.ts";
import type { Identifier } from "./tree.ts";

/** Adds parentheses if the precedence is below `precedenceMin`. */
export function printExpression(expression: Expression, precedenceMin = 0): string {
  const text = printBare(expression);
  return precedenceOf(expression) < precedenceMin ? `(${text})` : text;
}

function printBare(expression: Expression): string {
  if (isPredicate(expression)) return printTest(expression, "");
  switch (expression.type) {
    case "column":
      return printColumn(expression.source, expression.name);
    case "prefix":
      return printPrefix(expression);
    case "infix":
      return printInfix(expression);
    case "field":
      return `${printExpression(expression.of, memberAccessPrecedence)}->${printIdentifier(expression.name)}`;
    case "subscript":
      return `${printExpression(expression.of, memberAccessPrecedence)}[${printExpression(expression.index)}]`;
    case "call":
      return `${printIdentifier(expression.name)}(${expression.arguments === "*" ? "*" : printExpressions(expression.arguments)})`;
    case "cast":
      return `CAST(${printExpression(expression.value)} AS ${printDataType(expression.to)})`;
    case "case":
      return printCase(expression);
    case "array":
      return `ARRAY[${printExpressions(expression.items)}]`;
    case "map":
      return `MAP(${expression.entries.map(({ key, value }) => `${printExpression(key)} := ${printExpression(value)}`).join(", ")})`;
    case "struct":
      return `STRUCT(${expression.fields.map(({ name, value }) => `${printIdentifier(name)} := ${printExpression(value)}`).join(", ")})`;
    case "lambda":
      return `${printParameters(expression.parameters)} => ${printExpression(expression.body)}`;
    case "subquery":
      return "(SELECT …)";
    default:
      return printLiteral(expression);
  }
}

export function printExpressions(expressions: readonly Expression[]): string {
  return expressions.map((expression) => printExpression(expression)).join(", ");
}

function printColumn(source: Identifier | undefined, name: Identifier): string {
  return source === undefined ? printIdentifier(name) : `${printIdentifier(source)}.${printIdentifier(name)}`;
}

function printPrefix({ operator, operand }: PrefixExpression): string {
  if (operator === "NOT" && isPredicate(operand)) return printTest(operand, "NOT ");
  const text = printExpression(operand, prefixPrecedences[operator]);
  if (operator === "NOT") return `NOT ${text}`;
  // Two minus signs would start a comment.
  return text.startsWith(operator) ? `${operator}(${text})` : `${operator}${text}`;
}

function printInfix({ operator, left, right }: InfixExpression): string {
  const precedence = infixPrecedences[operator];
  return `${printExpression(left, precedence)} ${operator} ${printExpression(right, precedence + 1)}`;
}

/** Prints a predicate with NOT in its standard position. */
function printTest(test: PredicateExpression, not: "NOT " | ""): string {
  const value = printExpression(test.value, comparisonPrecedence);
  switch (test.type) {
    case "is null":
      return `${value} IS ${not}NULL`;
    case "is distinct":
      return `${value} IS ${not}DISTINCT FROM ${printCompared(test.from)}`;
    case "between":
      return `${value} ${not}BETWEEN ${printCompared(test.low)} AND ${printCompared(test.high)}`;
    case "in":
      return `${value} ${not}IN (${printExpressions(test.list)})`;
    case "like": {
      const escaped = test.escape === undefined ? "" : ` ESCAPE ${printTextLiteral(test.escape)}`;
      return `${value} ${not}LIKE ${printCompared(test.pattern)}${escaped}`;
    }
  }
}

function printCompared(value: Expression): string {
  return printExpression(value, comparisonPrecedence + 1);
}

function printCase({ subject, branches, otherwise }: CaseExpression): string {
  return [
    "CASE",
    ...(subject === undefined ? [] : [printExpression(subject)]),
    ...branches.map(({ when, result }) => `WHEN ${printExpression(when)} THEN ${printExpression(result)}`),
    ...(otherwise === undefined ? [] : [`ELSE ${printExpression(otherwise)}`]),
    "END",
  ].join(" ");
}

function printParameters(parameters: readonly Identifier[]): string {
  const names = parameters.map(printIdentifier).join(", ");
  return parameters.length === 1 ? names : `(${names})`;
}
