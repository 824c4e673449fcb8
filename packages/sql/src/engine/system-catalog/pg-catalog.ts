/**
 * Defines the relations of `pg_catalog`, with the columns that psql, drivers and tools read. Each `defineRelation` gets
 * the columns as `name:type`, and a function that makes the rows from `objects`, which is what the user may see. A
 * column that a row leaves out is false, 0, empty or NULL.
 *
 * As in PostgreSQL, a *class* is a table (kind `r`), a materialized view (`m`), a plain view (`v`) or an index (`i`).
 * An *attribute* is a column, and an *OID* is the number of an object.
 */

import { modifierOfType } from "../../common/values/type-oids.ts";
import { postgresqlSettingOf, postgresqlSettings } from "../../language/settings/postgresql-settings.ts";
import { type Attribute, definitionOf } from "./classes.ts";
import { constraintsIn, pgConstraintRowOf } from "./constraints.ts";
import { defineRelation, type SystemClass } from "./define-relation.ts";
import { authorOf, databaseName, indexDefinitionOf, roleOf, type SystemObjects } from "./system-objects.ts";

const [btreeOid, ginOid] = [403, 2742];
export const utf8Encoding = 6;

const roleOid = (objects: SystemObjects, principal?: string): number => objects.oidOf("role", roleOf(principal));

const attributesIn = ({ classes }: SystemObjects) =>
  [...classes].flatMap(([oid, { attributes }]) => attributes.map((each, at) => ({ ...each, oid, number: at + 1 })));

const indexesIn = (objects: SystemObjects) =>
  [...objects.classes].flatMap(([oid, each]) => {
    if (each.index === undefined) return [];
    const { table, kind } = each.index;
    const numbers = each.attributes.map(({ name }) => table.attributes.findIndex((own) => own.name === name) + 1);
    return { oid, own: each, table, kind, tableOid: objects.oidOfClass(table), numbers };
  });

/** An item of `indoption`. The first bit is for DESC, and the second for NULLS FIRST. */
const optionOf = ({ order = "" }: Attribute): number =>
  Number(order.includes("DESC")) + (/DESC$|FIRST/.test(order) ? 2 : 0);

/** `pg_tables`, `pg_views` and `pg_matviews`. */
const listOf = (noun: string, kind: string): SystemClass =>
  defineRelation(
    `pg_${noun}s`,
    `schemaname ${noun}name ${noun}owner${kind === "r" ? "" : " definition"}`,
    ({ classes }) =>
      [...classes.values()]
        .filter((each) => each.kind === kind)
        .map((each) => ({
          schemaname: each.schema,
          [`${noun}name`]: each.name,
          [`${noun}owner`]: roleOf(authorOf(each)),
          ...(kind !== "r" && { definition: definitionOf(each) }),
        })),
  );

export const pgCatalog: readonly SystemClass[] = [
  defineRelation("pg_namespace", "oid:oid nspname nspowner:oid nspacl:text[]", (objects) =>
    [...objects.schemas].map(([nspname, oid]) => ({ oid, nspname, nspowner: roleOid(objects) })),
  ),
  defineRelation(
    "pg_class",
    `oid:oid relname relnamespace:oid reloftype:oid relowner:oid relam:oid reltablespace:oid reltoastrelid:oid
    relhasindex:bool relpersistence:char relkind:char relchecks:int2 relhasrules:bool relhastriggers:bool
    relrowsecurity:bool relforcerowsecurity:bool relreplident:char relispartition:bool reloptions:text[] relpartbound
    reltype:oid relpages:int4 reltuples:float4 relnatts:int2 relhassubclass:bool relispopulated:bool relacl:text[]`,
    (objects) => {
      const checks = Map.groupBy(
        constraintsIn(objects).filter(({ type }) => type === "CHECK"),
        ({ table }) => table,
      );
      const indexed = new Set(indexesIn(objects).map(({ tableOid }) => tableOid));
      return [...objects.classes].map(([oid, each]) => ({
        oid,
        relname: each.name,
        relnamespace: objects.schemas.get(each.schema),
        relowner: roleOid(objects, authorOf(each)),
        relam: each.index && (each.documents ? ginOid : btreeOid),
        relhasindex: indexed.has(oid),
        relchecks: checks.get(each)?.length,
        relpersistence: "p",
        relkind: each.kind,
        relreplident: "d",
        // PostgreSQL has these for a table that was never analyzed.
        relpages: 0,
        reltuples: -1,
        relnatts: each.attributes.length,
        relispopulated: true,
      }));
    },
  ),
  defineRelation(
    "pg_attribute",
    `attrelid:oid attname atttypid:oid attlen:int2 attnum:int2 atttypmod:int4 attstorage:char attcompression:char
    attnotnull:bool atthasdef:bool attidentity:char attgenerated:char attisdropped:bool attcollation:oid attstattarget:int4
    attndims:int4 attislocal:bool attinhcount:int4 attacl:text[] attoptions:text[] attfdwoptions:text[]`,
    (objects) =>
      attributesIn(objects).map((each) => ({
        attrelid: each.oid,
        attname: each.name,
        atttypid: objects.typeOf(each.type).oid,
        attlen: objects.typeOf(each.type).sizeBytes,
        attnum: each.number,
        atttypmod: modifierOfType(each.type),
        attstorage: "p",
        attndims: objects.typeOf(each.type).item ? 1 : 0,
        attislocal: true,
        attinhcount: 0,
        attnotnull: each.isNotNull,
        atthasdef: each.expression !== undefined,
        attidentity: each.isAlways ? "a" : each.isIdentity ? "d" : "",
        attgenerated: each.isComputed ? "s" : "",
      })),
  ),
  defineRelation("pg_attrdef", "adrelid:oid adnum:int2 adbin", (objects) =>
    attributesIn(objects).flatMap(({ oid, number, expression }) =>
      expression === undefined ? [] : { adrelid: oid, adnum: number, adbin: expression },
    ),
  ),
  defineRelation(
    "pg_type",
    `oid:oid typname typnamespace:oid typlen:int2 typtype:char typcategory:char typdelim:char typrelid:oid typelem:oid
    typarray:oid typinput typnotnull:bool typbasetype:oid typtypmod:int4 typcollation:oid typowner:oid typisdefined:bool
    typndims:int4 typdefault`,
    ({ types, schemas }) =>
      [...types.values()].map(({ oid, name, schema, sizeBytes, item, arrayOid, labels }) => ({
        oid,
        typname: name,
        typnamespace: schemas.get(schema),
        typlen: sizeBytes,
        typtype: labels ? "e" : "b",
        typcategory: item ? "A" : labels ? "E" : categoryOf(name),
        typdelim: ",",
        typelem: item?.oid,
        typarray: arrayOid,
        typinput: `${item ? "array" : labels ? "enum" : name}_in`,
        typtypmod: -1,
        typisdefined: true,
        typndims: 0,
      })),
  ),
  defineRelation("pg_enum", "enumtypid:oid enumsortorder:float4 enumlabel", ({ types }) =>
    [...types].flatMap(([enumtypid, { labels = [] }]) =>
      labels.map((enumlabel, at) => ({ enumtypid, enumsortorder: at + 1, enumlabel })),
    ),
  ),
  defineRelation(
    "pg_index",
    `indexrelid:oid indrelid:oid indnkeyatts:int2 indisunique:bool indnullsnotdistinct:bool indisprimary:bool
    indimmediate:bool indisclustered:bool indisvalid:bool indisreplident:bool indkey:int2[] indpred
    indnatts:int2 indisexclusion:bool indisready:bool indclass:oid[] indoption indexprs`,
    (objects) =>
      indexesIn(objects).map(({ oid, own, tableOid, kind, numbers }) => ({
        indexrelid: oid,
        indrelid: tableOid,
        indnkeyatts: numbers.length,
        indisunique: kind !== "plain",
        indnullsnotdistinct: own.unique?.areNullsEqual ?? kind === "unique",
        indpred: own.unique?.condition,
        indisprimary: kind === "primary",
        indimmediate: true,
        indisvalid: true,
        indkey: numbers,
        indnatts: numbers.length,
        indisready: true,
        indclass: numbers.map(() => 0),
        // Tools split the text of an int2vector.
        indoption: own.attributes.map(optionOf).join(" "),
      })),
  ),
  defineRelation(
    "pg_constraint",
    `oid:oid conname contype:char condeferrable:bool condeferred:bool convalidated:bool conrelid:oid conindid:oid
    conparentid:oid confrelid:oid conislocal:bool coninhcount:int2 connoinherit:bool conperiod:bool conkey:int2[]
    connamespace:oid contypid:oid confupdtype:char confdeltype:char confmatchtype:char confkey:int2[] conbin`,
    (objects) => constraintsIn(objects).map((each) => pgConstraintRowOf(each, objects)),
  ),
  defineRelation("pg_am", "oid:oid amname", () => [
    { oid: btreeOid, amname: "btree" },
    { oid: ginOid, amname: "gin" },
  ]),
  defineRelation("pg_roles", "oid:oid rolname", ({ roles }) => [...roles].map(([oid, rolname]) => ({ oid, rolname }))),
  defineRelation(
    "pg_database",
    `datname datdba:oid encoding:int4 datlocprovider:char datcollate datctype daticulocale datlocale daticurules datacl:text[]
    oid:oid datistemplate:bool datallowconn:bool datconnlimit:int4 dattablespace:oid`,
    (objects) => [
      {
        datname: databaseName,
        datdba: roleOid(objects),
        encoding: utf8Encoding,
        datlocprovider: "c",
        datcollate: "C",
        datctype: "C.UTF-8",
        oid: objects.oidOf("database", databaseName),
        datallowconn: true,
        datconnlimit: -1,
      },
    ],
  ),
  listOf("table", "r"),
  listOf("view", "v"),
  listOf("matview", "m"),
  defineRelation("pg_indexes", "schemaname tablename indexname indexdef", (objects) =>
    indexesIn(objects).map(({ own, table }) => ({
      schemaname: own.schema,
      tablename: table.name,
      indexname: own.name,
      indexdef: indexDefinitionOf(own),
    })),
  ),
  defineRelation("pg_settings", "name setting", (_, properties) =>
    [...postgresqlSettings].map(([key, { name }]) => ({ name, setting: postgresqlSettingOf(properties, key) })),
  ),
  defineRelation(
    "pg_cursors",
    "name statement is_holdable:bool is_binary:bool is_scrollable:bool creation_time:timestamptz",
    (_objects, _properties, connection) =>
      (connection?.cursors() ?? []).map(({ name, statement, isHeld, createdMs }) => ({
        name,
        statement,
        is_holdable: isHeld,
        creation_time: createdMs,
      })),
  ),
  // Tools list tables through these. No statistics are kept, so their counts are NULL.
  ...["pg_stat_user_tables", "pg_statio_all_tables"].map((relation) =>
    defineRelation(relation, "relid:oid schemaname relname n_live_tup:int8", ({ classes }) =>
      [...classes].flatMap(([relid, { schema, name, kind }]) =>
        kind === "r" || kind === "m" ? { relid, schemaname: schema, relname: name } : [],
      ),
    ),
  ),
];

/** The tables of `pg_catalog` that are always empty here. Tools join them when they describe a table. */
export const emptyRelations: readonly SystemClass[] = Object.entries({
  pg_collation: "oid:oid collname collnamespace:oid",
  pg_depend: "classid:oid objid:oid objsubid:int4 refclassid:oid refobjid:oid refobjsubid:int4 deptype:char",
  pg_description: "objoid:oid classoid:oid objsubid:int4 description",
  pg_extension: "oid:oid extname extowner:oid extnamespace:oid extversion",
  pg_inherits: "inhrelid:oid inhparent:oid inhseqno:int4 inhdetachpending:bool",
  pg_opclass: "oid:oid opcname opcdefault:bool",
  pg_policy: "polname polrelid:oid polcmd:char polpermissive:bool polroles:oid[] polqual polwithcheck",
  pg_proc: `oid:oid proname pronamespace:oid proowner:oid prokind:char proretset:bool prorettype:oid proargtypes:oid[]
    proallargtypes:oid[] proargmodes:char[] proargnames:text[] proargdefaults`,
  pg_publication: "oid:oid pubname puballtables:bool",
  pg_publication_namespace: "pnpubid:oid pnnspid:oid",
  pg_publication_rel: "prpubid:oid prrelid:oid prqual prattrs:int2[]",
  pg_range: "rngtypid:oid rngsubtype:oid rngmultitypid:oid",
  pg_sequence: `seqrelid:oid seqtypid:oid seqstart:int8 seqincrement:int8 seqmax:int8 seqmin:int8 seqcache:int8
    seqcycle:bool`,
  pg_shdescription: "objoid:oid classoid:oid description",
  pg_statistic_ext: "oid:oid stxrelid:oid stxname stxnamespace:oid stxstattarget:int2 stxkind:char[]",
  pg_tablespace: "oid:oid spcname spcowner:oid",
}).map(([name, columns]) => defineRelation(name, columns));

const categories = Object.entries({
  B: /^bool$/,
  D: /^(?:date$|time)/,
  N: /^(?:int\d|float\d|numeric|oid)$/,
  S: /^(?:text|name|\w+char)$/,
  T: /^interval$/,
});

const categoryOf = (type: string): string => categories.find(([, names]) => names.test(type))?.[0] ?? "U";
