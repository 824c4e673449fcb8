/**
 * Creates a stream or table, over a topic or from a query:
 *
 *     CREATE [OR REPLACE] [SOURCE] STREAM | TABLE [IF NOT EXISTS] name [(columns)] [WITH (…)] [AS SELECT …]
 */
import { type ColumnDefinition, printColumnDefinitions, readColumnDefinitions } from "../columns.ts";
import { printIdentifier, printProperties, readProperties } from "../names.ts";
import { printSelect, readSelect, type SelectStatement } from "../select.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../tree.ts";

export interface CreateSource extends SyntaxNode {
  readonly type: "create source";
  readonly kind: SourceKind;
  readonly isReplacing: boolean;
  /** CREATE SOURCE STREAM or TABLE: SQL cannot write to it. */
  readonly isReadOnly: boolean;
  readonly isIfNotExists: boolean;
  readonly name: Identifier;
  readonly columns: readonly ColumnDefinition[];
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
  const columns = readColumnDefinitions(reader);
  const properties = readProperties(reader);
  const isQuery = columns.length === 0 && !isReadOnly && reader.takeWord("AS");
  const query = isQuery ? { query: readSelect(reader) } : {};
  return { type: "create source", kind, isReplacing, isReadOnly, isIfNotExists, name, columns, properties, ...query };
}

export function printCreateSource(create: CreateSource): string {
  return [
    "CREATE ",
    create.isReplacing ? "OR REPLACE " : "",
    create.isReadOnly ? "SOURCE " : "",
    `${create.kind} `,
    create.isIfNotExists ? "IF NOT EXISTS " : "",
    printIdentifier(create.name),
    printColumnDefinitions(create.columns),
    printProperties(create.properties),
    create.query === undefined ? "" : ` AS ${printSelect(create.query)}`,
  ].join("");
}
