/**
 * A column whose rows are written again for a wider type gets a new id. A rollback restores the earlier files but not the
 * earlier schema, so the column would be null in all of their rows. A property records each replacement.
 */
import type { Column } from "../columns/column.ts";
import type { ManifestEntry } from "../files/manifest.ts";
import {
  currentSchema,
  findAncestorAtSequence,
  nonMainBranches,
  snapshotAncestorsOf,
  type TableMetadata,
  type TableSchema,
} from "./table-metadata.ts";

/** The new id follows. The value is a JSON list: the sequence number of the rewrite, then the column's earlier ids. */
const propertyPrefix = "samsa.replaced.column.";
/** The last sequence number before a rebuild that has kept tags. It has replaced all columns of the records. */
const rebuildProperty = "samsa.rebuilt.after";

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
    const ancestor = sequenceNumber === undefined ? undefined : findAncestorAtSequence(metadata, sequenceNumber);
    const schema = ancestor && metadata.schemas.find((each) => each["schema-id"] === ancestor["schema-id"]);
    return schema?.fields.some(({ id }) => earlierIds.includes(id)) === true;
  };
  return currentSchema(metadata)
    .fields.filter(isRolledBack)
    .map(({ name }) => name);
}

/** Returns undefined if no column is rolled back. */
export function rollbackProblem(metadata: TableMetadata): string | undefined {
  const [name] = rolledBackColumns(metadata);
  if (name === undefined) return undefined;
  return `The column ${name} is NULL in earlier rows: the table was rolled back to a snapshot from before the column got a wider type. Set a later snapshot as the current one, drop the column, or run samsa tables rebuild.`;
}

/** Describes each other branch that has a column's values under an earlier id. Branches are read with the current schema. */
export function outdatedBranchProblems(metadata: TableMetadata): readonly string[] {
  return nonMainBranches(metadata).flatMap(([branch, { "snapshot-id": id }]) =>
    rolledBackColumns({ ...metadata, "current-snapshot-id": id }).map(
      (name) =>
        `The column ${name} is NULL in the branch ${branch}, which begins before the column got a wider type. Use a tag or a later snapshot.`,
    ),
  );
}

/** The properties that a rebuild of this table sets if it keeps tags. */
export function rebuildProperties(metadata: TableMetadata): Record<string, string> {
  return { [rebuildProperty]: String(metadata["last-sequence-number"]) };
}

/** Describes each branch, including `main`, that begins at a tag from before a rebuild. */
export function branchBeforeRebuildWarnings(metadata: TableMetadata): readonly string[] {
  const last = metadata.properties[rebuildProperty];
  return Object.entries(last === undefined ? {} : metadata.refs).flatMap(([name, { type, "snapshot-id": id }]) =>
    type === "branch" && snapshotAncestorsOf(metadata, id).some((each) => each["sequence-number"] <= Number(last))
      ? `The branch ${name} begins before the table was rebuilt, so its earlier rows have NULL in the records' columns. Read them through a tag.`
      : [],
  );
}

export function hasReplacedColumns(metadata: TableMetadata): boolean {
  return currentSchema(metadata).fields.some((column) => replacementOf(metadata, column).length > 0);
}

/**
 * Describes a file that has a column's values under an earlier id; undefined if there is none. An engine adds such a file
 * if it has loaded the schema before the replacement, or if it cherry-picks an earlier snapshot.
 */
export function outdatedDataFileProblem(
  metadata: TableMetadata,
  entries: readonly ManifestEntry[],
): string | undefined {
  for (const column of currentSchema(metadata).fields) {
    const [, ...earlierIds] = replacementOf(metadata, column);
    if (earlierIds.length === 0) continue;
    for (const { data_file: file } of entries) {
      const ids = [file.column_sizes, file.value_counts, file.null_value_counts].flatMap((counts) => counts ?? []);
      if (ids.some(({ key }) => earlierIds.includes(key)) && !ids.some(({ key }) => key === column.id))
        return `The column ${column.name} is NULL in the rows of ${file.file_path}: the file has the schema from before the column got a wider type. Load the table again, and write these rows with its current schema.`;
    }
  }
  return undefined;
}
