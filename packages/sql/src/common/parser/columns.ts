/**
 * Parses and prints the columns of a new stream or table: `(name type [KEY | PRIMARY KEY | HEADERS | HEADER('name')],
 * …)`. A column's *role* says which part of a Kafka record holds its value. PostgreSQL's dialect has a parser of its
 * own, which fills the same nodes and their further fields.
 */
import { quoteIdentifier } from "@samsa/env";
import { type DataType, printDataType, readDataType } from "./data-types.ts";
import type { Expression } from "./expression-tree.ts";
import { printIdentifier, printTextLiteral } from "./names.ts";
import type { TokenReader } from "./token-reader.ts";
import type { Identifier, SyntaxNode } from "./tree.ts";

export interface ColumnDefinition extends SyntaxNode {
  readonly name: Identifier;
  readonly dataType: DataType;
  /** Undefined for a normal column of the value. */
  readonly role?: ColumnRole | undefined;
  /** This and the following only exist in the dialect `postgresql`. */
  readonly isNotNull?: boolean;
  /** The column's position in PRIMARY KEY (…), by which a stored table is sorted. Records ignore that order. */
  readonly keyPosition?: number | undefined;
  /** A serial column has `identity`. */
  readonly default?: WrittenExpression | "identity" | undefined;
  /** An identity that is GENERATED ALWAYS, and not BY DEFAULT. */
  readonly isAlways?: boolean;
  /** The START of an identity, unless that is 1. */
  readonly firstNumber?: number;
  /** From `setval` or RESTART. It replaces the START, and is no part of the column's text. */
  readonly restartNumber?: number | undefined;
  /** The name that the declaration gives the sequence, as PostgreSQL stores it. */
  readonly sequence?: string;
  /** Set for an identity with a MAXVALUE or CYCLE. New statements cannot have one. */
  readonly hasEnd?: true;
  /** The column's COLLATE, unless that is the order of code points. New statements cannot have one. */
  readonly collation?: Identifier;
  /** Set for the role COMPUTED. Without `hasType`, the column has the expression's type instead of `dataType`. */
  readonly computed?: WrittenExpression & { readonly hasType: boolean };
}

export interface WrittenExpression {
  readonly expression: Expression;
  readonly text: string;
}

/** The column is the record's key, all its headers, or the header with that name. */
export type ColumnRole = "KEY" | "PRIMARY KEY" | "HEADERS" | "COMPUTED" | { readonly header: string };

/** Returns an empty array without parentheses: the schema comes from elsewhere then. */
export function readColumnDefinitions(
  reader: TokenReader,
  read: typeof readColumnDefinition = readColumnDefinition,
): ColumnDefinition[] {
  return reader.isSymbol("(") ? reader.inParentheses(() => reader.list(() => read(reader))) : [];
}

export function readColumnDefinition(reader: TokenReader): ColumnDefinition {
  const { start } = reader.next;
  const name = reader.readName();
  const dataType = readDataType(reader);
  const role = takeRole(reader);
  return { name, dataType, ...(role === undefined ? {} : { role }), at: reader.since(start) };
}

export function takeRole(reader: TokenReader): ColumnRole | undefined {
  if (reader.takeWord("KEY")) return "KEY";
  if (reader.takeWord("PRIMARY", "KEY")) return "PRIMARY KEY";
  if (reader.takeWord("HEADERS")) return "HEADERS";
  if (!reader.takeWord("HEADER")) return undefined;
  return { header: reader.inParentheses(() => reader.takeKind("text") ?? reader.fail()) };
}

/** The columns of a PRIMARY KEY whose order is declared; undefined if it is not. */
export function orderedKeyOf(columns: readonly ColumnDefinition[]): ColumnDefinition[] | undefined {
  const key = columns.filter(({ role }) => role === "PRIMARY KEY");
  if (key.every(({ keyPosition }) => keyPosition === undefined)) return undefined;
  return key.sort((one, other) => (one.keyPosition ?? columns.length) - (other.keyPosition ?? columns.length));
}

/** With a leading space; empty without columns. */
export function printColumnDefinitions(columns: readonly ColumnDefinition[]): string {
  return columns.length === 0 ? "" : ` (${columns.map(printColumnDefinition).join(", ")})`;
}

export function printColumnDefinition({
  name,
  dataType,
  role,
  computed,
  isNotNull,
  default: initial,
  isAlways,
  firstNumber,
  sequence,
}: ColumnDefinition): string {
  let column = name.token ?? printIdentifier(name);
  if (computed?.hasType !== false) column += ` ${printDataType(dataType)}`;
  if (isNotNull && computed?.hasType !== false) column += " NOT NULL";
  if (computed !== undefined) return `${column} AS ${computed.text}`;
  if (initial !== undefined)
    column +=
      initial === "identity"
        ? ` GENERATED ${isAlways ? "ALWAYS" : "BY DEFAULT"} AS IDENTITY`
        : ` DEFAULT ${initial.text}`;
  const options = [
    sequence && `SEQUENCE NAME ${quoteIdentifier(sequence)}`,
    firstNumber && `START WITH ${firstNumber}`,
  ];
  if (initial === "identity" && options.some(Boolean)) column += ` (${options.filter(Boolean).join(" ")})`;
  if (role === undefined) return column;
  return typeof role === "string" ? `${column} ${role}` : `${column} HEADER(${printTextLiteral(role.header)})`;
}

export const isKeyColumn = ({ role }: ColumnDefinition): boolean => role === "KEY" || role === "PRIMARY KEY";
