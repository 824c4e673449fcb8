/** Words the warnings of IMPORT FOREIGN SCHEMA: what it leaves out, and where its tables differ from the database. */

import { formatCommaList } from "@samsa/env";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { type Catalogue, findImportedTable, queriesUsingSource } from "../../../engine/catalogue/catalogue.ts";
import type { ImportSchema } from "../../../language/statements/postgresql/import-schema.ts";
import type { OtherRelation } from "../statements/connect-api.ts";
import type { DefinedTable } from "./defined-columns.ts";
import { inheritedTopicsOf } from "./import-options.ts";
import type { TableImport } from "./table-import.ts";

/** Further names are counted. */
const listedMax = 20;

const listed = (names: readonly string[]): string => formatCommaList(names, listedMax);

const remedies: Readonly<Record<OtherRelation["kind"], string>> = {
  view: "Create it here with CREATE VIEW and the same query.",
  "materialized view": "Create it here with CREATE MATERIALIZED VIEW and the same query.",
  "unlogged table": "ALTER TABLE … SET LOGGED in the database changes that.",
  "foreign table": "Import it from a connector of its own database.",
};

export const otherRelationText = (kind: OtherRelation["kind"], relations: readonly OtherRelation[]): string =>
  `Not imported: ${listed(relations.map(({ name }) => name))}. PostgreSQL sends no changes of ${kind.startsWith("u") ? "an" : "a"} ${kind}. ${remedies[kind]}`;

export function otherRelationNotices(relations: readonly OtherRelation[]): string[] {
  return [...Map.groupBy(relations, ({ kind }) => kind)].map(([kind, own]) => otherRelationText(kind, own));
}

export function inheritanceNotices(
  imported: readonly TableImport[],
  statement: ImportSchema,
  catalogue: Catalogue,
): string[] {
  const topics = new Set(imported.map(({ table }) => table.topic));
  return imported.flatMap(({ table, name }) => {
    const old = catalogue.sources.get(name.name);
    const [children, included] = [table.inherited_by ?? [], inheritedTopicsOf(table, statement)];
    const notices: string[] = [];
    const missing = children.filter(
      ({ topic }) => included.includes(topic) && !topics.has(topic) && !findImportedTable(topic, catalogue),
    );
    if (missing.length > 0)
      notices.push(
        `A query of ${name.written} needs ONLY until these tables that inherit from it are imported: ${listed(missing.map((each) => each.table))}.`,
      );
    const readers =
      old && String(old.inheritedBy ?? []) !== String(included) && queriesUsingSource(old, catalogue).readers;
    if (readers && readers.length > 0)
      notices.push(
        `Other tables inherit from ${name.written} now. These views keep the earlier ones until REFRESH MATERIALIZED VIEW: ${listed(readers.map(({ into }) => defaultSpelling(into)))}.`,
      );
    return notices;
  });
}

/** Undefined if the connector gets the rows and the changes of all tables that the import declares. */
export function neededStatementsText(connector: string, imports: readonly TableImport[]): string | undefined {
  const tables = imports.flatMap(({ table, outcome }) =>
    outcome.type === "declared" && table.needed_statements !== undefined ? table : [],
  );
  if (tables.length === 0) return undefined;
  const statements = new Set(tables.flatMap((table) => table.needed_statements ?? []));
  const names = listed(tables.map(({ table }) => table));
  return `The connector ${connector} cannot follow ${names}. Run these statements in its database, as a superuser or as the owner of the tables and the publication:\n${[...statements].join("\n")}`;
}

export function missingTablesText(imports: readonly TableImport[]): string | undefined {
  const names = imports.flatMap(({ table, outcome }) => (outcome.type === "refused" ? table.table : []));
  if (names.length === 0) return undefined;
  return `The import lacks ${listed(names)}. Do what the warnings say, or leave these tables out with EXCEPT. The other tables are not affected.`;
}

export function goneTableNotices(connector: string, all: readonly DefinedTable[], { sources }: Catalogue): string[] {
  return [...sources.values()]
    .filter(
      ({ topic, declaration }) => declaration?.connector === connector && !all.some((each) => each.topic === topic),
    )
    .map(
      ({ name }) =>
        `The connector ${connector} no longer reads the table of ${defaultSpelling(name)}. Replace its views, and DROP it.`,
    );
}
