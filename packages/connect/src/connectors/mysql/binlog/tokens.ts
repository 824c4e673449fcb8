/** Divides a statement into words, names, texts and signs, as the server does. */
import type { MysqlServerFlavor } from "../settings.ts";

export interface Token {
  /** In upper case; empty if the token is quoted or qualifies a name. */
  readonly word: string;
  readonly text: string;
  readonly isName: boolean;
}

/** Two hyphens begin a comment before a space or a control character, which can be the end of their line. */
const ignored = String.raw`[ \t-\r]+|\*/|/\*.*?\*/|(?:#|--(?=[\0- \x7f]|$))[^\n]*`;
const quoted = String.raw`\x60(?:[^\x60]|\x60\x60)*\x60|"(?:[^"\\]|\\.|"")*"|'(?:[^'\\]|\\.|'')*'`;
/** The server executes the content of comments that begin with `mark`, so only their ends are skipped. */
const tokenPattern = (mark: string): RegExp =>
  new RegExp(String.raw`/\*${mark}\d*|${ignored}|(${quoted})|([\w$\u0080-\uffff]+)|(.)`, "gs");
const tokenPatterns = { mysql: tokenPattern("!"), mariadb: tokenPattern("M?!") };

export function* tokensOf(sql: string, flavor: MysqlServerFlavor): Generator<Token, void, undefined> {
  for (const { 1: inQuotes, 2: bare, 3: sign, index } of sql.matchAll(tokenPatterns[flavor])) {
    if (bare !== undefined) {
      const isQualifier = sql[index + bare.length] === ".";
      yield { word: isQualifier ? "" : bare.toUpperCase(), text: bare, isName: true };
    } else if (sign !== undefined) yield { word: sign, text: sign, isName: false };
    else if (inQuotes !== undefined) {
      const quote = inQuotes.charAt(0);
      yield { word: "", text: inQuotes.slice(1, -1).replaceAll(quote + quote, quote), isName: quote !== "'" };
    }
  }
}
