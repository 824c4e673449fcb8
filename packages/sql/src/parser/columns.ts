/** The columns of a new stream or table: `(name type [KEY | PRIMARY KEY | HEADERS | HEADER('name')], …)`. */
import { type DataType, printDataType, readDataType } from "./data-types.ts";
import { printIdentifier, printTextLiteral } from "./names.ts";
import type { TokenReader } from "./token-reader.ts";
import type { Identifier, SyntaxNode } from "./tree.ts";

export interface ColumnDefinition extends SyntaxNode {
  readonly name: Identifier;
  readonly dataType: DataType;
  /** Undefined for a normal column of the value. */
  readonly role?: ColumnRole;
}

/** The column is the record's key, all its headers, or the header with that name. */
export type ColumnRole = "KEY" | "PRIMARY KEY" | "HEADERS" | { readonly header: string };

/** Returns an empty array without parentheses: the schema comes from elsewhere then. */
export function readColumnDefinitions(reader: TokenReader): ColumnDefinition[] {
  return reader.isSymbol("(") ? reader.inParentheses(() => reader.list(() => readColumnDefinition(reader))) : [];
}

export function readColumnDefinition(reader: TokenReader): ColumnDefinition {
  const { start } = reader.next;
  const name = reader.readName();
  const dataType = readDataType(reader);
  const role = takeRole(reader);
  return { name, dataType, ...(role === undefined ? {} : { role }), at: reader.since(start) };
}

function takeRole(reader: TokenReader): ColumnRole | undefined {
  if (reader.takeWord("KEY")) return "KEY";
  if (reader.takeWord("PRIMARY", "KEY")) return "PRIMARY KEY";
  if (reader.takeWord("HEADERS")) return "HEADERS";
  if (!reader.takeWord("HEADER")) return undefined;
  return { header: reader.inParentheses(() => reader.takeKind("text") ?? reader.fail()) };
}

/** With a leading space; empty without columns. */
export function printColumnDefinitions(columns: readonly ColumnDefinition[]): string {
  return columns.length === 0 ? "" : ` (${columns.map(printColumnDefinition).join(", ")})`;
}

export function printColumnDefinition({ name, dataType, role }: ColumnDefinition): string {
  const column = `${printIdentifier(name)} ${printDataType(dataType)}`;
  if (role === undefined) return column;
  return typeof role === "string" ? `${column} ${role}` : `${column} HEADER(${printTextLiteral(role.header)})`;
}
