/**
 * Opens files on demand and limits how many are open, so that ten thousand partitions need no more file descriptors
 * than the active ones use.
 *
 * Invariants: at most `openFilesMax` files are open, plus pinned ones; the cache never closes a pinned file; a file's
 * path changes only through `moved`, so that it always matches the open descriptor; a closed file is never reopened,
 * because its path may belong to another file by then.
 */
import assert from "node:assert";
import { completed, type File, type FileSystem, FileSystemError } from "@samsa/env";
import { asFileSystemError, closedFileError } from "./storage-error.ts";

export class OpenFileCache {
  readonly #files: FileSystem;
  readonly #openFilesMax: number;
  /** Ordered by the time of opening or of the last second chance; the first file is the next candidate for closing. */
  readonly #open = new Set<CachedFileHandle>();
  /** Directories that are being renamed. */
  readonly #renaming = new Set<{ readonly from: string; readonly to: string }>();

  constructor(files: FileSystem, options: { readonly openFilesMax: number }) {
    assert(options.openFilesMax > 0, "openFilesMax must be positive");
    this.#files = files;
    this.#openFilesMax = options.openFilesMax;
  }

  get openCount(): number {
    return this.#open.size;
  }

  /** `name` is stored separately from `directory`, because both strings are shared by many files. */
  file(directory: string, name: string): CachedFileHandle {
    return new CachedFileHandle(this, directory, name);
  }

  /** For `CachedFileHandle`. Opens the file, and closes the least recently used ones beyond the limit. */
  open(entry: CachedFileHandle): File {
    while (this.#open.size >= this.#openFilesMax && this.#closeOne()) {}
    const file = this.#openNow(entry.path);
    this.#open.add(entry);
    return file;
  }

  /** While its directory is being renamed, a file may be at either path. */
  #openNow(path: string): File {
    try {
      return this.#files.openNow(path, "write");
    } catch (error) {
      const renaming = [...this.#renaming].find(({ from }) => path.startsWith(`${from}/`));
      if (renaming === undefined || !(error instanceof FileSystemError) || error.code !== "ENOENT") throw error;
      return this.#files.openNow(renaming.to + path.slice(renaming.from.length), "write");
    }
  }

  /**
   * Renames a directory whose files are in use. `moved` is called after the rename and must update the path of each
   * file (`CachedFileHandle.moved`). Rejects with `FileSystemError`.
   */
  async renameDirectory(from: string, to: string, moved: () => void): Promise<void> {
    if (this.#files.renamesOnlyClosedDirectories === true) return this.#closeAndRenameDirectory(from, to, moved);
    const renaming = { from, to };
    this.#renaming.add(renaming);
    try {
      await this.#files.rename(from, to);
      moved();
    } finally {
      this.#renaming.delete(renaming);
    }
  }

  /** The rename is synchronous, so that no file is reopened meanwhile. */
  async #closeAndRenameDirectory(from: string, to: string, moved: () => void): Promise<void> {
    const inside = () => [...this.#open].filter(({ directory }) => directory === from);
    const firstPinned = () => inside().find(({ pinned }) => pinned);
    for (let file = firstPinned(); file !== undefined; file = firstPinned()) await file.unpinned();
    for (const file of inside()) file.closeIfIdle();
    this.#files.renameNow(from, to);
    moved();
  }

  /** For `CachedFileHandle`. */
  renameFile(from: string, to: string): Promise<void> {
    return this.#files.rename(from, to);
  }

  forget(entry: CachedFileHandle): void {
    this.#open.delete(entry);
  }

  #closeOne(): boolean {
    // At most two rounds: the first one uses up the second chances.
    for (let looked = this.#open.size * 2; looked > 0; looked--) {
      const [candidate] = this.#open;
      if (candidate === undefined) return false;
      this.#open.delete(candidate);
      if (candidate.pinned || candidate.takeSecondChance()) {
        this.#open.add(candidate);
      } else {
        candidate.evict();
        return true;
      }
    }
    return false;
  }
}

export class CachedFileHandle {
  #file: File | undefined;
  #usedLately = false;
  #isClosed = false;
  readonly #cache: OpenFileCache;
  #directory: string;
  #name: string;
  #pins = 0;
  #unpinned: (() => void)[] | undefined;

  constructor(cache: OpenFileCache, directory: string, name: string) {
    this.#cache = cache;
    this.#directory = directory;
    this.#name = name;
  }

  get path(): string {
    return `${this.#directory}/${this.#name}`;
  }

  get directory(): string {
    return this.#directory;
  }

  get pinned(): boolean {
    return this.#pins > 0;
  }

  /** Returns the open file for a synchronous call. Throws `FileSystemError`. */
  now(): File {
    if (this.#isClosed) throw closedFileError("open", this.path);
    this.#usedLately = true;
    this.#file ??= this.#cache.open(this);
    return this.#file;
  }

  /**
   * Returns the open file for an asynchronous call: it stays open until the matching `unpin`. Throws `FileSystemError`.
   */
  pin(): File {
    const file = this.now();
    this.#pins++;
    return file;
  }

  unpin(): void {
    assert(this.#pins > 0, "cannot unpin a file that is not pinned");
    this.#pins--;
    if (this.#pins > 0 || this.#unpinned === undefined) return;
    const unpinned = this.#unpinned;
    this.#unpinned = undefined;
    for (const resolve of unpinned) resolve();
  }

  /** Writes in the thread pool. Rejects with `FileSystemError`. */
  async write(parts: readonly Buffer[], position: number): Promise<void> {
    const file = this.pin();
    try {
      await completed((done) => file.write(parts, position, done));
    } finally {
      this.unpin();
    }
  }

  takeSecondChance(): boolean {
    const used = this.#usedLately;
    this.#usedLately = false;
    return used;
  }

  /**
   * Keeps the file open during the rename, because opening the old name would create an empty file. If no descriptor is
   * available, it is renamed nevertheless. Rejects with `FileSystemError`.
   */
  async rename(path: string): Promise<void> {
    const unpin = this.#pinIfPossible();
    try {
      await this.#cache.renameFile(this.path, path);
      this.moved(path);
    } finally {
      unpin();
    }
  }

  #pinIfPossible(): () => void {
    try {
      this.pin();
    } catch (error) {
      asFileSystemError(error);
      return () => {};
    }
    return () => this.unpin();
  }

  /** Sets the new path of a file that was, or is about to be, renamed. An open descriptor remains valid. */
  moved(path: string): void {
    const slash = path.lastIndexOf("/");
    this.#directory = path.slice(0, slash);
    this.#name = path.slice(slash + 1);
  }

  /**
   * Closes the file permanently; resolves when the last pin is released. Later uses throw `FileSystemError`
   * (`isClosedFileError`).
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    while (this.#pins > 0) await this.unpinned();
    this.closeIfIdle();
  }

  /** Resolves when the last pin of a pinned file is released. */
  unpinned(): Promise<void> {
    return new Promise((resolve) => {
      this.#unpinned ??= [];
      this.#unpinned.push(resolve);
    });
  }

  /** Like `close`, for a file that is not pinned. */
  closeNow(): void {
    this.#isClosed = true;
    this.closeIfIdle();
  }

  /** Closes the descriptor of an idle file; the next use reopens it. */
  closeIfIdle(): void {
    this.#cache.forget(this);
    this.evict();
  }

  /** For `OpenFileCache`, which no longer lists the file. */
  evict(): void {
    assert(this.#pins === 0, "cannot close a pinned file");
    this.#file?.closeNow();
    this.#file = undefined;
  }
}
