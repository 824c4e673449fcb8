/**
 * A run: an immutable `.keys` file with the index entries of a range of offsets, sorted by hash and then by offset.
 * It has leaf pages with the entries, fence pages with the first entry of each leaf, and a page with its description
 * (docs/internals/key-index.md#files).
 *
 * Invariants: every page that is read has its CRC checked; an open run has nothing in memory but its description, and
 * fence pages in the node's `IndexCache`.
 */
import { crc32c } from "@samsa/protocol/records";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { readWithLatencyGuardAt } from "../files/latency-guarded-files.ts";
import type { IndexPage } from "../segments/index-cache.ts";
import type { StorageContext } from "../storage-context.ts";
import type { KeySeed } from "./key-hash.ts";

/** The hash and the place as 32-bit integers, and the offset as a double; little-endian. */
export const entryBytes = 16;
export const pageBytes = 4096;
/** The space of one more entry has the CRC. */
export const entriesPerPage = pageBytes / entryBytes - 1;
export const pageCrcAt = pageBytes - 4;
export const runFormatVersion = 1;

export interface KeyEntry {
  readonly offset: number;
  /** See `BatchKeys.visit`. */
  readonly place: number;
}

export interface KeyLookup {
  readonly hash: number;
  readonly fromOffset: number;
  readonly toOffset: number;
  readonly newestFirst: boolean;
  readonly entriesMax: number;
}

export interface RunDescription {
  readonly version: number;
  readonly topicId: string;
  readonly seed: KeySeed;
  readonly fromOffset: number;
  readonly toOffset: number;
  /** The epoch of the offset before `toOffset`. A log with this epoch there has the same records below it. */
  readonly leaderEpoch: number;
  readonly count: number;
}

export class DamagedRunError extends Error {
  override readonly name = "DamagedRunError";
  readonly file: CachedFileHandle;

  constructor(file: CachedFileHandle) {
    super(`${file.path} is damaged`);
    this.file = file;
  }
}

export const pagesFor = (entries: number): number => Math.ceil(entries / entriesPerPage);

/** Fills `target` with whole pages. Rejects with `DamagedRunError` or `FileSystemError`. */
export async function readPages(
  context: StorageContext,
  file: CachedFileHandle,
  target: Buffer,
  firstPage: number,
): Promise<void> {
  const bytesRead = await readWithLatencyGuardAt(context, file, target, firstPage * pageBytes);
  if (bytesRead < target.length) throw new DamagedRunError(file);
  for (let at = 0; at < target.length; at += pageBytes) {
    const crc = crc32c(target.subarray(at, at + pageCrcAt), firstPage + at / pageBytes);
    if (crc !== target.readUInt32LE(at + pageCrcAt)) throw new DamagedRunError(file);
  }
}

function isBefore(page: Buffer, slot: number, hash: number, offset: number): boolean {
  const own = page.readUInt32LE(slot * entryBytes);
  return own < hash || (own === hash && page.readDoubleLE(slot * entryBytes + 8) < offset);
}

export class KeyRun {
  readonly file: CachedFileHandle;
  readonly description: RunDescription;
  readonly #context: StorageContext;
  readonly #fences = new Map<number, IndexPage>();

  constructor(context: StorageContext, file: CachedFileHandle, description: RunDescription) {
    this.#context = context;
    this.file = file;
    this.description = description;
  }

  /** Returns undefined if the file is incomplete, or has another format. Rejects with `FileSystemError`. */
  static async open(context: StorageContext, file: CachedFileHandle): Promise<KeyRun | undefined> {
    const pages = file.now().sizeNow() / pageBytes;
    if (!Number.isInteger(pages) || pages === 0) return undefined;
    const page = Buffer.allocUnsafe(pageBytes);
    try {
      await readPages(context, file, page, pages - 1);
      const description: RunDescription = JSON.parse(page.toString("latin1", 0, pageCrcAt));
      return description.version === runFormatVersion ? new KeyRun(context, file, description) : undefined;
    } catch (error) {
      if (error instanceof DamagedRunError || error instanceof SyntaxError) return undefined;
      throw error;
    }
  }

  /** Like `RecentKeys.find`. Rejects like `readPages`. */
  async find(lookup: KeyLookup, found: KeyEntry[]): Promise<void> {
    const { hash, fromOffset, toOffset, newestFirst, entriesMax } = lookup;
    const { count } = this.description;
    const bound = newestFirst ? toOffset : fromOffset;
    const leaves = pagesFor(count);
    let low = 0;
    for (let high = leaves; low < high;) {
      const middle = (low + high) >>> 1;
      const number = leaves + Math.floor(middle / entriesPerPage);
      const page = this.#fences.get(number) ?? (await this.#readFences(number));
      page.isUsed = true;
      if (isBefore(page.bytes, middle % entriesPerPage, hash, bound)) low = middle + 1;
      else high = middle;
    }
    const step = newestFirst ? -1 : 1;
    const memory = this.#context.pool.take(pageBytes);
    const { bytes } = memory;
    try {
      for (let leaf = Math.max(0, low - 1); leaf >= 0 && leaf < leaves; leaf += step) {
        await readPages(this.#context, this.file, bytes, leaf);
        const slots = Math.min(entriesPerPage, count - leaf * entriesPerPage);
        const first = slotsBefore(bytes, slots, hash, bound) - (newestFirst ? 1 : 0);
        for (let slot = first; slot >= 0 && slot < slots; slot += step) {
          const offset = bytes.readDoubleLE(slot * entryBytes + 8);
          if (bytes.readUInt32LE(slot * entryBytes) !== hash || offset < fromOffset || offset >= toOffset) return;
          if (found.push({ offset, place: bytes.readUInt32LE(slot * entryBytes + 4) }) === entriesMax) return;
        }
      }
    } finally {
      memory.release();
    }
  }

  async #readFences(number: number): Promise<IndexPage> {
    const page = { pages: this.#fences, number, bytes: Buffer.allocUnsafeSlow(pageBytes), isUsed: false };
    await readPages(this.#context, this.file, page.bytes, number);
    this.#context.indexCache.add(page);
    return page;
  }

  /** A search that is in progress then fails with ECLOSED. */
  async close(): Promise<void> {
    await this.file.close();
    for (const page of this.#fences.values()) this.#context.indexCache.remove(page);
  }
}

function slotsBefore(page: Buffer, slots: number, hash: number, offset: number): number {
  let low = 0;
  for (let high = slots; low < high;) {
    const middle = (low + high) >>> 1;
    if (isBefore(page, middle, hash, offset)) low = middle + 1;
    else high = middle;
  }
  return low;
}
