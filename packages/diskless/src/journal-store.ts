/** The folder `diskless/` of an object store: listings, verified reads, and retries. */
import { backoffMs, type ObjectStore, ObjectStoreError, sleep, type World } from "@samsa/env";
import {
  type CheckpointHeader,
  type DecodedStoreObject,
  DisklessError,
  decodeStoreObject,
  fenceObjectContent,
  type JournalObjectHeader,
  journalFolder,
  journalObjectKey,
  type PackObjectHeader,
  packFolder,
} from "./stored-format.ts";

export const storeRetryBackoffMs = { min: 100, max: 2000 } as const;
/** A response can be truncated on its way, so an object with a wrong checksum is read again. */
const readsMax = 3;
const warningIntervalMs = 10_000;

export interface ListedJournalObject {
  readonly number: number;
  readonly isFence: boolean;
}

export interface ObjectStoreLocation {
  readonly store: ObjectStore;
  /** Empty, or with a slash at its end. */
  readonly prefix: string;
}

export class JournalStore {
  readonly #world: World;
  readonly #store: ObjectStore;
  readonly #folder: string;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(world: World, { store, prefix }: ObjectStoreLocation) {
    this.#world = world;
    this.#store = store;
    this.#folder = `${prefix}diskless/`;
  }

  /** For messages. */
  locationOf(key = ""): string {
    return `${this.#store.location}/${this.#folder}${key}`;
  }

  putNew(key: string, content: Buffer): Promise<boolean> {
    return this.#store.putNew(this.#folder + key, content);
  }

  delete(keys: readonly string[]): Promise<void> {
    return this.#store.delete(keys.map((key) => this.#folder + key));
  }

  /** Resolves to undefined if there is no such object. */
  async get(key: string, range?: { readonly from: number; readonly to: number }): Promise<Buffer | undefined> {
    try {
      return await this.#store.get(this.#folder + key, range);
    } catch (error) {
      if (error instanceof ObjectStoreError && error.problem === "missing") return undefined;
      throw error;
    }
  }

  /** Resolves to the sizes of the objects in a folder, by name. Subfolders may belong to somebody else. */
  async list(folder: string): Promise<Map<string, number>> {
    const prefix = this.#folder + folder;
    const sizes = new Map<string, number>();
    for await (const { key, sizeInBytes } of this.#store.list(prefix))
      if (!key.includes("/", prefix.length)) sizes.set(key.slice(prefix.length), sizeInBytes);
    return sizes;
  }

  /** In the order of their numbers. */
  async listJournal(): Promise<ListedJournalObject[]> {
    return [...(await this.list(journalFolder))]
      .filter(([name]) => /^\d{16}$/.test(name))
      .map(([name, size]) => ({ number: Number(name), isFence: size === fenceObjectContent.length }))
      .sort((one, other) => one.number - other.number);
  }

  /** Retries `request` while the store is unavailable. Rejects with `DisklessError` if the store refuses it. */
  async untilAvailable<T>(request: () => Promise<T>): Promise<T> {
    for (let retries = 0; ; retries++) {
      try {
        return await request();
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) throw error;
        if (error.problem !== "unavailable")
          throw new DisklessError(`${this.locationOf()} cannot be used: ${error.message}`, { cause: error });
        this.warnUnavailable(error.message);
      }
      await sleep(this.#world.clock, backoffMs(storeRetryBackoffMs, retries));
    }
  }

  warnUnavailable(problem: string): void {
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - this.#warnedMs < warningIntervalMs) return;
    this.#warnedMs = nowMs;
    this.#world.logger.warn(`${this.locationOf()} is unavailable; retrying`, { problem });
  }

  /** The following three wait for the store. They reject with `DisklessError` if the object is missing or damaged. */
  readJournalObject(number: number): Promise<DecodedStoreObject<JournalObjectHeader>> {
    return this.#read(journalObjectKey(number), (header) => header.kind === "fence" || header.number === number);
  }

  readCheckpoint(name: string): Promise<DecodedStoreObject<CheckpointHeader>> {
    return this.#read(packFolder + name, (header) => header.kind === "checkpoint" && header.name === name);
  }

  readPack(name: string): Promise<DecodedStoreObject<PackObjectHeader>> {
    return this.#read(packFolder + name, (header) => header.kind === "pack" && header.name === name);
  }

  async #read<Header extends JournalObjectHeader | CheckpointHeader | PackObjectHeader>(
    key: string,
    belongsHere: (header: Header) => boolean,
  ): Promise<DecodedStoreObject<Header>> {
    for (let reads = 1; reads <= readsMax; reads++) {
      const bytes = await this.untilAvailable(() => this.get(key));
      if (bytes === undefined) throw this.incomplete(key, "is missing");
      const object = decodeStoreObject(bytes, this.locationOf(key)) as DecodedStoreObject<Header> | undefined;
      if (object === undefined) continue;
      if (belongsHere(object.header)) return object;
      throw this.incomplete(key, "has the content of another object");
    }
    throw this.incomplete(key, "is damaged: its checksum is wrong");
  }

  incomplete(key: string, problem: string): DisklessError {
    return new DisklessError(
      `${this.locationOf(key)} ${problem}. Without it, acknowledged records would be lost. Restore the object from an earlier version or a copy of the store.`,
    );
  }
}
