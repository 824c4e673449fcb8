/**
 * Parses and prints the type of a column or a CAST, such as `MAP<STRING, ARRAY<INT>>`. The result is a syntax tree,
 * whose names and numbers are not checked yet. The parser here knows ksqlDB's types. PostgreSQL's parser adds the nodes
 * `postgresql`, `enum` and `opaque`.
 */
import { printIdentifier, printTextLiteral } from "./names.ts";
import type { TokenReader } from "./token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "./tree.ts";

export type DataType = SyntaxNode &
  (
    | { readonly type: PrimitiveTypeName }
    | DecimalType
    | { readonly type: "ARRAY"; readonly items: DataType }
    | { readonly type: "MAP"; readonly keys: DataType; readonly values: DataType }
    | { readonly type: "STRUCT"; readonly fields: readonly StructTypeField[] }
    /** A type that a user has defined with CREATE TYPE. */
    | { readonly type: "own"; readonly name: Identifier }
    | PostgresqlDataType
    /** `name` is empty for an enum without a name. */
    | { readonly type: "enum"; readonly name: string; readonly labels: readonly string[] }
    /** A type of a database whose values are only passed through as text, such as `inet`. */
    | { readonly type: "opaque"; readonly name: string }
  );

/** A built-in type of PostgreSQL. `varchar(20)` has the name `varchar` and the modifier 20. */
export interface PostgresqlDataType extends SyntaxNode {
  readonly type: "postgresql";
  readonly name: string;
  readonly modifiers: readonly string[];
}

export interface DecimalType extends SyntaxNode {
  readonly type: "DECIMAL";
  readonly precision: string;
  readonly scale: string;
}

interface StructTypeField extends SyntaxNode {
  readonly name: Identifier;
  readonly dataType: DataType;
}

export type PrimitiveTypeName = (typeof plainTypes)[number];

const plainTypes = ["BOOLEAN", "INT", "BIGINT", "DOUBLE", "VARCHAR", "BYTES", "DATE", "TIME", "TIMESTAMP"] as const;

/** Each keyword of a type without parameters, and its type. */
const plainTypesByWord: ReadonlyMap<string, PrimitiveTypeName> = new Map<string, PrimitiveTypeName>([
  ...plainTypes.map((name) => [name, name] as const),
  ["INTEGER", "INT"],
  ["STRING", "VARCHAR"],
]);

/** Keywords of built-in types. A user's type with such a name needs backticks. */
const typeWords: ReadonlySet<string> = new Set([...plainTypesByWord.keys(), "DECIMAL", "ARRAY", "MAP", "STRUCT"]);

type ReadType = (reader: TokenReader) => DataType;

export function readDataType(reader: TokenReader, readMember: ReadType = readDataType): DataType {
  return reader.nested(() => {
    const { start, kind, value } = reader.next;
    const plain = kind === "word" ? plainTypesByWord.get(value) : undefined;
    if (plain !== undefined) {
      reader.advance();
      if (plain === "VARCHAR" && reader.isSymbol("(")) reader.inParentheses(() => skipLength(reader));
      return { type: plain, at: reader.since(start) };
    }
    const type = readTypeWithParts(reader, readMember);
    return { ...type, at: reader.since(start) };
  });
}

/** `VARCHAR(255)` is the same as VARCHAR, and so is `VARCHAR(STRING)`, which DESCRIBE prints in ksqlDB. */
function skipLength(reader: TokenReader): void {
  if (reader.takeKind("number") === undefined) reader.expectWord("STRING");
}

function readTypeWithParts(reader: TokenReader, readMember: ReadType): WithoutTextRange<DataType> {
  if (reader.takeWord("DECIMAL")) return readDecimal(reader);
  if (reader.takeWord("ARRAY")) return { type: "ARRAY", items: inAngles(reader, () => readMember(reader)) };
  if (reader.takeWord("MAP")) return inAngles(reader, () => readMapType(reader, readMember));
  if (reader.takeWord("STRUCT")) {
    return { type: "STRUCT", fields: inAngles(reader, () => reader.list(() => readField(reader, readMember))) };
  }
  return { type: "own", name: reader.readName("a type", typeWords) };
}

function readDecimal(reader: TokenReader): WithoutTextRange<DecimalType> {
  return reader.inParentheses(() => {
    const precision = reader.takeKind("number") ?? reader.fail();
    reader.expectSymbol(",");
    return { type: "DECIMAL", precision, scale: reader.takeKind("number") ?? reader.fail() };
  });
}

function readMapType(reader: TokenReader, readMember: ReadType): WithoutTextRange<DataType> {
  const keys = readMember(reader);
  reader.expectSymbol(",");
  return { type: "MAP", keys, values: readMember(reader) };
}

function readField(reader: TokenReader, readMember: ReadType): StructTypeField {
  const { start } = reader.next;
  const name = reader.readName();
  const dataType = readMember(reader);
  return { name, dataType, at: reader.since(start) };
}

function inAngles<Inner>(reader: TokenReader, readInner: () => Inner): Inner {
  reader.expectSymbol("<");
  const inner = readInner();
  reader.expectSymbol(">");
  return inner;
}

export function printDataType(dataType: DataType): string {
  switch (dataType.type) {
    case "DECIMAL":
      return `DECIMAL(${dataType.precision}, ${dataType.scale})`;
    case "postgresql":
      return dataType.modifiers.length === 0 ? dataType.name : `${dataType.name}(${dataType.modifiers.join()})`;
    case "enum":
      return `ENUM ${dataType.name && `${printTextLiteral(dataType.name)} `}(${dataType.labels.map(printTextLiteral).join(", ")})`;
    case "opaque":
      return `OPAQUE ${printTextLiteral(dataType.name)}`;
    case "ARRAY":
      if (["postgresql", "enum", "opaque"].includes(dataType.items.type)) return `${printDataType(dataType.items)}[]`;
      return `ARRAY<${printDataType(dataType.items)}>`;
    case "MAP":
      return `MAP<${printDataType(dataType.keys)}, ${printDataType(dataType.values)}>`;
    case "STRUCT":
      return `STRUCT<${dataType.fields.map((field) => `${printIdentifier(field.name)} ${printDataType(field.dataType)}`).join(", ")}>`;
    case "own":
      if (dataType.name.token !== undefined) return dataType.name.token;
      return typeWords.has(dataType.name.name) ? `\`${dataType.name.name}\`` : printIdentifier(dataType.name);
    default:
      return dataType.type;
  }
}
