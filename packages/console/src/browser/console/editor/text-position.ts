/** Positions in the editor's text, and finding them in the error messages of servers. */

export interface TextPosition {
  /** Both from 1. */
  readonly line: number;
  readonly column: number;
}

export function textPositionAtOffset(text: string, offset: number): TextPosition {
  const lines = text.slice(0, offset).split("\n");
  return { line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}

/** `Line 2, column 8` of Samsa; `line 2:8` and `Line: 2, Col: 8` of ksqlDB; `:2:8` and `(line 2)` of Protobuf's parsers. */
const positionPattern = /\bline:? (\d+)(?:(?::|, col(?:umn)?:? )(\d+))?|\s:(\d+):(\d+)/i;

/** Without a column, the position is the first word of the line. */
export function findPositionInErrorMessage(message: string, text: string): TextPosition | undefined {
  const found = positionPattern.exec(message);
  if (found === null) return undefined;
  const line = Number(found[1] ?? found[3]);
  const firstWord = (text.split("\n")[line - 1] ?? "").search(/\S|$/) + 1;
  return { line, column: Number(found[2] ?? found[4] ?? firstWord) };
}
