/** A plain view, from CREATE VIEW, as the catalogue keeps it and the planner reads it. It has no stored rows. */
import type { Query } from "../../common/parser/query-tree.ts";
import type { Identifier, SyntaxNode } from "../../common/parser/tree.ts";
import type { StructField } from "../../common/values/sql-type.ts";

export interface CreatePlainView extends SyntaxNode {
  readonly type: "create plain view";
  readonly query: Query;
  /** The query as it was written. */
  readonly queryText: string;
  readonly name: Identifier;
  readonly columns: readonly Identifier[];
  readonly isReplacing: boolean;
  readonly notices?: readonly string[];
}

export interface KnownColumn {
  /** The name that it has in its table now. */
  readonly name: string;
  /** The name that the view's query has for it. */
  readonly inView: { readonly name: string; readonly written: string };
}

/** A named query, which is bound like a WITH query in each use. */
export interface PlainView {
  /** It is one object until the view is replaced. */
  readonly create: CreatePlainView;
  /** The names that it has in FROM, with their columns at its creation. Later columns do not exist for it. */
  readonly reads: Map<string, readonly KnownColumn[]>;
  readonly columns: readonly StructField[];
  readonly principal?: string | undefined;
}
