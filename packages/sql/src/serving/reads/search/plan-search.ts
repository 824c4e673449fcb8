/**
 * Matches the searches of a scan's conditions with its search indexes. A search is no access path of its own: it narrows
 * the ranges of any path, which keeps its order, its limit and the keys of its join.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { indexPrefix } from "../../../engine/views/task/result-indexes.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import type { Scan } from "../../../language/postgresql/relations/relation.ts";
import type { Scalar } from "../../../language/postgresql/relations/scalar.ts";
import type { Search, SearchCondition } from "../../../language/postgresql/relations/search.ts";
import { documentPrefix } from "../../../language/postgresql/text-search/search-index.ts";
import {
  anyRow,
  combine,
  type NeededTerm,
  type TermCondition,
} from "../../../language/postgresql/text-search/terms.ts";
import type { SearchDocument, ViewIndex } from "../../../language/sources/source.ts";

/** Its term begins with the prefixes of the index and the document. */
export interface IndexedTerm extends NeededTerm {
  readonly index: number;
}

export interface PlannedSearch {
  readonly indexes: readonly ViewIndex[];
  /** Depends on the parameters. */
  readonly terms: () => TermCondition<IndexedTerm>;
}

export function planSearch(
  scan: Scan,
  conditions: readonly Scalar[],
  indexes: readonly ViewIndex[],
): PlannedSearch | undefined {
  const parts = conditions.flatMap(({ search }) => search ?? []);
  if (parts.length === 0) return undefined;
  const names = relationOfSource(scan.source, scan.source.name).columns.map(({ name }) => name);
  const plan = (condition: SearchCondition): PlannedSearch | undefined => {
    if (condition.type !== "search") return allOrAny(condition.type, condition.parts.map(plan));
    const read = condition.columns.map((column) => names[scan.columns.indexOf(column)]);
    const fitting = indexes.flatMap((index) =>
      (index.search ?? []).map((document, position) => {
        const hasColumns = document.columns.every((own, at) => index.columns[own]?.name === read[at]);
        return hasColumns ? searchIn(index, document, position, condition) : undefined;
      }),
    );
    return allOrAny("and", fitting);
  };
  return plan({ type: "and", parts });
}

function allOrAny(type: "and" | "or", all: readonly (PlannedSearch | undefined)[]): PlannedSearch | undefined {
  const parts = all.filter((part) => part !== undefined);
  if (parts.length === 0 || (type === "or" && parts.length < all.length)) return undefined;
  const terms: PlannedSearch["terms"] = () =>
    combine(
      type,
      parts.map((part) => part.terms()),
    );
  return { indexes: [...new Set(parts.flatMap(({ indexes }) => indexes))], terms };
}

function searchIn(
  index: ViewIndex,
  { kind, shape, constants }: SearchDocument,
  position: number,
  search: Search,
): PlannedSearch | undefined {
  const fits = (value: Search["constants"][number], at: number): boolean => value.evaluate([]) === constants[at];
  if (kind !== search.kind || shape !== search.shape) return undefined;
  if (!search.constants.every((value, at) => !value.isLiteral || fits(value, at))) return undefined;
  const prefix = indexPrefix(index.id) + documentPrefix(position);
  const located = (condition: TermCondition): TermCondition<IndexedTerm> =>
    "parts" in condition
      ? combine(condition.type, condition.parts.map(located))
      : { type: condition.type, term: prefix + condition.term, index: index.id };
  const terms: PlannedSearch["terms"] = () => {
    try {
      return search.constants.every(fits) ? located(search.terms()) : anyRow;
    } catch {
      // The recheck reports the error, if a row needs the value.
      return anyRow;
    }
  };
  return search.isLiteral && search.constants.every(({ isLiteral }) => isLiteral) && terms() === anyRow
    ? undefined
    : { indexes: [index], terms };
}

export const printSearch = ({ indexes }: PlannedSearch): string =>
  `SEARCH INDEX ${indexes.map(({ name }) => defaultSpelling(name)).join(", ")}`;
