/**
 * The location of each key's row, in a table with only the latest row of each key.
 *
 * Invariant: the index is built from the table alone. It follows each new snapshot by reading the files that it does
 * not know, whoever wrote them. So it stays correct after conflicts, lost responses and changes by other engines.
 */
import { kafkaMetadataColumns } from "../columns/column.ts";
import type { ManifestEntry } from "../files/manifest.ts";
import { readParquetInRowChunks } from "../files/read-parquet.ts";
import { LakeError } from "../lake-error.ts";
import { isDeleteManifest, type ListedManifest, readCurrentManifests } from "../table/live-files.ts";
import { fieldIdsFromNameMapping } from "../table/name-mapping.ts";
import { readPositionDeletes } from "../table/row-deletes.ts";
import { currentSnapshot, snapshotAncestorsOf, type TableMetadata, topicOfTable } from "../table/table-metadata.ts";
import type { TableMetadataStore } from "../table/table-versions.ts";

/** For all tables of a node together. A key takes about a hundred bytes. */
export const keysInMemoryMax = 5_000_000;

/** The row of a key. */
export interface RowLocation {
  readonly path: string;
  readonly position: number;
  readonly partition: number;
  readonly timestampMs: number;
  /** Whether it has something in `kafka_unfit`. */
  readonly isUnfit: boolean;
}

interface IndexedFile {
  readonly path: string;
  readonly number: number;
  readonly isPartitioned: boolean;
  isRead: boolean;
  /** Of each row, 1 if it is deleted. */
  deleted: Uint8Array;
  unfit: Uint8Array;
  partitions: Int32Array;
  timestampsMs: Float64Array;
}

const names: readonly string[] = ["kafka_partition", "kafka_timestamp", "kafka_key", "kafka_unfit"];
const columns = kafkaMetadataColumns.filter(({ name }) => names.includes(name));
/** A location is one number: that of the file, times this, plus the position. */
const rowsPerFileMax = 2 ** 27;

export class KeyIndex {
  readonly #table: Pick<TableMetadataStore, "warehouse">;
  readonly #keysMax: () => number;
  /** Also has locations whose rows are deleted. */
  readonly #locations = new Map<string, number>();
  /** The earlier rows of keys that have several. Other engines can add rows, and delete them by their values. */
  readonly #earlier = new Map<string, number[]>();
  readonly #files = new Map<string, IndexedFile>();
  readonly #numbered = new Map<number, IndexedFile>();
  #lastNumber = 0;
  #readDeletes = new Set<string>();
  #manifests: readonly ListedManifest[] = [];
  /** The id of the last snapshot that was applied, perhaps only in part. */
  #followed = { snapshot: "", isComplete: false };
  /** The number of keys for which there was no room. */
  #refused = { snapshot: "", keys: 0 };

  /** `keysMax`: the keys for which there is room in memory now. */
  constructor(table: Pick<TableMetadataStore, "warehouse">, keysMax: () => number) {
    this.#table = table;
    this.#keysMax = keysMax;
  }

  get size(): number {
    return this.#locations.size;
  }

  /**
   * Must be called for the version of the table before `find`. Rejects with `ObjectStoreError`, then the next call goes on,
   * and with `LakeError` if there are too many keys.
   */
  async follow(metadata: TableMetadata): Promise<void> {
    const snapshot = String(currentSnapshot(metadata)?.["snapshot-id"]);
    if (snapshot === this.#refused.snapshot && this.#refused.keys > this.#keysMax()) throw fullError(metadata);
    if (snapshot === this.#followed.snapshot && this.#followed.isComplete) return;
    // After a rollback, deleted rows are in the table again. Later commits do not change that.
    if (!descendsFrom(metadata, this.#followed.snapshot)) this.#clear();
    this.#followed = { snapshot, isComplete: false };
    const manifests = await readCurrentManifests(this.#table.warehouse, metadata, this.#manifests);
    const ofData = manifests.filter((each) => !isDeleteManifest(each));
    const partitioned = new Set(ofData.flatMap((each) => (each.manifest.partition_spec_id === 0 ? [] : each.entries)));
    // The newest row of a key is read last.
    const entries = ofData
      .flatMap((each) => each.entries)
      .sort((a, b) => (a.sequence_number ?? 0) - (b.sequence_number ?? 0));
    for (const entry of entries) this.#add(entry, partitioned.has(entry));
    this.#keepOnly(new Set(entries.map(({ data_file }) => data_file.file_path)));
    await this.#followDeletes(manifests.filter(isDeleteManifest).flatMap((each) => each.entries));
    for (const file of this.#files.values()) {
      if (file.isRead) continue;
      await this.#read(file, metadata);
      try {
        this.makeRoom(0, metadata);
      } catch (error) {
        // Other tables may have room for their keys.
        this.#clear();
        throw error;
      }
    }
    this.#forgetDeletedEarlierRows();
    this.#manifests = manifests;
    this.#followed.isComplete = true;
  }

  #add({ data_file: { file_path: path, record_count: rows } }: ManifestEntry, isPartitioned: boolean): void {
    if (this.#files.has(path)) return;
    const none = { unfit: new Uint8Array(), partitions: new Int32Array(), timestampsMs: new Float64Array() };
    const file = {
      path,
      number: ++this.#lastNumber,
      isPartitioned,
      isRead: false,
      deleted: new Uint8Array(rows),
      ...none,
    };
    this.#files.set(path, file);
    this.#numbered.set(file.number, file);
  }

  /** Rows that are deleted in another way than by their positions stay: deleting them again does no harm. */
  async #followDeletes(entries: readonly ManifestEntry[]): Promise<void> {
    for (const { data_file } of entries) {
      if (this.#readDeletes.has(data_file.file_path)) continue;
      await readPositionDeletes(this.#table.warehouse, data_file, (path, position) => {
        const file = this.#files.get(path);
        if (file !== undefined) file.deleted[position] = 1;
      });
      this.#readDeletes.add(data_file.file_path);
    }
    this.#readDeletes = new Set(entries.map(({ data_file }) => data_file.file_path));
  }

  async #read(file: IndexedFile, metadata: TableMetadata): Promise<void> {
    const bytes = await this.#table.warehouse.read(file.path);
    const rows = file.deleted.length;
    const read = {
      partitions: new Int32Array(rows),
      timestampsMs: new Float64Array(rows),
      unfit: new Uint8Array(rows),
    };
    let [position, hasKeys] = [0, false];
    for (const [partitions = [], timestamps = [], keys = [], unfit = []] of readParquetInRowChunks(bytes, columns, () =>
      fieldIdsFromNameMapping(metadata),
    )) {
      for (let row = 0; row < keys.length; row++, position++) {
        const [key = null, time = null] = [keys[row], timestamps[row]];
        if (key === null) continue;
        if (file.isPartitioned) throw partitionedTableError(metadata);
        hasKeys = true;
        read.partitions[position] = Number(partitions[row]);
        // Without the partition, timestamps must not overrule the order of offsets.
        read.timestampsMs[position] = time === null || partitions[row] === null ? -1 : Number(time) / 1000;
        read.unfit[position] = unfit[row] === null ? 0 : 1;
        if (file.deleted[position] === 0) this.#locate(String(key), file.number * rowsPerFileMax + position);
      }
    }
    Object.assign(file, hasKeys ? read : { deleted: new Uint8Array() });
    file.isRead = true;
  }

  #locate(key: string, location: number): void {
    const before = this.#locations.get(key);
    this.#locations.set(key, location);
    if (before === undefined || before === location) return;
    const earlier = this.#earlier.get(key);
    if (this.#rowAt(before) === undefined) return;
    if (earlier === undefined) this.#earlier.set(key, [before]);
    else earlier.push(before);
  }

  #forgetDeletedEarlierRows(): void {
    for (const [key, locations] of this.#earlier) {
      const live = locations.filter((location) => this.#rowAt(location) !== undefined);
      if (live.length === 0) this.#earlier.delete(key);
      else this.#earlier.set(key, live);
    }
  }

  #keepOnly(paths: ReadonlySet<string>): void {
    for (const [path, { number }] of this.#files) {
      if (paths.has(path)) continue;
      this.#files.delete(path);
      this.#numbered.delete(number);
    }
    if (this.#files.size === 0) this.#locations.clear();
  }

  #clear(): void {
    this.#keepOnly(new Set());
    this.#earlier.clear();
    this.#readDeletes.clear();
    this.#manifests = [];
    this.#followed = { snapshot: "", isComplete: false };
  }

  find(key: string): RowLocation | undefined {
    return this.findAll(key).at(-1);
  }

  /** Returns the rows of the key, with the newest last. */
  findAll(key: string): readonly RowLocation[] {
    const location = this.#locations.get(key);
    const row = location === undefined ? undefined : this.#rowAt(location);
    const newest = row === undefined ? [] : [row];
    return (
      this.#earlier
        .get(key)
        ?.flatMap((each) => this.#rowAt(each) ?? [])
        .concat(newest) ?? newest
    );
  }

  #rowAt(location: number): RowLocation | undefined {
    const file = this.#numbered.get(Math.floor(location / rowsPerFileMax));
    const position = location % rowsPerFileMax;
    if (file === undefined || file.deleted[position] !== 0) return undefined;
    return {
      path: file.path,
      position,
      partition: file.partitions[position] ?? 0,
      timestampMs: file.timestampsMs[position] ?? -1,
      isUnfit: file.unfit[position] === 1,
    };
  }

  /** Throws `LakeError` if there is no room for so many new keys. */
  makeRoom(keys: number, metadata: TableMetadata): void {
    if (this.#locations.size + keys <= this.#keysMax()) return;
    for (const [key, location] of this.#locations) if (this.#rowAt(location) === undefined) this.#locations.delete(key);
    const needed = this.#locations.size + keys;
    if (needed <= this.#keysMax()) return;
    this.#refused = { snapshot: String(currentSnapshot(metadata)?.["snapshot-id"]), keys: needed };
    throw fullError(metadata);
  }
}

/** Whether the current snapshot or one of its ancestors has the id. False if expired snapshots are between them. */
function descendsFrom(metadata: TableMetadata, ancestor: string): boolean {
  return snapshotAncestorsOf(metadata, metadata["current-snapshot-id"]).some((each) =>
    [each["snapshot-id"], each["parent-snapshot-id"] ?? -1].map(String).includes(ancestor),
  );
}

/** A delete file applies only to the data files of its own partition, and Samsa's have none. */
export function partitionedTableError({ location }: TableMetadata): LakeError {
  const table = location.slice(location.lastIndexOf("/") + 1);
  return new LakeError(
    "refused",
    `An engine has partitioned the table ${table}, and Samsa cannot replace rows in partitioned files. Remove the partition fields and rewrite the files, or run samsa tables rebuild ${table}.`,
  );
}

function fullError(metadata: TableMetadata): LakeError {
  const topic = topicOfTable(metadata)?.topic ?? "NAME";
  const table = metadata.location.slice(metadata.location.lastIndexOf("/") + 1);
  return new LakeError(
    "refused",
    `The table ${table} has too many keys: a node's tables with the latest rows can have ${keysInMemoryMax.toLocaleString("en")} together, because the index of their keys is in memory. A table with a row for each record has no such limit: samsa topics alter ${topic} --table, then samsa tables rebuild ${table}.`,
  );
}
