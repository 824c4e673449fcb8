/** The searches in a condition, from which a search index is chosen. A row that satisfies the condition satisfies them. */

import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { DatabaseSettings } from "../../settings/database-settings.ts";
import type { DocumentForm } from "../text-search/documents.ts";
import type { TermCondition, TermKind } from "../text-search/terms.ts";
import type { Bounds } from "./bounds.ts";
import type { Column, Scalar } from "./scalar.ts";

export type SearchCondition =
  | Search
  | { readonly type: "and" | "or"; readonly parts: readonly SearchCondition[] }
  /** Only below an OR with a search: a branch that the key or an ordered index could serve. */
  | { readonly type: "bounds"; readonly bounds: Bounds };

export interface Search extends DocumentForm<Column, CompiledExpression> {
  readonly type: "search";
  readonly kind: TermKind;
  /** The tsquery or the pattern. Only a join can provide its inputs. */
  /** As in `SearchDocument`. */
  readonly settings: DatabaseSettings | undefined;
  readonly query: Scalar;
  /** Those that the document must have for a value of the query. It throws for an invalid one. */
  readonly termsOf: (query: string) => TermCondition;
}
