/**
 * Stores the state in a directory, with a subdirectory for each task. Only one process can use it at a time.
 *
 * The state can be restored from the changelogs. So damaged state is moved aside, and the task starts without
 * any.
 */
import { KafkaError } from "@samsa/client";
import {
  type Clock,
  type FileLock,
  type FileSystem,
  type Logger,
  messageOf,
  type Random,
  scaledBudget,
} from "@samsa/env";
import type { RootDatabase } from "lmdb";
import type { StateStorage } from "../stores/task-state.ts";
import {
  cleanShutdownMarkerFile,
  DiskTaskState,
  type DiskTaskStateOptions,
  damagedStateMarkerFile,
  fileFingerprint,
} from "./disk-state.ts";
import { createKeyHashFunction } from "./key-hash.ts";
import { StateFlushScheduler } from "./merge-scheduler.ts";
import { isStateFileValid } from "./state-file.ts";
import { sorterFileEnding } from "./temporary-file.ts";

export interface DiskStorageOptions {
  readonly directory: string;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly files: FileSystem;
  readonly random: Random;
  /** Rows that are on disk are not kept in memory too. */
  readonly isUncached?: boolean;
  readonly memoryScale?: number | undefined;
  /** Returns the task's stores that have no changelog. Their rows exist only here, so they never expire. */
  readonly storesWithoutChangelog?: (task: string) => readonly string[];
  /** The maximum age of changes that are not on disk yet; 10 seconds by default. */
  readonly mergeIntervalMs?: number;
  /**
   * The maximum memory for changes of all tasks before they are merged; 64 MB by default. During a merge up to twice as
   * much is in use.
   */
  readonly changedBytesMax?: number;
}

/**
 * The format version, which is stored in the directory. Rows of format 1 have no checksums, and are converted when they
 * change.
 */
const format = 2;
const readableFormats = [1, format];
/** The maximum number of stores in a task. */
const storesMax = 500;
/**
 * With these settings a commit of LMDB, which runs on its own thread, ends only when everything is on disk. Otherwise
 * LMDB could not be closed after a failed commit.
 */
const lmdbSettings = {
  encoding: "binary",
  keyEncoding: "binary",
  maxDbs: storesMax + 1,
  overlappingSync: false,
  eventTurnBatching: false,
} as const;

/**
 * Older state is deleted, which frees the space of tasks that have moved. Whether newer state can be used is decided
 * when its changelog is read.
 */
const unusedMsMax = 24 * 60 * 60 * 1000;

/** Rejects if another process uses the directory, or if a later version has written it. */
export async function openDiskStorage(options: DiskStorageOptions): Promise<StateStorage> {
  const { directory, files } = options;
  await files.makeDirectory(directory);
  const lock = await files.lock(`${directory}/lock`);
  if (lock === undefined)
    throw new KafkaError(
      "BAD_OPTION",
      `another process uses the state in ${directory}: each process needs its own directory`,
    );
  try {
    await checkFormat(directory, files);
    for (const name of await files.listDirectories(directory)) await removeUnused(name, options);
    const { open } = await importLmdb();
    const openAt = (path: string): RootDatabase<Buffer, Buffer> => open<Buffer, Buffer>({ path, ...lmdbSettings });
    return new DiskStorage(options, lock, openAt);
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** LMDB is installed only where npm has a binary for the platform. */
async function importLmdb(): Promise<typeof import("lmdb")> {
  try {
    return await import("lmdb");
  } catch (cause) {
    const message =
      'stores on disk need LMDB, which is included in the package samsa: install that, or give all stores { kind: "memory" }';
    throw new KafkaError("BAD_OPTION", message, { cause });
  }
}

async function checkFormat(directory: string, files: FileSystem): Promise<void> {
  const path = `${directory}/format`;
  if ((await files.status(path)) === undefined) return files.replace(path, `${format}\n`);
  const written = Number((await files.readWhole(path)).toString());
  if (written !== format && readableFormats.includes(written)) return files.replace(path, `${format}\n`);
  if (written !== format)
    throw new KafkaError(
      "BAD_OPTION",
      `the state in ${directory} has format ${written}, but this version supports ${format}: use the version that wrote it, or another directory`,
    );
}

/**
 * Whether the error comes from the system, such as a full disk, and not from a damaged file. LMDB's own errors have
 * negative numbers.
 */
function isOfMachine(error: unknown): boolean {
  return Error.isError(error) && "code" in error && Number(error.code) > 0;
}

/**
 * Deletes the task's state if it is too old. If it has stores without a changelog, their names are returned instead,
 * and the caller must clear the others before it uses them.
 */
async function removeUnused(task: string, options: DiskStorageOptions): Promise<readonly string[] | undefined> {
  const { directory, files, clock, logger, storesWithoutChangelog } = options;
  const path = `${directory}/${task}`;
  const modifiedMs = (await files.status(`${path}/data.mdb`))?.modifiedMs;
  if (modifiedMs === undefined || modifiedMs > clock.nowMs() - unusedMsMax) return undefined;
  const kept = storesWithoutChangelog?.(task) ?? [];
  if (kept.length > 0) return kept;
  logger.info(`The state in ${path} has not been used for a day: deleting it`);
  await files.removeTree(path);
  return undefined;
}

class DiskStorage implements StateStorage {
  readonly #options: DiskStorageOptions;
  readonly #lock: FileLock;
  readonly #openAt: (path: string) => RootDatabase<Buffer, Buffer>;
  readonly #pace: StateFlushScheduler;
  /** The open states, by the path of the task's directory. */
  readonly #open = new Map<string, DiskTaskState>();

  constructor(options: DiskStorageOptions, lock: FileLock, openAt: (path: string) => RootDatabase<Buffer, Buffer>) {
    this.#options = options;
    this.#lock = lock;
    this.#openAt = openAt;
    this.#pace = new StateFlushScheduler(options.clock);
  }

  async openTask(name: string): Promise<DiskTaskState> {
    const path = `${this.#options.directory}/${name}`;
    // The task may be assigned again before its old state is closed.
    await this.#open.get(path)?.close();
    const kept = await removeUnused(name, this.#options);
    const reason = await this.#damageOf(path);
    if (reason === undefined) {
      try {
        return await this.#opened(path, kept);
      } catch (error) {
        if (isOfMachine(error))
          throw new KafkaError("KAFKA_STORAGE_ERROR", `${path} cannot be opened: ${messageOf(error)}`, {
            cause: error,
          });
        await this.#setAside(path, error);
      }
    } else await this.#setAside(path, reason);
    return this.#opened(path);
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#open.values(), (state) => state.close()));
    await this.#lock.release();
  }

  async #damageOf(path: string): Promise<string | undefined> {
    const { files } = this.#options;
    if ((await files.status(`${path}/${damagedStateMarkerFile}`)) !== undefined) return "a row could not be parsed";
    const closed = `${path}/${cleanShutdownMarkerFile}`;
    if ((await files.status(closed)) !== undefined) {
      const isUntouched = (await files.readWhole(closed)).toString() === (await fileFingerprint(path, files));
      // Remove the marker first: if the process crashes from here on, the next start checks the whole file.
      await files.remove(closed);
      if (isUntouched) return undefined;
    }
    const isRight = await isStateFileValid(`${path}/data.mdb`, { files, turn: this.#pace.startTurns() });
    return isRight ? undefined : "the file is corrupt";
  }

  async #setAside(path: string, reason: unknown): Promise<void> {
    const { files, logger } = this.#options;
    const aside = `${path}-damaged`;
    logger.warn(`The state in ${path} cannot be read: it is moved aside and restored from the changelogs`, {
      aside,
      reason,
    });
    await files.removeTree(aside);
    await files.rename(path, aside);
  }

  /** With `kept`, all other stores are cleared. */
  async #opened(path: string, kept?: readonly string[]): Promise<DiskTaskState> {
    const { mergeIntervalMs = 10_000, changedBytesMax = scaledBudget(this.#options, 64 * 1024 * 1024) } = this.#options;
    const environment = this.#openAt(path);
    const options: DiskTaskStateOptions = {
      ...this.#options,
      directory: path,
      environment,
      hash: createKeyHashFunction(this.#options.random),
      pace: this.#pace,
      mergeIntervalMs,
      changedBytesMax: () => changedBytesMax / this.#open.size,
      closed: () => void this.#open.delete(path),
    };
    try {
      // A crash during a restore or a load leaves these.
      for (const name of await options.files.list(path))
        if (name.endsWith(sorterFileEnding)) await options.files.remove(`${path}/${name}`);
      const state = new DiskTaskState(options);
      if (kept !== undefined) await state.clearExcept(kept);
      this.#open.set(path, state);
      return state;
    } catch (error) {
      await environment.close();
      throw error;
    }
  }
}
