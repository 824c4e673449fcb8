/** Lists objects: `SHOW | LIST [ALL] TOPICS [EXTENDED]`, and the same for streams, tables and others. */
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { SyntaxNode, WithoutTextRange } from "../../common/parser/tree.ts";

export interface ShowStatement extends SyntaxNode {
  readonly type: "show";
  readonly what: (typeof listable)[number];
  /** Includes hidden topics. */
  readonly isAll: boolean;
  readonly isExtended: boolean;
}

const listable = [
  "STREAMS",
  "TABLES",
  "VIEWS",
  "TOPICS",
  "QUERIES",
  "FUNCTIONS",
  "TYPES",
  "PROPERTIES",
  "VARIABLES",
  "CONNECTORS",
  "SOURCE CONNECTORS",
  "SINK CONNECTORS",
  "CONNECTOR PLUGINS",
] as const;

/** Parses what follows SHOW or LIST. */
export function readShowStatement(reader: TokenReader): WithoutTextRange<ShowStatement> {
  const isAll = reader.takeWord("ALL");
  if (!isAll && reader.wordAhead(1) === "VIEWS") reader.takeWord("MATERIALIZED");
  const what =
    (isAll ? (["TOPICS"] as const) : listable).find((words) => {
      const [first = "", ...others] = words.split(" ");
      return reader.takeWord(first, ...others);
    }) ?? reader.fail();
  return { type: "show", what, isAll, isExtended: reader.takeWord("EXTENDED") };
}

export function printShowStatement({ what, isAll, isExtended }: ShowStatement): string {
  return `SHOW ${isAll ? "ALL " : ""}${what}${isExtended ? " EXTENDED" : ""}`;
}
