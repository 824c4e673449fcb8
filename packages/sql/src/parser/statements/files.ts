/**
 * File commands of the prompt: `RUN SCRIPT 'path'` runs the statements in a file, `SPOOL 'path' | OFF` copies all
 * output to a file.
 */
import { printText, readText } from "../names.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Node, TextLiteral, WithoutRange } from "../tree.ts";

export interface RunScript extends Node {
  readonly type: "run script";
  readonly path: TextLiteral;
}

export interface Spool extends Node {
  readonly type: "spool";
  readonly path: TextLiteral | "OFF";
}

/** Parses what follows RUN. */
export function readRunScript(reader: TokenReader): WithoutRange<RunScript> {
  reader.expectWord("SCRIPT");
  return { type: "run script", path: readText(reader) };
}

/** Parses what follows SPOOL. */
export function readSpool(reader: TokenReader): WithoutRange<Spool> {
  return { type: "spool", path: reader.takeWord("OFF") ? "OFF" : readText(reader) };
}

export function printSpool({ path }: Spool): string {
  return `SPOOL ${path === "OFF" ? path : printText(path.value)}`;
}
