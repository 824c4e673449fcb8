/**
 * Applies CREATE INDEX and DROP INDEX to the catalogue. The task of a view or stored table then builds or removes the
 * entries by itself. An *ordered* index sorts copies of the rows by columns. A *search* index (USING gin) has the words
 * or trigrams of texts. An index that a table cannot have is skipped with a warning, so that migrations still run.
 */

import { declaredSpelling, defaultSpelling, statementNameOf } from "../../common/parser/names.ts";
import { quotedName } from "../../common/parser/qualified-names.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { formatPostgresqlType } from "../../common/values/postgresql-types.ts";
import { intType } from "../../common/values/sql-type.ts";
import { isIndexable } from "../../language/postgresql/binding/condition-bounds.ts";
import { indexedCollationOf } from "../../language/postgresql/binding/sources.ts";
import { compileSearchIndex } from "../../language/postgresql/text-search/search-index.ts";
import { exactKeyColumnOf } from "../../language/sources/exact-key.ts";
import {
  type DataSource,
  type IndexColumn,
  indexesOf,
  isGeneratedKey,
  kindInWords,
  type ViewIndex,
} from "../../language/sources/source.ts";
import type { CreateIndex, DropIndex } from "../../language/statements/postgresql/indexes.ts";
import { type Catalogue, findSource, withSource } from "./catalogue.ts";
import type { ApplyStatementOptions, StatementOutcome } from "./catalogue-statement.ts";
import { columnSpellingOf } from "./constraints/define-constraint.ts";
import { defineSearch, idOfSearchIndex } from "./search-indexes.ts";

/** The maximum number of ordered indexes, each of which has a copy of all rows. Search indexes count separately. */
export const indexesMax = 32;
/** As in PostgreSQL. */
const indexColumnsMax = 32;
export const orderedOnlyReason = "an index takes only columns with an order, or a search with the method gin";

export function createIndex(
  create: CreateIndex,
  given: Catalogue,
  { number, isReplayed, foldsDefaultNames }: Pick<ApplyStatementOptions, "number" | "isReplayed" | "foldsDefaultNames">,
): StatementOutcome {
  const catalogue = isReplayed ? withoutSearchIndexNamed(create, given) : given;
  const source = findSource(create.on, catalogue);
  if (source.view === undefined && source.stored === undefined) {
    const reason = `only a stored table or a materialized view has indexes. ${indexRemedyOf(create, source)}`;
    return withoutEffect(create, withSkippedIndex(catalogue, create.name), reason);
  }
  const { search, reasons, columns: read } = defineSearch(create.searched ?? [], source);
  // Migrations have such indexes, and must still run after a table is stored.
  if (source.stored !== undefined && search === undefined && !hasPlainColumns(create, source))
    return withoutEffect(create, withSkippedIndex(catalogue, create.name), reasons[0]?.[1] ?? orderedOnlyReason);
  requireStored(create, source);
  if (search === undefined && reasons[0] !== undefined)
    throw new StatementError(create, `${reasons[0][0]} cannot be indexed: ${reasons[0][1]}.`);
  const indexes = indexesOf(source);
  const columns = search ? read : indexColumnsOf(create, source);
  // Without a name, a second index of the same columns would only cost.
  const same = indexes.find(
    (index) => JSON.stringify([index.columns, index.search]) === JSON.stringify([columns, search]),
  );
  // Ordered indexes have the same names and limit in a release that skips search indexes.
  const suffix = search?.slice(0, 1).map(({ kind }) => ({ name: kind })) ?? [];
  const parts = [...columns, ...suffix].map((part) => part.name);
  // The indexes of an imported table must keep their names from one import to the next.
  const stem =
    source.ownsTopic && source.declaration && !foldsDefaultNames
      ? spelledStemOf(
          source.declaration.name,
          parts.map((part) => columnSpellingOf(part, source)),
        )
      : [source.name, ...parts, "idx"].join("_").toUpperCase();
  const name = create.name?.name ?? same?.name ?? unusedName(stem, catalogue);
  if (sourceOfIndex(name, catalogue) !== undefined) {
    const message = `The index ${defaultSpelling(name)} already exists.`;
    if (create.ifNotExists || create.name === undefined) return { catalogue, message };
    throw new StatementError(create.name, message);
  }
  if (indexes.filter((index) => !index.search === !search).length >= indexesMax)
    throw new StatementError(
      create,
      `A ${kindInWords(source)} can have at most ${indexesMax} ${search ? "search " : ""}indexes.`,
    );
  const index = search ? { id: idOfSearchIndex(number), name, columns, search } : { id: number, name, columns };
  return {
    catalogue: withIndexes(catalogue, source, [...indexes, index]),
    message: "Index created",
    warnings: [
      ...(create.isPartial ? ["WHERE has no effect: an index has all rows."] : []),
      ...reasons.map(([item, reason]) => `The index leaves out ${item}: ${reason}.`),
    ],
  };
}

function indexRemedyOf({ columns = [] }: CreateIndex, source: DataSource): string {
  if (source.kind === "TABLE") return "Run ALTER TABLE … SET (STORED = true) first";
  const key = exactKeyColumnOf(source)?.name.toUpperCase();
  if (columns.length === 1 && columns[0]?.name.name.toUpperCase() === key)
    return `The brokers index this stream's key if its topic is keyed. Otherwise run: samsa configs alter topic ${source.topic} samsa.key.index=on`;
  const view = `CREATE MATERIALIZED VIEW … WITH (STORED = true) AS SELECT * FROM ${statementNameOf(source)}`;
  return `Run ${view}, and then index and query that view`;
}

/** A server without search indexes can give the name of one to an ordered index. The ordered index then counts. */
function withoutSearchIndexNamed({ name, at }: CreateIndex, catalogue: Catalogue): Catalogue {
  const source = name && sourceOfIndex(name.name, catalogue);
  if (!name || !source || !indexesOf(source).some((index) => index.name === name.name && index.search))
    return catalogue;
  return dropIndex({ type: "drop index", names: [name], text: "", at }, catalogue).catalogue;
}

/** This check is no part of `createIndex`, because a view gets its default TASKS only when it is logged. */
export function requireOneTask(create: CreateIndex, catalogue: Catalogue): void {
  if (findSource(create.on, catalogue).view?.hasEpochs === false)
    throw new StatementError(
      create,
      "A view that runs in stages cannot have an index. CREATE OR REPLACE it WITH (TASKS = 1).",
    );
}

/** It ignores unknown names, which `requireIndexes` refuses. */
export function dropIndex(drop: DropIndex, before: Catalogue): StatementOutcome {
  let catalogue = before;
  for (const { name } of drop.names) {
    const source = sourceOfIndex(name, catalogue);
    if (source === undefined) continue;
    const kept = indexesOf(source).filter((index) => index.name !== name);
    catalogue = withIndexes(catalogue, source, kept);
  }
  return catalogue === before
    ? withoutEffect(drop, before, "the index was skipped, or does not exist")
    : { catalogue, message: "Index dropped" };
}

export function hasPlainColumns({ columns }: CreateIndex, source: DataSource): boolean {
  const typeOf = ({ name }: Identifier) =>
    source.columns.find((each) => each.name.toUpperCase() === name.toUpperCase());
  return columns?.every(({ name }) => isIndexable(typeOf(name)?.type ?? intType)) === true;
}

function requireStored(create: CreateIndex, { view }: DataSource): void {
  if (view?.isStored === false)
    throw new StatementError(
      create,
      "This view keeps its rows only in its topic, so it cannot have an index. CREATE OR REPLACE it WITH (STORED = true).",
    );
}

function indexColumnsOf(create: CreateIndex, source: DataSource): IndexColumn[] {
  const refuse = (reason: string): never => {
    throw new StatementError(create, reason);
  };
  const columns =
    create.columns ??
    refuse("An index takes only columns, or a search with the method gin. Make the expression a column of the view.");
  if (columns.length > indexColumnsMax) refuse(`An index can have at most ${indexColumnsMax} columns.`);
  return columns.map(({ name, isDescending, areNullsFirst }) => {
    const column = source.columns.find((each) => each.name.toUpperCase() === name.name.toUpperCase());
    if (column === undefined || isGeneratedKey(source, column.name))
      throw new StatementError(name, `The ${kindInWords(source)} has no column ${defaultSpelling(name.name)}.`);
    if (!isIndexable(column.type))
      throw new StatementError(name, `An index cannot have a column of the type ${formatPostgresqlType(column.type)}.`);
    return { name: column.name, isDescending, areNullsFirst, ...indexedCollationOf(column, source) };
  });
}

/** Returns the catalogue's name for PostgreSQL's default name of an index. */
function spelledStemOf(table: Identifier, columns: readonly string[]): string {
  return quotedName([declaredSpelling(table), ...columns, "idx"].join("_"), table.at).name;
}

function unusedName(stem: string, catalogue: Catalogue): string {
  let name = stem;
  for (let number = 1; sourceOfIndex(name, catalogue) !== undefined; number++) name = stem + number;
  return name;
}

export function sourceOfIndex(name: string, { sources }: Catalogue): DataSource | undefined {
  return [...sources.values()].find((source) => indexesOf(source).some((index) => index.name === name));
}

/** Whether the index still fits another version of its view or table. */
export function canHaveIndex({ view, stored, columns }: DataSource, index: ViewIndex): boolean {
  return (
    (stored !== undefined || view?.isStored === true) &&
    (index.search
      ? compileSearchIndex(index, { columns }) !== undefined
      : index.columns.every(({ name }) => columns.some((each) => each.name === name && isIndexable(each.type))))
  );
}

export function withIndexes(catalogue: Catalogue, source: DataSource, indexes: readonly ViewIndex[]): Catalogue {
  const { view, stored } = source;
  const changed = {
    ...source,
    ...(view && { view: { ...view, indexes } }),
    ...(stored && { stored: { ...stored, indexes } }),
  };
  return withSource(catalogue, changed);
}

export function withSkippedIndex(catalogue: Catalogue, name: Identifier | undefined): Catalogue {
  if (name === undefined || catalogue.skippedIndexes?.has(name.name)) return catalogue;
  return { ...catalogue, skippedIndexes: new Set(catalogue.skippedIndexes).add(name.name) };
}

function withoutEffect({ text }: CreateIndex | DropIndex, catalogue: Catalogue, reason: string): StatementOutcome {
  return { catalogue, message: "Skipped.", warnings: [`${text.replaceAll(/\s+/g, " ")} has no effect: ${reason}.`] };
}
