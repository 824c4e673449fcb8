/** Named types: `CREATE TYPE [IF NOT EXISTS] name AS type` and `DROP TYPE [IF EXISTS] name`. */
import { type DataType, printDataType, readDataType } from "../parser/data-types.ts";
import { printIdentifier } from "../parser/names.ts";
import type { TokenReader } from "../parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../parser/tree.ts";

export interface CreateType extends SyntaxNode {
  readonly type: "create type";
  readonly isIfNotExists: boolean;
  readonly name: Identifier;
  readonly dataType: DataType;
}

export interface DropType extends SyntaxNode {
  readonly type: "drop type";
  readonly isIfExists: boolean;
  readonly name: Identifier;
}

/** Parses what follows CREATE TYPE. */
export function readCreateType(reader: TokenReader): WithoutTextRange<CreateType> {
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = reader.readName();
  reader.expectWord("AS");
  return { type: "create type", isIfNotExists, name, dataType: readDataType(reader) };
}

export function printCreateType({ isIfNotExists, name, dataType }: CreateType): string {
  return `CREATE TYPE ${isIfNotExists ? "IF NOT EXISTS " : ""}${printIdentifier(name)} AS ${printDataType(dataType)}`;
}

/** Parses what follows DROP TYPE. */
export function readDropType(reader: TokenReader): WithoutTextRange<DropType> {
  const isIfExists = reader.takeWord("IF", "EXISTS");
  return { type: "drop type", isIfExists, name: reader.readName() };
}

export function printDropType({ isIfExists, name }: DropType): string {
  return `DROP TYPE ${isIfExists ? "IF EXISTS " : ""}${printIdentifier(name)}`;
}
