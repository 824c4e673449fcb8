/**
 * Defines a table of `pg_catalog` or `information_schema` by its columns and a function for its rows:
 *
 *     defineRelation("pg_am", "oid:oid amname", () => [{ oid: 403, amname: "btree" }])
 */

import { postgresqlTypes } from "../../common/values/postgresql-types.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { driverTypes } from "../../common/values/type-oids.ts";
import type { Class } from "./classes.ts";
import type { SystemSession } from "./system-functions.ts";
import type { SystemObjects } from "./system-objects.ts";

export interface SystemClass extends Class {
  readonly rowsOf: (session: Pick<SystemSession, "objects" | "properties" | "connection">) => Row[];
}

/** Returns the type with this name in `pg_type`, such as `int4` or `text[]`. */
export function typeNamed(name = "text"): SqlType {
  if (name.endsWith("[]")) return { kind: "ARRAY", items: typeNamed(name.slice(0, -2)) };
  return driverTypes.find((each) => each.name === name)?.type ?? postgresqlTypes.text;
}

const absentValues: Readonly<Record<string, SqlValue>> = { bool: false, oid: 0, int2: 0, char: "" };

/** A column is `name:type`, or only `name` for a text. A missing value is that of `absentValues`, or else NULL. */
export function defineRelation(
  qualifiedName: string,
  columns: string,
  recordsOf: (
    objects: SystemObjects,
    properties: ReadonlyMap<string, string>,
    connection: SystemSession["connection"],
  ) => readonly Readonly<Record<string, SqlValue | undefined>>[] = () => [],
): SystemClass {
  const [name = "", schema = "pg_catalog"] = qualifiedName.split(".").reverse();
  const parts = columns.split(/\s+/).map((column) => column.split(":") as [string, string?]);
  return {
    schema,
    name,
    kind: "v",
    attributes: parts.map(([column, type]) => ({ name: column, type: typeNamed(type) })),
    rowsOf: ({ objects, properties, connection }) =>
      recordsOf(objects, properties, connection).map((record) =>
        parts.map(([column, type = ""]) => record[column] ?? absentValues[type] ?? null),
      ),
  };
}
