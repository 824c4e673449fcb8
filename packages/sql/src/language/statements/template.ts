/**
 * Statements in a program: `` sql`SELECT * FROM orders WHERE id = ${id}` ``. Each piece of the text is tokenized
 * separately, and a value becomes a literal token, so no value can inject SQL.
 */
import { type Dialect, dialectNamed } from "../../common/dialects.ts";
import { readTokens, type Token } from "../../common/parser/lexer.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import type { TextRange } from "../../common/parser/tree.ts";
import { isDate } from "../../common/values/time-text.ts";
import { type ParseOptions, parseStatements } from "./read-statements.ts";
import type { Statement } from "./statement.ts";

/** The types of values that become literals. An array is an ARRAY, or a list after IN. */
export type Parameter = string | number | bigint | boolean | null | Uint8Array | DateParameter | readonly Parameter[];

/** A `Date`. */
export interface DateParameter {
  toISOString(): string;
}

export interface ParsedStatements {
  /** The text for error messages, with the values as $1, $2 and so on. */
  readonly text: string;
  readonly tokens: readonly Token[];
  readonly statements: readonly Statement[];
}

/** Throws an SqlError if the statements are invalid. */
export function parseSqlTemplate(
  pieces: readonly string[],
  values: readonly Parameter[],
  options: ParseOptions = {},
): ParsedStatements {
  const text = pieces.map((piece, index) => (index === 0 ? piece : `$${index}${piece}`)).join("");
  const tokens: Token[] = [];
  let at = 0;
  for (const [index, piece] of pieces.entries()) {
    if (index > 0) {
      const range = { start: at, end: at + `$${index}`.length };
      const value = values[index - 1] ?? null;
      const isList = Array.isArray(value) && isBehindIn(tokens) && pieces[index]?.trimStart().startsWith(")");
      const literals = isList ? listOf(value as readonly Parameter[], range) : literalOf(value, range);
      if (literals === undefined)
        throw new SqlError(text, at, `$${index} is ${describe(value)}, which cannot be converted to a SQL literal`);
      tokens.push(...literals);
      at = range.end;
    }
    tokens.push(...tokensOfPiece(piece, at, text, dialectNamed(options.dialect)));
    at += piece.length;
  }
  tokens.push({ kind: "end", value: "", start: text.length, end: text.length });
  return { text, tokens, statements: parseStatements(text, { ...options, tokens }) };
}

/** The tokens without the end token. */
function tokensOfPiece(piece: string, at: number, text: string, dialect: Dialect): Token[] {
  const isLast = at + piece.length === text.length;
  try {
    // Inside a comment or quotes a value would become part of them. The extra word shows whether the piece ends in one.
    const tokens = readTokens(`${piece} X`, dialect).slice(0, -1);
    const last = tokens.at(-1);
    if (last?.end === piece.length + 2) tokens.pop();
    else if (!isLast) throw new SqlError(text, at + piece.length, "a template parameter must not be inside a comment");
    return tokens.map((token) => ({ ...token, start: token.start + at, end: token.end + at }));
  } catch (error) {
    if (!(error instanceof SqlError) || !error.reason.startsWith("the closing")) throw error;
    throw new SqlError(
      text,
      at + piece.length,
      isLast ? error.reason : "a template parameter must not be inside quotes",
    );
  }
}

function isBehindIn(tokens: readonly Token[]): boolean {
  const [before, last] = tokens.slice(-2);
  return last?.kind === "symbol" && last.value === "(" && before?.kind === "word" && before.value === "IN";
}

/** Returns undefined if the type has no literal. */
function literalOf(value: unknown, range: TextRange): Token[] | undefined {
  const token = (kind: Token["kind"], written: string): Token => ({ kind, value: written, ...range });
  if (typeof value === "string") return [token("text", value)];
  const parameter = (kind: Token["kind"], written: string): Token => ({ ...token(kind, written), isParameter: true });
  if (value === null) return [token("word", "NULL")];
  if (typeof value === "boolean") return [parameter("word", String(value).toUpperCase())];
  if (typeof value === "number" || typeof value === "bigint") {
    if (typeof value === "number" && !Number.isFinite(value)) return undefined;
    const digits = String(value);
    return digits.startsWith("-")
      ? [token("symbol", "("), token("symbol", "-"), parameter("number", digits.slice(1)), token("symbol", ")")]
      : [parameter("number", digits)];
  }
  if (ArrayBuffer.isView(value)) {
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    const texts = [token("text", bytes.toString("base64")), token("symbol", ","), token("text", "base64")];
    return [token("word", "TO_BYTES"), token("symbol", "("), ...texts, token("symbol", ")")];
  }
  if (Array.isArray(value)) {
    const items = listOf(value, range);
    return items && [token("word", "ARRAY"), token("symbol", "["), ...items, token("symbol", "]")];
  }
  // A `Date`. Texts can be compared with TIMESTAMP columns.
  return isDate(value) ? [token("text", value.toISOString())] : undefined;
}

function listOf(values: readonly unknown[], range: TextRange): Token[] | undefined {
  const tokens: Token[] = [];
  for (const value of values) {
    const literal = literalOf(value, range);
    if (literal === undefined) return undefined;
    if (tokens.length > 0) tokens.push({ kind: "symbol", value: ",", ...range });
    tokens.push(...literal);
  }
  return tokens;
}

function describe(value: unknown): string {
  if (typeof value === "number") return String(value);
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}
