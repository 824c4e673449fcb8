/** Controls running queries: `TERMINATE | PAUSE | RESUME id | ALL`. */
import { printName } from "../names.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Name, Node, WithoutRange } from "../tree.ts";

export interface ControlQuery extends Node {
  readonly type: "control query";
  readonly action: ControlAction;
  readonly query: Name | "ALL";
}

export type ControlAction = "TERMINATE" | "PAUSE" | "RESUME";

/** Parses what follows the action. */
export function readControlQuery(reader: TokenReader, action: ControlAction): WithoutRange<ControlQuery> {
  return { type: "control query", action, query: reader.takeWord("ALL") ? "ALL" : reader.readName() };
}

export function printControlQuery({ action, query }: ControlQuery): string {
  return `${action} ${query === "ALL" ? query : printName(query)}`;
}
