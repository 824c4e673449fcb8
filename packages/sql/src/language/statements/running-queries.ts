/** Controls running queries: `TERMINATE | PAUSE | RESUME id | ALL`. */
import { printIdentifier } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../../common/parser/tree.ts";

export interface QueryControlStatement extends SyntaxNode {
  readonly type: "control query";
  readonly action: QueryControlAction;
  readonly query: Identifier | "ALL";
}

export type QueryControlAction = "TERMINATE" | "PAUSE" | "RESUME";

/** Parses what follows the action. */
export function readQueryControl(
  reader: TokenReader,
  action: QueryControlAction,
): WithoutTextRange<QueryControlStatement> {
  return { type: "control query", action, query: reader.takeWord("ALL") ? "ALL" : reader.readName() };
}

export function printQueryControl({ action, query }: QueryControlStatement): string {
  return `${action} ${query === "ALL" ? query : printIdentifier(query)}`;
}
