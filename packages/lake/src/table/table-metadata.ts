/** Iceberg's metadata of a table, and Samsa's properties in it. */
import type { Column } from "../columns/column.ts";
import type { AvroLong } from "../files/manifest.ts";

/** Other members are kept. */
export interface TableSchema {
  readonly type: "struct";
  readonly "schema-id": number;
  readonly fields: readonly Column[];
  readonly "identifier-field-ids"?: readonly number[];
}

export interface Snapshot {
  readonly "snapshot-id": AvroLong;
  readonly "parent-snapshot-id"?: AvroLong;
  readonly "sequence-number": number;
  readonly "timestamp-ms": number;
  readonly "manifest-list": string;
  readonly summary: Readonly<Record<string, string>>;
  readonly "schema-id"?: number;
}

export interface SnapshotReference {
  readonly type: string;
  readonly "snapshot-id": AvroLong;
  readonly "min-snapshots-to-keep"?: number;
  readonly "max-snapshot-age-ms"?: number;
}

export interface TransformField {
  readonly "source-id": number;
  readonly transform?: string;
}

/** A partition spec or a sort order. */
interface Transforms {
  readonly fields: readonly TransformField[];
}

/** Other members, which other engines may add, are kept. */
export interface TableMetadata {
  readonly "format-version": number;
  readonly "table-uuid": string;
  readonly location: string;
  readonly "last-sequence-number": number;
  readonly "last-updated-ms": number;
  readonly "last-column-id": number;
  readonly "current-schema-id": number;
  readonly schemas: readonly TableSchema[];
  readonly "partition-specs"?: readonly (Transforms & { readonly "spec-id": number })[];
  readonly "sort-orders"?: readonly (Transforms & { readonly "order-id": number })[];
  readonly properties: Readonly<Record<string, string>>;
  readonly "current-snapshot-id": AvroLong;
  readonly refs: Readonly<Record<string, SnapshotReference>>;
  readonly snapshots: readonly Snapshot[];
  readonly "snapshot-log": readonly { readonly "snapshot-id": AvroLong; readonly "timestamp-ms": number }[];
  readonly "metadata-log": readonly { readonly "metadata-file": string; readonly "timestamp-ms": number }[];
  readonly [other: string]: unknown;
}

/** The topic whose records the table has. */
export interface TableSourceTopic {
  readonly topic: string;
  readonly topicId: string;
}

const offsetPrefix = "samsa.offset.";
const topicProperty = "samsa.topic";
const topicIdProperty = "samsa.topic.id";
/** `true` for a table with only the latest row of each key. */
const latestProperty = "samsa.latest";
/** `2` for a table with nested columns and the types of headers. Tables of earlier releases have none. */
const mappingProperty = "samsa.columns";
/** The number of rows with something in `kafka_unfit`. */
export const unfitRowsProperty = "samsa.unfit.rows";

/** When a table of another catalog was created. Older files in its location belong to another table. */
export const createdMsProperty = "samsa.created.ms";

/** How the types of records become those of columns. A table keeps the mapping with which it was created. */
export type TypeMappingVersion = 1 | 2;
export const newestTypeMapping: TypeMappingVersion = 2;

export interface NewTable extends TableSourceTopic {
  readonly uuid: string;
  readonly location: string;
  readonly columns: readonly Column[];
  readonly lastColumnId: number;
  /** Whether it has only the latest row of each key. That never changes. */
  readonly isLatest?: boolean;
  /** By default the newest. */
  readonly mapping?: TypeMappingVersion;
  readonly nowMs: number;
}

export function createTableMetadata(table: NewTable): TableMetadata {
  const {
    uuid,
    location,
    columns,
    lastColumnId,
    isLatest = false,
    mapping = newestTypeMapping,
    nowMs,
    topic,
    topicId,
  } = table;
  return {
    "format-version": 2,
    "table-uuid": uuid,
    location,
    "last-sequence-number": 0,
    "last-updated-ms": nowMs,
    "last-column-id": lastColumnId,
    "current-schema-id": 0,
    schemas: [{ type: "struct", "schema-id": 0, fields: columns }],
    "default-spec-id": 0,
    "partition-specs": [{ "spec-id": 0, fields: [] }],
    "last-partition-id": 999,
    "default-sort-order-id": 0,
    "sort-orders": [{ "order-id": 0, fields: [] }],
    properties: {
      [topicProperty]: topic,
      [topicIdProperty]: topicId,
      ...(isLatest && { [latestProperty]: "true" }),
      ...(mapping === 2 && { [mappingProperty]: "2" }),
    },
    "current-snapshot-id": -1,
    refs: {},
    snapshots: [],
    "snapshot-log": [],
    "metadata-log": [],
  };
}

export function currentSchema(metadata: TableMetadata): TableSchema {
  const schema = metadata.schemas.find((each) => each["schema-id"] === metadata["current-schema-id"]);
  if (schema === undefined) throw new Error(`the table at ${metadata.location} has no current schema`);
  return schema;
}

export function nextSchemaId({ schemas }: TableMetadata): number {
  return Math.max(...schemas.map((each) => each["schema-id"])) + 1;
}

export function isSameSnapshotId(one: AvroLong | undefined, other: AvroLong | undefined): boolean {
  return String(one) === String(other);
}

/** Undefined for a table without rows. */
export function currentSnapshot(metadata: TableMetadata): Snapshot | undefined {
  return findSnapshot(metadata, metadata["current-snapshot-id"]);
}

export function findSnapshot({ snapshots }: TableMetadata, id: AvroLong | undefined): Snapshot | undefined {
  return snapshots.find((each) => isSameSnapshotId(each["snapshot-id"], id));
}

/** Returns the snapshot with this id and its ancestors, until one has expired. */
export function snapshotAncestorsOf({ snapshots }: TableMetadata, id: AvroLong): readonly Snapshot[] {
  const lineage: Snapshot[] = [];
  const byId = new Map(snapshots.map((each) => [String(each["snapshot-id"]), each]));
  for (let next = byId.get(String(id)); next !== undefined; next = byId.get(String(next["parent-snapshot-id"]))) {
    // This ends the loop if an engine has committed a cycle.
    byId.delete(String(next["snapshot-id"]));
    lineage.push(next);
  }
  return lineage;
}

/** The newest snapshot of the current lineage with at most this sequence number; undefined if it has expired. */
export function findAncestorAtSequence(metadata: TableMetadata, sequenceNumber: number): Snapshot | undefined {
  return snapshotAncestorsOf(metadata, metadata["current-snapshot-id"]).find(
    (each) => each["sequence-number"] <= sequenceNumber,
  );
}

/** The branches besides `main`, with their names. */
export function nonMainBranches({ refs }: TableMetadata): readonly (readonly [string, SnapshotReference])[] {
  return Object.entries(refs).filter(([name, { type }]) => name !== "main" && type === "branch");
}

/** Undefined for a table that somebody else has created. */
export function topicOfTable({ properties }: TableMetadata): TableSourceTopic | undefined {
  const [topic, topicId] = [properties[topicProperty], properties[topicIdProperty]];
  return topic === undefined || topicId === undefined ? undefined : { topic, topicId };
}

/** Whether the table has only the latest row of each key. */
export function keepsOnlyLatestRows({ properties }: TableMetadata): boolean {
  return properties[latestProperty] === "true";
}

export function typeMappingVersionOf({ properties }: TableMetadata): TypeMappingVersion {
  return properties[mappingProperty] === "2" ? 2 : 1;
}

/** The next offset of each partition that is not in the table yet. Partitions without rows are missing. */
export function committedOffsetsOf({ properties }: TableMetadata): ReadonlyMap<number, number> {
  return new Map(
    Object.entries(properties).flatMap(([name, value]) =>
      name.startsWith(offsetPrefix) ? [[Number(name.slice(offsetPrefix.length)), Number(value)] as const] : [],
    ),
  );
}

export function committedOffsetProperties(offsets: ReadonlyMap<number, number>): Record<string, string> {
  return Object.fromEntries(
    Array.from(offsets, ([partition, offset]) => [`${offsetPrefix}${partition}`, String(offset)]),
  );
}
