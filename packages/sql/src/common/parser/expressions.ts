/**
 * Parses the expressions of ksqlDB's dialect by operator precedence (a Pratt parser). One loop handles infix and
 * postfix operators, so `a + 1 IS NULL AND b` groups correctly. Within standard SQL, the reader has a `grammar` whose
 * parser takes over.
 */

import type { Expression, PredicateExpression } from "./expression-tree.ts";
import { readOperand } from "./operands.ts";
import {
  comparisonPrecedence,
  infixPrecedences,
  isInfixOperator,
  operatorWords,
  prefixPrecedences,
} from "./operators.ts";
import type { TokenReader } from "./token-reader.ts";
import type { WithoutTextRange } from "./tree.ts";

/** Parses an expression whose operators have at least the precedence `precedenceMin`. */
export function readExpression(reader: TokenReader, precedenceMin = 0): Expression {
  if (reader.grammar !== undefined) return reader.grammar.readExpression(reader);
  const { start } = reader.next;
  return reader.nested(() => {
    let left = readPrefixed(reader);
    let next = readContinuation(reader, start, left, precedenceMin);
    while (next !== undefined) {
      left = next;
      next = readContinuation(reader, start, left, precedenceMin);
      if (next !== undefined) reader.countChainedOperator();
    }
    return left;
  });
}

function readPrefixed(reader: TokenReader): Expression {
  const { start } = reader.next;
  const operator = reader.symbolAhead(0) ?? reader.wordAhead(0);
  if (operator !== "NOT" && operator !== "-" && operator !== "+") return readOperand(reader);
  reader.advance();
  const operand = readExpression(reader, prefixPrecedences[operator]);
  return { type: "prefix", operator, operand, at: reader.since(start) };
}

/** Parses the operator after `left` and its right side; returns undefined if the expression ends here. */
function readContinuation(
  reader: TokenReader,
  start: number,
  left: Expression,
  precedenceMin: number,
): Expression | undefined {
  reader.expecting("an operator", operatorWords);
  const sign = reader.symbolAhead(0) ?? reader.wordAhead(0);
  if (sign === "[" || sign === "->") return readAccess(reader, start, left);
  const operator = sign === "!=" ? "<>" : sign;
  if (!isInfixOperator(operator))
    return precedenceMin <= comparisonPrecedence ? readPredicate(reader, start, left) : undefined;
  const precedence = infixPrecedences[operator];
  if (precedence < precedenceMin) return undefined;
  reader.advance();
  const right = readExpression(reader, precedence + 1);
  return { type: "infix", operator, left, right, at: reader.since(start) };
}

/** `left->name` and `left[index]`. `left->*` is not an expression; SELECT parses it. */
function readAccess(reader: TokenReader, start: number, left: Expression): Expression | undefined {
  if (reader.next.value === "[") {
    reader.advance();
    const index = readExpression(reader);
    reader.expectSymbol("]");
    return { type: "subscript", of: left, index, at: reader.since(start) };
  }
  if (reader.symbolAhead(1) === "*") return undefined;
  reader.advance();
  const name = reader.readName();
  return { type: "field", of: left, name, at: reader.since(start) };
}

/** `IS [NOT] …`, and `[NOT] BETWEEN`, `LIKE` and `IN`. `a NOT IN b` has the same tree as `NOT a IN b`. */
function readPredicate(reader: TokenReader, start: number, value: Expression): Expression | undefined {
  const first = reader.wordAhead(0);
  if (!["IS", "NOT", "BETWEEN", "LIKE", "IN"].includes(first)) return undefined;
  if (first === "IS") reader.advance();
  const isNegated = reader.takeWord("NOT");
  const found = first === "IS" ? readIs(reader, value) : readTest(reader, value);
  const test: PredicateExpression = { ...found, at: reader.since(start) };
  return isNegated ? { type: "prefix", operator: "NOT", operand: test, at: test.at } : test;
}

function readTest(reader: TokenReader, value: Expression): WithoutTextRange<PredicateExpression> {
  if (reader.takeWord("BETWEEN")) {
    const low = readExpression(reader, comparisonPrecedence + 1);
    reader.expectWord("AND");
    return { type: "between", value, low, high: readExpression(reader, comparisonPrecedence + 1) };
  }
  if (reader.takeWord("IN")) {
    return { type: "in", value, list: reader.inParentheses(() => reader.longList(readExpression)) };
  }
  reader.expectWord("LIKE");
  const pattern = readExpression(reader, comparisonPrecedence + 1);
  const escaped = reader.takeWord("ESCAPE") ? { escape: reader.takeKind("text") ?? reader.fail() } : {};
  return { type: "like", value, pattern, ...escaped };
}

function readIs(reader: TokenReader, value: Expression): WithoutTextRange<PredicateExpression> {
  if (reader.takeWord("NULL")) return { type: "is null", value };
  reader.expectWord("DISTINCT", "FROM");
  return { type: "is distinct", value, from: readExpression(reader, comparisonPrecedence + 1) };
}

export function takeCondition(reader: TokenReader, word: string): Expression | undefined {
  return reader.takeWord(word) ? readExpression(reader) : undefined;
}
