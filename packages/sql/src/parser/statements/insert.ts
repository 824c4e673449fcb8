/**
 * Inserts rows into an existing stream or table:
 *
 *     INSERT INTO name [WITH (…)] SELECT …
 *     INSERT INTO name [(column, …)] VALUES (value, …)
 */
import type { Expression } from "../expression-tree.ts";
import { readExpression } from "../expressions.ts";
import { printName, printProperties, readProperties } from "../names.ts";
import { printExpressions } from "../print-expression.ts";
import { printSelect, readSelect, type Select } from "../select.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Name, Node, Property, WithoutRange } from "../tree.ts";

export interface InsertSelect extends Node {
  readonly type: "insert select";
  readonly into: Name;
  readonly properties: readonly Property[];
  readonly query: Select;
}

export interface InsertValues extends Node {
  readonly type: "insert values";
  readonly into: Name;
  /** Empty for all columns, in the order of their definition. */
  readonly columns: readonly Name[];
  readonly values: readonly Expression[];
}

/** Parses what follows INSERT. */
export function readInsert(reader: TokenReader): WithoutRange<InsertSelect | InsertValues> {
  reader.expectWord("INTO");
  const into = reader.readName();
  const properties = readProperties(reader);
  if (properties.length > 0 || reader.isWord("SELECT")) {
    return { type: "insert select", into, properties, query: readSelect(reader) };
  }
  const columns = readColumnNames(reader);
  reader.expectWord("VALUES");
  return { type: "insert values", into, columns, values: readValues(reader) };
}

/** `[(name, …)]`. */
export function readColumnNames(reader: TokenReader): Name[] {
  return reader.isSymbol("(") ? reader.inParentheses(() => reader.list(() => reader.readName())) : [];
}

export function readValues(reader: TokenReader): Expression[] {
  return reader.inParentheses(() => reader.list(() => readExpression(reader)));
}

export function printInsertSelect({ into, properties, query }: InsertSelect): string {
  return `INSERT INTO ${printName(into)}${printProperties(properties)} ${printSelect(query)}`;
}

export function printInsertValues({ into, columns, values }: InsertValues): string {
  return `INSERT INTO ${printName(into)}${printColumnNames(columns)} VALUES (${printExpressions(values)})`;
}

/** With a leading space; empty without names. */
export function printColumnNames(columns: readonly Name[]): string {
  return columns.length === 0 ? "" : ` (${columns.map(printName).join(", ")})`;
}
