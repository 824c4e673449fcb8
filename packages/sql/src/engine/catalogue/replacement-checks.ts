/**
 * Finds the columns that persistent queries (*readers*) read from a source, and checks that a change keeps them. The
 * change is an ALTER of a table, or the *next version* of a view that is being replaced. A reader keeps the columns
 * that it was planned with, so these are matched with today's columns by their names, former names and *fields* in the
 * records.
 */

import { defaultSpelling } from "../../common/parser/names.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { formatPostgresqlType, printPostgresqlType } from "../../common/values/postgresql-types.ts";
import { formatSqlType, isSameType, type SqlType } from "../../common/values/sql-type.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import { spellingOfColumn } from "../../language/postgresql/binding/sources.ts";
import { columnsWithRole, type DataSource, type SourceColumn } from "../../language/sources/source.ts";
import { fieldNameOf, hadName } from "../../storage/formats/row-format.ts";
import { buildViewDataflow } from "../dataflow/build-dataflow.ts";
import { allNodes } from "../dataflow/nodes.ts";
import { type Catalogue, queriesUsingSource, upstreamNamesOf } from "./catalogue.ts";
import { sourcesReadByPlan } from "./new-query.ts";
import type { PersistentQuery } from "./persistent-query.ts";

export function requireSameKey(old: DataSource, target: DataSource, node: SyntaxNode): void {
  const keyOf = (view: DataSource, typeText: (type: SqlType) => string): string =>
    columnsWithRole(view, "key")
      .map(({ name, type }) => `${spellingOfColumn(view, name)} ${typeText(type)}`)
      .join(", ");
  // Whole numbers have the same JSON.
  const encodingOf = (type: SqlType): string => (type.kind === "INT" ? "BIGINT" : formatSqlType(type));
  if (keyOf(old, encodingOf) === keyOf(target, encodingOf)) return;
  throw new StatementError(
    node,
    `The key of ${old.name} would change from (${keyOf(old, formatPostgresqlType)}) to (${keyOf(target, formatPostgresqlType)}), but its readers find rows by that key. Create a view with another name, move the readers to it, give each sink a new target, and DROP ${old.name}.`,
  );
}

export function requireNoCycle({ into, reads }: PersistentQuery, catalogue: Catalogue, node: SyntaxNode): void {
  const { sources } = catalogue;
  // A stream or a table can be declared over the view's topic.
  const topic = sources.get(into)?.topic;
  if (upstreamNamesOf(reads, catalogue).some((name) => sources.get(name)?.topic === topic))
    throw new StatementError(node, `${into} cannot read itself, also not through other views.`);
}

/** Must be called after each statement, because a view can get a reader while its next version is built. */
export function requireReadColumns(catalogue: Catalogue, node: SyntaxNode): void {
  for (const { replacement } of catalogue.queries.values()) {
    if (replacement === undefined) continue;
    const { target } = replacement;
    for (const reader of queriesUsingSource(target, catalogue).readers)
      for (const { name, type, kept } of changedColumnsOf(reader, target)) {
        const [before, after] = [type, kept?.type ?? type].map((each) => formatPostgresqlType(each));
        const change =
          kept === undefined
            ? `lacks it. Replace or DROP ${reader.into} first`
            : `changes it from ${before} to ${after}. Cast it to ${before}, or add a column and move ${reader.into} to that first`;
        throw new StatementError(
          node,
          `${reader.into} reads the column ${defaultSpelling(name)}, but the new version of ${target.name} ${change}.`,
        );
      }
  }
}

type ReadColumn = Pick<SourceColumn, "name" | "type" | "field" | "formerNames">;

/** The columns that the query reads, and that this version of its source lacks or keeps with another type. */
export function changedColumnsOf(
  reader: PersistentQuery,
  source: DataSource,
): (ReadColumn & { readonly kept: ReadColumn | undefined })[] {
  const { columns } = relationOfSource(source, source.name);
  return columnsReadBy(reader, source.name).flatMap(({ name, type }) => {
    const kept = columns.find((column) => column.name === name) ?? source.columns.find((each) => hadName(each, name));
    return kept !== undefined && isSameType(kept.type, type) ? [] : { name, type, kept };
  });
}

/**
 * Whether a column that both versions read has changed its type, as with a new label of an enum. A view of a stream
 * keeps the earlier type, because its next version could lose history.
 */
export function readsEarlierType(old: PersistentQuery, next: PersistentQuery): boolean {
  if (findReusedName(old, sourcesReadByPlan(next.plan)) !== undefined) return true;
  if (sourcesReadByPlan(old.plan).some(({ kind }) => kind === "STREAM")) return false;
  return old.reads.some((source) => {
    const columns = columnsReadBy(next, source);
    return columnsReadBy(old, source).some(({ name, type, formerNames }) => {
      const same = columns.find((each) => each.name === name || hadName(each, name));
      // The query has found the column by a former name, which another column has now.
      if (same === undefined) return formerNames !== undefined;
      return printPostgresqlType(type) !== printPostgresqlType(same.type);
    });
  });
}

/** Finds a column that the query reads, and whose name another column has by now. */
export function findReusedName(query: PersistentQuery, sources: readonly DataSource[]): string | undefined {
  for (const source of sources.filter(({ droppedFields }) => droppedFields !== undefined))
    for (const read of columnsReadBy(query, source.name))
      if (source.columns.some((each) => each.name === read.name && fieldNameOf(each) !== fieldNameOf(read)))
        return `${defaultSpelling(source.name)}.${defaultSpelling(read.name)}`;
  return undefined;
}

export const earlierTypeWarning = (column: string, from: string, to: string, readers: readonly string[]): string =>
  `${column} is ${to} now. These read it as ${from} until they are refreshed or replaced: ${readers.join(", ")}.`;

/** Returns the results of the queries that read the column, also under an earlier name. */
export function readersOfColumn(source: DataSource, column: string, catalogue: Catalogue): string[] {
  const current: Omit<ReadColumn, "type"> = source.columns.find(({ name }) => name === column) ?? { name: column };
  const isSame = (read: ReadColumn): boolean =>
    fieldNameOf(read) === fieldNameOf(current) || hadName(current, read.name);
  return queriesUsingSource(source, catalogue)
    .readers.filter((reader) => columnsReadBy(reader, source.name).some(isSame))
    .map(({ into }) => into);
}

/** A query in ksqlDB's dialect counts as reading all columns. */
export function columnsReadBy({ plan }: PersistentQuery, name: string): readonly ReadColumn[] {
  if (!("relation" in plan)) return sourcesReadByPlan(plan).find((source) => source.name === name)?.columns ?? [];
  return allNodes(buildViewDataflow(plan, 1).root).flatMap((node) => {
    if (node.type !== "scan" || node.source.name !== name) return [];
    const read = [...node.columns, ...(node.key ?? [])];
    return relationOfSource(node.source, name)
      .columns.filter((_, index) => read.includes(index))
      .map((column) => node.source.columns.find((each) => each.name === column.name) ?? column);
  });
}
