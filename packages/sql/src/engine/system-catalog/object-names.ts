/**
 * Implements PostgreSQL's types `regclass`, `regtype` and `regnamespace`. A value of these types names a table, a type
 * or a schema, and converts to and from that object's number, its *OID*. Tools write `WHERE attrelid =
 * 'orders'::regclass`. Here such a value is the name as a text, and its type has the conversions in `objectName`.
 */

import { conditionError } from "../../common/parser/sql-state.ts";
import { postgresqlTypes } from "../../common/values/postgresql-types.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import { quoteName } from "../../language/postgresql/parser/words.ts";
import { formatType, type SystemObjects, type SystemType } from "./system-objects.ts";

interface NamedObject {
  readonly oid: number;
  readonly schema?: string;
  readonly name: string;
  /** Set if `search_path` does not find the object, so that its name needs the schema. */
  readonly isHidden?: boolean;
  readonly displayName: string;
}

/** No value has this type, but tools leave out the functions that return it. */
const triggerType: SystemType = { schema: "pg_catalog", name: "trigger", oid: 2279, sizeBytes: 4 };

const kinds = {
  REGCLASS: (objects: SystemObjects): NamedObject[] =>
    [...objects.classes].map(([oid, each]) => {
      const { schema, name } = each;
      const isHidden = !objects.isVisible(each);
      return { oid, schema, name, isHidden, displayName: (isHidden ? `${quoteName(schema)}.` : "") + quoteName(name) };
    }),
  REGTYPE: ({ types }: SystemObjects): NamedObject[] =>
    [...types.values(), triggerType].map((type) => ({ ...type, displayName: formatType(type) })),
  REGNAMESPACE: ({ schemas }: SystemObjects): NamedObject[] =>
    [...schemas].map(([name, oid]) => ({ oid, name, displayName: name })),
};

const nouns = { REGCLASS: "Stream or table", REGTYPE: "Type", REGNAMESPACE: "Schema" };

export type NameKind = "REGCLASS" | "REGTYPE" | "REGNAMESPACE";

export const isNameKind = (name: string): name is NameKind => Object.hasOwn(kinds, name);

export interface ObjectNames {
  readonly type: SqlType;
  /** The text is a name as in a statement. */
  readonly find: (text: string) => NamedObject | undefined;
}

export function splitQualifiedName(text: string): string[] {
  return (text.match(/(?:"[^"]*")+|[^."\s][^."]*/g) ?? []).map((part) =>
    part.startsWith('"') ? part.slice(1, -1).replaceAll('""', '"') : part.trim().toLowerCase(),
  );
}

export function objectNamesOf(kind: NameKind, objects: SystemObjects): ObjectNames {
  const all = kinds[kind](objects);
  const find = (text: string): NamedObject | undefined => {
    const [name, schema] = splitQualifiedName(text).reverse();
    const isInPath = (each: NamedObject) => (schema ? each.schema === schema : !each.isHidden);
    return all.find(
      (each) => each.displayName === text || (isInPath(each) && (each.name === name || each.displayName === name)),
    );
  };
  const oidOf = (text: string): number => {
    const oid = /^\d{1,10}$/.test(text) ? Number(text) : find(text)?.oid;
    if (oid === undefined)
      throw conditionError(
        kind === "REGCLASS" ? "undefined_table" : "undefined_object",
        `${nouns[kind]} ${text} does not exist.`,
      );
    return oid;
  };
  const nameOf = (oid: number): string => all.find((each) => each.oid === oid)?.displayName ?? String(oid);
  const normalize = (value: string | number): string => nameOf(typeof value === "string" ? oidOf(value) : value);
  return { find, type: { ...postgresqlTypes.varchar, objectName: { normalize, oidOf } } };
}

/** Functions have no OIDs here, so a `regproc` is only compared by its name. */
export const functionNameType: SqlType = {
  ...postgresqlTypes.varchar,
  objectName: { normalize: (value) => String(value).replace(/^pg_catalog\./, "") },
};
