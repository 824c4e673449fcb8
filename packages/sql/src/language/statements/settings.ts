/**
 * Parses, prints and applies the statements for settings and variables:
 *
 *     SET 'name' = 'value'          UNSET 'name'          ALTER SYSTEM 'name' = 'value'
 *     SET [LOCAL] name = | TO value RESET name            (in the dialect `postgresql`)
 *     DEFINE name = 'value'         UNDEFINE name
 */

import { printIdentifier, printTextLiteral, readTextLiteral } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, TextLiteral, WithoutTextRange } from "../../common/parser/tree.ts";
import { refuseUnsupported } from "../postgresql/parser/words.ts";
import { findPostgresqlSetting, postgresqlSettings } from "../settings/postgresql-settings.ts";
import { isDialectSetting } from "../settings/settings.ts";
import type { Statement } from "./statement.ts";

export interface SetProperty extends SyntaxNode {
  readonly type: "set";
  /** SET LOCAL lasts until the end of the transaction. */
  readonly scope: "session" | "system" | "local";
  readonly name: TextLiteral;
  readonly value: TextLiteral;
}

export interface UnsetProperty extends SyntaxNode {
  readonly type: "unset";
  readonly scope?: "local";
  readonly name: TextLiteral;
}

export interface DefineVariable extends SyntaxNode {
  readonly type: "define";
  readonly name: Identifier;
  readonly value: TextLiteral;
}

export interface UndefineVariable extends SyntaxNode {
  readonly type: "undefine";
  readonly name: Identifier;
}

/** Parses what follows SET or ALTER SYSTEM. */
export function readSetProperty(
  reader: TokenReader,
  scope: SetProperty["scope"],
): WithoutTextRange<SetProperty | UnsetProperty> {
  // Every dialect accepts `SET samsa.sql.dialect TO …` in PostgreSQL's syntax. DIALECT is the fifth token after SET.
  if (!reader.dialect.hasUtilityStatements && reader.wordAhead(4) !== "DIALECT") {
    const name = readTextLiteral(reader);
    reader.expectSymbol("=");
    return { type: "set", scope, name, value: readTextLiteral(reader) };
  }
  const local = !reader.takePhrase("SESSION") && reader.takePhrase("LOCAL") && { scope: "local" as const };
  refuseUnsupported(reader, ["ROLE", "AUTHORIZATION", "CONSTRAINTS"], " in SET");
  const isPhrase = ["TIME", "NAMES", "SCHEMA"].includes(reader.wordAhead(0));
  const name = readSettingName(reader);
  if (!isPhrase && !reader.takeWord("TO")) reader.expectSymbol("=");
  if (reader.takePhrase("DEFAULT") || (isPhrase && reader.takePhrase("LOCAL")))
    return { type: "unset", name, ...local };
  const { start } = reader.next;
  const value = reader.list(() => readSettingValue(reader)).join(", ");
  return { type: "set", scope, ...local, name, value: { type: "text", value, at: reader.since(start) } };
}

function readSettingValue(reader: TokenReader): string {
  if (reader.peek(1).kind === "text" && reader.takePhrase("INTERVAL")) {
    const { value } = readTextLiteral(reader);
    if (reader.takePhrase("HOUR")) reader.takePhrase("TO MINUTE");
    return `INTERVAL '${value}'`;
  }
  const sign = reader.symbolAhead(0);
  if ((sign === "-" || sign === "+") && reader.advance()) return sign + (reader.takeKind("number") ?? reader.fail());
  const given = reader.takeKind("text") ?? reader.takeKind("number");
  return given ?? readLowerCase(reader).replace(/^on$/, "true").replace(/^off$/, "false");
}

const settingPhrases = Object.entries({
  "TIME ZONE": "timezone",
  "TRANSACTION ISOLATION LEVEL": "transaction_isolation",
  NAMES: "client_encoding",
  SCHEMA: "search_path",
});

export function readSettingName(reader: TokenReader): TextLiteral {
  const { kind, start } = reader.next;
  if (kind === "text" || (!reader.dialect.hasUtilityStatements && reader.wordAhead(4) !== "DIALECT"))
    return readTextLiteral(reader);
  let value = settingPhrases.find(([phrase]) => reader.takePhrase(phrase))?.[1] ?? readLowerCase(reader);
  while (reader.takeSymbol(".")) value += `.${readLowerCase(reader)}`;
  return { type: "text", value, at: reader.since(start) };
}

function readLowerCase(reader: TokenReader): string {
  return reader.next.kind === "word" ? reader.readLabel().name.toLowerCase() : reader.readLabel().name;
}

export function printSetProperty({ scope, name, value }: SetProperty): string {
  return `${scope === "system" ? "ALTER SYSTEM" : "SET"} ${printTextLiteral(name.value)} = ${printTextLiteral(value.value)}`;
}

/** Parses what follows DEFINE. */
export function readDefineVariable(reader: TokenReader): WithoutTextRange<DefineVariable> {
  const name = reader.readName();
  reader.expectSymbol("=");
  return { type: "define", name, value: readTextLiteral(reader) };
}

export function printDefineVariable({ name, value }: DefineVariable): string {
  return `DEFINE ${printIdentifier(name)} = ${printTextLiteral(value.value)}`;
}

/** Does nothing unless the statement is SET or UNSET. `defaultDialect` is that of the server. */
export function applySetting(statement: Statement, properties: Map<string, string>, defaultDialect?: string): void {
  if (statement.type !== "set" && statement.type !== "unset") return;
  const name = propertyNameOf(statement);
  const isDialect = isDialectSetting(name);
  // The parser follows the last SET, whichever prefix its name has.
  if (isDialect) for (const key of properties.keys()) if (isDialectSetting(key)) properties.delete(key);
  const value = statement.type === "set" ? statement.value.value : isDialect ? defaultDialect : undefined;
  if (value === undefined) properties.delete(name);
  else properties.set(name, postgresqlSettings.get(name)?.normalize?.(value) ?? value);
}

/** The names of PostgreSQL's settings can have any case. */
export function propertyNameOf({ name: { value } }: Pick<SetProperty, "name">): string {
  return findPostgresqlSetting(value.toLowerCase()) ? value.toLowerCase() : value;
}
