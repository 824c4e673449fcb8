/**
 * Exports and loads rows through the client:
 *
 *     COPY name [(column, …)] | (query) TO STDOUT [[WITH] (option [value], …)]
 *     COPY name [(column, …)] FROM STDIN [[WITH] (option [value], …)]
 *
 * The options can also have their older form, such as `CSV HEADER DELIMITER AS ';'`.
 */

import type { Query } from "../../../common/parser/query-tree.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../../../common/parser/tree.ts";
import { standardGrammar } from "../../postgresql/parser/expressions.ts";
import { readColumnNames } from "../../postgresql/parser/from.ts";
import { readQuery } from "../../postgresql/parser/query.ts";
import { refuseUnsupported } from "../../postgresql/parser/words.ts";
import { isAtStatementEnd, readCatalogueName } from "./parts.ts";

export interface CopyStatement extends SyntaxNode {
  readonly type: "copy";
  readonly rows: { readonly direction: "out"; readonly query: Query } | CopyLoad;
  readonly options: readonly CopyOption[];
  readonly text: string;
}

export interface CopyLoad {
  readonly direction: "in";
  readonly into: Identifier;
  readonly columns: readonly Identifier[];
}

export interface CopyOption extends SyntaxNode {
  /** In upper case. */
  readonly name: string;
  /** `*` stands for all columns. */
  readonly value: string | readonly Identifier[] | undefined;
}

export function readCopy(reader: TokenReader): WithoutTextRange<CopyStatement> {
  const [parts, text] = reader.withText(() => reader.firstOf({ grammar: standardGrammar, read: readParts }));
  return { type: "copy", ...parts, text };
}

function readParts(reader: TokenReader): Pick<CopyStatement, "rows" | "options"> {
  reader.expectWord("COPY");
  const rows = readRows(reader);
  if (reader.next.kind === "text" || reader.wordAhead(0) === "PROGRAM")
    reader.refuse(
      `COPY with a ${reader.next.kind === "text" ? "file" : "program"} of the server is not supported. Use \\copy, or ${rows.direction === "in" ? "STDIN" : "STDOUT"}`,
      undefined,
      "feature_not_supported",
    );
  // PostgreSQL takes either word for the client.
  if (!reader.takePhrase(rows.direction === "in" ? "STDOUT" : "STDIN"))
    reader.expectWord(rows.direction === "in" ? "STDIN" : "STDOUT");
  reader.takePhrase("WITH");
  const options =
    reader.symbolAhead(0) === "(" ? reader.inParentheses(() => reader.list(() => readOption(reader))) : [];
  while (!isAtStatementEnd(reader)) {
    refuseUnsupported(reader, ["WHERE"], " in COPY");
    options.push(readOlderOption(reader));
  }
  return { rows, options };
}

function readRows(reader: TokenReader): CopyStatement["rows"] {
  if (reader.takeSymbol("(")) {
    refuseUnsupported(reader, ["INSERT", "UPDATE", "DELETE"], " in COPY");
    const query = readQuery(reader);
    reader.expectSymbol(")");
    reader.expectWord("TO");
    return { direction: "out", query };
  }
  const name = readCatalogueName(reader);
  const columns = readColumnNames(reader);
  if (reader.takeWord("FROM")) return { direction: "in", into: name, columns };
  reader.expectWord("TO");
  return { direction: "out", query: selectOf(name, columns) };
}

function selectOf(name: Identifier, columns: readonly Identifier[]): Query {
  const { at } = name;
  const values = columns.map(
    (column) => ({ type: "value", value: { type: "column", name: column, at: column.at }, at: column.at }) as const,
  );
  const items = values.length > 0 ? values : [{ type: "all", at } as const];
  const from = { type: "named", name, at } as const;
  return { type: "query", with: [], body: { type: "select", items, from, groupBy: [], at }, orderBy: [], at };
}

function readOption(reader: TokenReader): CopyOption {
  const { name, at } = reader.readLabel();
  if (reader.symbolAhead(0) === "(") return { name, value: readColumnNames(reader), at };
  if (reader.takeSymbol("*")) return { name, value: "*", at };
  const { kind, value } = reader.next;
  const hasValue = kind !== "symbol" && kind !== "end" && reader.advance();
  return { name, value: hasValue ? value : undefined, at };
}

function readOlderOption(reader: TokenReader): CopyOption {
  const { start: from, end, value: word } = reader.next;
  const at = { start: from, end };
  if (reader.takeWord("CSV") || reader.takeWord("BINARY")) return { name: "FORMAT", value: word, at };
  if (reader.takeWord("HEADER") || reader.takePhrase("FREEZE")) return { name: word, value: undefined, at };
  const forced = ["FORCE QUOTE", "FORCE NOT NULL", "FORCE NULL"].find((phrase) => reader.takePhrase(phrase));
  if (forced !== undefined) {
    const value = reader.takeSymbol("*") ? "*" : reader.list(() => reader.readLabel());
    return { name: forced.replaceAll(" ", "_"), value, at };
  }
  if (!["DELIMITER", "NULL", "QUOTE", "ESCAPE", "ENCODING"].some((each) => reader.takeWord(each))) reader.fail();
  reader.takePhrase("AS");
  return { name: word, value: reader.takeKind("text") ?? reader.fail(), at };
}
