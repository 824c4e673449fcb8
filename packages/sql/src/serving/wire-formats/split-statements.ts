/** Finds the statements of a driver's text without parsing them, since each can depend on those before it. */

import { postgresqlDialect } from "../../common/dialects.ts";
import type { IncrementalWork } from "../../common/parser/incremental-work.ts";
import { readTokens, scanTokens } from "../../common/parser/lexer.ts";
import { statementsPerTextMax } from "../../common/parser/limits.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import { tokensPerYield } from "../../common/parser/token-reader.ts";
import type { TextRange } from "../../common/parser/tree.ts";

/** Each range begins with a token, and has no semicolon at its end. */
export function* splitStatements(text: string): IncrementalWork<TextRange[]> {
  const semicolon = text.indexOf(";");
  // Most texts need no lexer.
  if (/^\w/.test(text) && (semicolon === -1 || semicolon === text.length - 1))
    return [{ start: 0, end: semicolon === -1 ? text.length : semicolon }];
  const ranges: TextRange[] = [];
  let start: number | undefined;
  let count = 0;
  for (const token of scanTokens(text, () => postgresqlDialect)) {
    if (++count % tokensPerYield === 0) yield;
    if (token.kind !== "end" && (token.kind !== "symbol" || token.value !== ";")) start ??= token.start;
    else if (start !== undefined) {
      if (ranges.length === statementsPerTextMax)
        throw new SqlError(text, start, `the SQL text can have at most ${statementsPerTextMax} statements`);
      ranges.push({ start, end: token.start });
      start = undefined;
    }
  }
  return ranges;
}

/** Splits the text after the first such keyword, which is in upper case. Without one, the second part is empty. */
export function splitAfterWord(text: string, word: string): readonly [string, string] {
  for (const { kind, value, end } of scanTokens(text, () => postgresqlDialect))
    if (kind === "word" && value === word) return [text.slice(0, end), text.slice(end)];
  return [text, ""];
}

/** The tokens of a statement. Unquoted names are in lower case. */
export function wordsOf(text: string): string[] {
  return readTokens(text, postgresqlDialect)
    .slice(0, -1)
    .map(({ kind, value }) => (kind === "word" ? value.toLowerCase() : value));
}
