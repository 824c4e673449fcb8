/** The FROM clause: a stream or table, and others joined to it. */
import type { Expression } from "./expression-tree.ts";
import { readExpression } from "./expressions.ts";
import { printName } from "./names.ts";
import { printExpression } from "./print-expression.ts";
import type { TokenReader } from "./token-reader.ts";
import type { Name, Node } from "./tree.ts";
import { printWithin, tryReadWithin, type Within } from "./windows.ts";

export interface Source extends Node {
  readonly name: Name;
  readonly alias?: Name;
}

export interface Join extends Node {
  readonly kind: "INNER" | "LEFT" | "RIGHT" | "FULL";
  readonly source: Source;
  readonly within?: Within;
  readonly on: Expression;
}

export function readSource(reader: TokenReader): Source {
  const name = reader.readName();
  const alias = reader.takeAlias();
  return { name, ...(alias === undefined ? {} : { alias }), at: reader.since(name.at.start) };
}

export function readJoins(reader: TokenReader): Join[] {
  const joins: Join[] = [];
  for (let join = takeJoin(reader); join !== undefined; join = takeJoin(reader)) joins.push(join);
  return joins;
}

/** `[INNER | LEFT | RIGHT | FULL [OUTER]] JOIN source [WITHIN …] ON condition`. */
function takeJoin(reader: TokenReader): Join | undefined {
  const { start } = reader.next;
  const kind = takeKind(reader);
  if (kind === undefined) return undefined;
  const source = readSource(reader);
  const within = tryReadWithin(reader);
  reader.expectWord("ON");
  const on = readExpression(reader);
  return { kind, source, ...(within === undefined ? {} : { within }), on, at: reader.since(start) };
}

function takeKind(reader: TokenReader): Join["kind"] | undefined {
  if (reader.takeWord("JOIN") || reader.takeWord("INNER", "JOIN")) return "INNER";
  for (const kind of ["LEFT", "RIGHT", "FULL"] as const) {
    if (!reader.takeWord(kind)) continue;
    reader.takeWord("OUTER");
    reader.expectWord("JOIN");
    return kind;
  }
  return undefined;
}

export function printSource({ name, alias }: Source): string {
  return alias === undefined ? printName(name) : `${printName(name)} AS ${printName(alias)}`;
}

export function printJoin({ kind, source, within, on }: Join): string {
  const span = within === undefined ? "" : ` ${printWithin(within)}`;
  return `${kind === "INNER" ? "" : `${kind} `}JOIN ${printSource(source)}${span} ON ${printExpression(on)}`;
}
