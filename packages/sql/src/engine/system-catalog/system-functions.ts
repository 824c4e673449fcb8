/**
 * Defines PostgreSQL's functions that describe the session and the objects of `pg_catalog`, such as `current_user` and
 * `format_type`. Unlike other functions, they get the session. Its `objects` are the schemas, types, roles and
 * *classes* (tables, views and indexes) that the user may see, by their numbers (*OIDs*).
 *
 * `define` takes the names, the types of the parameters, the result's type and the implementation. `?` marks an
 * optional parameter, and `SETOF` a function whose array becomes rows.
 */

import { defaultSpelling } from "../../common/parser/names.ts";
import { conditionError } from "../../common/parser/sql-state.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { Overload } from "../../language/expressions/calls/overload.ts";
import { cast } from "../../language/postgresql/expressions/conversions.ts";
import { lenient, strict } from "../../language/postgresql/expressions/evaluation.ts";
import { prepared } from "../../language/postgresql/expressions/overloads.ts";
import { quoteName, standardReservedWords } from "../../language/postgresql/parser/words.ts";
import { postgresqlSettingOf } from "../../language/settings/postgresql-settings.ts";
import { settingNameError, settingValueOf } from "../../language/settings/settings.ts";
import { type SequenceRestart, sequenceNameOf } from "../../language/statements/postgresql/sequences.ts";
import { sequenceOf } from "../catalogue/sequences.ts";
import { type Class, definitionOf } from "./classes.ts";
import { constraintsIn } from "./constraints.ts";
import { typeNamed } from "./define-relation.ts";
import { isWritable } from "./information-schema.ts";
import { type NameKind, objectNamesOf, splitQualifiedName } from "./object-names.ts";
import { utf8Encoding } from "./pg-catalog.ts";
import { databaseName, formatType, indexDefinitionOf, roleOf, type SystemObjects } from "./system-objects.ts";

export interface SystemSession {
  readonly principal: string | undefined;
  readonly properties: ReadonlyMap<string, string>;
  /** Only a driver's session outlasts its SELECT. */
  readonly connection?: SystemConnection | undefined;
  readonly objects: SystemObjects;
}

export interface SystemConnection {
  readonly processId: number | undefined;
  readonly cursors: () => readonly {
    readonly name: string;
    readonly statement: string;
    readonly isHeld: boolean;
    readonly createdMs: number;
  }[];
  readonly changeSetting: (name: string, value: string | undefined, isLocal: boolean) => void;
  /** Expressions cannot wait, so this delays the next rows of the result. */
  readonly delay: (ms: number) => void;
  readonly advisoryLocks: {
    /** The next rows of the result wait for the lock. */
    lock(key: string): void;
    unlock(key: string): boolean;
    unlockAll(): void;
  };
  /** The restart takes effect before the next rows of the result. */
  readonly restartSequence?: ((restart: SequenceRestart) => void) | undefined;
}

type Definition = readonly [names: string, overloadOf: (session: SystemSession) => Overload];

/** The result is NULL if the first argument is. A call is never a constant, since a prepared statement runs again. */
function define(
  names: string,
  parameters: string,
  result: string,
  call: (session: SystemSession, ...values: never[]) => SqlValue | undefined,
): Definition {
  const overloadOf = (session: SystemSession): Overload => ({
    names: [],
    parameters: parameters.replaceAll("oid", "any").split(" ").filter(Boolean),
    compile(...given) {
      const values = given.map((each, at) =>
        parameters.split(" ")[at] === "oid" ? cast(each, typeNamed("oid")) : each,
      );
      return {
        type: typeNamed(result),
        evaluate(row) {
          const all = values.map(({ evaluate }) => evaluate(row));
          return all[0] === null ? null : (call(session, ...(all as never[])) ?? null);
        },
      };
    },
  });
  return [names, overloadOf];
}

function lookup(kind: NameKind): Definition {
  const overloadOf = ({ objects }: SystemSession): Overload => {
    const { type, find } = objectNamesOf(kind, objects);
    return prepared("", "text", (name) => strict(type, [name], (text: string) => find(text)?.displayName ?? null));
  };
  return [`to_${kind}`, overloadOf];
}

function viewDefinitionOf({ objects }: SystemSession, view: string | number): string | undefined {
  const oid = Number(view) || objectNamesOf("REGCLASS", objects).find(String(view))?.oid;
  return definitionOf(objects.classes.get(oid ?? 0));
}

/** Takes a name or an OID. Throws if no class has the name. */
function classNamed(text: string, objects: SystemObjects): Class | undefined {
  return objects.classes.get(objectNamesOf("REGCLASS", objects).type.objectName?.oidOf?.(text) ?? 0);
}

function serialSequenceOf({ objects }: SystemSession, table: string, name: string): string | undefined {
  const { source } = classNamed(table, objects) ?? {};
  const column = source?.declaration?.columns.find((each) => defaultSpelling(each.name.name) === defaultSpelling(name));
  const sequence = source && column && sequenceOf(source, column);
  return sequence && `public.${quoteName(sequence)}`;
}

function setval(
  { connection }: SystemSession,
  name: string,
  value: bigint | null,
  isUsed: boolean | null = true,
): bigint | null {
  if (connection?.restartSequence === undefined)
    throw conditionError(
      "feature_not_supported",
      "setval is not supported in a query that only reads. Run it as a statement.",
    );
  if (value === null || isUsed === null) return null;
  connection.restartSequence({ sequence: sequenceNameOf(name), restartNumber: Number(value) + Number(isUsed) });
  return value;
}

function formatSize(bytes: number): string {
  const units = ["bytes", "kB", "MB", "GB", "TB", "PB"];
  let size = bytes;
  for (; Math.round(Math.abs(size)) >= 10_240 && units.length > 1; size /= 1024) units.shift();
  return `${Math.round(size)} ${units[0]}`;
}

function currentSetting({ properties }: SystemSession, given: string, mayBeMissing = false): string | undefined {
  const name = given.toLowerCase();
  const value = postgresqlSettingOf(properties, name) ?? settingValueOf(properties, name);
  if (value !== undefined || mayBeMissing) return value;
  const reason = settingNameError(name);
  if (reason === undefined) return "";
  throw conditionError("undefined_object", reason);
}

function setConfig(session: SystemSession, name: string, value: string | null, isLocal: boolean): string | undefined {
  if (session.connection === undefined) throw new Error("set_config needs the PostgreSQL port. Use SET.");
  session.connection.changeSetting(name.toLowerCase(), value ?? undefined, isLocal);
  return currentSetting(session, name);
}

function connectionOf({ connection }: SystemSession, caller: string): SystemConnection {
  if (connection === undefined) throw conditionError("feature_not_supported", `${caller} needs the PostgreSQL port.`);
  return connection;
}

/** The user is an optional first argument. The result is what the table allows, since only a broker knows the ACLs. */
function hasTablePrivilege({ objects }: SystemSession, ...values: (string | number | null)[]): boolean | undefined {
  if (values.includes(null)) return undefined;
  const [table, privileges] = values.slice(-2).map(String) as [string, string];
  const found = classNamed(table, objects);
  return found && (/select/i.test(privileges) || (isWritable(found) && /insert|update|delete/i.test(privileges)));
}

const keywordType: SqlType = { kind: "STRUCT", fields: [{ name: "word", type: typeNamed("text") }] };
const keywords = [...standardReservedWords].map((word) => [word.toLowerCase()]);

/** `_pg_expandarray` returns each item with its position. */
const expandArray = prepared("", "array", (array) => {
  const items = array.type.kind === "ARRAY" ? array.type.items : array.type;
  const fields = [
    { name: "x", type: items },
    { name: "n", type: typeNamed("int4") },
  ];
  return strict({ kind: "ARRAY", items: { kind: "STRUCT", fields } }, [array], (all: Row) =>
    all.map((item, at) => [item, at + 1]),
  );
});

const definitions: readonly Definition[] = [
  define("version", "", "text", (session) => `PostgreSQL ${currentSetting(session, "server_version")} (Samsa)`),
  define("current_setting", "text boolean?", "text", currentSetting),
  define("set_config", "text text boolean", "text", setConfig),
  define("current_database,current_catalog", "", "text", () => databaseName),
  define("current_schema", "", "text", ({ objects }) => objects.searchPath[0]),
  define("current_schemas", "boolean", "text[]", ({ objects: { searchPath } }, all: boolean) =>
    all ? ["pg_catalog", ...searchPath] : searchPath,
  ),
  define("current_user,current_role,session_user", "", "text", ({ principal }) => roleOf(principal)),
  define("pg_backend_pid", "", "int4", (session) => connectionOf(session, "pg_backend_pid").processId),
  define("pg_sleep", "double", "text", (session, seconds: number) => {
    connectionOf(session, "pg_sleep").delay(seconds > 0 ? seconds * 1000 : 0);
    return "";
  }),
  define("pg_advisory_lock", "bigint integer?", "text", (session, ...key: (bigint | number | null)[]) => {
    if (key.includes(null)) return null;
    connectionOf(session, "pg_advisory_lock").advisoryLocks.lock(key.join());
    return "";
  }),
  define("pg_advisory_unlock", "bigint integer?", "bool", (session, ...key: (bigint | number | null)[]) =>
    key.includes(null) ? null : connectionOf(session, "pg_advisory_unlock").advisoryLocks.unlock(key.join()),
  ),
  define("pg_advisory_unlock_all", "", "text", ({ connection }) => {
    connection?.advisoryLocks.unlockAll();
    return "";
  }),
  define("array_lower", "array integer", "int4", (_, items: Row, dimension: number) =>
    dimension === 1 && items.length > 0 ? 1 : null,
  ),
  define("SETOF generate_subscripts", "array integer", "int4[]", (_, items: Row, dimension: number) =>
    dimension === 1 ? items.map((_, at) => at + 1) : [],
  ),
  define("parse_ident", "text", "text[]", (_, name: string) => splitQualifiedName(name)),
  [
    "SETOF pg_get_keywords",
    () => ({
      names: [],
      parameters: [],
      compile: () => lenient({ kind: "ARRAY", items: keywordType }, [], () => keywords),
    }),
  ],
  ["SETOF _pg_expandarray", () => expandArray],
  define("pg_is_in_recovery", "", "bool", () => false),
  define("quote_ident", "text", "text", (_, name: string) => quoteName(name)),
  define("pg_size_pretty", "double", "text", (_, bytes: number) => formatSize(bytes)),
  define("pg_encoding_to_char", "integer", "text", (_, id: number) => (id === utf8Encoding ? "UTF8" : "")),
  lookup("REGCLASS"),
  lookup("REGTYPE"),
  [
    "pg_typeof",
    ({ objects }) =>
      prepared("", "any", ({ type }) =>
        lenient(objectNamesOf("REGTYPE", objects).type, [], () => formatType(objects.typeOf(type))),
      ),
  ],
  define("format_type", "oid integer", "text", ({ objects }, oid: number, modifier: number | null) => {
    const type = objects.types.get(oid);
    return type === undefined ? "???" : formatType(type, modifier ?? -1);
  }),
  define("has_schema_privilege", "text text text?", "bool", ({ objects }, ...values: string[]) => {
    const [schema = "", privilege = ""] = values.slice(-2);
    return /^usage$/i.test(privilege) ? objects.schemas.has(schema) : schema === "public";
  }),
  define("has_table_privilege,has_any_column_privilege", "any any text?", "bool", hasTablePrivilege),
  define("pg_type_is_visible", "oid", "bool", ({ objects }, oid: number) => objects.types.has(oid) || undefined),
  define("pg_table_is_visible", "oid", "bool", ({ objects }, oid: number) => {
    const found = objects.classes.get(oid);
    return found && objects.isVisible(found);
  }),
  define("pg_get_userbyid", "oid", "text", ({ objects }, oid: number) => objects.roles.get(oid)),
  define("pg_get_expr", "text oid boolean?", "text", (_, expression: string) => expression),
  define("pg_get_serial_sequence", "text text", "text", serialSequenceOf),
  define("setval", "text bigint boolean?", "int8", setval),
  define("pg_get_viewdef", "any boolean?", "text", viewDefinitionOf),
  define("pg_get_indexdef", "oid integer? boolean?", "text", ({ objects }, oid: number, column: number) => {
    const index = objects.classes.get(oid);
    const name = index?.attributes[column - 1]?.name;
    return column ? name && quoteName(name) : index && indexDefinitionOf(index);
  }),
  define(
    "pg_get_constraintdef",
    "oid boolean?",
    "text",
    ({ objects }, oid: number) => constraintsIn(objects).find((each) => each.oid === oid)?.definition ?? null,
  ),

  // A service has no comments, collations, statistics, publications or partitioned tables.
  define(
    "obj_description,col_description,shobj_description,pg_get_partkeydef,pg_get_statisticsobjdef_columns",
    "oid any?",
    "text",
    () => null,
  ),
  define("pg_table_size,pg_relation_size,pg_total_relation_size", "oid", "int8", () => null),
  define("pg_collation_is_visible", "oid", "bool", () => null),
  define("pg_relation_is_publishable", "oid", "bool", () => false),
  define("SETOF pg_partition_ancestors", "oid", "oid[]", () => []),
];

export const systemFunctions: ReadonlyMap<string, Definition[1]> = new Map(
  definitions.flatMap(([names, overloadOf]) =>
    names.split(",").map((name) => [name.toUpperCase(), overloadOf] as const),
  ),
);
