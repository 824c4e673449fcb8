/**
 * Parses and prints the statements for connectors, which run in a Connect worker:
 *
 *     CREATE SOURCE | SINK CONNECTOR [IF NOT EXISTS] name WITH (…)
 *     DROP CONNECTOR [IF EXISTS] name
 */
import { printIdentifier, printProperties, readIdentifierOrText, readProperties } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../../common/parser/tree.ts";

export interface ConnectorName extends Identifier {
  /** What ksqlDB's dialect makes of a name that PostgreSQL's has folded to lower case. */
  readonly upperCase?: string;
}

export interface CreateConnector extends SyntaxNode {
  readonly type: "create connector";
  readonly kind: "SOURCE" | "SINK";
  readonly isIfNotExists: boolean;
  readonly name: ConnectorName;
  readonly properties: readonly WithClauseProperty[];
}

export interface DropConnector extends SyntaxNode {
  readonly type: "drop connector";
  readonly isIfExists: boolean;
  readonly name: ConnectorName;
}

/** A source's topics begin with its name, so a name without quotes folds like those of the dialect's tables. */
export function readConnectorName(reader: TokenReader): ConnectorName {
  const isFolded = reader.dialect.foldsToLowerCase && reader.next.kind === "word";
  const { name, at } = readIdentifierOrText(reader);
  return isFolded ? { name: name.toLowerCase(), upperCase: name, at } : { name, at };
}

/** Both dialects reach a table by the same name without quotes. So they reach the same connector, if it exists. */
export function resolveConnectorName({ name, upperCase }: ConnectorName, existing: readonly string[]): string {
  return upperCase !== undefined && !existing.includes(name) && existing.includes(upperCase) ? upperCase : name;
}

/** Parses what follows CREATE. */
export function readCreateConnector(reader: TokenReader): WithoutTextRange<CreateConnector> {
  const kind = reader.takeWord("SINK") ? "SINK" : "SOURCE";
  if (kind === "SOURCE") reader.expectWord("SOURCE");
  reader.expectWord("CONNECTOR");
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = readConnectorName(reader);
  return { type: "create connector", kind, isIfNotExists, name, properties: readProperties(reader) };
}

export function printCreateConnector({ kind, isIfNotExists, name, properties }: CreateConnector): string {
  const condition = isIfNotExists ? "IF NOT EXISTS " : "";
  return `CREATE ${kind} CONNECTOR ${condition}${printIdentifier(name)}${printProperties(properties)}`;
}

/** Parses what follows DROP CONNECTOR. */
export function readDropConnector(reader: TokenReader): WithoutTextRange<DropConnector> {
  const isIfExists = reader.takeWord("IF", "EXISTS");
  return { type: "drop connector", isIfExists, name: readConnectorName(reader) };
}

export function printDropConnector({ isIfExists, name }: DropConnector): string {
  return `DROP CONNECTOR ${isIfExists ? "IF EXISTS " : ""}${printIdentifier(name)}`;
}

export function configOf(properties: readonly WithClauseProperty[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    properties.flatMap(({ name: { name }, value }) => {
      if (value.type === "null") return [];
      const text = value.type === "number" ? value.digits : String(value.value);
      // Without quotes the name is in capital letters, which no setting of Connect has.
      return [[/[a-z]/.test(name) ? name : name.toLowerCase(), text]];
    }),
  );
}
