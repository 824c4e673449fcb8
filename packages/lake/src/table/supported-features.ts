/**
 * What Samsa understands of a table that other engines change, too.
 *
 * It understands Iceberg's format version 2 without encryption: optional and required columns of the types in
 * `isSupportedColumn`, Iceberg's promotions, unpartitioned Parquet files, position deletes, branches, tags and their retention.
 * Its commits keep all other members of metadata, schemas and manifests. A feature with which a commit would change
 * values is a problem: Samsa's catalog refuses it, and a table of another catalog stops. Any other one is a warning.
 */
import {
  type Column,
  type ColumnType,
  flattenColumns,
  isSupportedColumn,
  kafkaMetadataColumns,
  parseDecimalType,
} from "../columns/column.ts";
import { findIcebergTypePromotion } from "../columns/column-types.ts";
import { LakeError } from "../lake-error.ts";
import { findUnmappedColumns, nameMappingProperty } from "./name-mapping.ts";
import {
  currentSchema,
  currentSnapshot,
  keepsOnlyLatestRows,
  nonMainBranches,
  snapshotAncestorsOf,
  type TableMetadata,
} from "./table-metadata.ts";

const [, , , keyColumn, , unfitColumn] = kafkaMetadataColumns;
const plainMembers: ReadonlySet<string> = new Set(["id", "name", "required", "type", "doc"]);
const defaultMembers: ReadonlySet<string> = new Set(["initial-default", "write-default"]);

/** Returns undefined if Samsa can commit to the table. */
export function unsupportedFeatureProblem(metadata: TableMetadata): string | undefined {
  const { "format-version": version, "partition-specs": specs, properties } = metadata;
  const another = "samsa topics alter with --table-name starts another table.";
  // Version 3 needs row ids, and its readers ignore position deletes for a file that has a deletion vector.
  if (version !== 2) return `The table has format version ${version}, and Samsa writes only version 2. ${another}`;
  if (properties["encryption.key-id"] !== undefined)
    return `The table has the property encryption.key-id, and Samsa does not encrypt its files. ${another}`;
  if (specs !== undefined && specs.find((spec) => spec["spec-id"] === 0)?.fields.length !== 0)
    return `Samsa's files need the partition spec 0 without fields, which the table does not have. ${another}`;
  return typeChangeProblem(metadata);
}

/** Throws `LakeError` if Samsa cannot commit to the table. */
export function checkTableFeatures(metadata: TableMetadata): void {
  const problem = unsupportedFeatureProblem(metadata);
  if (problem !== undefined) throw new LakeError("refused", problem);
}

/** Files are read with the current types, so another scale, for example, would change their values. */
function typeChangeProblem(metadata: TableMetadata): string | undefined {
  const current = new Map(flattenColumns(currentSchema(metadata).fields).map((column) => [column.id, column]));
  const written = new Set(
    snapshotAncestorsOf(metadata, metadata["current-snapshot-id"]).map((each) => each["schema-id"]),
  );
  written.delete(metadata["current-schema-id"]);
  const earlier = metadata.schemas.filter((schema) => written.has(schema["schema-id"])).map(({ fields }) => fields);
  for (const fields of [kafkaMetadataColumns, ...earlier]) {
    for (const { id, type } of flattenColumns(fields)) {
      const column = current.get(id);
      if (column !== undefined && !isPromotion(type, column.type))
        return `The type of the column ${column.name} cannot change from ${kindOf(type)} to ${kindOf(column.type)}: its files would be read with other values. Keep the earlier type, or drop the column.`;
    }
  }
  return undefined;
}

function kindOf(type: ColumnType): string {
  return typeof type === "string" ? type : type.type;
}

/** Of nested types, only the kinds are compared. */
export function isPromotion(from: ColumnType, to: ColumnType): boolean {
  if (from === to) return true;
  if (typeof from !== "string" || typeof to !== "string") return kindOf(from) === kindOf(to);
  // Engines differ in the spaces of a decimal's type.
  if (parseDecimalType(from) !== undefined && from.replace(" ", "") === to.replace(" ", "")) return true;
  // pyiceberg has these two besides Iceberg's promotions. They keep the bytes.
  return (
    findIcebergTypePromotion(from, to) !== undefined || ["string binary", "fixed[16] uuid"].includes(`${from} ${to}`)
  );
}

/** The members that other engines have set, besides those that each column has. */
function otherMembersOf(column: Column): readonly string[] {
  return Object.entries(column).flatMap(([name, value]) => (plainMembers.has(name) || value === null ? [] : [name]));
}

/** Returns a test for the columns that can get a new id, because nothing else in the table depends on them. */
export function replaceableColumnFilter(metadata: TableMetadata): (column: Column) => boolean {
  // Branches are read with the current schema, and so are staged snapshots when they are published.
  if (nonMainBranches(metadata).length > 0 || metadata.snapshots.some(({ summary }) => summary?.["wap.id"]))
    return () => false;
  const transforms = [...(metadata["partition-specs"] ?? []), ...(metadata["sort-orders"] ?? [])];
  const referenced = new Set([
    ...(currentSchema(metadata)["identifier-field-ids"] ?? []),
    ...transforms.flatMap(({ fields }) => fields.map((field) => field["source-id"])),
  ]);
  return (column) => !referenced.has(column.id) && otherMembersOf(column).length === 0;
}

/** What the table has, and Samsa's commits do not apply. */
export function ignoredFeatureWarnings(metadata: TableMetadata): readonly string[] {
  const { fields, "identifier-field-ids": identifiers } = currentSchema(metadata);
  const all = flattenColumns(fields);
  const about = (columns: readonly Column[], text: string) =>
    columns.length > 0 && `${text}: ${columns.map(({ name }) => name).join(", ")}.`;
  const isUnique = keepsOnlyLatestRows(metadata) && identifiers?.includes(keyColumn.id) === true;
  const spec = metadata["partition-specs"]?.find((each) => each["spec-id"] === metadata["default-spec-id"]);
  const order = metadata["sort-orders"]?.find((each) => each["order-id"] === metadata["default-sort-order-id"]);
  return [
    unsupportedFeatureProblem(metadata),
    about(
      fields.filter((column) => !isSupportedColumn(column)),
      "Samsa cannot write the types of these columns, so the values of new records are in kafka_unfit",
    ),
    about(
      all.filter((column) => otherMembersOf(column).some((name) => defaultMembers.has(name))),
      "Samsa does not write default values, so records without the field have NULL in",
    ),
    about(
      all.filter((column) => otherMembersOf(column).some((name) => !defaultMembers.has(name))),
      "These columns have attributes that Samsa does not know and does not apply",
    ),
    about(
      all.filter(({ id }) => !isUnique && identifiers?.includes(id)),
      "Samsa does not replace rows by identifier fields, so several rows can have the same values of",
    ),
    about(
      findUnmappedColumns(metadata),
      `Correct ${nameMappingProperty} before an engine imports files, because their rows would have NULL in`,
    ),
    !fields.some(({ id }) => id === unfitColumn.id) &&
      "The column kafka_unfit was dropped, so values that do not fit are lost. Their rows are only counted.",
    (spec?.fields.length ?? 0) > 0 &&
      "An engine has partitioned the table. Samsa's files are not partitioned, and it merges no files while others are.",
    (order?.fields.length ?? 0) > 0 && "An engine has set a sort order. The files that Samsa writes are not sorted.",
    Number(currentSnapshot(metadata)?.summary?.["total-equality-deletes"]) > 0 &&
      "An engine has deleted rows by their values. Until it rewrites the files, Samsa merges none and counts those rows.",
  ].flatMap((warning) => warning || []);
}
