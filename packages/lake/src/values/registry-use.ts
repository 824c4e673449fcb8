/**
 * A table remembers whether its records have schemas in a registry. A writer without one then waits at such a record,
 * which would become a row of nulls.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { LakeError } from "../lake-error.ts";
import type { TableMetadata } from "../table/table-metadata.ts";
import { placeOf } from "./registry-values.ts";
import type { ValueReader } from "./value-reader.ts";

/** `used` after a record with a schema, `unused` after others, and `available` before the first record. */
const registryProperty = "samsa.registry";

/** The properties that a commit of these records sets. */
export function registryProperties(
  { properties }: TableMetadata,
  values: ValueReader,
  records: readonly DecodedRecord[],
): Record<string, string> {
  const before = properties[registryProperty];
  if (!values.hasRegistry || before === "used") return {};
  if (records.some(({ hasSchema }) => hasSchema === true)) return { [registryProperty]: "used" };
  return { [registryProperty]: records.length > 0 ? "unused" : (before ?? "available") };
}

/** Returns the reader for this table. Its `prepare` throws `LakeError` for a record that needs the missing registry. */
export function valuesFor(table: string, { properties }: TableMetadata, values: ValueReader): ValueReader {
  if (values.hasRegistry || (properties[registryProperty] ?? "unused") === "unused") return values;
  return {
    ...values,
    prepare(record) {
      if (placeOf(record) === undefined) return undefined;
      throw new LakeError(
        "waiting",
        `The table ${table} waits for its schema registry, which this node does not have. Start the node with --registry, or set samsa.tables.registry. After samsa tables rebuild ${table}, the table is written without one.`,
      );
    },
  };
}
