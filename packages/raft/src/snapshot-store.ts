/**
 * The snapshot files in the metadata log's directory: listing, writing, and deleting old ones.
 *
 * Invariants: a file gets its final name only when it is complete and durable; the newest snapshot is never deleted; a
 * deleted snapshot is renamed to `.deleted` at once and removed later; leftover `.part` and `.deleted` files are
 * removed at the next start.
 */
import assert from "node:assert";
import { completed, type File, type FileSystem, type Timer, type World } from "@samsa/env";
import type { SnapshotId } from "./raft-client.ts";
import { decodeSnapshotTimestamp } from "./snapshot-format.ts";
import { compareSnapshotIds, parseSnapshotFileName, snapshotFileName } from "./snapshot-name.ts";

/** The log starts after the newest snapshot: the records between them are lost. */
export class MissingSnapshotError extends Error {
  override readonly name = "MissingSnapshotError";
}

export class SnapshotStore {
  readonly #world: World;
  readonly #directory: string;
  readonly #fileDeleteDelayMs: number;
  readonly #removals = new Set<Timer>();
  /** Oldest first. */
  #ids: readonly SnapshotId[];
  /** File names of unfinished and deleted snapshots of an earlier run, and of those before the log start offset. */
  #unneeded: readonly string[];

  private constructor(
    world: World,
    options: { directory: string; fileDeleteDelayMs: number },
    found: { ids: readonly SnapshotId[]; unneeded: readonly string[] },
  ) {
    this.#world = world;
    this.#directory = options.directory;
    this.#fileDeleteDelayMs = options.fileDeleteDelayMs;
    this.#ids = found.ids;
    this.#unneeded = found.unneeded;
  }

  /** Only lists the directory; changes nothing. Throws `MissingSnapshotError`. */
  static async open(
    world: World,
    options: { directory: string; logStartOffset: number; fileDeleteDelayMs: number },
  ): Promise<SnapshotStore> {
    const { directory, logStartOffset } = options;
    const kept: SnapshotId[] = [];
    const unneeded: string[] = [];
    for (const name of await world.files.list(directory)) {
      const parsed = parseSnapshotFileName(name);
      if (parsed === undefined) continue;
      if (parsed.state === "whole" && parsed.id.offset >= logStartOffset) kept.push(parsed.id);
      else unneeded.push(name);
    }
    kept.sort(compareSnapshotIds);
    if (logStartOffset > 0 && kept.length === 0) {
      throw new MissingSnapshotError(
        `${directory}: the log starts at offset ${logStartOffset}, but there is no snapshot at or above it`,
      );
    }
    return new SnapshotStore(world, options, { ids: kept, unneeded });
  }

  /**
   * Must be called only after the newest snapshot has been read: if that is corrupt, an older one may be the last valid
   * one. Rejects with `FileSystemError`.
   */
  async removeUnneeded(): Promise<void> {
    const unneeded = this.#unneeded;
    this.#unneeded = [];
    for (const name of unneeded) await this.#world.files.remove(`${this.#directory}/${name}`);
  }

  get ids(): readonly SnapshotId[] {
    return this.#ids;
  }

  get latest(): SnapshotId | undefined {
    return this.#ids.at(-1);
  }

  has(id: SnapshotId): boolean {
    return this.#ids.some((each) => compareSnapshotIds(each, id) === 0);
  }

  read(id: SnapshotId): Promise<Buffer> {
    return this.#world.files.readWhole(this.path(id));
  }

  /** Reads up to `bytesMax` bytes from `position`. Rejects with `FileSystemError`. */
  async readPart(id: SnapshotId, position: number, bytesMax: number): Promise<Buffer> {
    const file = await this.#world.files.open(this.path(id), "read");
    try {
      return await readFrom(file, position, Math.min(bytesMax, (await file.size()) - position));
    } finally {
      await file.close();
    }
  }

  async sizeInBytes(id: SnapshotId): Promise<number> {
    return (await this.#world.files.status(this.path(id)))?.size ?? 0;
  }

  /** Returns the header's timestamp of the last record in the snapshot. Throws `ProtocolError`. */
  async lastContainedLogTimestampMs(id: SnapshotId): Promise<number> {
    const file = await this.#world.files.open(this.path(id), "read");
    try {
      return decodeSnapshotTimestamp(await readFrom(file, 0, Math.min(headBytesMax, await file.size())));
    } finally {
      await file.close();
    }
  }

  async write(id: SnapshotId, parts: Iterable<Buffer>): Promise<void> {
    assert(!this.has(id), "the snapshot has already been written");
    await writeSnapshotFile(this.#world.files, this.#directory, id, parts);
    this.#ids = [...this.#ids, id].sort(compareSnapshotIds);
  }

  /**
   * Adds a snapshot that was downloaded from the leader. Its file must be complete, durable and have its final name.
   */
  received(id: SnapshotId): void {
    if (!this.has(id)) this.#ids = [...this.#ids, id].sort(compareSnapshotIds);
  }

  /** Deletes all snapshots older than `id`, but keeps those that cannot be renamed. Rejects with `FileSystemError`. */
  async forgetBefore(id: SnapshotId): Promise<void> {
    for (const each of this.#ids.filter((each) => compareSnapshotIds(each, id) < 0)) {
      const deleted = `${this.path(each)}.deleted`;
      await this.#world.files.rename(this.path(each), deleted);
      this.#ids = this.#ids.filter((other) => other !== each);
      this.#removeLater(deleted);
    }
  }

  /** Cancels pending removals; the next start removes those files. */
  close(): void {
    for (const timer of this.#removals) timer.cancel();
    this.#removals.clear();
  }

  #removeLater(path: string): void {
    const timer = this.#world.clock.setTimer(
      this.#fileDeleteDelayMs,
      () => {
        this.#removals.delete(timer);
        this.#world.files.remove(path).catch((error: unknown) => {
          this.#world.logger.warn("A deleted metadata snapshot could not be removed", { path, error });
        });
      },
      { background: true },
    );
    this.#removals.add(timer);
  }

  path(id: SnapshotId): string {
    return `${this.#directory}/${snapshotFileName(id)}`;
  }
}

/** Larger than the header batch of any quorum. */
const headBytesMax = 64 * 1024;

async function readFrom(file: File, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.alloc(length);
  return await new Promise((resolve, reject) => {
    file.read(bytes, position, (error, bytesRead) =>
      error === undefined ? resolve(bytes.subarray(0, bytesRead)) : reject(error),
    );
  });
}

/**
 * Writes `<name>.part`, syncs it, and renames it. If that fails, for example on a full disk, the file is removed.
 * Rejects with `FileSystemError`.
 */
export async function writeSnapshotFile(
  files: FileSystem,
  directory: string,
  id: SnapshotId,
  parts: Iterable<Buffer>,
): Promise<void> {
  const path = `${directory}/${snapshotFileName(id)}`;
  try {
    await writePart(files, `${path}.part`, parts);
    await files.rename(`${path}.part`, path);
  } catch (error) {
    await files.remove(`${path}.part`).catch(() => {});
    throw error;
  }
  await files.syncDirectory(directory);
}

async function writePart(files: FileSystem, path: string, parts: Iterable<Buffer>): Promise<void> {
  const file = await files.open(path, "write");
  try {
    await file.truncate(0);
    let position = 0;
    for (const part of parts) {
      await completed((done) => file.write([part], position, done));
      position += part.length;
    }
    await completed((done) => file.sync(done));
  } finally {
    await file.close();
  }
}
