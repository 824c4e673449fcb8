/** An error in the text of a statement: its position, what was expected, and the line with a caret. */
import { withCondition } from "./sql-state.ts";

/** Characters of a long line that are shown before and after the position. */
const shownBefore = 60;
const shownBehind = 40;

/** A statement is invalid at `line` and `column`. */
export class SqlError extends Error {
  override readonly name = "SqlError";
  /** Starts at 1. */
  readonly line: number;
  /** Starts at 1. */
  readonly column: number;
  /** The message without the position. */
  readonly reason: string;

  constructor(text: string, offset: number, reason: string) {
    const lineStart =
      offset === 0 ? 0 : Math.max(text.lastIndexOf("\n", offset - 1), text.lastIndexOf("\r", offset - 1)) + 1;
    const line = lineOf(text, lineStart);
    const column = offset - lineStart + 1;
    super(`Line ${line}, column ${column}: ${reason}\n${excerpt(text, lineStart, offset)}`);
    this.line = line;
    this.column = column;
    this.reason = reason;
    withCondition("syntax_error", this);
  }
}

function lineOf(text: string, lineStart: number): number {
  let line = 1;
  for (const _ of text.slice(0, lineStart).matchAll(/\r\n?|\n/g)) line++;
  return line;
}

function excerpt(text: string, lineStart: number, offset: number): string {
  const restLength = text.slice(offset, offset + shownBehind).search(/[\r\n]|$/);
  const start = Math.max(lineStart, offset - shownBefore);
  const end = offset + restLength;
  const omitted = start > lineStart ? "… " : "";
  const shown = `${omitted}${replaceControlCharacters(text.slice(start, end)).trimEnd()}`;
  return `  ${shown}\n  ${" ".repeat(omitted.length + offset - start)}^`;
}

/** Replaces control characters: tabs would displace the caret, and others would move the terminal's cursor. */
export function replaceControlCharacters(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, " ");
}
