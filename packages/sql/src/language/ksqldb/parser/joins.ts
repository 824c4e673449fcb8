/** Parses and prints the FROM clause of ksqlDB's SELECT: a stream or table, and others that are joined to it. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { readExpression } from "../../../common/parser/expressions.ts";
import { printIdentifier } from "../../../common/parser/names.ts";
import { printExpression } from "../../../common/parser/print-expression.ts";
import { readQualifiedName } from "../../../common/parser/qualified-names.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { type Identifier, present, type SyntaxNode } from "../../../common/parser/tree.ts";
import { printWithinClause, tryReadWithinClause, type WithinClause } from "../../../common/parser/windows.ts";
import { takeOuterJoin } from "../../postgresql/parser/from.ts";
import { takeSchema } from "../../postgresql/parser/words.ts";

export interface AliasedSource extends SyntaxNode {
  readonly name: Identifier;
  readonly alias?: Identifier;
}

export interface JoinClause extends SyntaxNode {
  readonly kind: "INNER" | "LEFT" | "RIGHT" | "FULL";
  readonly source: AliasedSource;
  readonly within?: WithinClause;
  readonly on: Expression;
}

export function readAliasedSource(reader: TokenReader): AliasedSource {
  const isStandard = reader.grammar !== undefined;
  if (isStandard) takeSchema(reader);
  const name = isStandard ? readQualifiedName(reader) : reader.readName();
  const alias = reader.takeAlias();
  return { name, ...(alias === undefined ? {} : { alias }), at: reader.since(name.at.start) };
}

/** Any number of `[INNER | LEFT | RIGHT | FULL [OUTER]] JOIN source [WITHIN …] ON condition`. */
export function readJoins(reader: TokenReader): JoinClause[] {
  const joins: JoinClause[] = [];
  for (;;) {
    const { start } = reader.next;
    const kind = reader.takeWord("JOIN") || reader.takeWord("INNER", "JOIN") ? "INNER" : takeOuterJoin(reader);
    if (kind === undefined) return joins;
    const source = readAliasedSource(reader);
    const within = tryReadWithinClause(reader);
    reader.expectWord("ON");
    joins.push({ kind, source, ...present("within", within), on: readExpression(reader), at: reader.since(start) });
  }
}

export function printAliasedSource({ name, alias }: AliasedSource): string {
  return alias === undefined ? printIdentifier(name) : `${printIdentifier(name)} AS ${printIdentifier(alias)}`;
}

export function printJoin({ kind, source, within, on }: JoinClause): string {
  const span = within === undefined ? "" : ` ${printWithinClause(within)}`;
  return `${kind === "INNER" ? "" : `${kind} `}JOIN ${printAliasedSource(source)}${span} ON ${printExpression(on)}`;
}
