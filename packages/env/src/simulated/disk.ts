/**
 * The disk of a simulated host, including the kernel's page cache.
 *
 * File names and content become durable separately: syncing a file keeps its content, syncing its directory keeps its
 * name. In a crash, the unsynced name changes of each directory are undone from a random point on (a journal preserves
 * their order); unsynced content is kept, lost or torn (`FileInode`).
 *
 * Invariants: synced data survives every crash; after a crash `current` and `durable` are equal; a killed process loses
 * nothing that it had written.
 */
import assert from "node:assert";
import { type CreationOptions, FileSystemError } from "../file-system.ts";
import {
  type CrashLosses,
  DirectoryInode,
  FileInode,
  type SimulatedInode,
  type UnsyncedWritePolicy,
} from "./disk-node.ts";
import type { SeededPrng } from "./prng.ts";
import { sparsePageSizeBytes } from "./sparse-bytes.ts";
import type { HostProcess } from "./timeline.ts";

interface NameChange {
  readonly directory: DirectoryInode;
  readonly name: string;
  /** Undefined if the name is removed. */
  readonly node: SimulatedInode | undefined;
}

/** The changes of one operation (a rename has two, perhaps in two directories), which are kept or lost together. */
type NameTransaction = readonly NameChange[];

interface Location {
  readonly directory: DirectoryInode;
  readonly name: string;
}

export class SimulatedDisk {
  capacityBytes = 1024 ** 4;
  root = new DirectoryInode();
  readonly locks = new Map<FileInode, HostProcess>();
  readonly #filesAtRisk = new Set<FileInode>();
  readonly #fileNumbers = new Map<FileInode, number>();
  #unsyncedNames: NameTransaction[] = [];
  #usedPages = 0;
  #crashes = 0;

  get freePages(): number {
    return Math.max(0, Math.floor(this.capacityBytes / sparsePageSizeBytes) - this.#usedPages);
  }

  find(path: string): SimulatedInode | undefined {
    let node: SimulatedInode | undefined = this.root;
    for (const name of namesOf(path)) node = node instanceof DirectoryInode ? node.current.get(name) : undefined;
    return node;
  }

  file(operation: string, path: string): FileInode {
    const node = this.find(path);
    if (node instanceof FileInode) return node;
    throw new FileSystemError({ code: node === undefined ? "ENOENT" : "EISDIR", operation, path });
  }

  directory(operation: string, path: string): DirectoryInode {
    const node = this.find(path);
    if (node instanceof DirectoryInode) return node;
    throw new FileSystemError({ code: node === undefined ? "ENOENT" : "ENOTDIR", operation, path });
  }

  #locate(operation: string, path: string): Location {
    const names = namesOf(path);
    const name = names.pop();
    if (name === undefined) throw new FileSystemError({ code: "EBUSY", operation, path });
    return { directory: this.directory(operation, `/${names.join("/")}`), name };
  }

  openFile(path: string, mode: "read" | "write" | "create" | "append"): FileInode {
    const node = this.find(path);
    if (node !== undefined && mode === "create") throw new FileSystemError({ code: "EEXIST", operation: "open", path });
    if (node !== undefined || mode === "read") return this.file("open", path);
    const created = new FileInode();
    this.#change([{ ...this.#locate("open", path), node: created }]);
    return created;
  }

  makeDirectory(path: string, { withoutParents = false }: CreationOptions = {}): void {
    // It throws if the parent is missing.
    if (withoutParents) this.#locate("makeDirectory", path);
    let directory = this.root;
    for (const name of namesOf(path)) {
      let node = directory.current.get(name);
      if (node === undefined) {
        node = new DirectoryInode();
        this.#change([{ directory, name, node }]);
      }
      if (!(node instanceof DirectoryInode))
        throw new FileSystemError({ code: "ENOTDIR", operation: "makeDirectory", path });
      directory = node;
    }
  }

  rename(from: string, to: string): void {
    const source = this.#locate("rename", from);
    const target = this.#locate("rename", to);
    const node = source.directory.current.get(source.name);
    const replaced = target.directory.current.get(target.name);
    const refusal = node === undefined ? "ENOENT" : renameRefusal(node, replaced);
    if (refusal !== undefined) throw new FileSystemError({ code: refusal, operation: "rename", path: from });
    if (node === replaced) return;
    this.#change([
      { ...source, node: undefined },
      { ...target, node },
    ]);
    this.#free(replaced);
  }

  remove(path: string): void {
    const node = this.file("remove", path);
    this.#change([{ ...this.#locate("remove", path), node: undefined }]);
    this.#free(node);
  }

  removeTree(path: string): void {
    const node = this.find(path);
    if (node === undefined) return;
    if (node instanceof DirectoryInode) for (const name of [...node.current.keys()]) this.removeTree(`${path}/${name}`);
    this.#change([{ ...this.#locate("removeTree", path), node: undefined }]);
    this.#free(node);
  }

  #free(node: SimulatedInode | undefined): void {
    if (node instanceof FileInode) this.#usedPages -= node.current.pageCount;
  }

  #change(transaction: NameTransaction): void {
    for (const { directory, name, node } of transaction) {
      if (node === undefined) directory.current.delete(name);
      else directory.current.set(name, node);
    }
    this.#unsyncedNames.push(transaction);
  }

  /** Returns how many bytes were written; fewer than given if the disk is full. */
  write(node: FileInode, bytes: Buffer, position: number): number {
    const length = node.current.writableBytes(bytes.length, position, this.freePages);
    const before = node.current.pageCount;
    node.write(bytes.subarray(0, length), position);
    this.#usedPages += node.current.pageCount - before;
    this.#filesAtRisk.add(node);
    return length;
  }

  truncate(node: FileInode, size: number): void {
    const before = node.current.pageCount;
    node.truncate(size);
    this.#usedPages += node.current.pageCount - before;
    this.#filesAtRisk.add(node);
  }

  syncFile(node: FileInode): void {
    node.sync();
    if (!node.isAtRisk) this.#filesAtRisk.delete(node);
  }

  /**
   * Makes this directory's name changes durable. Earlier changes that share an operation or a directory with them
   * become durable, too, to preserve the order.
   */
  syncDirectory(directory: DirectoryInode): void {
    const directories = new Set([directory]);
    const kept: NameTransaction[] = [];
    const left: NameTransaction[] = [];
    for (const transaction of this.#unsyncedNames.toReversed()) {
      const touches = transaction.some((change) => directories.has(change.directory));
      (touches ? kept : left).push(transaction);
      if (touches) for (const change of transaction) directories.add(change.directory);
    }
    for (const transaction of kept.reverse()) keep(transaction);
    this.#unsyncedNames = left.reverse();
  }

  /** No process may have open files. */
  replace(root: DirectoryInode): void {
    this.root = root;
    this.#unsyncedNames = [];
    this.#filesAtRisk.clear();
    this.#usedPages = restore(root);
  }

  cacheIdentity(node: FileInode): string {
    const number = this.#fileNumbers.get(node) ?? this.#fileNumbers.size;
    this.#fileNumbers.set(node, number);
    return `${this.#crashes}:${number}`;
  }

  /** The process has ended; the machine continues to run. */
  kill(): void {
    this.locks.clear();
  }

  /** A power failure. */
  crash(outcome: UnsyncedWritePolicy, prng: SeededPrng): CrashLosses & { lostNames: number } {
    this.#crashes++;
    this.locks.clear();
    const losses = { lostWrites: 0, tornWrites: 0, lostNames: this.#crashNames(outcome, prng) };
    for (const file of this.#filesAtRisk) file.crash(outcome, prng, losses);
    this.#filesAtRisk.clear();
    this.#usedPages = restore(this.root);
    return losses;
  }

  #crashNames(outcome: UnsyncedWritePolicy, prng: SeededPrng): number {
    const undone = new Set<DirectoryInode>();
    let lost = 0;
    for (const transaction of this.#unsyncedNames) {
      const follows = transaction.some((change) => undone.has(change.directory));
      if (!follows && (outcome === "kept" || (outcome === "random" && prng.chance(0.7)))) keep(transaction);
      else {
        lost++;
        for (const change of transaction) undone.add(change.directory);
      }
    }
    this.#unsyncedNames = [];
    return lost;
  }
}

function renameRefusal(node: SimulatedInode, replaced: SimulatedInode | undefined): string | undefined {
  if (replaced === undefined || node === replaced) return undefined;
  if (replaced instanceof FileInode) return node instanceof FileInode ? undefined : "ENOTDIR";
  if (node instanceof FileInode) return "EISDIR";
  return replaced.current.size > 0 ? "ENOTEMPTY" : undefined;
}

function keep(transaction: NameTransaction): void {
  for (const { directory, name, node } of transaction) {
    if (node === undefined) directory.durable.delete(name);
    else directory.durable.set(name, node);
  }
}

/** Resets the current names to the durable ones. Returns the number of pages in use. */
function restore(directory: DirectoryInode): number {
  let pages = 0;
  directory.current = new Map(directory.durable);
  for (const node of directory.current.values()) {
    if (node instanceof DirectoryInode) pages += restore(node);
    else pages += node.current.pageCount;
  }
  return pages;
}

function namesOf(path: string): string[] {
  assert(path.length > 0);
  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return names;
}
