/**
 * Connectors, which run in a Connect worker:
 *
 *     CREATE SOURCE | SINK CONNECTOR [IF NOT EXISTS] name WITH (…)
 *     DROP CONNECTOR [IF EXISTS] name
 */
import { printIdentifier, printProperties, readIdentifierOrText, readProperties } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../../common/parser/tree.ts";

export interface CreateConnector extends SyntaxNode {
  readonly type: "create connector";
  readonly kind: "SOURCE" | "SINK";
  readonly isIfNotExists: boolean;
  readonly name: Identifier;
  readonly properties: readonly WithClauseProperty[];
}

export interface DropConnector extends SyntaxNode {
  readonly type: "drop connector";
  readonly isIfExists: boolean;
  readonly name: Identifier;
}

/** Parses what follows CREATE. */
export function readCreateConnector(reader: TokenReader): WithoutTextRange<CreateConnector> {
  const kind = reader.takeWord("SINK") ? "SINK" : "SOURCE";
  if (kind === "SOURCE") reader.expectWord("SOURCE");
  reader.expectWord("CONNECTOR");
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = readIdentifierOrText(reader);
  return { type: "create connector", kind, isIfNotExists, name, properties: readProperties(reader) };
}

export function printCreateConnector({ kind, isIfNotExists, name, properties }: CreateConnector): string {
  const condition = isIfNotExists ? "IF NOT EXISTS " : "";
  return `CREATE ${kind} CONNECTOR ${condition}${printIdentifier(name)}${printProperties(properties)}`;
}

/** Parses what follows DROP CONNECTOR. */
export function readDropConnector(reader: TokenReader): WithoutTextRange<DropConnector> {
  const isIfExists = reader.takeWord("IF", "EXISTS");
  return { type: "drop connector", isIfExists, name: readIdentifierOrText(reader) };
}

export function printDropConnector({ isIfExists, name }: DropConnector): string {
  return `DROP CONNECTOR ${isIfExists ? "IF EXISTS " : ""}${printIdentifier(name)}`;
}
