/** Which commits of other engines need the permission to delete records. */
import { printJson } from "@samsa/values";
import { type Column, childColumnsOf } from "../columns/column.ts";
import { isPromotion } from "../table/supported-features.ts";
import { currentSchema, type TableMetadata } from "../table/table-metadata.ts";

/**
 * Whether rows or values may be missing after a change. Any other set of snapshots counts; `withoutMergeSnapshot` finds
 * the exceptions. A new tag or branch removes nothing.
 */
export function mayChangeRemoveRows(before: TableMetadata, after: TableMetadata): boolean {
  const snapshotsOf = (metadata: TableMetadata): string =>
    printJson([
      metadata["current-snapshot-id"] ?? null,
      metadata["last-sequence-number"],
      Object.keys(before.refs).map((name) => metadata.refs[name] ?? null),
      metadata.snapshots,
    ]);
  return (
    snapshotsOf(before) !== snapshotsOf(after) ||
    !keepsColumns(currentSchema(before).fields, currentSchema(after).fields)
  );
}

function keepsColumns(before: readonly Column[], after: readonly Column[]): boolean {
  const types = new Map(after.map(({ id, type }) => [id, type]));
  return before.every(({ id, type }) => {
    const kept = types.get(id);
    return kept !== undefined && isPromotion(type, kept) && keepsColumns(childColumnsOf(type), childColumnsOf(kept));
  });
}
