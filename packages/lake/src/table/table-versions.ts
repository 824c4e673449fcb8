/** Who has the metadata of a table: a folder or a bucket (`file-metadata-store.ts`), or another catalog (`external-catalog/`). */
import type { TableMetadata } from "./table-metadata.ts";
import type { CommitRequirement, MetadataUpdate } from "./updates.ts";
import type { Warehouse } from "./warehouse.ts";

export interface TableVersion {
  /** Grows with the changes of the table. */
  readonly number: number;
  /** Where engines find the metadata. */
  readonly url: string;
  readonly metadata: TableMetadata;
}

export interface TableChange {
  readonly requirements?: readonly CommitRequirement[];
  readonly updates: readonly MetadataUpdate[];
  readonly nowMs: number;
}

/** All functions reject with `ObjectStoreError` if the store or the catalog does not respond. */
export interface TableMetadataStore {
  /** The newest version that was seen. */
  readonly last: TableVersion | undefined;
  /** Where the table is or will be; for a catalog that chooses the location, its own address until the table exists. */
  readonly location: string;
  /** If true, a change of properties alone causes no conflict for other writers. */
  readonly comparesOnlySnapshots: boolean;
  /** The files of the table. Throws if a catalog chooses their location and no version was loaded. */
  readonly warehouse: Warehouse;
  /** Rejects if tables cannot be created here. */
  check(): Promise<void>;
  /** Resolves to undefined if there is no table. */
  load(): Promise<TableVersion | undefined>;
  /** Rejects with `LakeError` if there is a table. */
  create(metadata: TableMetadata): Promise<TableVersion>;
  /**
   * Changes the version that was loaded. Rejects with a conflict if there is a newer one. After another error it is
   * unknown whether the change counts: `load` shows it.
   */
  commit(version: TableVersion, change: TableChange): Promise<TableVersion>;
  /** Continues with the metadata of a new table. Rejects like `commit`. */
  replace(version: TableVersion, metadata: TableMetadata): Promise<TableVersion>;
  /** Whether another table can have files in the location, which has these files with metadata. */
  mayShareLocation(urls: readonly string[]): boolean;
  /** Returns those of the files with metadata that may be deleted. */
  outdated(urls: readonly string[], nowMs: number): Promise<readonly string[]>;
}
