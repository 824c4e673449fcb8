/**
 * Creates a stream or table, over a topic or from a query:
 *
 *     CREATE [OR REPLACE] [SOURCE] STREAM | TABLE [IF NOT EXISTS] name [(columns)] [WITH (…)] [AS SELECT …]
 */

import { printSelect, readSelect, type SelectStatement } from "../ksqldb/parser/select.ts";
import { type ColumnDefinition, printColumnDefinition, readColumnDefinition } from "../parser/columns.ts";
import { printIdentifier, printProperties, readProperties } from "../parser/names.ts";
import type { TokenReader } from "../parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../parser/tree.ts";
import { printWatermark, tryReadWatermark, type WatermarkClause } from "./watermark.ts";

export interface CreateSource extends SyntaxNode {
  readonly type: "create source";
  readonly kind: SourceKind;
  readonly isReplacing: boolean;
  /** CREATE SOURCE STREAM or TABLE: SQL cannot write to it. */
  readonly isReadOnly: boolean;
  readonly isIfNotExists: boolean;
  readonly name: Identifier;
  readonly columns: readonly ColumnDefinition[];
  readonly watermark?: WatermarkClause;
  readonly properties: readonly WithClauseProperty[];
  readonly query?: SelectStatement;
}

export type SourceKind = "STREAM" | "TABLE";

export function readSourceKind(reader: TokenReader): SourceKind {
  if (reader.takeWord("STREAM")) return "STREAM";
  reader.expectWord("TABLE");
  return "TABLE";
}

/** Parses what follows CREATE. */
export function readCreateSource(reader: TokenReader): WithoutTextRange<CreateSource> {
  const isReplacing = reader.takeWord("OR", "REPLACE");
  const isReadOnly = reader.takeWord("SOURCE");
  const kind = readSourceKind(reader);
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = reader.readName();
  const hasElements = reader.isSymbol("(");
  const elements = hasElements ? readElements(reader, kind) : { columns: [] };
  const properties = readProperties(reader);
  const isQuery = !hasElements && !isReadOnly && reader.takeWord("AS");
  const query = isQuery ? { query: readSelect(reader) } : {};
  return {
    type: "create source",
    kind,
    isReplacing,
    isReadOnly,
    isIfNotExists,
    name,
    ...elements,
    properties,
    ...query,
  };
}

function readElements(reader: TokenReader, kind: SourceKind): Pick<CreateSource, "columns" | "watermark"> {
  const elements = reader.inParentheses(() =>
    reader.list(() => tryReadWatermark(reader) ?? readColumnDefinition(reader)),
  );
  const [watermark, second] = elements.filter((element) => "delayMs" in element);
  if (watermark !== undefined && kind === "TABLE")
    reader.refuse("only a stream can have a WATERMARK", watermark.at.start);
  if (second !== undefined) reader.refuse("a stream can have only one WATERMARK", second.at.start);
  return { columns: elements.filter((element) => "dataType" in element), ...(watermark && { watermark }) };
}

export function printCreateSource(create: CreateSource): string {
  const elements = create.columns.map(printColumnDefinition);
  if (create.watermark !== undefined) elements.push(printWatermark(create.watermark));
  return [
    "CREATE ",
    create.isReplacing ? "OR REPLACE " : "",
    create.isReadOnly ? "SOURCE " : "",
    `${create.kind} `,
    create.isIfNotExists ? "IF NOT EXISTS " : "",
    printIdentifier(create.name),
    elements.length === 0 ? "" : ` (${elements.join(", ")})`,
    printProperties(create.properties),
    create.query === undefined ? "" : ` AS ${printSelect(create.query)}`,
  ].join("");
}
