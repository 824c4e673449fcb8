/** Finds the search indexes that the searches of a SELECT lack. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import { spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import { quoteName, quoteQualifiedName } from "../../../language/postgresql/parser/words.ts";
import type { Relation, Scan } from "../../../language/postgresql/relations/relation.ts";
import type { Search, SearchCondition } from "../../../language/postgresql/relations/search.ts";
import { inputsOf } from "../../../language/postgresql/relations/traverse.ts";
import { printDocument } from "../../../language/postgresql/text-search/documents.ts";
import { printDocuments } from "../../../language/postgresql/text-search/search-index.ts";
import { anyRow } from "../../../language/postgresql/text-search/terms.ts";
import type { IndexesOf } from "../access/plan-feeds.ts";
import type { PlannedStandardSelect } from "../select/plan-select.ts";

/** Returns a CREATE INDEX statement for each missing index. */
export function adviseSearchIndexes({ relation }: PlannedStandardSelect, indexesOf: IndexesOf): string[] {
  const adviceBelow = (node: Relation): string[] => {
    if (node.type !== "filter" || node.input.type !== "scan") return inputsOf(node).flatMap(adviceBelow);
    const [scan, indexes] = [node.input, indexesOf(node.input.source)];
    if (indexes === undefined) return [];
    const quote = (column: string): string => quoteName(spellingOfColumn(scan.source, column));
    const present = indexes.flatMap((index) => printDocuments(index, quote));
    return node.conditions
      .flatMap(({ search }) => searchesOf(search))
      .flatMap((search) => printItem(search, scan, quote) ?? [])
      .filter((item) => !present.includes(item))
      .map((item) => `CREATE INDEX ON ${quoteQualifiedName(defaultSpelling(scan.source.name))} USING gin (${item});`);
  };
  return [...new Set(adviceBelow(relation))];
}

function searchesOf(condition: SearchCondition | undefined): Search[] {
  if (condition === undefined || condition.type === "bounds") return [];
  return condition.type === "search" ? [condition] : condition.parts.flatMap(searchesOf);
}

/** Advice must not reveal a query's values, so its only constants are blanks, weights and text configurations. */
const harmlessConstant = /^(?:\s*|[A-D]|simple|english)$/;

/** Returns the item of CREATE INDEX, or undefined if no index would serve the search. */
function printItem(search: Search, scan: Scan, quote: (column: string) => string): string | undefined {
  const { kind, shape, query, termsOf } = search;
  const names = rowLayoutOf(scan.source);
  const columns = search.columns.map((column) => quote(names[scan.columns.indexOf(column)] ?? ""));
  try {
    const text = query.inputs.length === 0 ? query.compile(() => -1).evaluate([]) : null;
    if (text === null || termsOf(text as string) === anyRow) return undefined;
    const constants = search.constants.map((value) => String(value.evaluate([])));
    if (!constants.every((each) => harmlessConstant.test(each))) return undefined;
    const document = printDocument({ shape, columns, constants });
    return kind === "trigrams" ? `${document} gin_trgm_ops` : document;
  } catch {
    // The query itself reports an invalid value.
    return undefined;
  }
}
