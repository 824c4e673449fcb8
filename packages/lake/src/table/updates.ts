/**
 * The changes of a table as Iceberg's REST protocol names them. Samsa's own commits and those of other engines are
 * both lists of updates with requirements.
 */

import { type Column, childColumnsOf } from "../columns/column.ts";
import type { AvroLong } from "../files/manifest.ts";
import { LakeError } from "../lake-error.ts";
import {
  isSameSnapshotId,
  nextSchemaId,
  type Snapshot,
  type SnapshotReference,
  type TableMetadata,
  type TableSchema,
} from "./table-metadata.ts";

export type CommitRequirement =
  | { readonly type: "assert-create" }
  | { readonly type: "assert-last-assigned-partition-id"; readonly "last-assigned-partition-id": number }
  | { readonly type: "assert-table-uuid"; readonly uuid: string }
  | { readonly type: "assert-ref-snapshot-id"; readonly ref: string; readonly "snapshot-id": AvroLong | null }
  | { readonly type: "assert-last-assigned-field-id"; readonly "last-assigned-field-id": number }
  | { readonly type: "assert-current-schema-id"; readonly "current-schema-id": number }
  | { readonly type: "assert-default-spec-id"; readonly "default-spec-id": number }
  | { readonly type: "assert-default-sort-order-id"; readonly "default-sort-order-id": number };

export type MetadataUpdate =
  | { readonly action: "add-schema"; readonly schema: TableSchema; readonly "last-column-id"?: number }
  | { readonly action: "set-current-schema"; readonly "schema-id": number }
  | { readonly action: "add-snapshot"; readonly snapshot: Snapshot }
  | ({ readonly action: "set-snapshot-ref"; readonly "ref-name": string } & SnapshotReference)
  | { readonly action: "remove-snapshot-ref"; readonly "ref-name": string }
  | { readonly action: "remove-snapshots"; readonly "snapshot-ids": readonly AvroLong[] }
  | { readonly action: "set-properties"; readonly updates: Readonly<Record<string, string>> }
  | { readonly action: "remove-properties"; readonly removals: readonly string[] }
  // Only tables in other catalogs have partition specs and sort orders.
  | { readonly action: "set-default-spec"; readonly "spec-id": number }
  | { readonly action: "remove-partition-specs"; readonly "spec-ids": readonly number[] }
  | { readonly action: "add-sort-order"; readonly "sort-order": object }
  | { readonly action: "set-default-sort-order"; readonly "sort-order-id": number };

/** Engines send them although they change nothing here. */
const withoutEffect: ReadonlySet<string> = new Set([
  "assign-uuid",
  "set-statistics",
  "remove-statistics",
  "set-partition-statistics",
  "remove-partition-statistics",
  "remove-schemas",
  "remove-partition-specs",
]);

/** Throws `LakeError` with a conflict if a requirement is not met. */
export function checkCommitRequirements(metadata: TableMetadata, requirements: readonly CommitRequirement[]): void {
  for (const requirement of requirements) {
    if (!isMet(metadata, requirement))
      throw new LakeError(
        "conflict",
        `The table has changed: the requirement ${requirement.type} does not hold any more.`,
      );
  }
}

function isMet(metadata: TableMetadata, requirement: CommitRequirement): boolean {
  switch (requirement.type) {
    case "assert-create":
      return false;
    case "assert-last-assigned-partition-id":
      return requirement["last-assigned-partition-id"] === metadata["last-partition-id"];
    case "assert-table-uuid":
      return requirement.uuid === metadata["table-uuid"];
    case "assert-ref-snapshot-id":
      return isSameSnapshotId(requirement["snapshot-id"] ?? undefined, metadata.refs[requirement.ref]?.["snapshot-id"]);
    case "assert-last-assigned-field-id":
      return requirement["last-assigned-field-id"] === metadata["last-column-id"];
    case "assert-current-schema-id":
      return requirement["current-schema-id"] === metadata["current-schema-id"];
    case "assert-default-spec-id":
      return requirement["default-spec-id"] === metadata["default-spec-id"];
    case "assert-default-sort-order-id":
      return requirement["default-sort-order-id"] === metadata["default-sort-order-id"];
    default:
      throw new LakeError(
        "refused",
        `Samsa's catalog does not know the requirement ${(requirement as { readonly type: string }).type}.`,
      );
  }
}

/** `nowMs`: the time of the change. Throws `LakeError` for an update that the catalog does not support. */
export function applyMetadataUpdates(
  metadata: TableMetadata,
  updates: readonly MetadataUpdate[],
  nowMs: number,
): TableMetadata {
  let next = metadata;
  for (const update of updates) next = { ...next, ...changeOf(next, update, nowMs) };
  return { ...next, "last-updated-ms": nowMs };
}

function changeOf(metadata: TableMetadata, update: MetadataUpdate, nowMs: number): Partial<TableMetadata> {
  switch (update.action) {
    case "add-schema":
      return addSchema(metadata, update.schema, update["last-column-id"]);
    case "set-current-schema": {
      const id = update["schema-id"];
      return { "current-schema-id": id === -1 ? (metadata.schemas.at(-1)?.["schema-id"] ?? 0) : id };
    }
    case "add-snapshot": {
      const { snapshot } = update;
      checkIsNew(metadata, snapshot);
      return { snapshots: [...metadata.snapshots, snapshot], "last-sequence-number": snapshot["sequence-number"] };
    }
    case "set-snapshot-ref": {
      const { action: _, "ref-name": name, ...reference } = update;
      const refs = { ...metadata.refs, [name]: reference };
      if (name !== "main") return { refs };
      const entry = { "snapshot-id": update["snapshot-id"], "timestamp-ms": nowMs };
      return {
        refs,
        "current-snapshot-id": update["snapshot-id"],
        "snapshot-log": [...metadata["snapshot-log"], entry],
      };
    }
    case "remove-snapshot-ref": {
      const { [update["ref-name"]]: _, ...refs } = metadata.refs;
      return { refs, ...(update["ref-name"] === "main" && { "current-snapshot-id": -1 }) };
    }
    case "remove-snapshots": {
      const gone = new Set(update["snapshot-ids"].map(String));
      const isKept = (entry: { readonly "snapshot-id": AvroLong }) => !gone.has(String(entry["snapshot-id"]));
      return {
        snapshots: metadata.snapshots.filter(isKept),
        "snapshot-log": metadata["snapshot-log"].filter(isKept),
      };
    }
    case "set-properties":
      return { properties: { ...metadata.properties, ...update.updates } };
    case "remove-properties": {
      const gone = new Set(update.removals);
      return {
        properties: Object.fromEntries(Object.entries(metadata.properties).filter(([name]) => !gone.has(name))),
      };
    }
    default: {
      const { action } = update as { readonly action: string };
      if (withoutEffect.has(action)) return {};
      throw new LakeError("refused", `Samsa's catalog does not support the update ${action}.`);
    }
  }
}

/** Deletes apply to the files with lower sequence numbers, so these must never go back. */
function checkIsNew(metadata: TableMetadata, { "snapshot-id": id, "sequence-number": number }: Snapshot): void {
  const isKnown = metadata.snapshots.some((snapshot) => isSameSnapshotId(snapshot["snapshot-id"], id));
  if (isKnown || !Number.isSafeInteger(number) || number <= metadata["last-sequence-number"])
    throw new LakeError("conflict", "The table has changed: a snapshot needs a new id and a higher sequence number.");
}

function addSchema(metadata: TableMetadata, schema: TableSchema, lastColumnId = 0): Partial<TableMetadata> {
  return {
    schemas: [...metadata.schemas, { ...schema, "schema-id": nextSchemaId(metadata) }],
    "last-column-id": Math.max(metadata["last-column-id"], lastColumnId, highestId(schema.fields)),
  };
}

function highestId(columns: readonly Column[]): number {
  return columns.reduce((highest, { id, type }) => Math.max(highest, id, highestId(childColumnsOf(type))), 0);
}
