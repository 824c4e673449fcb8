/** The table that the `source` of Debezium's envelope names, and its types. A collection of MongoDB counts as one. */
import { isPlainObject, type PlainObject } from "@samsa/values";

/** The field that the transform `route` adds to keys by default. */
export const physicalTableFieldName = "__dbz__physicalTableIdentifier";

export interface SourceTable {
  readonly schema: string;
  readonly table: string;
  /** Its keys and rows stand for documents. */
  readonly connector?: "mongodb";
}

/** It also reads its own result. */
export function parseSourceTable(source: unknown): SourceTable | undefined {
  const fields = isPlainObject(source) ? source : {};
  const isCollection = fields.connector === "mongodb";
  const { schema = isCollection ? fields.db : undefined, table = isCollection ? fields.collection : undefined } =
    fields;
  if (typeof schema !== "string" || typeof table !== "string") return undefined;
  return isCollection ? { schema, table, connector: "mongodb" } : { schema, table };
}

/**
 * Only `source.columns` has the database's own names of types, in the order of the row's fields. The order is unknown if a
 * transform has added or removed fields. A column such as `2024`, or `_2024` in Avro, has no reliable position, so a
 * schema is preferred then.
 */
export function sourceTypesOf(columns: unknown, row: PlainObject, hasSchema: boolean): readonly string[] | undefined {
  if (typeof columns !== "string") return undefined;
  const [types, names] = [columns.split("|"), Object.keys(row)];
  if (hasSchema && names.some((name) => /^_?\d+$/.test(name))) return undefined;
  return types.length === names.length ? types : undefined;
}
