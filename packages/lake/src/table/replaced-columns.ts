/**
 * A column whose rows are written again for a wider type gets a new id. A rollback restores the earlier files but not the
 * earlier schema, so the column would be null in all of their rows. A property records each replacement.
 */
import type { Column } from "../columns/column.ts";
import {
  currentSchema,
  currentSnapshot,
  type Snapshot,
  type TableMetadata,
  type TableSchema,
} from "./table-metadata.ts";

/** The new id follows. The value is a JSON list: the sequence number of the rewrite, then the column's earlier ids. */
const propertyPrefix = "samsa.replaced.column.";

function replacementOf(metadata: TableMetadata, { id, type }: Column): readonly number[] {
  const recorded = metadata.properties[`${propertyPrefix}${id}`];
  if (recorded !== undefined) return JSON.parse(recorded);
  if (type !== "double") return [];
  // Earlier releases only replaced `long` by `double`, and recorded nothing.
  const has = ({ fields }: TableSchema) => fields.some((column) => column.id === id);
  const first = metadata.schemas.findIndex(has);
  const [before, after] = [metadata.schemas[first - 1]?.fields, metadata.schemas[first]?.fields];
  const name = after?.find((column) => column.id === id)?.name;
  const earlier = before?.find((column) => column.name === name && column.type === "long");
  if (earlier === undefined) return [];
  const schemaIds = new Set<unknown>(metadata.schemas.filter(has).map((schema) => schema["schema-id"]));
  const snapshot = metadata.snapshots.find((each) => schemaIds.has(each["schema-id"]));
  return snapshot === undefined ? [] : [snapshot["sequence-number"], earlier.id];
}

/** The properties for the table's next snapshot, which has `columns` in the positions of the current ones. */
export function replacedColumnProperties(metadata: TableMetadata, columns: readonly Column[]): Record<string, string> {
  const properties: Record<string, string> = {};
  for (const [index, column] of currentSchema(metadata).fields.entries()) {
    const { id } = column;
    const newId = columns[index]?.id;
    if (newId === id) continue;
    const [, ...earlierIds] = replacementOf(metadata, column);
    properties[`${propertyPrefix}${newId}`] = JSON.stringify([metadata["last-sequence-number"] + 1, id, ...earlierIds]);
  }
  return properties;
}

/** Returns the names of the columns whose values the current snapshot has under an earlier id. */
export function rolledBackColumns(metadata: TableMetadata): readonly string[] {
  const isRolledBack = (column: Column): boolean => {
    const [sequenceNumber, ...earlierIds] = replacementOf(metadata, column);
    const ancestor = sequenceNumber === undefined ? undefined : ancestorUpTo(metadata, sequenceNumber);
    const schema = ancestor && metadata.schemas.find((each) => each["schema-id"] === ancestor["schema-id"]);
    return schema?.fields.some(({ id }) => earlierIds.includes(id)) === true;
  };
  return currentSchema(metadata)
    .fields.filter(isRolledBack)
    .map(({ name }) => name);
}

/** The newest snapshot of the current lineage with at most this sequence number; undefined if it has expired. */
function ancestorUpTo(metadata: TableMetadata, sequenceNumber: number): Snapshot | undefined {
  const byId = new Map(metadata.snapshots.map((each) => [String(each["snapshot-id"]), each]));
  let snapshot = currentSnapshot(metadata);
  while (snapshot !== undefined && snapshot["sequence-number"] > sequenceNumber) {
    // This ends the loop if an engine has committed a cycle.
    byId.delete(String(snapshot["snapshot-id"]));
    snapshot = byId.get(String(snapshot["parent-snapshot-id"]));
  }
  return snapshot;
}

/** Returns undefined if no column is rolled back. */
export function rollbackProblem(metadata: TableMetadata): string | undefined {
  const [name] = rolledBackColumns(metadata);
  if (name === undefined) return undefined;
  return `The column ${name} is NULL in earlier rows: the table was rolled back to a snapshot from before the column got a wider type. Set a later snapshot as the current one, drop the column, or run samsa tables rebuild.`;
}
