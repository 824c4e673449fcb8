/**
 * Connectors, which run in a Connect worker:
 *
 *     CREATE SOURCE | SINK CONNECTOR [IF NOT EXISTS] name WITH (…)
 *     DROP CONNECTOR [IF EXISTS] name
 */
import { printName, printProperties, readNameOrText, readProperties } from "../names.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Name, Node, Property, WithoutRange } from "../tree.ts";

export interface CreateConnector extends Node {
  readonly type: "create connector";
  readonly kind: "SOURCE" | "SINK";
  readonly isIfNotExists: boolean;
  readonly name: Name;
  readonly properties: readonly Property[];
}

export interface DropConnector extends Node {
  readonly type: "drop connector";
  readonly isIfExists: boolean;
  readonly name: Name;
}

/** Parses what follows CREATE. */
export function readCreateConnector(reader: TokenReader): WithoutRange<CreateConnector> {
  const kind = reader.takeWord("SINK") ? "SINK" : "SOURCE";
  if (kind === "SOURCE") reader.expectWord("SOURCE");
  reader.expectWord("CONNECTOR");
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = readNameOrText(reader);
  return { type: "create connector", kind, isIfNotExists, name, properties: readProperties(reader) };
}

export function printCreateConnector({ kind, isIfNotExists, name, properties }: CreateConnector): string {
  const condition = isIfNotExists ? "IF NOT EXISTS " : "";
  return `CREATE ${kind} CONNECTOR ${condition}${printName(name)}${printProperties(properties)}`;
}

/** Parses what follows DROP CONNECTOR. */
export function readDropConnector(reader: TokenReader): WithoutRange<DropConnector> {
  const isIfExists = reader.takeWord("IF", "EXISTS");
  return { type: "drop connector", isIfExists, name: readNameOrText(reader) };
}

export function printDropConnector({ isIfExists, name }: DropConnector): string {
  return `DROP CONNECTOR ${isIfExists ? "IF EXISTS " : ""}${printName(name)}`;
}
