/**
 * A table remembers whether its records have schemas in a registry. A writer without one then waits at such a record,
 * which would become a row of nulls.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { LakeError } from "../lake-error.ts";
import type { TableMetadata } from "../table/table-metadata.ts";
import type { ValueReader } from "./value-reader.ts";

/** `used` after a record with a schema, `unused` after others, and `available` before the first record. */
const registryProperty = "samsa.registry";

/** The properties that a commit of these records sets. `scanned`: the number of its other records. */
export function registryUseProperties(
  { properties }: TableMetadata,
  values: ValueReader,
  records: readonly DecodedRecord[],
  scanned = 0,
): Record<string, string> {
  const before = properties[registryProperty];
  if (!values.hasRegistry || before === "used") return {};
  if (records.some(({ hasSchema }) => hasSchema === true)) return { [registryProperty]: "used" };
  return { [registryProperty]: records.length + scanned > 0 ? "unused" : (before ?? "available") };
}

/** Returns the reader for this table. Its `load` throws `LakeError` for a record that needs the missing registry. */
export function valueReaderForTable(table: string, { properties }: TableMetadata, values: ValueReader): ValueReader {
  if (values.hasRegistry || (properties[registryProperty] ?? "unused") === "unused") return values;
  return {
    ...values,
    load() {
      throw new LakeError(
        "waiting",
        `The table ${table} waits for its schema registry, which this node does not have. Start the node with --registry, or set samsa.tables.registry. After samsa tables rebuild ${table}, the table is written without one.`,
      );
    },
  };
}
