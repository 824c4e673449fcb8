/** A replaced table stays the same one for its catalog, so what refers to its earlier columns must be changed with it. */
import { isKafkaMetadataColumn } from "../columns/column.ts";
import { LakeError } from "../lake-error.ts";
import type { SnapshotCommit } from "../table/snapshot-changes.ts";
import { nonMainBranches, type TableMetadata, type TransformField } from "../table/table-metadata.ts";
import type { MetadataUpdate } from "../table/updates.ts";

/** Branches are read with the current schema, so their columns would be NULL. Tags keep their own. */
export function replaceBranchesWithTags(metadata: TableMetadata): SnapshotCommit {
  const branches = nonMainBranches(metadata).map(([name, { "snapshot-id": id }]) => ({ name, id }));
  return {
    requirements: branches.map(({ name, id }) => ({ type: "assert-ref-snapshot-id", ref: name, "snapshot-id": id })),
    // Under the branch's name, Spark would still read the tag as a branch.
    updates: branches.flatMap(({ name, id }) => [
      { action: "set-snapshot-ref", "ref-name": `${name}_${id}`, type: "tag", "snapshot-id": id },
      { action: "remove-snapshot-ref", "ref-name": name },
    ]),
  };
}

const usesRecordField = (field: TransformField) => !isKafkaMetadataColumn({ id: field["source-id"] });

/**
 * Catalogs refuse a schema without the columns of the default partition spec or sort order, and a new column with the name
 * of an identity field in any spec. Throws `LakeError` if a tag may need such a spec.
 */
export function resetPartitioningAndSorting(metadata: TableMetadata): readonly MetadataUpdate[] {
  const { "partition-specs": specs = [], "sort-orders": orders = [], refs } = metadata;
  const updates: MetadataUpdate[] = [];
  if (orders.find((each) => each["order-id"] === metadata["default-sort-order-id"])?.fields.some(usesRecordField))
    updates.push(
      { action: "add-sort-order", "sort-order": { "order-id": 0, fields: [] } },
      { action: "set-default-sort-order", "sort-order-id": 0 },
    );
  if (specs.find((each) => each["spec-id"] === metadata["default-spec-id"])?.fields.some(usesRecordField))
    updates.push({ action: "set-default-spec", "spec-id": 0 });
  const ids = specs
    .filter(({ fields }) => fields.some((field) => field.transform === "identity" && usesRecordField(field)))
    .map((spec) => spec["spec-id"]);
  if (ids.length === 0) return updates;
  const names = Object.keys(refs).filter((name) => name !== "main");
  if (names.length > 0)
    throw new LakeError(
      "refused",
      `An engine has partitioned the table, and its tags and branches cannot be read without that. Drop them first: ${names.join(", ")}. Or start another table with samsa topics alter --table-name.`,
    );
  return [...updates, { action: "remove-partition-specs", "spec-ids": ids }];
}
