/**
 * A file system that records each change below one directory. Other paths are passed through.
 *
 * Invariant: a change is made and recorded in one synchronous step. So the journal has the order of the disk, and a
 * checkpoint never reads bytes that the journal does not have yet. That is affordable because nothing is synced: the
 * directory is a cache.
 */
import assert from "node:assert";
import { type Clock, type File, type FileRange, type FileSystem, FileSystemError, sleep } from "@samsa/env";
import { lockFileName } from "./cache-directory.ts";
import { checkCachedFileSize, type JournaledFileTree } from "./file-tree.ts";
import type { FileChange } from "./stored-format.ts";

export interface FileChangeRecorder {
  /** Applies the change to the tree, and keeps `bytes`. */
  record(change: FileChange, bytes?: Buffer): void;
  /** Calls `done` when the backlog has room for more, and never synchronously. */
  whenBacklogHasRoom(done: () => void): void;
}

export interface JournaledFileSystemOptions {
  readonly files: FileSystem;
  readonly clock: Clock;
  /** Absolute, like all paths below it. */
  readonly directory: string;
  readonly tree: JournaledFileTree;
  readonly recorder: FileChangeRecorder;
}

type Done = (error: FileSystemError | undefined) => void;
type Mode = Parameters<FileSystem["open"]>[1];

export function createJournaledFileSystem(options: JournaledFileSystemOptions): FileSystem {
  const { files, directory } = options;
  const changes = new DirectoryChanges(options);
  const isInside = (path: string): boolean => path.startsWith(`${directory}/`);
  const isChanged = (path: string, mode: Mode): boolean => mode !== "read" && isInside(path);
  const isMoved = (from: string, to: string): boolean => isInside(from) || isInside(to);
  return {
    open: async (path, mode) => (isChanged(path, mode) ? changes.open(path, mode) : files.open(path, mode)),
    openNow: (path, mode) => (isChanged(path, mode) ? changes.open(path, mode) : files.openNow(path, mode)),
    makeDirectory: (path, options) => (isInside(path) ? changes : files).makeDirectory(path, options),
    rename: async (from, to) => (isMoved(from, to) ? changes.rename(from, to) : files.rename(from, to)),
    renameNow: (from, to) => (isMoved(from, to) ? changes.rename(from, to) : files.renameNow(from, to)),
    renameToNew: async (from, to) => (isMoved(from, to) ? changes.renameToNew(from, to) : files.renameToNew(from, to)),
    remove: async (path) => (isInside(path) ? changes.remove(path) : files.remove(path)),
    removeNow: (path) => (isInside(path) ? changes.remove(path) : files.removeNow(path)),
    removeTree: (path) => (isInside(path) ? changes.removeTree(path) : files.removeTree(path)),
    replace: async (path, content, how) =>
      isInside(path) ? changes.replace(path, Buffer.from(content)) : files.replace(path, content, how),
    syncDirectory: async (path) => (isInside(`${path}/`) ? undefined : files.syncDirectory(path)),
    // The page cache proves nothing: the next start discards the directory.
    cacheIdentity: async (path) => (isInside(path) ? undefined : files.cacheIdentity(path)),
    // This process has held the directory's lock since before the download.
    lock: async (path) => (path === `${directory}/${lockFileName}` ? { release: async () => {} } : files.lock(path)),
    status: (path) => files.status(path),
    statusNow: (path) => files.statusNow(path),
    list: (path) => files.list(path),
    listNow: (path) => files.listNow(path),
    listDirectories: (path) => files.listDirectories(path),
    readWhole: (path) => files.readWhole(path),
    readWholeNow: (path) => files.readWholeNow(path),
    space: (path) => files.space(path),
  };
}

class DirectoryChanges {
  readonly #options: JournaledFileSystemOptions;

  constructor(options: JournaledFileSystemOptions) {
    this.#options = options;
  }

  #relative(path: string): string {
    const { directory } = this.#options;
    assert(path.startsWith(`${directory}/`), `${path} must be in ${directory}`);
    return path.slice(directory.length + 1);
  }

  open(path: string, mode: Mode): File {
    const { files, tree, recorder } = this.#options;
    const file = files.openNow(path, mode);
    const name = this.#relative(path);
    const known = tree.fileAt(name)?.id;
    const id = known ?? tree.nextFileId;
    if (known === undefined) {
      assert(file.sizeNow() === 0, `${path} was written by another program, so it is not in the journal`);
      recorder.record(["create", name, id]);
    }
    return new JournaledFile(file, id, this.#options);
  }

  /** Need not be synchronous, because creating a file in the directory records it, too. */
  async makeDirectory(path: string, options: Parameters<FileSystem["makeDirectory"]>[1]): Promise<void> {
    const { files, tree, recorder } = this.#options;
    await files.makeDirectory(path, options);
    const name = this.#relative(path);
    if (!tree.has(name)) recorder.record(["mkdir", name]);
  }

  rename(from: string, to: string): void {
    const change = ["rename", this.#relative(from), this.#relative(to)] as const;
    this.#options.files.renameNow(from, to);
    this.#options.recorder.record(change);
  }

  renameToNew(from: string, to: string): void {
    if (this.#options.files.statusNow(to) !== undefined)
      throw new FileSystemError({ code: "EEXIST", operation: "rename", path: from });
    this.rename(from, to);
  }

  remove(path: string): void {
    this.#options.files.removeNow(path);
    this.#options.recorder.record(["remove", this.#relative(path)]);
  }

  async removeTree(path: string): Promise<void> {
    const { files, clock, directory, tree, recorder } = this.#options;
    const name = this.#relative(path);
    for (const file of tree.filesAt(name)) {
      if (tree.files.has(file.id)) this.remove(`${directory}/${file.path}`);
      await sleep(clock, 0);
    }
    await files.removeTree(path);
    if (tree.has(name)) recorder.record(["remove", name]);
  }

  /** A node rewrites its checkpoint files periodically. Skipping unchanged ones keeps an idle journal empty. */
  replace(path: string, content: Buffer): void {
    const { files, tree } = this.#options;
    if (tree.fileAt(this.#relative(path))?.size === content.length && files.readWholeNow(path).equals(content)) return;
    const file = this.open(`${path}.tmp`, "write");
    try {
      if (file.sizeNow() > 0) file.truncateNow(0);
      file.writeNow([content], 0);
    } finally {
      file.closeNow();
    }
    this.rename(file.path, path);
  }
}

class JournaledFile implements File {
  readonly path: string;
  readonly #file: File;
  readonly #id: number;
  readonly #options: JournaledFileSystemOptions;

  constructor(file: File, id: number, options: JournaledFileSystemOptions) {
    this.path = file.path;
    this.#file = file;
    this.#id = id;
    this.#options = options;
  }

  /** Reads need this, too: compaction and tiered storage replace stored bytes by what they have read. */
  #checkSize(): void {
    checkCachedFileSize(this.#file, this.#options.tree.files.get(this.#id));
  }

  writeNow(parts: readonly Buffer[], position: number): void {
    this.#checkSize();
    try {
      this.#file.writeNow(parts, position);
    } catch (error) {
      if (error instanceof FileSystemError) this.#recordWrite(Buffer.concat(parts, error.written), position);
      throw error;
    }
    this.#recordWrite(Buffer.concat(parts), position);
  }

  #recordWrite(bytes: Buffer, position: number): void {
    const { tree, recorder } = this.#options;
    if (bytes.length > 0 && tree.files.has(this.#id))
      recorder.record(["write", this.#id, position, bytes.length], bytes);
  }

  /** The callback waits for the backlog, which throttles compaction while the store is slow. */
  write(parts: readonly Buffer[], position: number, done: Done): void {
    let failure: FileSystemError | undefined;
    try {
      this.writeNow(parts, position);
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      failure = error;
    }
    this.#options.recorder.whenBacklogHasRoom(() => done(failure));
  }

  truncateNow(size: number): void {
    const { tree, recorder } = this.#options;
    this.#checkSize();
    this.#file.truncateNow(size);
    if ((tree.files.get(this.#id)?.size ?? size) !== size) recorder.record(["truncate", this.#id, size]);
  }

  async truncate(size: number): Promise<void> {
    this.truncateNow(size);
  }

  /** A sync orders changes, and so does the journal. */
  sync(done: Done): void {
    this.#options.clock.defer(() => done(undefined));
  }

  async size(): Promise<number> {
    return this.sizeNow();
  }

  sizeNow(): number {
    this.#checkSize();
    return this.#file.sizeNow();
  }

  readNow(target: Buffer, position: number): number {
    this.#checkSize();
    return this.#file.readNow(target, position);
  }

  read(target: Buffer, position: number, done: Parameters<File["read"]>[2]): void {
    try {
      this.#checkSize();
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      this.#options.clock.defer(() => done(error, 0));
      return;
    }
    this.#file.read(target, position, done);
  }

  readCached(target: Buffer, position: number): number | undefined {
    this.#checkSize();
    return this.#file.readCached(target, position);
  }

  range(position: number, length: number, failed: (error: FileSystemError) => void): FileRange | undefined {
    return this.#file.range(position, length, failed);
  }

  sentUpTo(): number {
    return this.#file.sentUpTo();
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  closeNow(): void {
    this.#file.closeNow();
  }
}
