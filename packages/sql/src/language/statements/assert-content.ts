/**
 * Parses and prints the statements with which a user's test file checks rows and definitions:
 *
 *     ASSERT VALUES name [(column, …)] VALUES (value, …)
 *     ASSERT NULL VALUES name [(column, …)] KEY (value, …)
 *     ASSERT STREAM | TABLE name [(columns)] [WITH (…)]
 */
import { type ColumnDefinition, printColumnDefinitions, readColumnDefinitions } from "../../common/parser/columns.ts";
import type { Expression } from "../../common/parser/expression-tree.ts";
import { printIdentifier, printProperties, readProperties } from "../../common/parser/names.ts";
import { printExpressions } from "../../common/parser/print-expression.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../../common/parser/tree.ts";
import type { SourceKind } from "../sources/declaration.ts";
import { readSourceKind } from "./create-source.ts";
import { printColumnNames, readColumnNames, readValuesClause } from "./insert.ts";
import { readColumn } from "./postgresql/columns.ts";

export interface AssertValuesStatement extends SyntaxNode {
  readonly type: "assert values";
  /** The row is a tombstone, and `values` are those of its key. */
  readonly isDeletion: boolean;
  readonly source: Identifier;
  readonly columns: readonly Identifier[];
  readonly values: readonly Expression[];
}

export interface AssertSourceStatement extends SyntaxNode {
  readonly type: "assert source";
  readonly kind: SourceKind;
  readonly name: Identifier;
  readonly columns: readonly ColumnDefinition[];
  readonly properties: readonly WithClauseProperty[];
}

/** Parses what follows ASSERT; returns undefined if it is none of these statements. */
export function tryReadAssertValuesOrSource(
  reader: TokenReader,
): WithoutTextRange<AssertValuesStatement | AssertSourceStatement> | undefined {
  const isDeletion = reader.takeWord("NULL", "VALUES");
  if (isDeletion || reader.takeWord("VALUES")) {
    const source = reader.readName();
    const columns = readColumnNames(reader);
    reader.expectWord(isDeletion ? "KEY" : "VALUES");
    return { type: "assert values", isDeletion, source, columns, values: readValuesClause(reader) };
  }
  if (!reader.isWord("STREAM") && !reader.isWord("TABLE")) return undefined;
  const kind = readSourceKind(reader);
  const name = reader.readName();
  const columns = readColumnDefinitions(
    reader,
    reader.dialect.hasStandardDdl ? (own) => readColumn(own, []) : undefined,
  );
  return { type: "assert source", kind, name, columns, properties: readProperties(reader) };
}

export function printAssertValues({ isDeletion, source, columns, values }: AssertValuesStatement): string {
  const [begin, key] = isDeletion ? ["ASSERT NULL VALUES", "KEY"] : ["ASSERT VALUES", "VALUES"];
  return `${begin} ${printIdentifier(source)}${printColumnNames(columns)} ${key} (${printExpressions(values)})`;
}

export function printAssertSource({ kind, name, columns, properties }: AssertSourceStatement): string {
  return `ASSERT ${kind} ${printIdentifier(name)}${printColumnDefinitions(columns)}${printProperties(properties)}`;
}
