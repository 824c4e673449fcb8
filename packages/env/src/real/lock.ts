/**
 * An exclusive file lock that is compatible with Java's FileLock.
 *
 * Node has no file locks, but its SQLite takes fcntl locks on bytes that are within Java's lock of the whole file. An
 * exclusive transaction without writes, with its journal in memory, holds them and leaves the file empty, as Kafka
 * does. Two locks in one process exclude each other as well, because SQLite counts them per inode.
 *
 * The locked file must not be opened and closed in any other way: closing any descriptor of a file releases all fcntl
 * locks that the process holds on it.
 */
import fs from "node:fs";
import { dirname } from "node:path";
import { messageOf } from "../common/errors.ts";
import type { FileLock } from "../file-system.ts";
import { withoutExperimentalWarning } from "../platform/experimental.ts";

/** Returns undefined if another process holds the lock. */
export async function lockFile(path: string): Promise<FileLock | undefined> {
  // Loaded here, so that processes without locks do not load it.
  const { DatabaseSync } = withoutExperimentalWarning(() => process.getBuiltinModule("node:sqlite"));
  let database: InstanceType<typeof DatabaseSync> | undefined;
  try {
    database = new DatabaseSync(path);
    database.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
  } catch (error) {
    database?.close();
    // The text of SQLITE_BUSY. Deno does not report the number.
    if (messageOf(error).includes("database is locked")) return undefined;
    await findReason(path);
    throw error;
  }
  return new DatabaseLock(database);
}

/**
 * SQLite reports the same error for every failure to open a file. Throws the platform's more precise one, if there is
 * one. Uses `access`, because opening the file would release locks.
 */
async function findReason(path: string): Promise<void> {
  const { constants, promises } = fs;
  await promises.access(dirname(path), constants.W_OK | constants.X_OK);
  await promises.access(path, constants.R_OK | constants.W_OK);
}

class DatabaseLock implements FileLock {
  readonly #database: { readonly isOpen: boolean; close(): void };

  constructor(database: { readonly isOpen: boolean; close(): void }) {
    this.#database = database;
  }

  /** Idempotent. Closing the database rolls the transaction back. */
  async release(): Promise<void> {
    if (this.#database.isOpen) this.#database.close();
  }
}
