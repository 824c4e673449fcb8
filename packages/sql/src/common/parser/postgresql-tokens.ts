/** Scans PostgreSQL's own tokens for the lexer: `E'\n'`, `$$text$$`, `$1`, names in any script, nested comments. */
import type { Token } from "./lexer.ts";
import { SqlError } from "./sql-error.ts";

const beginning = /[Ee]'|\$\d+|\$(?:[\p{L}_][\p{L}\d_]*)?\$|[\p{L}_](?:[\p{L}\p{M}\d_]|\$(?!\{))*/uy;
const escapeOrQuote = /(?:\\(?:[0-7]{1,3}|x[\dA-Fa-f]{1,2}))+|\\u[\dA-Fa-f]{4}|\\U[\dA-Fa-f]{8}|\\.|''?/gs;
const controlCharacters: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };

function matchFrom(pattern: RegExp, text: string, start: number): RegExpExecArray | null {
  pattern.lastIndex = start;
  return pattern.exec(text);
}

export function tryReadPostgresqlToken(text: string, start: number): Token | undefined {
  const [found] = matchFrom(beginning, text, start) ?? [];
  if (found === undefined) return undefined;
  if (found.endsWith("'")) return readEscapedText(text, start);
  const end = start + found.length;
  if (!found.startsWith("$")) return { kind: "word", value: found.toUpperCase(), start, end };
  if (!found.endsWith("$")) return { kind: "symbol", value: found, start, end };
  const closing = text.indexOf(found, end);
  if (closing === -1) throw new SqlError(text, start, `the closing ${found} is missing`);
  return { kind: "text", value: text.slice(end, closing), start, end: closing + found.length };
}

function readEscapedText(text: string, start: number): Token {
  let value = "";
  for (let end = start + 2; ;) {
    const match = matchFrom(escapeOrQuote, text, end);
    if (match === null) throw new SqlError(text, start, "the closing ' is missing");
    value += text.slice(end, match.index);
    end = match.index + match[0].length;
    if (match[0] === "'") return { kind: "text", value, start, end };
    const character = decodeEscape(match[0].slice(1));
    if (character === undefined) throw new SqlError(text, match.index, "this escape is no valid character");
    value += character;
  }
}

/** Escaped bytes come in runs, because several of them make one character of UTF-8. */
function decodeEscape(code: string): string | undefined {
  if (/^u/i.test(code)) {
    const point = Number.parseInt(code.slice(1), 16);
    return point <= 0x10ffff ? String.fromCodePoint(point) : undefined;
  }
  if (!/^(?:[0-7]|x.)/.test(code)) return controlCharacters[code] ?? code;
  const bytes = Buffer.from(code.split("\\").map((byte) => Number(byte.startsWith("x") ? `0${byte}` : `0o${byte}`)));
  return bytes.equals(Buffer.from(bytes.toString())) ? bytes.toString() : undefined;
}

export function endOfNestedComment(text: string, start: number): number {
  let end = start + 2;
  for (let depth = 1; depth > 0;) {
    const match = matchFrom(/\/\*|\*\//g, text, end);
    if (match === null) throw new SqlError(text, start, "this comment is not closed");
    depth += match[0] === "/*" ? 1 : -1;
    end = match.index + 2;
  }
  return end;
}
