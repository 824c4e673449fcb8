/** The searches in a condition, from which a search index is chosen. A row that satisfies the condition satisfies them. */

import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { DocumentForm } from "../text-search/documents.ts";
import type { TermCondition, TermKind } from "../text-search/terms.ts";
import type { Column } from "./scalar.ts";

export type SearchCondition = Search | { readonly type: "and" | "or"; readonly parts: readonly SearchCondition[] };

export interface Search extends DocumentForm<Column, CompiledExpression> {
  readonly type: "search";
  readonly kind: TermKind;
  /** Those that the document must have. It throws for an invalid query. */
  readonly terms: () => TermCondition;
  /** False if they depend on parameters. */
  readonly isLiteral: boolean;
}
