/** A rollback removes rows, but leaves the offsets behind them. The table reports that until it is rebuilt. */
import { currentSnapshot, findAncestorAtSequence, type TableMetadata } from "./table-metadata.ts";
import { applyMetadataUpdates, type MetadataUpdate } from "./updates.ts";

/** The sequence number of the last snapshot that applied records. */
const appendedProperty = "samsa.appended.sequence.number";
const rolledBackProperty = "samsa.rolled.back";

function isRolledBack(metadata: TableMetadata): boolean {
  const { [appendedProperty]: appended, [rolledBackProperty]: rolledBack } = metadata.properties;
  if (rolledBack !== undefined || appended === undefined) return rolledBack !== undefined;
  const ancestor = findAncestorAtSequence(metadata, Number(appended));
  return ancestor === undefined
    ? currentSnapshot(metadata) === undefined
    : ancestor["sequence-number"] < Number(appended);
}

/** The properties for the table's next snapshot, which applies records. */
export function rollbackTrackingProperties(metadata: TableMetadata): Record<string, string> {
  return {
    [appendedProperty]: String(metadata["last-sequence-number"] + 1),
    ...(isRolledBack(metadata) && { [rolledBackProperty]: "true" }),
  };
}

/** Returns the updates, with one that records a rollback if they remove the snapshots that show it. */
export function withRollbackRecorded(
  metadata: TableMetadata,
  updates: readonly MetadataUpdate[],
): readonly MetadataUpdate[] {
  const removals = updates.filter(({ action }) => action === "remove-snapshots");
  if (!isRolledBack(metadata) || isRolledBack(applyMetadataUpdates(metadata, removals, 0))) return updates;
  return [...updates, { action: "set-properties", updates: { [rolledBackProperty]: "true" } }];
}

export function rollbackWarning(metadata: TableMetadata): string | undefined {
  if (!isRolledBack(metadata)) return undefined;
  return "An engine has rolled the table back, so it lacks the records of the later snapshots. samsa tables rebuild fills it again, with only the records that the topic still has.";
}
