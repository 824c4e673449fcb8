/**
 * Parses and prints names, literals and WITH properties, and knows which words need quotes to be names.
 *
 * The catalogue spells names as ksqlDB does, in upper case. PostgreSQL folds to lower case instead, so `foldName` and
 * `defaultSpelling` convert: its `orders` and `"orders"` are the catalogue's ORDERS, and its `"Orders"` is Orders.
 */
import { backquoteIdentifier } from "@samsa/env";
import type { TokenReader } from "./token-reader.ts";
import type { Identifier, Literal, TextLiteral, WithClauseProperty } from "./tree.ts";

/**
 * Words that must be in backticks to be names, because a clause or an operator may start where a name may end. All
 * other keywords (`KEY`, `TIME`, `TOPIC` …) are also valid names.
 */
export const reservedWords: ReadonlySet<string> = new Set(
  `AND AS BETWEEN CASE ELSE EMIT END ESCAPE FALSE FROM FULL GROUP HAVING IN INNER IS JOIN LEFT LIKE LIMIT NOT NULL ON OR
  ORDER PARTITION RIGHT SELECT THEN TRUE WHEN WHERE WINDOW WITH WITHIN`.split(/\s+/),
);

/** Further names that the printer quotes, since the bare word has another meaning in some contexts. */
const ambiguousWords: ReadonlySet<string> = new Set(
  "ALL ARRAY CAST CONNECTOR FUNCTION IF MAP STREAMS STRUCT TABLES".split(" "),
);

export function printIdentifier({ name }: Pick<Identifier, "name">): string {
  const isBare = /^[A-Z_][A-Z0-9_]*$/.test(name) && !reservedWords.has(name) && !ambiguousWords.has(name);
  return isBare ? name : backquoteIdentifier(name);
}

/** For statements that are stored. The spelling can name a field or a topic, so it must be kept. */
export function printAsWritten({ name, written = name, token }: Identifier): string {
  return token ?? (written === name ? printIdentifier({ name }) : written);
}

/** `token` is a name with its quotes, and `value` is without them. Backticks give a catalogue's name exactly. */
export function foldName(value: string, token: string): Omit<Identifier, "at"> {
  if (token.startsWith("`")) return { name: value, written: value, token };
  const written = token.startsWith('"') ? value : token.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());
  return { name: /[A-Z]/.test(written) ? written : written.toUpperCase(), written, token };
}

/** How the dialect `postgresql` shows a name of the catalogue. */
export function defaultSpelling(name: string): string {
  return name === name.toUpperCase() ? name.toLowerCase() : name;
}

/** Like `defaultSpelling`, but keeps the capitals of a quoted name such as "A", which the catalogue has for `a` too. */
export function declaredSpelling({ name, written, token }: Omit<Identifier, "at">): string {
  return token?.startsWith('"') && written !== undefined ? written : defaultSpelling(name);
}

/** A name of the catalogue, for a message in the dialect of the statement that has `identifier`. */
export function spelledLike(identifier: Identifier, name: string = identifier.name): string {
  return identifier.token === undefined ? name : defaultSpelling(name);
}

export function printTextLiteral(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

export function printLiteral(literal: Literal): string {
  switch (literal.type) {
    case "null":
      return "NULL";
    case "boolean":
      return literal.value ? "TRUE" : "FALSE";
    case "number":
      return literal.digits;
    case "text":
      return printTextLiteral(literal.value);
  }
}

export function tryReadLiteral(reader: TokenReader): Literal | undefined {
  const { kind, value, start, end, isParameter } = reader.next;
  const isLiteralWord = kind === "word" && (value === "NULL" || value === "TRUE" || value === "FALSE");
  if (!isLiteralWord && kind !== "number" && kind !== "text") return undefined;
  reader.advance();
  const at = { start, end };
  if (kind === "text") return { type: "text", value, at };
  if (value === "NULL") return { type: "null", at };
  const node: Literal =
    kind === "number" ? { type: "number", digits: value, at } : { type: "boolean", value: value === "TRUE", at };
  return isParameter ? { ...node, isParameter } : node;
}

export function readTextLiteral(reader: TokenReader): TextLiteral {
  const { start } = reader.next;
  const value = reader.takeKind("text") ?? reader.fail();
  return { type: "text", value, at: reader.since(start) };
}

/** `[WITH (name = value, …)]`. Settings of connectors have dots in their names, so these are quoted. */
export function readProperties(reader: TokenReader): WithClauseProperty[] {
  return reader.takeWord("WITH") ? readPropertyList(reader) : [];
}

export function readPropertyList(reader: TokenReader): WithClauseProperty[] {
  return reader.inParentheses(() =>
    reader.list(() => {
      const { start } = reader.next;
      const name = readIdentifierOrText(reader);
      reader.expectSymbol("=");
      const value = tryReadLiteral(reader) ?? reader.fail("a value");
      return { name, value, at: reader.since(start) };
    }),
  );
}

/** With a leading space, as all optional clauses are printed; empty without properties. */
export function printProperties(properties: readonly WithClauseProperty[]): string {
  if (properties.length === 0) return "";
  return ` WITH (${properties.map(({ name, value }) => `${printIdentifier(name)} = ${printLiteral(value)}`).join(", ")})`;
}

/** Names of connectors and functions may also be in single quotes. */
export function readIdentifierOrText(reader: TokenReader): Identifier {
  const { start } = reader.next;
  const text = reader.takeKind("text");
  return text === undefined ? reader.readName() : { name: text, at: reader.since(start) };
}

/** A topic, quoted or not. Topic names are case-sensitive, so an unquoted one keeps its case. */
export function readTopicName(reader: TokenReader): TextLiteral {
  const { start } = reader.next;
  const value = reader.takeKind("text") ?? reader.readWritten();
  return { type: "text", value, at: reader.since(start) };
}

/** Backticks keep the case in all dialects. */
export function statementNameOf({ name }: { readonly name: string }): string {
  return /^[A-Z_][A-Z0-9_]*$/.test(name) ? defaultSpelling(name) : backquoteIdentifier(name);
}
