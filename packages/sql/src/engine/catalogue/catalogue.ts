/**
 * The *catalogue* is everything that the statements of a service have defined: its *sources* (streams, tables and
 * materialized views), *plain* views (which are not materialized), types and persistent queries. This file has its type
 * and its lookups. A catalogue is immutable, so a statement that fails halfway has changed nothing.
 *
 * An unquoted name is stored in upper case. An `Identifier` has a `token` only in the dialect `postgresql`.
 */

import { defaultSpelling, spelledLike } from "../../common/parser/names.ts";
import { findClosestName } from "../../common/parser/nearest-name.ts";
import { withoutSchema } from "../../common/parser/qualified-names.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { PlainView } from "../../language/planning/plain-view.ts";
import { quoteQualifiedName } from "../../language/postgresql/parser/words.ts";
import type { Domain } from "../../language/sources/constraints.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { PersistentQuery } from "./persistent-query.ts";

export interface Catalogue {
  readonly sources: ReadonlyMap<string, DataSource>;
  /** No source has the name of a plain view. */
  readonly plainViews?: ReadonlyMap<string, PlainView>;
  readonly types: ReadonlyMap<string, SqlType>;
  /** The constraints of the types that have any. */
  readonly domains?: ReadonlyMap<string, Domain>;
  /** The principal that has created each type; undefined without logins. */
  readonly typeAuthors?: ReadonlyMap<string, string | undefined>;
  readonly queries: ReadonlyMap<string, PersistentQuery>;
  /**
   * The names of the indexes that a table has skipped, which a later migration may drop or rename. A name stays after
   * its DROP, so that a rollback need not bring it back.
   */
  readonly skippedIndexes?: ReadonlySet<string>;
}

export const emptyCatalogue: Catalogue = { sources: new Map(), types: new Map(), queries: new Map() };

export function withMapEntry<Value>(map: ReadonlyMap<string, Value>, name: string, value: Value): Map<string, Value> {
  return new Map(map).set(name, value);
}

export function withoutMapEntry<Value>(map: ReadonlyMap<string, Value>, name: string): Map<string, Value> {
  const result = new Map(map);
  result.delete(name);
  return result;
}

export function withSource(catalogue: Catalogue, source: DataSource): Catalogue {
  return { ...catalogue, sources: withMapEntry(catalogue.sources, source.name, source) };
}

export function withQuery(catalogue: Catalogue, query: PersistentQuery): Catalogue {
  return { ...catalogue, queries: withMapEntry(catalogue.queries, query.id, query) };
}

export function hasSourceOrPlainView({ sources, plainViews }: Catalogue, name: string): boolean {
  return sources.has(name) || plainViews?.has(name) === true;
}

/** Returns these names, and then those of all sources that they are computed from, directly or not. */
export function upstreamNamesOf(names: readonly string[], { queries }: Catalogue): string[] {
  const reached = new Set(names);
  for (const name of reached)
    for (const { into, reads } of queries.values()) if (into === name) for (const read of reads) reached.add(read);
  return [...reached];
}

/** In the dialect `postgresql`, `orders` is also the name that another dialect has quoted in lower case. */
export function tryFindSource(
  { name, written = name, token }: Identifier,
  { sources }: Pick<Catalogue, "sources">,
): DataSource | undefined {
  return sources.get(name) ?? (token === undefined ? undefined : sources.get(written));
}

/** Throws StatementError that suggests the closest name if there is no such source. */
export function findSource(name: Identifier, { sources, plainViews }: Catalogue): DataSource {
  const source = tryFindSource(name, { sources });
  if (source !== undefined) return source;
  if (plainViews?.has(name.name))
    throw new StatementError(
      name,
      `${spelledLike(name)} is a plain view, which only supports SELECT in the dialect postgresql, DESCRIBE, CREATE OR REPLACE VIEW and DROP VIEW.`,
      "wrong_object_type",
    );
  let nearest = findClosestName(name.name, sources.keys());
  if (name.token !== undefined) {
    const meant = [...sources.keys()].find((each) => each.toUpperCase() === name.name.toUpperCase()) ?? nearest;
    nearest = meant && `"${defaultSpelling(meant)}"`;
  }
  const inSchema = [...sources.keys()].find((each) => each.toUpperCase().endsWith(`.${name.name.toUpperCase()}`));
  const isInOtherSchema = name.token !== undefined && name.schema === undefined && inSchema !== undefined;
  if (isInOtherSchema) nearest = quoteQualifiedName(defaultSpelling(inSchema));
  let hint =
    nearest === undefined ? "SHOW STREAMS and SHOW TABLES list the existing ones." : `Did you mean ${nearest}?`;
  if (name.schema !== undefined)
    hint += ` IMPORT FOREIGN SCHEMA … INTO ${name.schema} creates the tables of that schema.`;
  else if (isInOtherSchema) hint += " A name without a schema is in public.";
  else if (name.token !== undefined && [...sources.values()].some(({ envelope }) => envelope !== undefined))
    hint += " A database's new table must be added to its connector, and then imported.";
  throw new StatementError(
    name,
    `Stream or table ${name.token ?? name.name} does not exist. ${hint}`,
    "undefined_table",
  );
}

/** The first table that has the rows of a database's table with this topic. */
export function findImportedTable(topic: string, { sources }: Catalogue): DataSource | undefined {
  return [...sources.values()].find(
    (each) => each.topic === topic && each.kind === "TABLE" && each.envelope === "DEBEZIUM",
  );
}

/** Throws StatementError that suggests the closest id if there is no such query. */
export function findQuery(id: Identifier, { queries }: Catalogue): PersistentQuery {
  const query = queries.get(id.name);
  if (query !== undefined) return query;
  const nearest = findClosestName(id.name, queries.keys());
  const hint = nearest === undefined ? "SHOW QUERIES lists the running ones." : `Did you mean ${nearest}?`;
  throw new StatementError(id, `Query ${id.name} does not exist. ${hint}`);
}

/** The queries that read the source, and those that write to it. */
export function queriesUsingSource(
  { name }: DataSource,
  { queries }: Catalogue,
): {
  readonly readers: readonly PersistentQuery[];
  readonly writers: readonly PersistentQuery[];
} {
  const all = [...queries.values()];
  return {
    readers: all.filter((query) => query.reads.includes(name)),
    writers: all.filter((query) => query.into === name),
  };
}

/**
 * Finds an enum that only imported columns have. Columns know their enum without its schema, so the tables of the named
 * schema come first. Of several versions of an enum, the newest has the most labels.
 */
export function findColumnEnum(name: Identifier, { sources, types }: Catalogue): SqlType | undefined {
  if (types.has(name.name)) return undefined;
  const { written } = withoutSchema(name);
  const findIn = (tables: readonly DataSource[]): SqlType | undefined =>
    tables
      .flatMap(({ columns }) => columns.map(({ type }) => (type.kind === "ARRAY" ? type.items : type)))
      .filter((type) => type.variant === "enum" && type.name === written)
      .sort((one, other) => (other.labels?.length ?? 0) - (one.labels?.length ?? 0))[0];
  const all = [...sources.values()];
  return findIn(all.filter(({ declaration }) => declaration?.name.schema === name.schema)) ?? findIn(all);
}
