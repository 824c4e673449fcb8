/** Parses an operand in ksqlDB's dialect: a literal, column, call, constructor, CASE, CAST, lambda or parentheses. */
import { readDataType } from "./data-types.ts";
import type { CaseBranch, Expression, LambdaExpression } from "./expression-tree.ts";
import { readExpression } from "./expressions.ts";
import { tryReadLiteral } from "./names.ts";
import type { TokenReader } from "./token-reader.ts";
import type { WithoutTextRange } from "./tree.ts";

export function readOperand(reader: TokenReader): Expression {
  const literal = tryReadLiteral(reader);
  if (literal !== undefined) return literal;
  const { kind, value, start } = reader.next;
  const form = kind === "word" ? formsByWord.get(value) : undefined;
  const opening = reader.symbolAhead(1);
  if (form !== undefined && (form.before === undefined || form.before === opening)) {
    reader.advance();
    return { ...form.read(reader), at: reader.since(start) };
  }
  // Parentheses have no node of their own, since the tree already has the grouping.
  if (kind === "symbol" && value === "(")
    return isAtLambda(reader) ? readLambda(reader) : reader.inParentheses(() => readExpression(reader));
  if (!reader.isName("a value")) reader.fail();
  if (opening === "=>") return readLambda(reader);
  return opening === "(" ? readCall(reader) : readColumn(reader);
}

/** Keywords that start an operand. Some do so only before a certain bracket, and are names everywhere else. */
const formsByWord = new Map<string, { read: (reader: TokenReader) => WithoutTextRange<Expression>; before?: string }>([
  ["CASE", { read: readCase }],
  ["CAST", { read: readCast, before: "(" }],
  ["ARRAY", { read: readArray, before: "[" }],
  ["MAP", { read: readMap, before: "(" }],
  ["STRUCT", { read: readStruct, before: "(" }],
]);

function readColumn(reader: TokenReader): Expression {
  const first = reader.readName();
  if (reader.symbolAhead(0) !== ".") return { type: "column", name: first, at: first.at };
  reader.advance();
  const name = reader.readName();
  return { type: "column", source: first, name, at: reader.since(first.at.start) };
}

function readCall(reader: TokenReader): Expression {
  const name = reader.readName();
  const given = reader.inParentheses(() => {
    if (reader.takeSymbol("*")) return "*";
    return reader.isSymbol(")") ? [] : reader.list(() => readExpression(reader));
  });
  return { type: "call", name, arguments: given, at: reader.since(name.at.start) };
}

/** Whether the next tokens are `(name, …) =>`. */
export function isAtLambda(reader: TokenReader): boolean {
  let ahead = 1;
  while (["word", "quoted name"].includes(reader.peek(ahead).kind) && reader.symbolAhead(ahead + 1) === ",") ahead += 2;
  return reader.symbolAhead(ahead + 1) === ")" && reader.symbolAhead(ahead + 2) === "=>";
}

function readLambda(reader: TokenReader): LambdaExpression {
  const { start } = reader.next;
  const parameters = reader.isSymbol("(")
    ? reader.inParentheses(() => reader.list(() => reader.readName()))
    : [reader.readName()];
  reader.expectSymbol("=>");
  const body = readExpression(reader);
  return { type: "lambda", parameters, body, at: reader.since(start) };
}

function readCast(reader: TokenReader): WithoutTextRange<Expression> {
  return reader.inParentheses(() => {
    const value = readExpression(reader);
    reader.expectWord("AS");
    return { type: "cast", value, to: readDataType(reader) };
  });
}

function readCase(reader: TokenReader): WithoutTextRange<Expression> {
  const subject = reader.isWord("WHEN") ? {} : { subject: readExpression(reader) };
  const branches: CaseBranch[] = [];
  do branches.push(readBranch(reader));
  while (reader.isWord("WHEN"));
  const otherwise = reader.takeWord("ELSE") ? { otherwise: readExpression(reader) } : {};
  reader.expectWord("END");
  return { type: "case", ...subject, branches, ...otherwise };
}

function readBranch(reader: TokenReader): CaseBranch {
  const { start } = reader.next;
  reader.expectWord("WHEN");
  const when = readExpression(reader);
  reader.expectWord("THEN");
  const result = readExpression(reader);
  return { when, result, at: reader.since(start) };
}

function readArray(reader: TokenReader): WithoutTextRange<Expression> {
  reader.expectSymbol("[");
  const items = reader.isSymbol("]") ? [] : reader.longList(readExpression);
  reader.expectSymbol("]");
  return { type: "array", items };
}

function readMap(reader: TokenReader): WithoutTextRange<Expression> {
  const entries = readAssignments(reader, () => {
    const key = readExpression(reader);
    reader.expectSymbol(":=");
    return { key, value: readExpression(reader), at: reader.since(key.at.start) };
  });
  return { type: "map", entries };
}

function readStruct(reader: TokenReader): WithoutTextRange<Expression> {
  const fields = readAssignments(reader, () => {
    const name = reader.readName();
    reader.expectSymbol(":=");
    return { name, value: readExpression(reader), at: reader.since(name.at.start) };
  });
  return { type: "struct", fields };
}

function readAssignments<Assignment>(reader: TokenReader, readOne: () => Assignment): Assignment[] {
  return reader.inParentheses(() => (reader.isSymbol(")") ? [] : reader.list(readOne)));
}
