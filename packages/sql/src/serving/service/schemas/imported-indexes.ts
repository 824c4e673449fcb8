/** The indexes that IMPORT FOREIGN SCHEMA gives a stored table, and a notice for each one that it skips. */

import { defaultSpelling, printAsWritten, printIdentifier } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { indexesMax, orderedOnlyReason } from "../../../engine/catalogue/indexes.ts";
import { defineSearch } from "../../../engine/catalogue/search-indexes.ts";
import { isIndexable } from "../../../language/postgresql/binding/condition-bounds.ts";
import { indexedCollationOf, spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import { quoteName } from "../../../language/postgresql/parser/words.ts";
import { printDocuments } from "../../../language/postgresql/text-search/search-index.ts";
import { type DataSource, type IndexColumn, sortedKeyOf, type ViewIndex } from "../../../language/sources/source.ts";
import type { ImportSchema } from "../../../language/statements/postgresql/import-schema.ts";
import type { CreateIndex } from "../../../language/statements/postgresql/indexes.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { printSortOrder } from "../../reads/access/index-advice.ts";
import type { OtherIndex } from "../statements/connect-api.ts";
import type { DefinedTable } from "./defined-columns.ts";

/** `list` is what follows the table in CREATE INDEX. A string is the reason to skip the index. */
type Definition = (Pick<CreateIndex, "columns" | "searched"> & { readonly list: string }) | string;

interface Candidate {
  /** Set for one that is kept. */
  readonly name?: string;
  /** What a notice calls it. */
  readonly label: string;
  readonly definition: Definition;
}

/**
 * The database's indexes have no names, since those need not be unique here. One that the key's order covers is left
 * out. `kept` are those of the table that this one replaces.
 */
export function importedIndexesOf(
  statement: ImportSchema,
  table: DefinedTable,
  on: Identifier,
  source: DataSource,
  kept: readonly ViewIndex[] = [],
): Statement[] {
  if (!source.stored) return [];
  const { at } = on;
  const [statements, notices, lists] = [[] as CreateIndex[], [] as string[], new Set<string>()];
  for (const { name: own, label, definition } of [...keptOf(kept, source), ...candidatesOf(table, source)]) {
    const skip = (reason: string) => notices.push(`The index ${label} of ${table.table} is skipped: ${reason}.`);
    if (typeof definition === "string") {
      skip(definition);
      continue;
    }
    const { list, ...items } = definition;
    if (own === undefined && lists.has(list)) continue;
    // `apply --drop` leaves out the kept ones, and then needs those of the database.
    if (own === undefined) lists.add(list);
    const name = own === undefined ? undefined : { name: own, at };
    const text = `CREATE INDEX ${name ? `IF NOT EXISTS ${printIdentifier(name)} ` : ""}ON ${printAsWritten(on)} ${list}`;
    const flags = { isUnique: false, ifNotExists: true, isPartial: false, isImported: true } as const;
    if (statements.filter(({ searched }) => !searched === !items.searched).length >= indexesMax)
      skip(`a table can have at most ${indexesMax} indexes`);
    else statements.push({ type: "create index", name, on, ...flags, ...items, text, at });
  }
  if (notices.length === 0) return statements;
  const status = `Indexes of ${table.table} skipped`;
  return [...statements, { type: "without effect", text: statement.text, status, notices, at }];
}

function keptOf(indexes: readonly ViewIndex[], source: DataSource): Candidate[] {
  return indexes.map((index) => ({
    name: index.name,
    label: defaultSpelling(index.name),
    definition: index.search ? searchOf(printItems(index, source), source) : orderOf(index.columns, source),
  }));
}

function candidatesOf({ indexes = [], other_indexes: others = [] }: DefinedTable, source: DataSource): Candidate[] {
  const key = sortedKeyOf(source);
  const ordered = indexes.flatMap((index): Candidate[] => {
    const columns = index.map((each) => ({
      name: each.name,
      isDescending: each.descending,
      areNullsFirst: each.nulls_first,
    }));
    const definition = orderOf(columns, source);
    const isOfKey =
      typeof definition !== "string" &&
      definition.columns?.every(({ name, isDescending }, at) => name.name === key[at] && !isDescending) &&
      !source.columns.some(
        (each) => key.slice(0, index.length).includes(each.name) && indexedCollationOf(each, source).collation,
      );
    return isOfKey ? [] : [{ label: `on (${index.map(({ name }) => name).join(", ")})`, definition }];
  });
  return [...ordered, ...others.map((index) => ({ label: index.name, definition: definitionOf(index, source) }))];
}

function definitionOf({ method, items, is_partial: isPartial }: OtherIndex, source: DataSource): Definition {
  if (method === "gin" || method === "gist") return searchOf(items, source);
  return isPartial ? "it has a condition. CREATE INDEX makes one with all rows" : orderedOnlyReason;
}

function orderOf(given: readonly IndexColumn[], source: DataSource): Definition {
  const columns: NonNullable<CreateIndex["columns"]>[number][] = [];
  for (const { name, ...order } of given) {
    const at = source.columns.findIndex((each) => each.name.toUpperCase() === name.toUpperCase());
    const [column, declared] = [source.columns[at], source.declaration?.columns[at]];
    if (column === undefined || declared === undefined) return `there is no column ${name}`;
    if (!isIndexable(column.type)) return orderedOnlyReason;
    columns.push({ name: declared.name, ...order });
  }
  return { columns, list: `(${columns.map((each) => printAsWritten(each.name) + printSortOrder(each)).join(", ")})` };
}

function searchOf(items: readonly string[], source: DataSource): Definition {
  const defined = defineSearch(items, source);
  if (defined.search === undefined) return defined.reasons[0]?.[1] ?? orderedOnlyReason;
  const searched = printItems(defined, source);
  return { columns: undefined, searched, list: `USING gin (${searched.join(", ")})` };
}

const printItems = (index: Pick<ViewIndex, "columns" | "search">, source: DataSource): string[] =>
  printDocuments(index, (column) => quoteName(spellingOfColumn(source, column)));
