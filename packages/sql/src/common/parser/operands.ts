/** The operands of expressions: literals, columns, calls, constructors, CASE, lambdas and parentheses. */
import { readDataType } from "./data-types.ts";
import type { CaseBranch, Expression, LambdaExpression } from "./expression-tree.ts";
import { readExpression } from "./expressions.ts";
import { tryReadLiteral } from "./names.ts";
import type { TokenReader } from "./token-reader.ts";

export function readOperand(reader: TokenReader): Expression {
  const literal = tryReadLiteral(reader);
  if (literal !== undefined) return literal;
  const { kind, value } = reader.next;
  const read = kind === "word" ? readersByWord.get(value) : undefined;
  const opening = reader.symbolAhead(1);
  if (read !== undefined && (read.before === undefined || read.before === opening)) return read.read(reader);
  if (kind === "symbol" && value === "(") return isAtLambda(reader) ? readLambda(reader) : readParenthesised(reader);
  if (!reader.isName("a value")) reader.fail();
  if (opening === "=>") return readLambda(reader);
  return opening === "(" ? readCall(reader) : readColumn(reader);
}

/** Keywords that start an operand. Some do so only before a certain bracket, and are names everywhere else. */
const readersByWord = new Map<string, { read: (reader: TokenReader) => Expression; before?: string }>([
  ["CASE", { read: readCase }],
  ["CAST", { read: readCast, before: "(" }],
  ["ARRAY", { read: readArray, before: "[" }],
  ["MAP", { read: readMap, before: "(" }],
  ["STRUCT", { read: readStruct, before: "(" }],
]);

/** Parentheses have no node of their own, since the tree already has the grouping. */
function readParenthesised(reader: TokenReader): Expression {
  return reader.inParentheses(() => readExpression(reader));
}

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

function readCast(reader: TokenReader): Expression {
  const { start } = reader.next;
  reader.advance();
  const parts = reader.inParentheses(() => {
    const value = readExpression(reader);
    reader.expectWord("AS");
    return { value, to: readDataType(reader) };
  });
  return { type: "cast", ...parts, at: reader.since(start) };
}

function readCase(reader: TokenReader): Expression {
  const { start } = reader.next;
  reader.advance();
  const subject = reader.isWord("WHEN") ? {} : { subject: readExpression(reader) };
  const branches: CaseBranch[] = [];
  do branches.push(readBranch(reader));
  while (reader.isWord("WHEN"));
  const otherwise = reader.takeWord("ELSE") ? { otherwise: readExpression(reader) } : {};
  reader.expectWord("END");
  return { type: "case", ...subject, branches, ...otherwise, at: reader.since(start) };
}

function readBranch(reader: TokenReader): CaseBranch {
  const { start } = reader.next;
  reader.expectWord("WHEN");
  const when = readExpression(reader);
  reader.expectWord("THEN");
  const result = readExpression(reader);
  return { when, result, at: reader.since(start) };
}

function readArray(reader: TokenReader): Expression {
  const { start } = reader.next;
  reader.advance();
  reader.expectSymbol("[");
  const items = reader.isSymbol("]") ? [] : reader.longList(readExpression);
  reader.expectSymbol("]");
  return { type: "array", items, at: reader.since(start) };
}

function readMap(reader: TokenReader): Expression {
  const { start } = reader.next;
  reader.advance();
  const entries = readAssignments(reader, () => {
    const key = readExpression(reader);
    reader.expectSymbol(":=");
    return { key, value: readExpression(reader), at: reader.since(key.at.start) };
  });
  return { type: "map", entries, at: reader.since(start) };
}

function readStruct(reader: TokenReader): Expression {
  const { start } = reader.next;
  reader.advance();
  const fields = readAssignments(reader, () => {
    const name = reader.readName();
    reader.expectSymbol(":=");
    return { name, value: readExpression(reader), at: reader.since(name.at.start) };
  });
  return { type: "struct", fields, at: reader.since(start) };
}

function readAssignments<Assignment>(reader: TokenReader, readOne: () => Assignment): Assignment[] {
  return reader.inParentheses(() => (reader.isSymbol(")") ? [] : reader.list(readOne)));
}
