/**
 * Rebuilds the directory from the store: the checkpoint that the newest journal object names, then the journal after it.
 *
 * Invariant: each object with changes follows the one that it names as its predecessor. A late start may put its fence
 * into a deleted number, so a fence alone does not prove that nothing is missing.
 */
import { hasParentSegment, readableSize, type World } from "@samsa/env";
import type { CacheDirectory } from "./cache-directory.ts";
import { JournaledFileTree } from "./file-tree.ts";
import type { JournalStore, ListedJournalObject } from "./journal-store.ts";
import {
  type CheckpointHeader,
  DisklessError,
  type FileChange,
  type FileChangesHeader,
  type FileExtent,
  journalObjectKey,
} from "./stored-format.ts";

const packsInFlightMax = 4;
const journalObjectsInFlightMax = 16;
/** The space for the journal after a checkpoint. */
const replayBytes = 1024 ** 3;
const progressIntervalMs = 2000;

/** Where a writer continues. */
export interface JournalResumePosition {
  readonly tree: JournaledFileTree;
  readonly checkpoint: CheckpointHeader | undefined;
  /** The newest object with changes. */
  readonly last: Pick<FileChangesHeader, "number" | "fence">;
  /** The objects with changes after the checkpoint. */
  readonly objects: number;
  readonly bytes: number;
}

export function emptyJournalPosition(tree: JournaledFileTree): JournalResumePosition {
  return { tree, checkpoint: undefined, last: { number: 0, fence: 0 }, objects: 0, bytes: 0 };
}

/** Resolves to the header of the newest object with changes; undefined if there is none. Rejects with `DisklessError`. */
export async function readNewestChangesHeader(
  store: JournalStore,
  entries: readonly ListedJournalObject[],
): Promise<FileChangesHeader | undefined> {
  for (let number = entries.at(-1)?.number ?? 0; number > 0; number--) {
    const { header } = await store.readJournalObject(number);
    if (header.kind === "changes") return header;
  }
  return undefined;
}

export class JournalDownload implements JournalResumePosition {
  readonly tree: JournaledFileTree = new JournaledFileTree();
  checkpoint: CheckpointHeader | undefined;
  last: JournalResumePosition["last"] = { number: 0, fence: 0 };
  objects = 0;
  bytes = 0;
  readonly #world: World;
  readonly #store: JournalStore;
  readonly #directory: string;
  #loggedMs: number;

  private constructor(world: World, store: JournalStore, directory: string) {
    this.#world = world;
    this.#store = store;
    this.#directory = directory;
    this.#loggedMs = world.clock.monotonicMs();
  }

  /** Replaces the content of the directory. Rejects with `DisklessError` or `FileSystemError`. */
  static async upTo(
    world: World,
    store: JournalStore,
    { directory, newest }: { readonly directory: CacheDirectory; readonly newest: FileChangesHeader },
  ): Promise<JournalDownload> {
    const download = new JournalDownload(world, store, directory.path);
    const checkpoint = newest.checkpoint === null ? undefined : (await store.readCheckpoint(newest.checkpoint)).header;
    await directory.mark(store.locationOf(), newest.number);
    await directory.clear();
    await makeRoom(world, directory, checkpoint?.files.reduce((sum, { size }) => sum + size, 0) ?? 0);
    if (checkpoint !== undefined) await download.#unpack(checkpoint);
    await download.replayUpTo(newest);
    await directory.deletePrevious();
    return download;
  }

  async #unpack(checkpoint: CheckpointHeader): Promise<void> {
    for (const path of checkpoint.directories) await this.#apply(["mkdir", path]);
    const byPack = new Map(Object.keys(checkpoint.packs).map((name) => [name, [] as [string, FileExtent][]]));
    for (const { path, id, size, extents } of checkpoint.files) {
      await this.#apply(["create", path, id]);
      if (size > 0) await this.#apply(["truncate", id, size]);
      Object.assign(this.tree.files.get(id) ?? {}, { extents, changedFrom: Number.POSITIVE_INFINITY });
      for (const extent of extents) byPack.get(extent[2])?.push([path, extent]);
    }
    const total = Object.values(checkpoint.packs).reduce((sum, size) => sum + size, 0);
    let loaded = 0;
    const packs = readAhead([...byPack.keys()], packsInFlightMax, (name) => this.#store.readPack(name));
    try {
      for await (const { header, body } of packs) {
        for (const [path, [position, length, , from]] of byPack.get(header.name) ?? [])
          this.#write(path, body.subarray(from, from + length), position);
        byPack.delete(header.name);
        loaded += body.length;
        this.#logProgress(`${readableSize(loaded)} of ${readableSize(total)} of the checkpoint`);
      }
    } catch (error) {
      // The checks before the fence may still follow, and would take the zeros in these files for their content.
      const incomplete = new Set([...byPack.values()].flat().map(([path]) => path));
      if (error instanceof DisklessError) for (const path of incomplete) await this.#apply(["remove", path]);
      throw error;
    }
    this.checkpoint = checkpoint;
    this.last = { number: checkpoint.number, fence: 0 };
  }

  /** Applies the objects that are not applied yet. Rejects with `DisklessError` or `FileSystemError`. */
  async replayUpTo(newest: FileChangesHeader): Promise<void> {
    const store = this.#store;
    const first = this.last.number + 1;
    const numbers = Array.from({ length: newest.number - first + 1 }, (_, index) => first + index);
    const objects = readAhead(numbers, journalObjectsInFlightMax, (number) => store.readJournalObject(number));
    for await (const { header, body, sizeInBytes } of objects) {
      if (header.kind === "fence") continue;
      if (header.previous !== this.last.number) throw store.incomplete(journalObjectKey(header.previous), "is missing");
      // The fence of a checkpoint's last object is not known.
      if (header.fence <= this.last.number && this.last.fence !== 0 && this.last.fence !== header.fence)
        throw store.incomplete(journalObjectKey(header.previous), "was replaced by the object of another node");
      let from = 0;
      for (const change of header.changes) {
        const length = change[0] === "write" ? change[3] : 0;
        await this.#apply(change, body.subarray(from, from + length));
        from += length;
      }
      this.last = { number: header.number, fence: header.fence };
      this.objects++;
      this.bytes += sizeInBytes;
      this.#logProgress(`${header.number - first + 1} of ${numbers.length} journal objects`);
    }
    if (this.last.number !== newest.number) throw store.incomplete(journalObjectKey(newest.number), "is missing");
  }

  async #apply(change: FileChange, bytes: Buffer = Buffer.alloc(0)): Promise<void> {
    const { files } = this.#world;
    const pathOf = (id: number): string => this.tree.files.get(id)?.path ?? "";
    switch (change[0]) {
      case "mkdir":
        await files.makeDirectory(this.#absolute(change[1]));
        break;
      case "create": {
        const parent = change[1].slice(0, Math.max(0, change[1].lastIndexOf("/")));
        if (parent !== "" && !this.tree.has(parent)) await files.makeDirectory(this.#absolute(parent));
        files.openNow(this.#absolute(change[1]), "create").closeNow();
        break;
      }
      case "write":
        this.#write(pathOf(change[1]), bytes, change[2]);
        break;
      case "truncate": {
        const file = files.openNow(this.#absolute(pathOf(change[1])), "write");
        try {
          file.truncateNow(change[2]);
        } finally {
          file.closeNow();
        }
        break;
      }
      case "rename":
        files.renameNow(this.#absolute(change[1]), this.#absolute(change[2]));
        break;
      case "remove":
        if (this.tree.fileAt(change[1]) === undefined) await files.removeTree(this.#absolute(change[1]));
        else files.removeNow(this.#absolute(change[1]));
    }
    this.tree.apply(change);
  }

  #write(path: string, bytes: Buffer, position: number): void {
    const file = this.#world.files.openNow(this.#absolute(path), "write");
    try {
      file.writeNow([bytes], position);
    } finally {
      file.closeNow();
    }
  }

  #absolute(path: string): string {
    if (path !== "" && !hasParentSegment(path)) return `${this.#directory}/${path}`;
    throw new DisklessError(
      `The journal in ${this.#store.locationOf()} has the invalid path "${path}", which is outside the log directory.`,
    );
  }

  #logProgress(progress: string): void {
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - this.#loggedMs < progressIntervalMs) return;
    this.#loggedMs = nowMs;
    this.#world.logger.info(`Downloaded ${progress}`);
  }
}

async function makeRoom({ files }: World, directory: CacheDirectory, checkpointBytes: number): Promise<void> {
  if ((await files.space(directory.path)).usableBytes >= checkpointBytes + replayBytes) return;
  await directory.emptyPrevious();
  const { usableBytes } = await files.space(directory.path);
  if (usableBytes >= checkpointBytes) return;
  throw new DisklessError(
    `${directory.path} has ${readableSize(usableBytes)} of free space, but the download needs ${readableSize(checkpointBytes)}. Free some space, or use a larger disk.`,
  );
}

/** Yields the results in the order of `keys`, with at most `inFlightMax` reads started and not yet consumed. */
async function* readAhead<Key, Result>(
  keys: readonly Key[],
  inFlightMax: number,
  read: (key: Key) => Promise<Result>,
): AsyncGenerator<Result> {
  const inFlight: Promise<Result>[] = [];
  for (const key of keys) {
    const result = read(key);
    // The rejection is reported when it is this read's turn.
    result.catch(() => {});
    inFlight.push(result);
    if (inFlight.length === inFlightMax) yield* inFlight.splice(0, 1);
  }
  yield* inFlight;
}
