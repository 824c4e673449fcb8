/**
 * Describes the text searches in a condition, such as `words @@ query` or `body LIKE pattern`, so that a search index
 * can be chosen. Such an index maps *terms*, which are pieces of a *document* (the searched value), to rows. A row that
 * satisfies the condition also satisfies its `SearchCondition`, but not the reverse.
 */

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
  /** The database's settings, as in `SearchDocument`. */
  readonly settings: DatabaseSettings | undefined;
  /** The tsquery or the pattern. Only a join can provide its inputs. */
  readonly query: Scalar;
  /** Returns the terms that a document must have to match a value of `query`. Throws for an invalid value. */
  readonly termsOf: (query: string) => TermCondition;
}
