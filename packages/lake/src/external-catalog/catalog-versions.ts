/**
 * The metadata of a table in another catalog.
 *
 * Invariant: a commit names the snapshot that it follows, so of two writers that change the same version one has a
 * conflict. A catalog cannot compare properties, so each change of the offsets needs a new snapshot, also one without rows.
 */
import type { Random } from "@samsa/env";
import { printJson } from "@samsa/values";
import { LakeError } from "../lake-error.ts";
import { nameMappingProperty } from "../table/name-mapping.ts";
import { rebuildProperties } from "../table/replaced-columns.ts";
import { prepareSnapshotCommit } from "../table/snapshot-changes.ts";
import {
  createdMsProperty,
  currentSchema,
  currentSnapshot,
  nextSchemaId,
  type TableMetadata,
  type TableSchema,
} from "../table/table-metadata.ts";
import type { TableChange, TableMetadataStore, TableVersion } from "../table/table-versions.ts";
import type { CommitRequirement, MetadataUpdate } from "../table/updates.ts";
import type { Warehouse } from "../table/warehouse.ts";
import type { CatalogClient } from "./catalog-client.ts";
import { replaceBranchesWithTags, resetPartitioningAndSorting } from "./column-references.ts";

/** The catalog's configuration for the object store, such as `s3.endpoint` and temporary credentials. */
export type ObjectStoreConfig = Readonly<Record<string, string>>;
/** Opens a folder that has the location. `config` returns the newest. Throws if the location is not accessible. */
export type TableStoreOpener = (location: string, config: () => ObjectStoreConfig) => Warehouse;

export interface CatalogMetadataStoreOptions {
  readonly catalog: CatalogClient;
  readonly table: string;
  readonly random: Random;
  readonly openFiles: TableStoreOpener;
}

interface LoadedTable {
  readonly "metadata-location"?: string;
  readonly metadata?: Partial<TableMetadata>;
  readonly config?: ObjectStoreConfig;
  readonly "storage-credentials"?: readonly { readonly prefix: string; readonly config: ObjectStoreConfig }[];
}

const ownPrefix = "samsa.";
/** The catalog deletes old metadata, which it has written. */
const tableProperties = {
  "format-version": "2",
  "write.metadata.delete-after-commit.enabled": "true",
  "write.metadata.previous-versions-max": "100",
};

export class CatalogMetadataStore implements TableMetadataStore {
  readonly comparesOnlySnapshots = true;
  readonly #options: CatalogMetadataStoreOptions;
  readonly #path: string;
  #last: TableVersion | undefined;
  #config: ObjectStoreConfig = {};
  #files: { readonly location: string; readonly warehouse: Warehouse } | undefined;

  constructor(options: CatalogMetadataStoreOptions) {
    this.#options = options;
    this.#path = `${options.catalog.namespacePath}/tables/${encodeURIComponent(options.table)}`;
  }

  get last(): TableVersion | undefined {
    return this.#last;
  }

  get location(): string {
    return this.#last?.metadata.location ?? this.#options.catalog.address;
  }

  get warehouse(): Warehouse {
    if (this.#last === undefined) throw new Error(`the table ${this.#options.table} was not loaded`);
    const { location } = this.#last.metadata;
    if (this.#files?.location !== location)
      this.#files = { location, warehouse: this.#options.openFiles(location, () => this.#config) };
    return this.#files.warehouse;
  }

  /** Only the catalog knows, when the table is created. */
  async check(): Promise<void> {}

  async load(): Promise<TableVersion | undefined> {
    try {
      return this.#takenWithConfig(await this.#options.catalog.request("GET", this.#path));
    } catch (error) {
      if (!(error instanceof LakeError) || error.problem !== "missing") throw error;
      this.#last = undefined;
      return undefined;
    }
  }

  async create(metadata: TableMetadata): Promise<TableVersion> {
    const { catalog, table } = this.#options;
    const properties = {
      ...tableProperties,
      ...metadata.properties,
      [createdMsProperty]: String(metadata["last-updated-ms"]),
    };
    const body = { name: table, schema: currentSchema(metadata), properties };
    const create = () => catalog.request("POST", `${catalog.namespacePath}/tables`, body);
    try {
      return this.#takenWithConfig(await create());
    } catch (error) {
      if (!(error instanceof LakeError) || error.problem !== "missing") throw error;
      await this.#createNamespace();
      return this.#takenWithConfig(await create());
    }
  }

  async #createNamespace(): Promise<void> {
    const { catalog } = this.#options;
    for (const index of catalog.namespace.keys()) {
      const namespace = catalog.namespace.slice(0, index + 1);
      await catalog.request("POST", "namespaces", { namespace, properties: {} }).catch((error: unknown) => {
        if (!(error instanceof LakeError) || error.problem !== "conflict") throw error;
      });
    }
  }

  async commit(version: TableVersion, { requirements = [], updates }: TableChange): Promise<TableVersion> {
    const { catalog, table } = this.#options;
    const all = [...requirementsOf(version.metadata, updates), ...requirements];
    const body = {
      identifier: { namespace: catalog.namespace, name: table },
      requirements: [...new Map(all.map((each) => [printJson(each), each])).values()],
      updates: updates.flatMap(oneByOne),
    };
    return this.#taken(await catalog.request("POST", this.#path, body));
  }

  /** The table stays the same one for the catalog, with an empty snapshot. */
  async replace(version: TableVersion, next: TableMetadata): Promise<TableVersion> {
    const { metadata } = version;
    const { main: _, ...others } = metadata.refs;
    const named = new Set(Object.values(others).map((reference) => String(reference["snapshot-id"])));
    const ids = metadata.snapshots.map((each) => each["snapshot-id"]).filter((id) => !named.has(String(id)));
    const schema = currentSchema(next);
    // Catalogs do not add a schema that is there.
    const known = metadata.schemas.find((each) => fieldsOf(each) === fieldsOf(schema));
    const removals = Object.keys(metadata.properties).filter(
      (name) => name.startsWith(ownPrefix) && name !== createdMsProperty && next.properties[name] === undefined,
    );
    // The mapping has the ids of the earlier columns, which only tags need.
    if (named.size === 0 && nameMappingProperty in metadata.properties) removals.push(nameMappingProperty);
    const nowMs = next["last-updated-ms"];
    const emptied = await prepareSnapshotCommit(
      { warehouse: this.warehouse, random: this.#options.random },
      { ...metadata, snapshots: [], schemas: next.schemas, "current-schema-id": next["current-schema-id"] },
      { operation: "append", entries: [], schema: known ?? { ...schema, "schema-id": nextSchemaId(metadata) }, nowMs },
    );
    const tagged = replaceBranchesWithTags(metadata);
    const updates: readonly MetadataUpdate[] = [
      ...tagged.updates,
      ...resetPartitioningAndSorting(metadata),
      ...(known === undefined
        ? [{ action: "add-schema", schema, "last-column-id": metadata["last-column-id"] } as const]
        : []),
      { action: "set-current-schema", "schema-id": known?.["schema-id"] ?? -1 },
      ...emptied.updates,
      ...(ids.length === 0 ? [] : [{ action: "remove-snapshots", "snapshot-ids": ids } as const]),
      ...(removals.length === 0 ? [] : [{ action: "remove-properties", removals } as const]),
      { action: "set-properties", updates: { ...next.properties, ...(named.size > 0 && rebuildProperties(metadata)) } },
    ];
    return this.commit(version, { requirements: tagged.requirements, updates, nowMs });
  }

  /** A table that is renamed in its catalog keeps its location, which the next table with its name can get, too. */
  mayShareLocation(): boolean {
    return true;
  }

  /** They belong to the catalog. */
  async outdated(): Promise<readonly string[]> {
    return [];
  }

  /** The response to a commit has no configuration. */
  #takenWithConfig(response: unknown): TableVersion {
    const version = this.#taken(response);
    const loaded = response as LoadedTable;
    const [credentials] = (loaded["storage-credentials"] ?? [])
      .filter(({ prefix }) => `${version.metadata.location}/`.startsWith(prefix))
      .toSorted((a, b) => b.prefix.length - a.prefix.length);
    this.#config = { ...loaded.config, ...credentials?.config };
    return version;
  }

  #taken(response: unknown): TableVersion {
    const loaded = (response ?? {}) as LoadedTable;
    const { metadata } = loaded;
    if (typeof metadata?.location !== "string" || !Array.isArray(metadata.schemas))
      throw new LakeError(
        "refused",
        `The response of the catalog at ${this.#options.catalog.address} contains no table.`,
      );
    const location = plainLocation(metadata.location);
    const whole = inCommitOrder({ ...withoutRows, ...metadata, location } as TableMetadata);
    this.#last = {
      number: whole["last-sequence-number"],
      url: loaded["metadata-location"] ?? location,
      metadata: whole,
    };
    return this.#last;
  }
}

/** Members that a catalog may leave out. */
const withoutRows = { properties: {}, snapshots: [], refs: {}, "snapshot-log": [], "metadata-log": [] };

/** Iceberg does not define the order of these lists, and its Rust library writes them from hash maps. */
function inCommitOrder(metadata: TableMetadata): TableMetadata {
  return {
    ...metadata,
    snapshots: metadata.snapshots.toSorted((a, b) => a["sequence-number"] - b["sequence-number"]),
    schemas: metadata.schemas.toSorted((a, b) => a["schema-id"] - b["schema-id"]),
  };
}

/** Java writes `file:/data`, or only the path. */
function plainLocation(location: string): string {
  return location.replace(/^(?:file:)?\/+/, "file:///").replace(/\/+$/, "");
}

function requirementsOf(metadata: TableMetadata, updates: readonly MetadataUpdate[]): readonly CommitRequirement[] {
  const snapshotId = currentSnapshot(metadata)?.["snapshot-id"] ?? null;
  const always = [
    { type: "assert-table-uuid", uuid: metadata["table-uuid"] },
    { type: "assert-ref-snapshot-id", ref: "main", "snapshot-id": snapshotId },
    // The rows were checked against this schema.
    { type: "assert-current-schema-id", "current-schema-id": metadata["current-schema-id"] },
  ] as const;
  if (!updates.some(({ action }) => action === "add-schema")) return always;
  // Another engine may have added a column, which changes no snapshot.
  return [...always, { type: "assert-last-assigned-field-id", "last-assigned-field-id": metadata["last-column-id"] }];
}

/** Older catalogs accept only one snapshot in each update. */
function oneByOne(update: MetadataUpdate): readonly MetadataUpdate[] {
  if (update.action !== "remove-snapshots") return [update];
  return update["snapshot-ids"].map((id) => ({ ...update, "snapshot-ids": [id] }));
}

function fieldsOf({ fields }: TableSchema): string {
  return JSON.stringify(fields.map(({ id, name, type, required }) => [id, name, type, required]));
}
