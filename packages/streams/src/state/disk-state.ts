/**
 * The state of one task in its own directory, an LMDB environment.
 *
 * Invariants: rows and positions are written in one transaction, and only when they are committed in Kafka. So after a
 * crash the changelogs are read from the position of the last merge.
 */
import { KafkaError } from "@samsa/client";
import type { Clock, FileSystem, Logger } from "@samsa/env";
import type { Database, RootDatabase } from "lmdb";
import { InMemoryTaskState } from "../stores/memory/memory-storage.ts";
import type { StoreRows } from "../stores/rows.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";
import type { RowSorter, TaskState, TemporaryFile } from "../stores/task-state.ts";
import { DiskStoreRows, type RowsBeingFlushed } from "./disk-rows.ts";
import { LmdbStoreTable } from "./disk-table.ts";
import type { KeyHashFunction } from "./key-hash.ts";
import type { StateFlushScheduler } from "./merge-scheduler.ts";
import { FileRowSorter } from "./row-sorter.ts";
import { SorterFile, sorterFileEnding } from "./temporary-file.ts";
import { writeInTransaction } from "./write-transaction.ts";

export interface DiskTaskStateOptions {
  readonly directory: string;
  readonly environment: RootDatabase<Buffer, Buffer>;
  readonly clock: Clock;
  readonly files: FileSystem;
  readonly logger: Logger;
  readonly hash: KeyHashFunction;
  readonly pace: StateFlushScheduler;
  readonly isUncached?: boolean;
  readonly mergeIntervalMs: number;
  /** When changes in memory take more than this, they are merged at the next commit. */
  readonly changedBytesMax: () => number;
  readonly closed: () => void;
}

/** A file with this name marks the state as damaged. The next start moves it aside. */
export const damagedStateMarkerFile = "damaged";
/** A file with this name has the size and modification time of the state's file at the last clean shutdown. */
export const cleanShutdownMarkerFile = "closed";
/**
 * A merge needs an LMDB page in memory for each changed page, which can be one for each row if keys are random. So
 * copied rows are merged in parts that are smaller by this factor.
 */
const copiedPart = 4;
const positionsKey = Buffer.from("positions");
const changelogIdsKey = Buffer.from("changelog ids");
const restoreStartsKey = Buffer.from("restore starts");

interface SealedStore {
  readonly rows: DiskStoreRows;
  readonly changes: RowsBeingFlushed;
}

export class DiskTaskState implements TaskState {
  readonly #options: DiskTaskStateOptions;
  readonly #about: Database<Buffer, Buffer>;
  readonly #stores = new Map<string, DiskStoreRows>();
  /** The stores that are kept in memory. */
  readonly #memory = new InMemoryTaskState();
  readonly #positions: Map<string, number>;
  /** State of format version 1 has none. */
  readonly #changelogIds: Map<string, string>;
  /** By store, when its restore began. Empty for state that lacks the entry `restore starts`. */
  readonly #restoreStarts: Map<string, number>;
  #nextMergeMs: number;
  #temporaryFileCount = 0;
  #changedBytesMax = Number.POSITIVE_INFINITY;
  #merge: Promise<void> | undefined;
  #failure: unknown;
  #closing: Promise<void> | undefined;

  constructor(options: DiskTaskStateOptions) {
    const { environment, clock, mergeIntervalMs } = options;
    this.#options = options;
    this.#about = environment.openDB<Buffer, Buffer>({ name: "about", encoding: "binary", keyEncoding: "binary" });
    this.#positions = decodeByStore(this.#about.getBinary(positionsKey));
    this.#changelogIds = decodeByStore(this.#about.getBinary(changelogIdsKey));
    this.#restoreStarts = decodeByStore(this.#about.getBinary(restoreStartsKey));
    this.#nextMergeMs = clock.monotonicMs() + mergeIntervalMs;
  }

  openRows(store: string, definition: StoreDefinition): StoreRows {
    if (definition.kind === "memory") return this.#memory.openRows(store, definition);
    const open = this.#stores.get(store);
    if (open !== undefined) return open;
    const rows = new DiskStoreRows(this.#tableOf(store), definition.groupBytes, this.#options);
    this.#stores.set(store, rows);
    return rows;
  }

  positionOf(store: string): number | undefined {
    // If the store was on disk before an earlier start, its old position there is invalid.
    return this.#memory.has(store) ? this.#memory.positionOf(store) : this.#positions.get(store);
  }

  commit(positions: ReadonlyMap<string, number>, isCopied = false): void {
    this.#checkFailure();
    this.#memory.commit(new Map([...positions].filter(([store]) => !this.#stores.has(store))));
    for (const rows of this.#stores.values()) rows.commit();
    for (const [store, position] of positions) if (this.#stores.has(store)) this.#positions.set(store, position);
    const { clock, changedBytesMax } = this.#options;
    this.#changedBytesMax = isCopied ? changedBytesMax() / copiedPart : changedBytesMax();
    const changedBytes = this.#changedBytes;
    const isDue = clock.monotonicMs() >= this.#nextMergeMs || changedBytes >= this.#changedBytesMax;
    if (isDue && changedBytes > 0 && this.#merge === undefined) void this.#startMerge();
  }

  room(): Promise<void> | undefined {
    return this.#changedBytes >= this.#changedBytesMax ? this.#merge : undefined;
  }

  get #changedBytes(): number {
    let bytes = 0;
    for (const rows of this.#stores.values()) bytes += rows.changedBytes;
    return bytes;
  }

  abort(): void {
    this.#memory.abort();
    for (const rows of this.#stores.values()) rows.revert();
  }

  clear(store: string): void {
    this.#memory.clear(store);
    this.#stores.get(store)?.clear();
    this.#positions.delete(store);
  }

  bindToChangelog(store: string, topicId: string): boolean {
    if (!this.#stores.has(store)) return false;
    const isReplaced = this.#positions.has(store) && (this.#changelogIds.get(store) ?? topicId) !== topicId;
    if (isReplaced) this.clear(store);
    this.#changelogIds.set(store, topicId);
    return isReplaced;
  }

  changelogIdOf(store: string): string | undefined {
    return this.#changelogIds.get(store);
  }

  noteRestoreStart(store: string, timeMs: number | undefined): void {
    if (timeMs === undefined) this.#restoreStarts.delete(store);
    else this.#restoreStarts.set(store, timeMs);
  }

  restoreStartOf(store: string): number | undefined {
    return this.#restoreStarts.get(store);
  }

  openSorter(store: string): RowSorter {
    const { files, directory, changedBytesMax } = this.#options;
    // The name of a store may be too long for a file.
    const path = `${directory}/${[...this.#stores.keys()].indexOf(store)}${sorterFileEnding}`;
    return new FileRowSorter({ files, path, bytesMax: () => changedBytesMax() / this.#stores.size });
  }

  openTemporaryFile(): TemporaryFile {
    const { files, directory } = this.#options;
    return new SorterFile(files, `${directory}/load-${this.#temporaryFileCount++}${sorterFileEnding}`);
  }

  /** Drops the rows of all other stores from the disk at once. Must be called before a store is opened. */
  async clearExcept(kept: readonly string[]): Promise<void> {
    const { environment } = this.#options;
    const cleared = [...this.#positions.keys()].filter((store) => !kept.includes(store));
    const tables = cleared.map((store) => this.#tableOf(store));
    for (const store of cleared) this.#positions.delete(store);
    await environment.childTransaction(() => {
      for (const table of tables) table.clear();
      this.#about.putSync(positionsKey, encodeByStore(this.#positions));
    });
  }

  #tableOf(store: string): LmdbStoreTable {
    return new LmdbStoreTable(this.#options.environment, `rows of ${store}`);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { environment, logger, directory, files, closed } = this.#options;
    try {
      this.abort();
      await this.#merge;
      if (this.#failure === undefined) await this.#startMerge();
      if (this.#failure !== undefined)
        logger.warn(`State could not be written to ${directory}: it will be restored from the changelogs`, {
          error: this.#failure,
        });
    } finally {
      await environment.close();
      const isDamaged = Array.from(this.#stores.values()).some(({ disk }) => disk.isDamaged);
      if (isDamaged) await files.replace(`${directory}/${damagedStateMarkerFile}`, "");
      else await this.#markClosed();
      closed();
    }
  }

  /** If the disk is full there is no marker, and the next start checks the whole file. */
  async #markClosed(): Promise<void> {
    const { directory, files, logger } = this.#options;
    try {
      await files.replace(`${directory}/${cleanShutdownMarkerFile}`, await fileFingerprint(directory, files));
    } catch (error) {
      logger.debug(`${directory} has no clean shutdown marker`, { error });
    }
  }

  /** All changes must be committed. Never rejects. */
  #startMerge(): Promise<void> {
    const { clock, directory, logger, mergeIntervalMs, pace } = this.#options;
    this.#nextMergeMs = clock.monotonicMs() + mergeIntervalMs;
    const sealed = Array.from(this.#stores.values(), (rows) => ({ rows, changes: rows.seal() }));
    const about = [
      [positionsKey, encodeByStore(this.#positions)],
      [changelogIdsKey, encodeByStore(this.#changelogIds)],
      [restoreStartsKey, encodeByStore(this.#restoreStarts)],
    ] as const;
    const merge = async (): Promise<void> => {
      try {
        await pace.run(() => this.#write(sealed, about));
        for (const { rows, changes } of sealed) rows.arrived(changes);
        logger.debug(`Changes of ${directory} are on disk`);
        // Closing does not wait for expired rows to be removed. That happens after the next start.
        if (this.#closing === undefined) await pace.run(() => this.#removeGone(sealed));
      } catch (error) {
        this.#failure = await reasonOf(error);
      } finally {
        this.#merge = undefined;
      }
    };
    this.#merge = merge();
    return this.#merge;
  }

  async #write(
    sealed: readonly SealedStore[],
    about: readonly (readonly [key: Buffer, value: Buffer])[],
  ): Promise<void> {
    const turn = this.#options.pace.startTurns();
    await writeInTransaction(this.#options.environment, async () => {
      for (const { rows, changes } of sealed) {
        const { count, clearsDisk } = changes;
        if (clearsDisk) rows.disk.clear();
        for (let entry = 0; entry < count; entry++) {
          const pause = turn(rows.writeEntry(changes, entry));
          if (pause !== undefined) await pause;
        }
      }
      for (const [key, value] of about) this.#about.putSync(key, value);
    });
  }

  async #removeGone(sealed: readonly SealedStore[]): Promise<void> {
    for (const { rows, changes } of sealed) {
      const { expiry } = changes;
      if (expiry === undefined) continue;
      const turn = this.#options.pace.startTurns();
      await writeInTransaction(this.#options.environment, async () => {
        for (const bytes of rows.removeExpired(expiry)) {
          if (this.#closing !== undefined) return;
          const pause = turn(bytes);
          if (pause !== undefined) await pause;
        }
      });
    }
  }

  #checkFailure(): void {
    if (this.#failure === undefined) return;
    const { directory } = this.#options;
    throw new KafkaError("KAFKA_STORAGE_ERROR", `state cannot be written to ${directory}`, { cause: this.#failure });
  }
}

const encodeByStore = (values: ReadonlyMap<string, unknown>): Buffer => Buffer.from(JSON.stringify([...values]));

function decodeByStore<Value>(bytes: Buffer | undefined): Map<string, Value> {
  return new Map(bytes === undefined ? [] : (JSON.parse(bytes.toString()) as [string, Value][]));
}

/**
 * Returns the file's size and modification time. If they differ from the marker, the file was changed after the last
 * clean shutdown.
 */
export async function fileFingerprint(directory: string, files: FileSystem): Promise<string> {
  const status = await files.status(`${directory}/data.mdb`);
  return `${status?.size} ${status?.modifiedMs}`;
}

/** LMDB returns the reason of a failed commit as a promise in a field of the error. */
async function reasonOf(error: unknown): Promise<unknown> {
  if (!Error.isError(error) || !("commitError" in error)) return error;
  try {
    await error.commitError;
    return error;
  } catch (reason) {
    return reason;
  }
}
