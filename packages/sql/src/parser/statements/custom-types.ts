/** Named types: `CREATE TYPE [IF NOT EXISTS] name AS type` and `DROP TYPE [IF EXISTS] name`. */
import { type DataType, printDataType, readDataType } from "../data-types.ts";
import { printName } from "../names.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Name, Node, WithoutRange } from "../tree.ts";

export interface CreateType extends Node {
  readonly type: "create type";
  readonly isIfNotExists: boolean;
  readonly name: Name;
  readonly dataType: DataType;
}

export interface DropType extends Node {
  readonly type: "drop type";
  readonly isIfExists: boolean;
  readonly name: Name;
}

/** Parses what follows CREATE TYPE. */
export function readCreateType(reader: TokenReader): WithoutRange<CreateType> {
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = reader.readName();
  reader.expectWord("AS");
  return { type: "create type", isIfNotExists, name, dataType: readDataType(reader) };
}

export function printCreateType({ isIfNotExists, name, dataType }: CreateType): string {
  return `CREATE TYPE ${isIfNotExists ? "IF NOT EXISTS " : ""}${printName(name)} AS ${printDataType(dataType)}`;
}

/** Parses what follows DROP TYPE. */
export function readDropType(reader: TokenReader): WithoutRange<DropType> {
  const isIfExists = reader.takeWord("IF", "EXISTS");
  return { type: "drop type", isIfExists, name: reader.readName() };
}

export function printDropType({ isIfExists, name }: DropType): string {
  return `DROP TYPE ${isIfExists ? "IF EXISTS " : ""}${printName(name)}`;
}
