/**
 * Describes the streams, tables, views and indexes of the catalogue in PostgreSQL's terms, for `pg_catalog` and
 * `information_schema`. PostgreSQL calls each of them a *class*, and a column an *attribute*. A *plain* view is one
 * that is not materialized. `CREATE TABLE t (id int PRIMARY KEY)` gives two classes: the table `t`, and the index
 * `t_pkey`.
 */

import { defaultSpelling } from "../../common/parser/names.ts";
import { withoutSchema } from "../../common/parser/qualified-names.ts";
import { bigintType, type SqlType, varcharType } from "../../common/values/sql-type.ts";
import type { PlainView } from "../../language/planning/plain-view.ts";
import { relationOfSource, windowColumnNames } from "../../language/planning/read-source.ts";
import { spellingOfColumn } from "../../language/postgresql/binding/sources.ts";
import { quoteName } from "../../language/postgresql/parser/words.ts";
import { notNullColumns } from "../../language/postgresql/relations/not-null.ts";
import { printDocuments } from "../../language/postgresql/text-search/search-index.ts";
import type { UniqueConstraint } from "../../language/sources/constraints.ts";
import { type DataSource, declaredKeyOf, type IndexColumn, isGeneratedKey } from "../../language/sources/source.ts";
import type { Catalogue } from "../catalogue/catalogue.ts";
import { keyNameOf } from "../catalogue/constraints/define-constraint.ts";
import { indexNameOf } from "../catalogue/constraints/unique-indexes.ts";
import { type PersistentQuery, parseStoredStatement } from "../catalogue/persistent-query.ts";

type IndexKind = "primary" | "unique" | "plain";

export interface Class {
  readonly schema: string;
  readonly name: string;
  /** PostgreSQL's letters: `r` is a table or stream, `m` a materialized view, `i` an index, and `v` a plain view. */
  readonly kind: "r" | "m" | "i" | "v";
  readonly attributes: readonly Attribute[];
  readonly source?: DataSource;
  readonly plainView?: PlainView;
  readonly query?: PersistentQuery | undefined;
  readonly index?: { readonly table: Class; readonly kind: IndexKind };
  readonly unique?: UniqueConstraint;
  /** The items of a search index, as in CREATE INDEX. */
  readonly documents?: readonly string[];
}

export interface Attribute {
  readonly name: string;
  readonly type: SqlType;
  readonly isNotNull?: boolean;
  readonly isIdentity?: boolean;
  readonly isAlways?: boolean;
  readonly isComputed?: boolean;
  /** The expression of DEFAULT, of a computed column, or of an index. */
  readonly expression?: string | undefined;
  /** The sort order of an index's column as SQL, such as ` DESC`. */
  readonly order?: string;
}

/** Returns the text of the query of a materialized or plain view. */
export function definitionOf({ query, plainView }: Partial<Class> = {}): string | undefined {
  if (plainView !== undefined) return ` ${plainView.create.queryText};`;
  const create = query && parseStoredStatement(query);
  return create?.type === "create view" ? ` ${create.queryText};` : undefined;
}

export function classesOf({ sources, queries, plainViews }: Catalogue): Class[] {
  const writers = new Map(
    [...queries.values()].filter(({ replacement }) => !replacement).map((query) => [query.into, query]),
  );
  const known = new Map<string, readonly string[]>();
  const notNullNamesOf = (name: string): readonly string[] => {
    const source = sources.get(name);
    const names = known.getOrInsertComputed(name, () =>
      source ? findNotNullNames(source, writers.get(name), notNullNamesOf) : [],
    );
    return names;
  };
  const views = Array.from(plainViews ?? [], ([name, plainView]): Class => {
    return { schema: "public", name: defaultSpelling(name), kind: "v", attributes: plainView.columns, plainView };
  });
  const tables = [...sources.values()].flatMap((source) => {
    const declared = source.declaration?.name;
    const table: Class = {
      schema: declared?.schema ?? "public",
      name: defaultSpelling(declared?.schema ? withoutSchema(declared).name : source.name),
      kind: source.view === undefined ? "r" : "m",
      attributes: attributesOf(source, notNullNamesOf(source.name)),
      source,
      query: source.view && writers.get(source.name),
    };
    return [table, ...indexesOf(table, source)];
  });
  return [...tables, ...views];
}

/** A view's column is NOT NULL if its plan proves that from such columns of its sources, which `namesOf` returns. */
function findNotNullNames(
  { kind, view, columns }: DataSource,
  query: PersistentQuery | undefined,
  namesOf: (source: string) => readonly string[],
): string[] {
  if (view === undefined)
    return columns
      .filter(({ isNotNull, role }) => isNotNull || (role === "key" && kind === "TABLE"))
      .map(({ name }) => name);
  if (query === undefined || !("fields" in query.plan)) return [];
  const found = notNullColumns(query.plan.relation, ({ source, columns: scanned }) => {
    const layout = relationOfSource(source, source.name).columns;
    return scanned.filter((_, at) => namesOf(source.name).includes(layout[at]?.name ?? ""));
  });
  return query.plan.fields.flatMap(({ column }, at) => (found.includes(column) ? (columns[at]?.name ?? []) : []));
}

function attributesOf(source: DataSource, notNullNames: readonly string[]): Attribute[] {
  const own = source.columns
    .filter(({ name }) => !isGeneratedKey(source, name))
    .map(({ name, type, role, default: initial, isAlways = false }) => {
      const computed = source.declaration?.columns.find((each) => each.name.name === name)?.computed;
      return {
        name: spellingOfColumn(source, name),
        type,
        isNotNull: notNullNames.includes(name),
        isIdentity: initial === "identity",
        isAlways,
        isComputed: role === "computed",
        expression: initial === "identity" ? undefined : (computed ?? initial)?.text,
      };
    });
  const bounds = windowNamesOf(source).map((name) => ({ name: name.toLowerCase(), type: bigintType, isNotNull: true }));
  return [...own, ...bounds];
}

const windowNamesOf = ({ window }: DataSource): readonly string[] => (window === undefined ? [] : windowColumnNames);

/** The key of a view can have NULL, so it is no primary key. */
function indexesOf(table: Class, source: DataSource): Class[] {
  const attributeOf = (column: string, order = ""): Attribute[] =>
    table.attributes.flatMap(({ name, type }) =>
      name === spellingOfColumn(source, column) ? { name, type, order } : [],
    );
  const index = (name: string, kind: IndexKind, attributes: Attribute[], details: Partial<Class> = {}): Class[] =>
    attributes.length === 0
      ? []
      : [{ ...placeOfIndex(name, table), kind: "i", attributes, source, index: { table, kind }, ...details }];
  if (source.kind === "STREAM") return [];
  const key = [...declaredKeyOf(source), ...windowNamesOf(source)].flatMap((name) => attributeOf(name));
  const uniques = source.constraints?.uniques ?? [];
  const all = (source.view ?? source.stored)?.indexes ?? [];
  const ofConstraints = uniques.flatMap((unique) => {
    const ordered = all.find(({ name }) => name === indexNameOf(unique))?.columns;
    const attributes = unique.items.flatMap((item) => {
      if ("expression" in item) return { name: "expr", type: varcharType, order: "", expression: item.expression };
      const column = ordered?.find(({ name }) => name === item.column);
      return attributeOf(item.column, column && orderOf(column));
    });
    return index(unique.name, "unique", attributes, { unique });
  });
  const created = all.flatMap((own) => {
    if (uniques.some((unique) => indexNameOf(unique) === own.name)) return [];
    const attributes = own.columns.flatMap((each) => attributeOf(each.name, orderOf(each)));
    const documents = own.search && printDocuments(own, (column) => quoteName(spellingOfColumn(source, column)));
    return index(defaultSpelling(own.name), "plain", attributes, documents && { documents });
  });
  if (source.view === undefined) return [...index(keyNameOf(source), "primary", key), ...ofConstraints, ...created];
  return [...index(`${table.name}_key`, "unique", key), ...created];
}

/** An index without a name of its own is named after its table, with the schema. */
function placeOfIndex(name: string, { schema }: Class): Pick<Class, "schema" | "name"> {
  const isInSchema = schema !== "public" && name.toLowerCase().startsWith(`${schema.toLowerCase()}.`);
  return { schema, name: isInSchema ? name.slice(schema.length + 1) : name };
}

function orderOf({ isDescending, areNullsFirst }: IndexColumn): string {
  const nulls = isDescending === areNullsFirst ? "" : ` NULLS ${areNullsFirst ? "FIRST" : "LAST"}`;
  return (isDescending ? " DESC" : "") + nulls;
}
