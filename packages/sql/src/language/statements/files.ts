/**
 * File commands of the prompt: `RUN SCRIPT 'path'` runs the statements in a file, `SPOOL 'path' | OFF` copies all
 * output to a file.
 */
import { printTextLiteral, readTextLiteral } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { SyntaxNode, TextLiteral, WithoutTextRange } from "../../common/parser/tree.ts";

export interface RunScriptStatement extends SyntaxNode {
  readonly type: "run script";
  readonly path: TextLiteral;
}

export interface SpoolStatement extends SyntaxNode {
  readonly type: "spool";
  readonly path: TextLiteral | "OFF";
}

/** Parses what follows RUN. */
export function readRunScript(reader: TokenReader): WithoutTextRange<RunScriptStatement> {
  reader.expectWord("SCRIPT");
  return { type: "run script", path: readTextLiteral(reader) };
}

/** Parses what follows SPOOL. */
export function readSpool(reader: TokenReader): WithoutTextRange<SpoolStatement> {
  return { type: "spool", path: reader.takeWord("OFF") ? "OFF" : readTextLiteral(reader) };
}

export function printSpool({ path }: SpoolStatement): string {
  return `SPOOL ${path === "OFF" ? path : printTextLiteral(path.value)}`;
}
