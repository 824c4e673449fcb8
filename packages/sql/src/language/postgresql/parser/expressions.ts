/**
 * Parses expressions with PostgreSQL's operators, by precedence climbing. A table gives each operator its precedence,
 * and the function that reads what follows it. An operator without a node of its own becomes a call with its name.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { nestingDepthMax } from "../../../common/parser/limits.ts";
import { readTextLiteral } from "../../../common/parser/names.ts";
import { isInfixOperator, operatorWords } from "../../../common/parser/operators.ts";
import type { SubqueryExpression } from "../../../common/parser/query-tree.ts";
import type { Grammar, TokenReader } from "../../../common/parser/token-reader.ts";
import { readCastTo } from "./casts.ts";
import { negatedIf, operatorCall, rowItems } from "./nodes.ts";
import { readStandardOperand } from "./operands.ts";
import { isAtSubquery, readSubquery } from "./query.ts";
import { refuseUnsupported, standardReservedWords, takeSchema } from "./words.ts";

export const standardGrammar: Grammar = {
  reservedWords: standardReservedWords,
  readExpression: readStandardExpression,
};

export const precedences = {
  or: 1,
  and: 2,
  not: 3,
  is: 4,
  comparison: 5,
  test: 6,
  other: 7,
  sum: 8,
  product: 9,
  power: 10,
  zone: 11,
  sign: 12,
  access: 13,
} as const;

/** An operator that has just been read, and what is before it. */
interface Operation {
  readonly operator: string;
  readonly precedence: number;
  readonly left: Expression;
  readonly start: number;
}

type OperationReader = (reader: TokenReader, operation: Operation) => Expression;

const operatorRows: readonly (readonly [string, number, OperationReader])[] = [
  ["OR", precedences.or, readInfix],
  ["AND", precedences.and, readInfix],
  ["IS ISNULL NOTNULL", precedences.is, readIs],
  ["= <> != < <= > >=", precedences.comparison, readComparison],
  ["NOT BETWEEN IN LIKE ILIKE", precedences.test, readTest],
  ["|| -> ->> #> #>> ~ ~* !~ !~* @> <@ && ? ?| ?& & | # << >> @@ <->", precedences.other, readInfix],
  ["~~ ~~* !~~ !~~*", precedences.other, readLikeOperator],
  ["OPERATOR", precedences.other, readQualifiedOperator],
  ["+ -", precedences.sum, readInfix],
  ["* / %", precedences.product, readInfix],
  ["^", precedences.power, readInfix],
  ["AT", precedences.zone, readTimeZone],
  ["COLLATE", precedences.zone, readCollation],
  ["::", precedences.access, (reader, { left, start }) => readCastTo(reader, left, start)],
  ["[", precedences.access, readSubscript],
  [
    ".",
    precedences.access,
    (reader, { left, start }) => ({ type: "field", of: left, name: reader.readLabel(), at: reader.since(start) }),
  ],
];

const operators = new Map(
  operatorRows.flatMap(([signs, precedence, read]) =>
    signs.split(" ").map((sign) => [sign, { precedence, read }] as const),
  ),
);

/** Parses an expression whose operators have at least that precedence. */
export function readStandardExpression(reader: TokenReader, precedenceMin = 0): Expression {
  const { start } = reader.next;
  return reader.nested(() => {
    let left = readPrefixed(reader);
    for (let count = 0, depth = 0; ; count++) {
      const operator = nextOperator(reader, left);
      const found = operators.get(operator);
      if (found === undefined || found.precedence < precedenceMin) return left;
      if (count > 0) reader.countChainedOperator();
      for (let tokens = operatorSigns(reader).length || 1; tokens > 0; tokens--) reader.advance();
      left = found.read(reader, { operator, precedence: found.precedence, left, start });
      // Only the chains of plain operators are compiled without recursion.
      if (left.type !== "infix" && ++depth > nestingDepthMax)
        reader.refuse(`more than ${nestingDepthMax} nested expressions`);
    }
  });
}

export function readExpressions(reader: TokenReader): Expression[] {
  return reader.longList(readStandardExpression);
}

function nextOperator(reader: TokenReader, left: Expression): string {
  if (reader.next.kind === "word") refuseUnsupported(reader, ["SIMILAR TO", "NOT SIMILAR TO", "OVERLAPS"]);
  reader.expecting("an operator", operatorWords);
  const signs = operatorSigns(reader).join("");
  if (!["", "!=", "=>"].includes(signs) && !operators.has(signs)) refuseOperator(reader);
  const operator = signs || (reader.symbolAhead(0) ?? reader.wordAhead(0));
  if (operator === "AT" && reader.wordAhead(1) !== "TIME") return "";
  if (operator === "OPERATOR" && !(reader.dialect.hasCustomOperators && reader.symbolAhead(1) === "(")) return "";
  if (operator !== "->") return operator === "!=" ? "<>" : operator;
  if (reader.symbolAhead(1) === "*") reader.refuse("->* is not supported in standard SQL");
  // ksqlDB's `struct->field` binds as tightly as a dot. In `struct->'a'->b` it does not belong to the literal.
  const isField = ["word", "quoted name"].includes(reader.peek(1).kind) && reader.symbolAhead(2) !== "(";
  return isField && left.type !== "text" && left.type !== "number" ? "." : operator;
}

/** The longest length of a name in PostgreSQL. */
const operatorLengthMax = 63;

/** The tokens of the next operator in the dialect `postgresql`. The lexer cannot join them, since `>>` also ends two types. */
function operatorSigns(reader: TokenReader): string[] {
  const signs: string[] = [];
  for (let end = reader.next.start; reader.dialect.hasCustomOperators && signs.length < operatorLengthMax;) {
    const token = reader.peek(signs.length);
    if (token.kind !== "symbol" || token.start !== end || !/^[-+*/<>=~!@#%^&|?]/.test(token.value)) break;
    signs.push(token.value);
    end = token.end;
  }
  // These are the signs of the operand.
  while (signs.length > 1 && signs[0] !== "#" && /^[+-]$/.test(signs.at(-1) ?? "")) signs.pop();
  return signs;
}

function refuseOperator(reader: TokenReader): never {
  return reader.refuse(
    `the operator ${operatorSigns(reader).join("")} is not supported`,
    undefined,
    "undefined_function",
  );
}

function readPrefixed(reader: TokenReader): Expression {
  const { start } = reader.next;
  const operator = reader.symbolAhead(0) ?? reader.wordAhead(0);
  if (reader.dialect.hasCustomOperators && operator === "~" && reader.advance())
    return operatorCall("~", [readStandardExpression(reader, precedences.sum)], reader.since(start));
  if (operator === "!" && operatorSigns(reader).join("") === "!!" && reader.advance() && reader.advance())
    return operatorCall("!!", [readStandardExpression(reader, precedences.sum)], reader.since(start));
  if (reader.dialect.hasCustomOperators && /^[@|!#]/.test(operator)) refuseOperator(reader);
  if (operator !== "NOT" && operator !== "-" && operator !== "+") return readStandardOperand(reader);
  reader.advance();
  const operand = readStandardExpression(reader, operator === "NOT" ? precedences.not : precedences.sign);
  return { type: "prefix", operator, operand, at: reader.since(start) };
}

function readInfix(reader: TokenReader, { operator, precedence, left, start }: Operation): Expression {
  const right = readStandardExpression(reader, precedence + 1);
  const at = reader.since(start);
  if (isInfixOperator(operator)) return { type: "infix", operator, left, right, at };
  return negatedIf(operator.startsWith("!"), operatorCall(operator.replace("!", ""), [left, right], at));
}

/** LIKE and ILIKE as PostgreSQL prints them. ESCAPE is a call of `like_escape` there. */
function readLikeOperator(reader: TokenReader, operation: Operation): Expression {
  const { operator, precedence, left, start } = operation;
  const [isNegated, word] = [operator.startsWith("!"), operator.endsWith("*") ? "ILIKE" : "LIKE"];
  const quantified = takeQuantified(reader, { ...operation, operator: isNegated ? `NOT ${word}` : word });
  if (quantified !== undefined) return quantified;
  const pattern = readStandardExpression(reader, precedence + 1);
  const operands =
    pattern.type === "call" && pattern.name.name === "LIKE_ESCAPE" && pattern.arguments !== "*"
      ? pattern.arguments.map((each, index) => (index === 1 && each.type === "cast" ? each.value : each))
      : [pattern];
  return negatedIf(isNegated, operatorCall(word, [left, ...operands], reader.since(start)));
}

/** `OPERATOR(pg_catalog.~)`. */
function readQualifiedOperator(reader: TokenReader, operation: Operation): Expression {
  reader.expectSymbol("(");
  takeSchema(reader);
  const signs = operatorSigns(reader);
  const operator = signs.join("").replace("!=", "<>");
  const read = operators.get(operator)?.read;
  if (read === undefined || ![readInfix, readComparison, readLikeOperator].includes(read))
    return reader.fail("an operator");
  for (const _ of signs) reader.advance();
  reader.expectSymbol(")");
  return read(reader, { ...operation, operator });
}

/** The equality of rows becomes that of their items, which a join can use as its key. */
function readComparison(reader: TokenReader, operation: Operation): Expression {
  const written = takeQuantified(reader, operation) ?? readInfix(reader, operation);
  const node = reader.dialect.hasSubqueryExpressions ? withRowOfSubquery(written) : written;
  if (node.type !== "infix" || node.operator !== "=") return node;
  const [lefts, rights] = [rowItems(node.left), rowItems(node.right)];
  if (lefts.length !== rights.length) return node;
  return lefts
    .map((left, index): Expression => ({ ...node, left, right: rights[index] ?? left }))
    .reduce((left, right) => {
      reader.countChainedOperator();
      return { ...node, operator: "AND", left, right };
    });
}

function withRowOfSubquery(node: Expression): Expression {
  if (node.type !== "infix" || node.right.type !== "subquery" || node.right.kind !== "scalar") return node;
  const [subquery, { length: width }] = [node.right, rowItems(node.left)];
  const items = Array.from({ length: width }, (_, index) => ({ ...subquery, item: { index, width } }));
  return width === 1 ? node : { ...node, right: operatorCall("ROW", items, subquery.at) };
}

/** ALL holds unless the opposite comparison holds for any row. */
const quantifiedComparisons: Readonly<Record<string, SubqueryExpression["anyOf"]>> = {
  "< ANY": ["<"],
  "<= ANY": ["<="],
  "> ANY": [">"],
  ">= ANY": [">="],
  "<> ANY": ["<", ">"],
  "< ALL": [">="],
  "<= ALL": [">"],
  "> ALL": ["<="],
  ">= ALL": ["<"],
  "= ALL": ["<", ">"],
};

/** `ANY (…)` or `ALL (…)`. With an array it is a call whose last argument is the operator. */
function takeQuantified(reader: TokenReader, { operator, left, start }: Operation): Expression | undefined {
  const quantifier = ["ANY", "SOME", "ALL"].find((word) => reader.takePhrase(word))?.replace("SOME", "ANY");
  if (quantifier === undefined) return undefined;
  if (!isAtSubquery(reader)) {
    const array = reader.inParentheses(() => readStandardExpression(reader));
    const at = reader.since(start);
    return operatorCall(quantifier, [left, array, { type: "text", value: operator, at }], at);
  }
  const test = readIn(reader, left, start);
  if (operator === (quantifier === "ANY" ? "=" : "<>")) return negatedIf(quantifier === "ALL", test);
  const anyOf = quantifiedComparisons[`${operator} ${quantifier}`];
  if (
    reader.dialect.hasSubqueryExpressions &&
    anyOf !== undefined &&
    test.type === "subquery" &&
    test.values.length === 1
  )
    return negatedIf(quantifier === "ALL", { ...test, kind: "any", anyOf });
  return reader.refuse(`${operator} ${quantifier} is not supported with a subquery. Use min, max or EXISTS`, start);
}

function readIn(reader: TokenReader, value: Expression, start: number): Expression {
  if (isAtSubquery(reader))
    return {
      type: "subquery",
      kind: "in",
      values: rowItems(value),
      query: readSubquery(reader),
      at: reader.since(start),
    };
  return { type: "in", value, list: reader.inParentheses(() => readExpressions(reader)), at: reader.since(start) };
}

function readIs(reader: TokenReader, { operator, left: value, start }: Operation): Expression {
  const isNegated = operator === "IS" ? reader.takeWord("NOT") : operator === "NOTNULL";
  if (operator !== "IS" || reader.takeWord("NULL") || reader.takeWord("UNKNOWN"))
    return negatedIf(isNegated, { type: "is null", value, at: reader.since(start) });
  const truth = ["TRUE", "FALSE"].find((word) => reader.takeWord(word));
  if (truth !== undefined) return negatedIf(isNegated, operatorCall(`IS ${truth}`, [value], reader.since(start)));
  reader.expectWord("DISTINCT", "FROM");
  const from = readStandardExpression(reader, precedences.comparison);
  return negatedIf(isNegated, { type: "is distinct", value, from, at: reader.since(start) });
}

function readTest(reader: TokenReader, operation: Operation): Expression {
  const { operator, left: value, start } = operation;
  const isNegated = operator === "NOT";
  const word = isNegated
    ? (["BETWEEN", "IN", "LIKE", "ILIKE"].find((each) => reader.takeWord(each)) ?? reader.fail())
    : operator;
  const readOperand = (): Expression => readStandardExpression(reader, precedences.other);
  if (word === "IN") return negatedIf(isNegated, readIn(reader, value, start));
  if (word === "BETWEEN") {
    refuseUnsupported(reader, ["SYMMETRIC"]);
    const low = readOperand();
    reader.expectWord("AND");
    return negatedIf(isNegated, { type: "between", value, low, high: readOperand(), at: reader.since(start) });
  }
  const quantified = takeQuantified(reader, { ...operation, operator: isNegated ? `NOT ${word}` : word });
  if (quantified !== undefined) return quantified;
  const operands = [value, readOperand(), ...(reader.takeWord("ESCAPE") ? [readTextLiteral(reader)] : [])];
  return negatedIf(isNegated, operatorCall(word, operands, reader.since(start)));
}

function readTimeZone(reader: TokenReader, { left, start }: Operation): Expression {
  reader.expectWord("TIME", "ZONE");
  const zone = readStandardExpression(reader, precedences.sign);
  const at = reader.since(start);
  return { type: "call", name: { name: "TIMEZONE", written: "timezone", at }, arguments: [zone, left], at };
}

function readCollation(reader: TokenReader, { left, start }: Operation): Expression {
  if (reader.dialect.hasSchemas && reader.takePhrase("PG_CATALOG")) reader.expectSymbol(".");
  const { name, at, written = name } = reader.readName();
  if (reader.dialect.hasCollations)
    return /^(?:C(?:\.utf-?8)?|POSIX|default|ucs_basic)$/i.test(name)
      ? { ...left, plainCollation: name }
      : operatorCall("COLLATE", [left, { type: "text", value: written, at }], reader.since(start));
  return name === "C" || name === "POSIX" ? left : reader.refuse('COLLATE is not supported, except for "C"', at.start);
}

/** `[index]`, or the slice `[first:last]`, whose ends are optional. */
function readSubscript(reader: TokenReader, { left, start }: Operation): Expression {
  const readEnd = (next: string, digits: string): Expression =>
    reader.symbolAhead(0) === next ? { type: "number", digits, at: left.at } : readStandardExpression(reader);
  const index = readEnd(":", "1");
  const last = reader.takeSymbol(":") ? readEnd("]", "2147483647") : undefined;
  reader.expectSymbol("]");
  const at = reader.since(start);
  return last === undefined ? { type: "subscript", of: left, index, at } : operatorCall("[:]", [left, index, last], at);
}
