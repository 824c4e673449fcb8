/**
 * Writes a checkpoint: the bytes that no pack has yet, then the list of all files. And deletes what it has replaced.
 *
 * Files keep changing while they are copied. That is harmless, because the journal object that names the checkpoint
 * comes after all these changes, and a replay repeats them.
 *
 * Invariant: at least half of each pack of a checkpoint is in use, so packs take at most twice the directory's size.
 */
import type { FileSystem } from "@samsa/env";
import { checkCachedFileSize, type JournaledFile, type JournaledFileTree } from "./file-tree.ts";
import type { JournalStore } from "./journal-store.ts";
import {
  type CheckpointHeader,
  encodeStoreObject,
  type FileExtent,
  journalObjectKey,
  packFolder,
  packObjectName,
  parsePackObjectName,
} from "./stored-format.ts";

export const checkpointPackBytesMax: number = 16 * 1024 * 1024;
/** The last extents of a growing file are copied again up to this size, which keeps their number small. */
const mergedExtentBytesMax = 1024 * 1024;

export interface CheckpointOptions {
  readonly files: FileSystem;
  readonly directory: string;
  readonly tree: JournaledFileTree;
  /** The journal object whose changes are the last ones in the tree. */
  readonly number: number;
  readonly previous: CheckpointHeader | undefined;
  readonly nextName: () => string;
  /** Resolves when the object is in the store. */
  readonly put: (key: string, content: Buffer) => Promise<void>;
}

/** Takes the state of the tree synchronously. Rejects with `FileSystemError`, or with the error of `put`. */
export async function writeCheckpoint(options: CheckpointOptions): Promise<CheckpointHeader> {
  const { tree, number, previous, nextName, put } = options;
  const directories = tree.directories();
  const keptPacks = keepExtents([...tree.files.values()], previous?.packs ?? {});
  const planned = Array.from(tree.files.values(), (file) => ({ file, path: file.path, size: file.size }));
  const packs = new PackWriter(options);
  const files = [];
  for (const { file, path, size } of planned) {
    const extents: FileExtent[] = [];
    for (const kept of [...file.extents, undefined]) {
      extents.push(...(await packs.copy(file, endOf(extents.at(-1)), kept?.[0] ?? size)));
      if (kept !== undefined) extents.push(kept);
    }
    files.push({ path, id: file.id, size, extents });
  }
  await packs.flush();
  const name = nextName();
  const sizes = { ...keptPacks, ...packs.sizes };
  const checkpoint: CheckpointHeader = { kind: "checkpoint", name, number, directories, files, packs: sizes };
  await put(packFolder + name, encodeStoreObject(checkpoint));
  for (const { id, extents } of files) Object.assign(tree.files.get(id) ?? {}, { extents });
  return checkpoint;
}

const endOf = (extent: FileExtent | undefined): number => (extent === undefined ? 0 : extent[0] + extent[1]);

/** Leaves each file the extents that need not be copied. Returns the sizes of their packs. */
function keepExtents(files: readonly JournaledFile[], packSizes: CheckpointHeader["packs"]): Record<string, number> {
  const usedBytes = new Map<string, number>();
  for (const file of files) {
    file.extents = unchangedExtents(file);
    file.changedFrom = Number.POSITIVE_INFINITY;
    for (const [, length, pack] of file.extents) usedBytes.set(pack, (usedBytes.get(pack) ?? 0) + length);
  }
  const kept = Object.entries(packSizes).filter(([pack, size]) => 2 * (usedBytes.get(pack) ?? 0) >= size);
  const keptSizes = Object.fromEntries(kept);
  for (const file of files) file.extents = file.extents.filter(([, , pack]) => pack in keptSizes);
  return keptSizes;
}

function unchangedExtents({ extents, changedFrom, size }: JournaledFile): FileExtent[] {
  const unchanged = extents
    .filter(([position]) => position < changedFrom)
    .map(
      ([position, length, ...inPack]): FileExtent => [position, Math.min(length, changedFrom - position), ...inPack],
    );
  for (let last = unchanged.at(-1); last !== undefined; last = unchanged.at(-1)) {
    if (last[1] > Math.min(size - endOf(last), mergedExtentBytesMax)) break;
    unchanged.pop();
  }
  return unchanged;
}

/** Fills one pack at a time. */
class PackWriter {
  readonly sizes: Record<string, number> = {};
  readonly #options: CheckpointOptions;
  #name: string | undefined;
  #parts: Buffer[] = [];
  #bytes = 0;

  constructor(options: CheckpointOptions) {
    this.#options = options;
  }

  /** Stops early if the file has been removed. */
  async copy(file: JournaledFile, from: number, to: number): Promise<FileExtent[]> {
    const extents: FileExtent[] = [];
    for (let position = from; position < to && this.#options.tree.files.has(file.id);) {
      const length = Math.min(to - position, checkpointPackBytesMax - this.#bytes);
      this.#parts.push(await this.#read(file, position, length));
      this.#name ??= this.#options.nextName();
      extents.push([position, length, this.#name, this.#bytes]);
      this.#bytes += length;
      position += length;
      if (this.#bytes === checkpointPackBytesMax) await this.flush();
    }
    return extents;
  }

  /** Has zeros where the file has been truncated meanwhile. */
  async #read(recorded: JournaledFile, position: number, length: number): Promise<Buffer> {
    const { files, directory } = this.#options;
    const bytes = Buffer.alloc(length);
    const file = files.openNow(`${directory}/${recorded.path}`, "read");
    await new Promise<void>((resolve, reject) => {
      checkCachedFileSize(file, recorded);
      file.read(bytes, position, (error) => (error === undefined ? resolve() : reject(error)));
    }).finally(() => file.closeNow());
    return bytes;
  }

  async flush(): Promise<void> {
    const name = this.#name;
    if (name === undefined) return;
    const content = encodeStoreObject({ kind: "pack", name }, this.#parts);
    this.sizes[name] = this.#bytes;
    this.#name = undefined;
    this.#parts = [];
    this.#bytes = 0;
    await this.#options.put(packFolder + name, content);
  }
}

/**
 * Deletes the journal objects that `checkpoint` contains, and the packs that it does not use. A journal object must
 * name it. Fences stay, or a frozen node could write instead. So do the packs of successors, because this node
 * may have been fenced. Rejects with `ObjectStoreError`.
 */
export async function deleteObjectsBeforeCheckpoint(
  store: JournalStore,
  checkpoint: CheckpointHeader | undefined,
  { fence, previousFence }: { readonly fence: number; readonly previousFence: number },
): Promise<void> {
  const contained = (await store.listJournal()).filter((entry) => entry.number <= (checkpoint?.number ?? 0));
  await store.delete(contained.filter(({ isFence }) => !isFence).map(({ number }) => journalObjectKey(number)));
  const names: string[] = [];
  let previousSequence = 0;
  for (const name of (await store.list(packFolder)).keys()) {
    const writer = parsePackObjectName(name);
    if (writer === undefined || writer.fence > fence) continue;
    if (writer.fence === previousFence) previousSequence = Math.max(previousSequence, writer.sequence);
    names.push(name);
  }
  // In a folder, a write that the predecessor did not finish leaves a file that is not listed.
  if (previousFence > 0) names.push(packObjectName(previousFence, previousSequence + 1));
  const unused = names.filter((name) => name !== checkpoint?.name && checkpoint?.packs[name] === undefined);
  await store.delete(unused.map((name) => packFolder + name));
}
