/**
 * Parses and prints the INSERT of ksqlDB's dialect. The first form starts a query that keeps running:
 *
 *     INSERT INTO name [WITH (…)] SELECT …
 *     INSERT INTO name [(column, …)] VALUES (value, …)
 */

import type { Expression } from "../../common/parser/expression-tree.ts";
import { readExpression } from "../../common/parser/expressions.ts";
import { printIdentifier, printProperties, readProperties } from "../../common/parser/names.ts";
import { printExpressions } from "../../common/parser/print-expression.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../../common/parser/tree.ts";
import { printSelect, readSelect, type SelectStatement, standardStreamQuery } from "../ksqldb/parser/select.ts";
import { readCatalogueName } from "./postgresql/parts.ts";
import type { WriteRows } from "./postgresql/write-rows.ts";

export interface InsertSelect extends SyntaxNode {
  readonly type: "insert select";
  readonly into: Identifier;
  readonly properties: readonly WithClauseProperty[];
  readonly query: SelectStatement;
  /** The same text as PostgreSQL's one-off INSERT … SELECT, which is used instead if `into` is a table. */
  readonly asWrite?: WriteRows;
}

export interface InsertValues extends SyntaxNode {
  readonly type: "insert values";
  readonly into: Identifier;
  /** Empty for all columns, in the order of their definition. */
  readonly columns: readonly Identifier[];
  readonly values: readonly Expression[];
}

/** Parses what follows INSERT. */
export function readInsert(reader: TokenReader): WithoutTextRange<InsertSelect | InsertValues> {
  reader.expectWord("INTO");
  const into = readCatalogueName(reader);
  const properties = readProperties(reader);
  if (properties.length > 0 || reader.isWord("SELECT")) {
    const query = reader.dialect.hasStandardStreamQueries ? reader.firstOf(standardStreamQuery) : readSelect(reader);
    return { type: "insert select", into, properties, query };
  }
  const columns = readColumnNames(reader);
  reader.expectWord("VALUES");
  return { type: "insert values", into, columns, values: readValuesClause(reader) };
}

/** `[(name, …)]`. */
export function readColumnNames(reader: TokenReader): Identifier[] {
  return reader.isSymbol("(") ? reader.inParentheses(() => reader.list(() => reader.readName())) : [];
}

export function readValuesClause(reader: TokenReader): Expression[] {
  return reader.inParentheses(() => reader.list(() => readExpression(reader)));
}

export function printInsertSelect({ into, properties, query }: InsertSelect): string {
  return `INSERT INTO ${printIdentifier(into)}${printProperties(properties)} ${printSelect(query)}`;
}

export function printInsertValues({ into, columns, values }: InsertValues): string {
  return `INSERT INTO ${printIdentifier(into)}${printColumnNames(columns)} VALUES (${printExpressions(values)})`;
}

/** With a leading space; empty without names. */
export function printColumnNames(columns: readonly Identifier[]): string {
  return columns.length === 0 ? "" : ` (${columns.map(printIdentifier).join(", ")})`;
}
