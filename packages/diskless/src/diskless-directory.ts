/** Opens a directory whose changes are journaled in an object store. */
import {
  type DirectoryJournal,
  FileSystemError,
  type JournalStatus,
  type ObjectStore,
  readableSize,
  type World,
} from "@samsa/env";
import { CacheDirectory } from "./cache-directory.ts";
import { CheckpointScheduler } from "./checkpoint-schedule.ts";
import { createFencedObjectStore } from "./fenced-store.ts";
import { JournalStore, type ObjectStoreLocation } from "./journal-store.ts";
import { JournalWriter } from "./journal-writer.ts";
import { createJournaledFileSystem } from "./journaled-files.ts";
import { createRequestCountingStore, type StoreRequestCounts } from "./request-counts.ts";
import { checkConditionalWrites } from "./store-probe.ts";
import { DisklessError, journalFolder } from "./stored-format.ts";
import { type JournalTakeoverOptions, type JournalTakeoverResult, takeOverJournal } from "./takeover.ts";

const progressIntervalMs = 2000;

export interface DisklessOptions extends ObjectStoreLocation, Pick<JournalTakeoverOptions, "beforeFence"> {
  /** An absolute path. */
  readonly directory: string;
  /** `samsa.diskless.interval.ms` */
  readonly intervalMs: number;
  /** `samsa.diskless.checkpoint.objects` */
  readonly checkpointObjects: number;
}

export interface DisklessDirectory {
  /** The world for the node: its file system records the directory's changes, and it has the journal. */
  readonly world: World & { readonly journal: DirectoryJournal };
  /** The store for tiered storage. */
  readonly store: ObjectStore;
  /** Another node has taken over. */
  readonly isFenced: boolean;
  /** From now on a store that stays unavailable ends the journal, so that the node can stop. */
  beginStop(): void;
  /** Stores the remaining changes if it can, and unlocks the directory. Never rejects. */
  close(): Promise<void>;
}

/**
 * Downloads or uploads the directory, and fences the previous writer. Waits while the store is unavailable. Rejects
 * with `DisklessError`, `FileSystemError`, or the error of `beforeFence`.
 */
export async function openDisklessDirectory(world: World, options: DisklessOptions): Promise<DisklessDirectory> {
  const counts: StoreRequestCounts = { writes: 0, reads: 0 };
  const objects = createRequestCountingStore(options.store, counts);
  const store = new JournalStore(world, { store: objects, prefix: options.prefix });
  const directory = await CacheDirectory.lock(world.files, options.directory);
  let opened: OpenDirectory | undefined;
  try {
    await checkConditionalWrites(world, store);
    const takeover = await takeOverJournal(world, { store, directory, beforeFence: options.beforeFence });
    opened = new OpenDirectory(world, options, { ...takeover, store, objects, counts, directory });
    await opened.begin();
    return opened;
  } catch (error) {
    await (opened?.close() ?? directory.unlock());
    throw error;
  }
}

interface DirectoryParts extends JournalTakeoverResult {
  readonly store: JournalStore;
  readonly objects: ObjectStore;
  readonly counts: StoreRequestCounts;
  readonly directory: CacheDirectory;
}

class OpenDirectory implements DisklessDirectory, DirectoryJournal {
  readonly world: DisklessDirectory["world"];
  readonly store: ObjectStore;
  readonly ended: Promise<Error>;
  readonly #parts: DirectoryParts;
  readonly #writer: JournalWriter;
  readonly #checkpoints: CheckpointScheduler;
  #countedSinceMs = 0;

  constructor(world: World, { directory, intervalMs, checkpointObjects }: DisklessOptions, parts: DirectoryParts) {
    const { store, position, fence } = parts;
    // In a folder, acknowledgements must not wait for the threads that write packs and segments.
    world.threads.shares.addFolder(store.locationOf(journalFolder).slice(0, -1));
    const stored = (number: number, sizeInBytes: number): void => {
      this.#noteStored(number);
      this.#checkpoints.stored(number, sizeInBytes);
    };
    const writer = new JournalWriter(world, { store, position, fence, intervalMs, stored });
    this.#parts = parts;
    this.#writer = writer;
    this.#checkpoints = new CheckpointScheduler(world, {
      store,
      writer,
      directory,
      position,
      fence,
      checkpointObjects,
    });
    const files = createJournaledFileSystem({ ...world, directory, tree: position.tree, recorder: writer });
    this.world = { ...world, files, journal: this };
    this.store = createFencedObjectStore(parts.objects, writer);
    this.ended = writer.ended;
  }

  /** Lets the next start on this directory detect a store that has lost its newest objects. */
  #noteStored(number: number): void {
    const { directory, store } = this.#parts;
    try {
      directory.updateMark(store.locationOf(), number);
    } catch (error) {
      // An older number is still true.
      if (!(error instanceof FileSystemError)) throw error;
    }
  }

  async begin(): Promise<void> {
    const { store, position, fence, needsUpload, counts } = this.#parts;
    const { clock, logger } = this.world;
    if (needsUpload) await this.#upload();
    const isNew = !needsUpload && position.last.number === 0;
    const fields = { fence, files: position.tree.files.size, size: readableSize(position.tree.sizeInBytes) };
    logger.info(`${isNew ? "Began a new" : "Took over the"} journal in ${store.locationOf()}`, fields);
    Object.assign(counts, { writes: 0, reads: 0 });
    this.#countedSinceMs = clock.monotonicMs();
    this.#checkpoints.begin();
  }

  /** The directory becomes a cache only when the store has all of it. */
  async #upload(): Promise<void> {
    const { store, position, directory } = this.#parts;
    const { clock, logger } = this.world;
    const total = readableSize(position.tree.sizeInBytes);
    logger.info(`Uploading ${total} from ${directory.path} to ${store.locationOf()}`);
    let loggedMs = clock.monotonicMs();
    await this.#checkpoints.write((bytes) => {
      if (clock.monotonicMs() - loggedMs < progressIntervalMs) return;
      loggedMs = clock.monotonicMs();
      logger.info(`Uploaded ${readableSize(bytes)} of ${total}`);
    });
    await directory.mark(store.locationOf(), this.#writer.storedNumber);
  }

  get isFenced(): boolean {
    return this.#writer.isFenced;
  }

  get hasEnded(): boolean {
    return this.#writer.hasEnded;
  }

  get problem(): string | undefined {
    return this.#writer.problem;
  }

  whenStored(done: (error: Error | undefined) => void): void {
    this.#writer.whenStored(done);
  }

  status(): JournalStatus {
    const { store, position, counts } = this.#parts;
    const { objects, journalBytes, packBytes } = this.#checkpoints;
    return {
      location: store.locationOf(),
      problem: this.problem ?? null,
      lastObject: this.#writer.storedNumber,
      journalObjects: objects,
      journalBytes,
      packBytes,
      backlogBytes: this.#writer.backlogBytes,
      directoryBytes: position.tree.sizeInBytes,
      writeRequests: counts.writes,
      readRequests: counts.reads,
      countedMs: Math.round(this.world.clock.monotonicMs() - this.#countedSinceMs),
    };
  }

  beginStop(): void {
    this.#writer.beginStop();
  }

  async close(): Promise<void> {
    const writer = this.#writer;
    writer.beginStop();
    await writer.flush().catch(() => {});
    writer.end(new DisklessError("The diskless journal is closed, because the node is stopping."));
    await this.#parts.directory.unlock();
  }
}
