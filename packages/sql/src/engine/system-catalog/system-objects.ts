/**
 * Collects what one user sees in `pg_catalog`: the schemas, types, roles and *classes*, which is PostgreSQL's word for
 * tables, views and indexes. Each object gets an *OID*, the number by which the system's tables refer to it. Nothing is
 * stored: the objects are made from the catalogue for each query that needs them.
 */

import { hash } from "node:crypto";
import type { SqlType } from "../../common/values/sql-type.ts";
import { driverTypes, isDriverArray, oidOfType } from "../../common/values/type-oids.ts";
import { quoteName } from "../../language/postgresql/parser/words.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { Catalogue } from "../catalogue/catalogue.ts";
import { type Class, classesOf } from "./classes.ts";

const builtInSchemas: ReadonlyMap<string, number> = new Map([
  ["pg_catalog", 11],
  ["public", 2200],
  ["information_schema", 13_000],
]);

export const databaseName = "samsa";

/** Without logins everything belongs to one role. */
export const roleOf = (principal: string | undefined): string => principal?.replace(/^User:/, "") ?? databaseName;

export const authorOf = ({ source, plainView }: Class): string | undefined =>
  source?.author?.principal ?? plainView?.principal;

export interface SystemType {
  readonly schema: string;
  readonly name: string;
  readonly oid: number;
  readonly sizeBytes: number;
  readonly arrayOid?: number;
  /** Set for an array. */
  readonly item?: SystemType;
  readonly labels?: readonly string[] | undefined;
}

/** Lower OIDs are those of PostgreSQL's own objects. */
const firstOid = 16_384;

const hasLabelsOf = (known: SystemType, { labels = [] }: SqlType): boolean =>
  labels.every((label) => known.labels?.includes(label));

export class SystemObjects {
  readonly schemas: Map<string, number> = new Map(builtInSchemas);
  readonly classes: Map<number, Class> = new Map();
  readonly types: Map<number, SystemType> = new Map();
  readonly roles: Map<number, string> = new Map();
  /** The schemas of `search_path` that exist. */
  readonly searchPath: readonly string[];
  readonly #namedTypes = new Map<string, readonly SystemType[]>();
  readonly #oids = new Map<string, number>();
  readonly #taken = new Set<number>();

  constructor(
    catalogue: Catalogue,
    systemClasses: readonly Class[],
    principal: string | undefined,
    path: readonly string[],
  ) {
    for (const each of [...classesOf(catalogue), ...systemClasses]) this.classes.set(this.oidOfClass(each), each);
    for (const { schema } of this.classes.values())
      if (!this.schemas.has(schema)) this.schemas.set(schema, this.oidOf("schema", schema));
    this.searchPath = path.filter((schema) => schema !== "pg_catalog" && this.schemas.has(schema));
    const sources = [...catalogue.sources.values()];
    for (const role of [undefined, principal, ...Array.from(this.classes.values(), authorOf)].map(roleOf))
      this.roles.set(this.oidOf("role", role), role);
    for (const type of driverTypes) this.#addType({ ...type, schema: "pg_catalog" });
    // Of several enums with one name, the first is in `public`. Views come last, since they can use any schema's enum.
    const rankOf = ({ declaration }: DataSource): number => (declaration?.name.schema ? 1 : declaration ? 0 : 2);
    const used = sources.flatMap((source) =>
      source.columns.map(({ type }) => ({
        type: isDriverArray(type) ? type.items : type,
        schema: source.declaration?.name.schema,
        rank: rankOf(source),
      })),
    );
    const created = Array.from(catalogue.types.values(), (type) => ({ type, schema: undefined, rank: 0 }));
    // Of several versions of an enum, the newest has the most labels.
    const named = [...created, ...used].sort(
      (one, other) => one.rank - other.rank || (other.type.labels?.length ?? 0) - (one.type.labels?.length ?? 0),
    );
    for (const { type, schema } of named) this.#addNamedType(type, schema);
  }

  /** An OID is a hash of the name, so it is the same in the next query and on any server. */
  oidOf(kind: string, name: string): number {
    const key = `${kind} ${name}`;
    const known = this.#oids.get(key);
    if (known !== undefined) return known;
    let oid = firstOid + (hash("sha256", key, "buffer").readUInt32BE() >>> 2);
    while (this.#taken.has(oid)) oid++;
    this.#taken.add(oid);
    this.#oids.set(key, oid);
    return oid;
  }

  oidOfClass({ schema, name, index, source }: Class): number {
    if (index === undefined) return this.oidOf(schema, source?.name ?? name);
    return this.oidOf(index.kind, schema === "public" ? name : `${schema}.${name}`);
  }

  /** Whether `search_path` finds the class by its name alone. */
  isVisible({ schema, name }: Class): boolean {
    const position = this.searchPath.indexOf(schema);
    if (position <= 0) return position === 0 || schema === "pg_catalog";
    const earlier = this.searchPath.slice(0, position);
    return ![...this.classes.values()].some((each) => each.name === name && earlier.includes(each.schema));
  }

  /** An enum or an opaque type has its own OID here, unlike in the description of a query's result. */
  typeOf(type: SqlType): SystemType {
    const item = isDriverArray(type) ? type.items : type;
    const namesakes = this.#namedTypes.get(item.name ?? "");
    const found = namesakes?.find((each) => hasLabelsOf(each, item)) ?? namesakes?.[0];
    return this.types.get((item === type ? found?.oid : found?.arrayOid) ?? oidOfType(type)) as SystemType;
  }

  /** A further enum with a known name is added to the schema of its table, but only if it has other labels. */
  #addNamedType(type: SqlType, schemaOfTable: string | undefined): void {
    const { name, labels } = type;
    if (!name) return;
    const namesakes = this.#namedTypes.get(name) ?? [];
    const schema = namesakes.length > 0 ? schemaOfTable : labels ? "public" : "pg_catalog";
    if (schema === undefined || namesakes.some((each) => each.schema === schema || hasLabelsOf(each, type))) return;
    const key = namesakes.length > 0 ? `${schema}.${name}` : name;
    const added = {
      schema,
      name,
      oid: this.oidOf("type", key),
      arrayOid: this.oidOf("array", key),
      sizeBytes: -1,
      labels,
    };
    this.#namedTypes.set(name, [...namesakes, added]);
    this.#addType(added);
  }

  #addType(item: SystemType & { readonly arrayOid: number }): void {
    const { schema, name, oid, arrayOid } = item;
    this.types.set(oid, item).set(arrayOid, { schema, name: `_${name}`, oid: arrayOid, sizeBytes: -1, item });
  }
}

export function formatType({ item, name, labels }: SystemType, modifier = -1): string {
  if (item !== undefined) return `${formatType(item, modifier)}[]`;
  return labels ? quoteName(name) : formatBuiltInType(name, modifier);
}

/** `%` is the place of a modifier, unless that is last. */
const longNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    bool: "boolean",
    int2: "smallint",
    int4: "integer",
    int8: "bigint",
    float4: "real",
    float8: "double precision",
    char: '"char"',
    bpchar: "character",
    varchar: "character varying",
    time: "time% without time zone",
    timestamp: "timestamp% without time zone",
    timestamptz: "timestamp% with time zone",
  }),
);

/** `name` and `modifier` are as in `pg_type` and `pg_attribute`. So `varchar` and 14 give `character varying(10)`. */
function formatBuiltInType(name: string, modifier: number): string {
  const [before, after = ""] = (longNames.get(name) ?? name).split("%");
  if (modifier < 0) return `${before}${after}`;
  if (name === "numeric") return `numeric(${(modifier - 4) >> 16},${(modifier - 4) & 0xffff})`;
  return `${before}(${name.endsWith("char") ? modifier - 4 : modifier & 0xffff})${after}`;
}

export const indexedColumnsOf = ({ attributes }: Class): string =>
  `(${attributes.map(({ name, order, expression }) => (expression ?? quoteName(name)) + order).join(", ")})`;

export function indexDefinitionOf(each: Class): string | undefined {
  if (each.index === undefined) return undefined;
  const head = `CREATE ${each.index.kind === "plain" ? "" : "UNIQUE "}INDEX ${quoteName(each.name)}`;
  const items = each.documents ? `gin (${each.documents.join(", ")})` : `btree ${indexedColumnsOf(each)}`;
  const { areNullsEqual, condition } = each.unique ?? {};
  const tail = `${areNullsEqual ? " NULLS NOT DISTINCT" : ""}${condition ? ` WHERE ${condition}` : ""}`;
  return `${head} ON ${quoteName(each.index.table.schema)}.${quoteName(each.index.table.name)} USING ${items}${tail}`;
}
