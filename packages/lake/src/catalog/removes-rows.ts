/** Which commits of other engines need the permission to delete records. */
import { printJson } from "@samsa/values";
import type { TableMetadata } from "../table/table-metadata.ts";

/**
 * Whether rows or values may be missing after a change. Any other set of snapshots counts; `withoutMerge` finds the
 * exception.
 */
export function mayChangeRemoveRows(before: TableMetadata, after: TableMetadata): boolean {
  const snapshotsOf = (metadata: TableMetadata): string =>
    printJson([
      metadata["current-snapshot-id"] ?? null,
      metadata["last-sequence-number"],
      metadata.refs,
      metadata.snapshots,
    ]);
  const kept = new Set(columnsOf(after));
  return snapshotsOf(before) !== snapshotsOf(after) || columnsOf(before).some((column) => !kept.has(column));
}

function columnsOf({ schemas, "current-schema-id": current }: TableMetadata): readonly string[] {
  const fields = schemas.find((schema) => schema["schema-id"] === current)?.fields ?? [];
  return fields.map(({ id, type }) => printJson([id, type]));
}
