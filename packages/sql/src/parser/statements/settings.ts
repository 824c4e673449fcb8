/**
 * Settings of the session and of the service, and the session's variables:
 *
 *     SET 'name' = 'value'          UNSET 'name'          ALTER SYSTEM 'name' = 'value'
 *     DEFINE name = 'value'         UNDEFINE name
 */
import { printName, printText, readText } from "../names.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Name, Node, TextLiteral, WithoutRange } from "../tree.ts";

export interface SetProperty extends Node {
  readonly type: "set";
  readonly scope: "session" | "system";
  readonly name: TextLiteral;
  readonly value: TextLiteral;
}

export interface UnsetProperty extends Node {
  readonly type: "unset";
  readonly name: TextLiteral;
}

export interface DefineVariable extends Node {
  readonly type: "define";
  readonly name: Name;
  readonly value: TextLiteral;
}

export interface UndefineVariable extends Node {
  readonly type: "undefine";
  readonly name: Name;
}

/** Parses what follows SET or ALTER SYSTEM. */
export function readSet(reader: TokenReader, scope: SetProperty["scope"]): WithoutRange<SetProperty> {
  const name = readText(reader);
  reader.expectSymbol("=");
  return { type: "set", scope, name, value: readText(reader) };
}

export function printSet({ scope, name, value }: SetProperty): string {
  return `${scope === "system" ? "ALTER SYSTEM" : "SET"} ${printText(name.value)} = ${printText(value.value)}`;
}

/** Parses what follows DEFINE. */
export function readDefine(reader: TokenReader): WithoutRange<DefineVariable> {
  const name = reader.readName();
  reader.expectSymbol("=");
  return { type: "define", name, value: readText(reader) };
}

export function printDefine({ name, value }: DefineVariable): string {
  return `DEFINE ${printName(name)} = ${printText(value.value)}`;
}
