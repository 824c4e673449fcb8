/** The names and sizes of the directory's files after a sequence of changes, and which of their bytes are in packs. */
import assert from "node:assert";
import { type File, FileSystemError } from "@samsa/env";
import type { FileChange, FileExtent } from "./stored-format.ts";

class TreeEntry {
  parent: TreeDirectory | undefined;
  name = "";

  get path(): string {
    return this.parent?.parent === undefined ? this.name : `${this.parent.path}/${this.name}`;
  }
}

class TreeDirectory extends TreeEntry {
  readonly children = new Map<string, TreeDirectory | JournaledFile>();
}

export class JournaledFile extends TreeEntry {
  readonly id: number;
  size = 0;
  /** Valid only below `changedFrom`. */
  extents: readonly FileExtent[] = [];
  /** The lowest position that has changed since the last checkpoint began. */
  changedFrom: number = Number.POSITIVE_INFINITY;

  constructor(id: number) {
    super();
    this.id = id;
  }
}

/**
 * Throws `FileSystemError` unless the file has the size that the journal has recorded. Users may clear a cache, and the
 * gaps of such a file must not replace the stored bytes.
 */
export function checkCachedFileSize(file: File, recorded: JournaledFile | undefined): void {
  if (recorded === undefined || file.sizeNow() === recorded.size) return;
  throw new FileSystemError({ code: "EIO", operation: "another program has changed the size of", path: file.path });
}

export class JournaledFileTree {
  /** By id. A file that has no name any more is not here, even if it is still open. */
  readonly files: Map<number, JournaledFile> = new Map();
  sizeInBytes = 0;
  nextFileId = 1;
  readonly #root = new TreeDirectory();

  has(path: string): boolean {
    return this.#find(path) !== undefined;
  }

  fileAt(path: string): JournaledFile | undefined {
    const entry = this.#find(path);
    return entry instanceof JournaledFile ? entry : undefined;
  }

  /** The paths of all directories, parents first. */
  directories(): string[] {
    return [...entriesOf(this.#root)].filter((entry) => entry instanceof TreeDirectory).map(({ path }) => path);
  }

  /** The file at `path`, or all files below it. */
  filesAt(path: string): JournaledFile[] {
    const entry = this.#find(path);
    return entry === undefined ? [] : [entry, ...entriesOf(entry)].filter((each) => each instanceof JournaledFile);
  }

  apply(change: FileChange): void {
    switch (change[0]) {
      case "mkdir":
        this.#makeDirectory(change[1].split("/"));
        break;
      case "create":
        this.#create(change[1], change[2]);
        break;
      case "write":
        this.#resize(change[1], change[2], (size) => Math.max(size, change[2] + change[3]));
        break;
      case "truncate":
        this.#resize(change[1], change[2], () => change[2]);
        break;
      case "rename":
        this.#rename(change[1], change[2]);
        break;
      case "remove":
        this.#remove(change[1]);
        break;
      default:
        assert.fail(`unknown change ${change[0]}`);
    }
  }

  #find(path: string): TreeDirectory | JournaledFile | undefined {
    let entry: TreeDirectory | JournaledFile | undefined = this.#root;
    for (const name of path.split("/")) entry = entry instanceof TreeDirectory ? entry.children.get(name) : undefined;
    return entry;
  }

  #makeDirectory(names: readonly string[]): TreeDirectory {
    let directory = this.#root;
    for (const name of names) {
      const child = directory.children.get(name) ?? attach(new TreeDirectory(), directory, name);
      assert(child instanceof TreeDirectory, `${child.path} must be a directory`);
      directory = child;
    }
    return directory;
  }

  #create(path: string, id: number): void {
    const file = new JournaledFile(id);
    this.#link(file, path);
    this.files.set(id, file);
    this.nextFileId = Math.max(this.nextFileId, id + 1);
  }

  #resize(id: number, changedFrom: number, sizeOf: (size: number) => number): void {
    const file = this.files.get(id);
    assert(file !== undefined, `file ${id} must exist`);
    const size = sizeOf(file.size);
    this.sizeInBytes += size - file.size;
    file.size = size;
    file.changedFrom = Math.min(file.changedFrom, changedFrom);
  }

  #rename(from: string, to: string): void {
    const entry = this.#find(from);
    assert(entry !== undefined, `${from} must exist`);
    entry.parent?.children.delete(entry.name);
    this.#link(entry, to);
  }

  #link(entry: TreeDirectory | JournaledFile, path: string): void {
    this.#remove(path);
    const names = path.split("/");
    attach(entry, this.#makeDirectory(names.slice(0, -1)), names.at(-1) ?? "");
  }

  #remove(path: string): void {
    for (const { id, size } of this.filesAt(path)) {
      this.files.delete(id);
      this.sizeInBytes -= size;
    }
    const entry = this.#find(path);
    entry?.parent?.children.delete(entry.name);
  }
}

function attach<Entry extends TreeDirectory | JournaledFile>(entry: Entry, parent: TreeDirectory, name: string): Entry {
  entry.parent = parent;
  entry.name = name;
  parent.children.set(name, entry);
  return entry;
}

function* entriesOf(entry: TreeDirectory | JournaledFile): Generator<TreeDirectory | JournaledFile> {
  if (entry instanceof JournaledFile) return;
  for (const child of entry.children.values()) {
    yield child;
    yield* entriesOf(child);
  }
}
