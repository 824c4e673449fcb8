/**
 * An object store in a folder: each object is a file. Uses the file system of `World`, so that it also works in a
 * simulation.
 *
 * Invariant: a file has its final name only when its content is durable.
 */
import {
  type CreationOptions,
  checkObjectKey,
  completed,
  type File,
  type FileSystem,
  FileSystemError,
  type ObjectContent,
  type ObjectStore,
  ObjectStoreError,
  objectContentFromBytes,
  type StoredObject,
} from "@samsa/env";

const partBytes = 4 * 1024 * 1024;
/** The suffix of files that are being written. */
const unfinishedSuffix = ".unfinished";

export interface FolderCreationOptions extends CreationOptions {
  /** Only a folder that the user has made opens its objects to other users. */
  readonly isNewFolderPrivate?: boolean | undefined;
}

export class FolderStore implements ObjectStore {
  readonly location: string;
  readonly #files: FileSystem;
  readonly #creation: FolderCreationOptions;

  constructor(files: FileSystem, folder: string, creation: FolderCreationOptions = {}) {
    this.#creation = creation;
    this.#files = files;
    this.location = folder;
  }

  put(key: string, content: ObjectContent): Promise<void> {
    return this.#attempt(async () => {
      const path = this.#path(key);
      const directory = parentOf(path);
      await this.#makeDirectory(directory);
      const file = await this.#ownUnfinished(path);
      try {
        await write(file, content);
        await this.#files.rename(file.path, path);
      } catch (error) {
        await this.#files.remove(file.path).catch(() => {});
        throw error;
      }
      await this.#files.syncDirectory(directory);
    });
  }

  putNew(key: string, content: Buffer): Promise<boolean> {
    return this.#attempt(async () => {
      const path = this.#path(key);
      const directory = parentOf(path);
      await this.#makeDirectory(directory);
      const file = await this.#ownUnfinished(path);
      try {
        await write(file, objectContentFromBytes(content));
        await this.#files.renameToNew(file.path, path);
      } catch (error) {
        await this.#files.remove(file.path);
        if (error instanceof FileSystemError && error.code === "EEXIST") return false;
        throw error;
      }
      await this.#files.syncDirectory(directory);
      return true;
    });
  }

  /** A power failure must not lose a new directory with its objects. */
  async #makeDirectory(directory: string): Promise<void> {
    if ((await this.#files.status(directory)) !== undefined) return;
    if (this.#creation.isNewFolderPrivate) await this.#files.makeDirectory(this.location);
    await this.#files.makeDirectory(directory, this.#creation);
    for (let path = directory; path.length > this.location.length; path = parentOf(path))
      await this.#files.syncDirectory(parentOf(path) || "/");
  }

  /** Several writers may have the same key at a time, so each has a file of its own. */
  async #ownUnfinished(path: string): Promise<File> {
    for (let number = 1; ; number++) {
      try {
        return await this.#files.open(unfinishedPath(path, number), "create", this.#creation);
      } catch (error) {
        if (!(error instanceof FileSystemError) || error.code !== "EEXIST") throw error;
      }
    }
  }

  get(key: string, range?: { readonly from: number; readonly to: number }): Promise<Buffer> {
    return this.#attempt(async () => {
      const file = await this.#files.open(this.#path(key), "read");
      try {
        const size = await file.size();
        const { from, to } = range ?? { from: 0, to: size };
        const target = Buffer.allocUnsafe(Math.max(0, Math.min(to, size) - from));
        return target.subarray(0, await readInto(file, target, from));
      } finally {
        await file.close();
      }
    });
  }

  delete(keys: readonly string[]): Promise<void> {
    return this.#attempt(async () => {
      for (const key of keys) {
        const path = this.#path(key);
        await this.#removeIfExists(path);
        // What a crash has left behind.
        for (let number = 1; await this.#removeIfExists(unfinishedPath(path, number));) number++;
      }
    });
  }

  /** Resolves to false if there is no such file. */
  async #removeIfExists(path: string): Promise<boolean> {
    try {
      await this.#files.remove(path);
      return true;
    } catch (error) {
      if (error instanceof FileSystemError && error.code === "ENOENT") return false;
      throw error;
    }
  }

  async *list(prefix: string): AsyncIterable<StoredObject> {
    const directory = prefix.slice(0, prefix.lastIndexOf("/") + 1);
    yield* this.#listIn(directory, prefix);
  }

  /** An object that is deleted during the listing may have a successor, so the names after it are read again. */
  async *#listIn(directory: string, prefix: string, after = ""): AsyncIterable<StoredObject> {
    const names = await this.#attempt(async () => {
      const path = this.#path(directory.slice(0, -1));
      return (await this.#files.status(path)) === undefined ? [] : this.#files.list(path);
    });
    let isOutdated = false;
    for (const name of names) {
      const key = directory + name;
      if (name <= after || !key.startsWith(prefix) || name.endsWith(unfinishedSuffix)) continue;
      const status = await this.#attempt(() => this.#files.status(this.#path(key)));
      if (status?.isDirectory === true) yield* this.#listIn(`${key}/`, prefix);
      else if (status !== undefined) yield { key, sizeInBytes: status.size };
      else isOutdated = true;
    }
    if (isOutdated) yield* this.#listIn(directory, prefix, names.at(-1));
  }

  #path(key: string): string {
    checkObjectKey(key);
    return key === "" ? this.location : `${this.location}/${key}`;
  }

  async #attempt<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      const problem = error.code === "ENOENT" ? "missing" : "unavailable";
      throw new ObjectStoreError(problem, error.message, { cause: error });
    }
  }
}

function unfinishedPath(path: string, number: number): string {
  return `${path}.${number}${unfinishedSuffix}`;
}

/** Replaces the content, makes it durable, and closes the file. */
async function write(file: File, content: ObjectContent): Promise<void> {
  try {
    await file.truncate(0);
    await fill(file, content);
    await completed((done) => file.sync(done));
  } finally {
    await file.close();
  }
}

async function fill(file: File, content: ObjectContent): Promise<void> {
  const part = Buffer.allocUnsafe(Math.min(partBytes, content.sizeInBytes));
  for (let position = 0; position < content.sizeInBytes; position += part.length) {
    const bytes = part.subarray(0, Math.min(part.length, content.sizeInBytes - position));
    await content.read(bytes, position);
    await completed((done) => file.write([bytes], position, done));
  }
}

function readInto(file: File, target: Buffer, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    file.read(target, position, (error, bytesRead) => (error === undefined ? resolve(bytesRead) : reject(error)));
  });
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}
