/** The table that the `source` of Debezium's envelope names. A collection of MongoDB counts as one. */
import { isPlainObject } from "@samsa/values";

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
