/**
 * The local directory: its lock, and the file that marks it as a cache.
 *
 * Invariant: only the content of a marked directory is ever deleted.
 */
import { completed, disklessCacheMarkerFile, type FileLock, type FileSystem } from "@samsa/env";
import { JournaledFileTree } from "./file-tree.ts";
import { DisklessError } from "./stored-format.ts";

/** Apache Kafka's lock file. It must never be opened, because closing it would release the lock. */
export const lockFileName = ".lock";
/**
 * Exists until a download is complete. It has the old cache: if the store turns out to be damaged, that may be the last
 * copy.
 */
const previousName = ".samsa_previous_cache";
/** These are not journaled. */
const localNames: ReadonlySet<string> = new Set([lockFileName, disklessCacheMarkerFile, previousName, "lost+found"]);

/** `data`: it has files and is not marked. */
export type CacheDirectoryState = "empty" | "cache" | "data";

export class CacheDirectory {
  readonly path: string;
  readonly #files: FileSystem;
  readonly #lock: FileLock;

  private constructor(files: FileSystem, path: string, lock: FileLock) {
    this.path = path;
    this.#files = files;
    this.#lock = lock;
  }

  /** Creates the directory if it does not exist. Rejects with `DisklessError` if it is in use. */
  static async lock(files: FileSystem, path: string): Promise<CacheDirectory> {
    await files.makeDirectory(path);
    const lock = await files.lock(`${path}/${lockFileName}`);
    if (lock !== undefined) return new CacheDirectory(files, path, lock);
    throw new DisklessError(
      `${path}/${lockFileName} is locked: another Kafka or Samsa process is using this directory`,
    );
  }

  unlock(): Promise<void> {
    return this.#lock.release();
  }

  get #markPath(): string {
    return `${this.path}/${disklessCacheMarkerFile}`;
  }

  get previousPath(): string {
    return `${this.path}/${previousName}`;
  }

  async #contents(): Promise<string[]> {
    return (await this.#files.list(this.path)).filter((name) => !localNames.has(name));
  }

  async state(): Promise<CacheDirectoryState> {
    if ((await this.#files.status(this.#markPath)) !== undefined) return "cache";
    return (await this.#contents()).length === 0 ? "empty" : "data";
  }

  /**
   * `storedNumber`: a journal object that the store is known to have had. Not with `replace`, because its temporary
   * file would count as data after a kill.
   */
  async mark(location: string, storedNumber: number): Promise<void> {
    this.updateMark(location, storedNumber);
    await this.#files.syncDirectory(this.path);
  }

  /** Like `mark`, but not durable. Throws `FileSystemError`. */
  updateMark(location: string, storedNumber: number): void {
    const text = Buffer.from(
      `This directory is a cache of ${location}. Each start discards it.\nNewest journal object: ${storedNumber}\n`,
    );
    const file = this.#files.openNow(this.#markPath, "write");
    try {
      file.writeNow([text], 0);
      file.truncateNow(text.length);
    } finally {
      file.closeNow();
    }
  }

  /** The number in the mark; 0 if there is none. */
  async storedNumber(): Promise<number> {
    if ((await this.state()) !== "cache") return 0;
    const text = (await this.#files.readWhole(this.#markPath)).toString();
    return Number(/^Newest journal object: (\d+)$/m.exec(text)?.[1] ?? 0);
  }

  /** Such a directory has files of the full size that lack their content. */
  async hasUnfinishedDownload(): Promise<boolean> {
    return (await this.#files.status(this.previousPath)) !== undefined;
  }

  /** Empties a marked directory. The content is kept until `deletePrevious`, unless an earlier one is being kept. */
  async clear(): Promise<void> {
    const files = this.#files;
    if ((await this.state()) !== "cache")
      throw new DisklessError(`${this.path} is no longer marked as a diskless cache, so its files are not deleted.`);
    const previous = this.previousPath;
    const isKept = (await files.status(previous)) === undefined;
    await files.makeDirectory(previous);
    for (const name of await this.#contents()) {
      if (isKept) files.renameNow(`${this.path}/${name}`, `${previous}/${name}`);
      else await files.removeTree(`${this.path}/${name}`);
    }
  }

  /** Frees the space of the old cache. The download stays unfinished. */
  async emptyPrevious(): Promise<void> {
    for (const name of await this.#files.list(this.previousPath))
      await this.#files.removeTree(`${this.previousPath}/${name}`);
  }

  deletePrevious(): Promise<void> {
    return this.#files.removeTree(this.previousPath);
  }

  /** Makes the files of `tree` durable, and the directory an ordinary one. */
  async unmark(tree: JournaledFileTree): Promise<void> {
    for (const { path } of tree.files.values()) {
      const file = await this.#files.open(`${this.path}/${path}`, "write");
      await completed((done) => file.sync(done)).finally(() => file.close());
    }
    for (const path of tree.directories()) await this.#files.syncDirectory(`${this.path}/${path}`);
    await this.#files.syncDirectory(this.path);
    await this.#files.remove(this.#markPath);
    await this.#files.syncDirectory(this.path);
  }

  /** Returns the files that are there now. */
  async scan(): Promise<JournaledFileTree> {
    const tree = new JournaledFileTree();
    const paths = await this.#contents();
    for (const path of paths) {
      const status = await this.#files.status(`${this.path}/${path}`);
      if (status === undefined)
        throw new DisklessError(`${this.path}/${path} is a broken symbolic link. Repair or remove it.`);
      if (status.isDirectory) {
        tree.apply(["mkdir", path]);
        for (const name of await this.#files.list(`${this.path}/${path}`)) paths.push(`${path}/${name}`);
      } else {
        const id = tree.nextFileId;
        tree.apply(["create", path, id]);
        tree.apply(["truncate", id, status.size]);
      }
    }
    return tree;
  }
}
