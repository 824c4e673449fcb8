/**
 * Settings of the session and of the service, and the session's variables:
 *
 *     SET 'name' = 'value'          UNSET 'name'          ALTER SYSTEM 'name' = 'value'
 *     DEFINE name = 'value'         UNDEFINE name
 */
import { printIdentifier, printTextLiteral, readTextLiteral } from "../parser/names.ts";
import type { TokenReader } from "../parser/token-reader.ts";
import type { Identifier, SyntaxNode, TextLiteral, WithoutTextRange } from "../parser/tree.ts";
import { isDialectSetting } from "../settings/settings.ts";
import type { Statement } from "./statement.ts";

export interface SetProperty extends SyntaxNode {
  readonly type: "set";
  readonly scope: "session" | "system";
  readonly name: TextLiteral;
  readonly value: TextLiteral;
}

export interface UnsetProperty extends SyntaxNode {
  readonly type: "unset";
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
export function readSetProperty(reader: TokenReader, scope: SetProperty["scope"]): WithoutTextRange<SetProperty> {
  const name = readTextLiteral(reader);
  reader.expectSymbol("=");
  return { type: "set", scope, name, value: readTextLiteral(reader) };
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
  const name = statement.name.value;
  const isDialect = isDialectSetting(name);
  // The parser follows the last SET, whichever prefix its name has.
  if (isDialect) for (const key of properties.keys()) if (isDialectSetting(key)) properties.delete(key);
  const value = statement.type === "set" ? statement.value.value : isDialect ? defaultDialect : undefined;
  if (value === undefined) properties.delete(name);
  else properties.set(name, value);
}
