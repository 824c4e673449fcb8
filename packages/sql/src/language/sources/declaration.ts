/**
 * The syntax tree of CREATE STREAM or CREATE TABLE. The catalogue keeps it with the source, because ALTER changes this
 * tree and then defines the source again. Some fields are not in the statement's text, but are added by the service.
 */

import type { ColumnDefinition } from "../../common/parser/columns.ts";
import type { Identifier, SyntaxNode, WithClauseProperty } from "../../common/parser/tree.ts";
import type { Constraint } from "./constraints.ts";

export type SourceKind = "STREAM" | "TABLE";

export interface WatermarkClause extends SyntaxNode {
  readonly column: Identifier;
  readonly delayMs: number;
}

export interface SourceDeclaration extends SyntaxNode {
  readonly type: "create source";
  readonly kind: SourceKind;
  readonly isReplacing: boolean;
  /** CREATE SOURCE STREAM or TABLE: SQL cannot write to it. */
  readonly isReadOnly: boolean;
  readonly isIfNotExists: boolean;
  readonly name: Identifier;
  readonly columns: readonly ColumnDefinition[];
  readonly watermark?: WatermarkClause;
  /** The unique constraints that the table's database enforces. */
  readonly uniqueKeys?: readonly (readonly Identifier[])[] | undefined;
  /** In the catalogue they have names, and include the table's unique indexes. */
  readonly constraints?: readonly Constraint[] | undefined;
  /** The table is from a release that accepted constraints without keeping them. */
  readonly hasLostConstraints?: true | undefined;
  readonly properties: readonly WithClauseProperty[];
  /** The KAFKA_TOPIC is created if it is missing. */
  readonly createsTopic?: boolean;
  /** ADOPT_TOPIC: the table's own topic may have records already. The stored statement leaves this property out. */
  readonly adoptsTopic?: true;
  /** The columns are those of a database's table. Each deploy repeats such a statement, so only a change is logged. */
  readonly isFromDefinition?: boolean;
  /** The connector that copies the database's table. It is stored beside the statement's text. */
  readonly connector?: string | undefined;
  readonly notices?: readonly string[];
}
