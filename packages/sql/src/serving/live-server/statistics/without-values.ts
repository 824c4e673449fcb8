/** The text and the failure of a live query as other users may see them: without its values and literals. */
import { dialectNamed } from "../../../common/dialects.ts";
import { readTokens, type Token } from "../../../common/parser/lexer.ts";
import { replaceControlCharacters, SqlError } from "../../../common/parser/sql-error.ts";
import { conditionOf, sqlStateOf } from "../../../common/parser/sql-state.ts";
import { type Failure, LiveError, type SqlText } from "../../../live-client/protocol.ts";

const textLengthMax = 2000;
const nameLengthMax = 100;
/** A message can shorten a value, so words are compared by their beginnings. */
const comparedLength = 8;

/** Literals are left out too, because a program can have written its user's values into the text. */
export function textWithoutValues(text: string, tokens: readonly Token[]): string {
  let [shown, end] = ["", 0];
  for (const token of tokens) {
    // All tokens of a template's value have its range.
    if (token.start < end || token.kind === "end") continue;
    const written = text.slice(token.start, token.end);
    shown += (token.start > end && shown !== "" ? " " : "") + (isLiteral(token) || written[0] === "$" ? "?" : written);
    end = token.end;
  }
  return shortened(shown.replace(/\?(, ?\?)+/g, "?, …"), textLengthMax);
}

/** For a query that may be no valid SQL. Returns undefined if its literals cannot be told from the rest. */
export function tryTokenize({ sql = [] }: Partial<SqlText>): { text: string; tokens: readonly Token[] } | undefined {
  const text = sql.join(" '' ");
  try {
    return { text, tokens: readTokens(text, dialectNamed("postgresql")) };
  } catch {
    return undefined;
  }
}

/** Returns the failure's message for other users. It is replaced if it shares a word with one of the query's values. */
export function failureWithoutValues(thrown: unknown, { error, message }: Failure, query: SqlText): string {
  if (error === "denied") return "Its user may not read one of its sources.";
  // The messages of a LiveError are about limits, and quote only names.
  if (thrown instanceof LiveError) return message;
  const reason = thrown instanceof SqlError ? thrown.reason : message;
  const words = tryWordsOfValues(query);
  // Errors of the SQLSTATE classes 21, 22 and 23 quote computed values.
  const isOfValue = /^2[123]/.test(sqlStateOf(thrown));
  if (words !== undefined && !isOfValue && !wordsOf(reason).some((word) => words.has(word)))
    return shortened(reason, textLengthMax);
  const condition = (conditionOf(thrown) ?? "error").replaceAll("_", " ");
  return `${condition[0]?.toUpperCase()}${condition.slice(1)}. The message can quote a value, so only the application gets it.`;
}

/** Returns undefined for an invalid text, and for values that are nested too deeply. */
function tryWordsOfValues(query: SqlText): Set<string> | undefined {
  const literals = tryTokenize(query)?.tokens.flatMap((token) => (isLiteral(token) ? token.value : []));
  try {
    return literals && new Set(wordsOf(textOfValue([literals, query.values])));
  } catch {
    return undefined;
  }
}

const textOfValue = (value: unknown): string =>
  typeof value === "object" && value !== null ? Object.values(value).map(textOfValue).join(" ") : String(value);

/** Returns undefined unless the client has sent a text. */
export function nameOfLabel(label: unknown): string | undefined {
  if (typeof label !== "string" || label === "") return undefined;
  return replaceControlCharacters(shortened(label, nameLengthMax));
}

const isLiteral = ({ kind }: Token): boolean => kind === "text" || kind === "number";

const wordsOf = (text: string): string[] =>
  (text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []).map((word) => word.slice(0, comparedLength));

const shortened = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax).toWellFormed()}…` : text;
