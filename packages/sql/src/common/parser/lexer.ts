/**
 * Splits text into tokens with positions. The lexer knows no keywords: the parser decides whether a word is one.
 *
 * Comments and white space are skipped. Variables such as `${name}` must already be replaced.
 */
import { autoDialect, type Dialect } from "../dialects.ts";
import { sqlTextLengthMax } from "./limits.ts";
import { endOfNestedComment, tryReadPostgresqlToken } from "./postgresql-tokens.ts";
import { SqlError } from "./sql-error.ts";

export interface Token {
  readonly kind: "word" | "quoted name" | "text" | "number" | "symbol" | "end";
  /** A word in upper case, quoted text without its quotes, and everything else as written. */
  readonly value: string;
  readonly start: number;
  readonly end: number;
  /** Set for a number or a boolean that is a value of a template. */
  readonly isParameter?: true;
}

const blankOrComment = /\s+|--[^\r\n]*|\/\*[\s\S]*?\*\//y;
const word = /[A-Za-z0-9_]+/y;
const number = /(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?/y;
const symbol = /[-#]>>?|=>|:[=:]|<=|>=|<>|!=|!?~\*?|@>|<@|\?[|&](?![|&])|&&|\|\||[-+*/%=<>()[\],.;:^?]/y;
/** The kind of token that each quote encloses. A doubled quote inside is an escaped one. */
const quotes = new Map<string, Token["kind"]>([
  ["'", "text"],
  ['"', "quoted name"],
  ["`", "quoted name"],
]);

/** Returns all tokens of the text; the last one marks its end. */
export function readTokens(text: string, dialect: Dialect = autoDialect): Token[] {
  return [...scanTokens(text, () => dialect)];
}

/** Asks for the dialect before each token, because a SET can change it within a text. */
export function* scanTokens(text: string, dialect: () => Dialect): Generator<Token, void, undefined> {
  if (text.length > sqlTextLengthMax) {
    throw new SqlError(text, sqlTextLengthMax, `the SQL text can have at most ${sqlTextLengthMax} characters`);
  }
  let at = behindBlanks(text, 0, dialect());
  while (at < text.length) {
    const token = (dialect().hasDollarQuotes && tryReadPostgresqlToken(text, at)) || readToken(text, at, dialect());
    yield token;
    at = behindBlanks(text, token.end, dialect());
  }
  yield { kind: "end", value: "", start: text.length, end: text.length };
}

/** Returns the end of the match at `start`; `start` itself if there is none. */
function endOf(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(text) ? pattern.lastIndex : start;
}

function behindBlanks(text: string, start: number, { nestsComments }: Dialect): number {
  for (let at = start; ;) {
    const end =
      nestsComments && text.startsWith("/*", at) ? endOfNestedComment(text, at) : endOf(blankOrComment, text, at);
    if (end === at) return at;
    at = end;
  }
}

function readToken(text: string, start: number, dialect: Dialect): Token {
  const first = text.charAt(start);
  const kind = quotes.get(first);
  if (kind !== undefined) return readQuoted(text, start, first, kind);
  // Names may start with digits, as in `ROUND(v, 1) AS 1R`.
  const wordEnd = endOf(word, text, start);
  const numberEnd = endOf(number, text, start);
  if (numberEnd > start && numberEnd >= wordEnd) {
    if (endOf(word, text, numberEnd) > numberEnd) {
      throw new SqlError(text, numberEnd, "a number must be separated from the following word by a space");
    }
    return { kind: "number", value: text.slice(start, numberEnd), start, end: numberEnd };
  }
  if (wordEnd > start) return { kind: "word", value: text.slice(start, wordEnd).toUpperCase(), start, end: wordEnd };
  const end = endOf(symbol, text, start);
  if (text.startsWith("/*", start)) throw new SqlError(text, start, "this comment is not closed");
  if (end > start) return { kind: "symbol", value: text.slice(start, end), start, end };
  if (dialect.hasCustomOperators && "&|#@!".includes(first))
    return { kind: "symbol", value: first, start, end: start + 1 };
  throw new SqlError(text, start, reasonAgainst(text, start));
}

/** Returns why no token can start with this character. */
function reasonAgainst(text: string, start: number): string {
  if (text.startsWith("${", start)) return "this variable has no value";
  if ("‘’“”„".includes(text.charAt(start))) return "this is a typographic quote; SQL uses straight ones: '";
  return "unexpected character; names that contain it need backticks";
}

function readQuoted(text: string, start: number, quote: string, kind: Token["kind"]): Token {
  let end = text.indexOf(quote, start + 1);
  while (end !== -1 && text[end + 1] === quote) end = text.indexOf(quote, end + 2);
  if (end === -1) throw new SqlError(text, start, `the closing ${quote} is missing`);
  const value = text
    .slice(start + 1, end)
    .split(quote + quote)
    .join(quote);
  if (value === "" && kind === "quoted name") throw new SqlError(text, start, "a name needs at least one character");
  return { kind, value, start, end: end + 1 };
}
