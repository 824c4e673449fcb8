/**
 * Parses and prints DROP, and the ALTER of ksqlDB's dialect:
 *
 *     ALTER STREAM | TABLE name ADD [COLUMN] column, …
 *     DROP STREAM | TABLE | [MATERIALIZED] VIEW [IF EXISTS] name, … [CASCADE | RESTRICT] [DELETE TOPIC]
 */

import { type ColumnDefinition, printColumnDefinition, readColumnDefinition } from "../../common/parser/columns.ts";
import { printAsWritten, printIdentifier } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../../common/parser/tree.ts";
import type { SourceKind } from "../sources/declaration.ts";
import { readSourceKind } from "./create-source.ts";
import { readCatalogueName, takeCascade } from "./postgresql/parts.ts";

export interface AlterSource extends SyntaxNode {
  readonly type: "alter source";
  readonly kind: SourceKind;
  readonly name: Identifier;
  readonly addedColumns: readonly ColumnDefinition[];
}

export interface DropSource extends SyntaxNode {
  readonly type: "drop source";
  readonly kind: SourceKind;
  /** The kind of a view is TABLE. */
  readonly isView?: true;
  readonly isIfExists: boolean;
  readonly name: Identifier;
  /** The further names. The service logs one statement for each. */
  readonly others?: readonly Identifier[];
  /** The views that read it are dropped too. */
  readonly isCascading?: true;
  readonly isTopicDeleted: boolean;
  /** Set if IMPORT FOREIGN SCHEMA drops the table, in order to declare it with another key. */
  readonly isImported?: true;
}

/** Parses what follows ALTER. */
export function readAlterSource(reader: TokenReader): WithoutTextRange<AlterSource> {
  const kind = readSourceKind(reader);
  const name = reader.readName();
  const addedColumns = reader.list(() => {
    reader.expectWord("ADD");
    reader.takeWord("COLUMN");
    return readColumnDefinition(reader);
  });
  return { type: "alter source", kind, name, addedColumns };
}

export function printAlterSource({ kind, name, addedColumns }: AlterSource): string {
  const added = addedColumns.map((column) => `ADD COLUMN ${printColumnDefinition(column)}`);
  return `ALTER ${kind} ${printIdentifier(name)} ${added.join(", ")}`;
}

/** Parses what follows DROP. */
export function readDropSource(reader: TokenReader): WithoutTextRange<DropSource> {
  const isView = reader.takeWord("MATERIALIZED", "VIEW") || reader.takeWord("VIEW");
  const kind = isView ? "TABLE" : readSourceKind(reader);
  const isIfExists = reader.takeWord("IF", "EXISTS");
  const name = readCatalogueName(reader);
  const others =
    reader.dialect.hasStandardDdl && reader.takeSymbol(",") && reader.list(() => readCatalogueName(reader));
  const isCascading = takeCascade(reader);
  return {
    type: "drop source",
    kind,
    ...(isView && { isView }),
    isIfExists,
    name,
    ...(others && { others }),
    ...(isCascading && { isCascading }),
    isTopicDeleted: reader.takeWord("DELETE", "TOPIC"),
  };
}

export function printDropSource(drop: DropSource): string {
  const { kind, isView, isIfExists, name, others = [], isCascading, isTopicDeleted } = drop;
  const names = [name, ...others].map((each) => printAsWritten(each)).join(", ");
  return `DROP ${isView ? "MATERIALIZED VIEW" : kind} ${isIfExists ? "IF EXISTS " : ""}${names}${isCascading ? " CASCADE" : ""}${isTopicDeleted ? " DELETE TOPIC" : ""}`;
}
