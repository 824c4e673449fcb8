/**
 * Keeps the parts of an LSM tree (`LsmStore`) as rows of the task's key-value store and its changelog. A *journal* row
 * has the changes of one commit, a *block* has sorted entries, and a *run* lists the blocks of one sorted sequence.
 *
 * Each row is written once and deleted once. Its key is its kind and an ascending id in six bytes, so LMDB appends,
 * whatever the keys of the entries are. Only the journal's ids begin at 0 again after each flush, because a changelog
 * would keep the deletion of each new id for a day.
 *
 * `freeze` keeps the current blocks for the reader of a snapshot. Until `thaw`, a *garbage* row lists those that the
 * tree no longer needs.
 */

import assert from "node:assert";
import { toBufferView } from "@samsa/values";
import { decodeRowBytes } from "../../formats/read-row.ts";
import { encodeRowBytes } from "../../formats/write-row.ts";
import type { PageStorage } from "../operator-store.ts";
import { Block } from "./block.ts";
import { blockCache, type CachedBlocks } from "./block-cache.ts";

/** The first byte of a row's key. A `PagedStore` uses 0. */
export const rowKinds = { journal: 1, run: 2, block: 3, garbage: 4 } as const;
type RowKind = (typeof rowKinds)[keyof typeof rowKinds];

/** A changelog can have gaps, if its writer has skipped the records that the brokers refused. */
export class LostStateError extends Error {
  constructor() {
    super("The view's changelog has lost a part of its state. REFRESH the view.");
  }
}

const idBytes = 6;
const cacheBytesMax = 512 * 1024;
/** Cached blocks of all stores reuse these buffers. A new one for each read would cause a full collection every few seconds. */
const spares = { buffers: [] as Buffer[], bytes: 8192, countMax: 256 };
const peeked = Buffer.allocUnsafeSlow(spares.bytes);

export class LsmRows {
  timestamp = 0;
  /** Set while a SELECT reads. Writers pass each block once, so they add none to the cache of the process. */
  sharesBlocks = false;
  readonly #storage: PageStorage;
  readonly #shared: CachedBlocks;
  readonly #blocks = new Map<number, Block>();
  readonly #buffers: Buffer[] = [];
  #cachedBytes = 0;
  /** The highest id so far. A run is written after its blocks, so `readAll` finds this id after a restart. */
  #lastId = 0;
  /** The blocks up to this id are not removed. */
  #frozenId = 0;
  #hasGarbage: boolean;

  constructor(storage: PageStorage, shared: CachedBlocks = new Map()) {
    this.#storage = storage;
    this.#shared = shared;
    this.#hasGarbage = this.readAll(rowKinds.garbage).length > 0;
  }

  /** The oldest comes first. */
  readAll(kind: RowKind): { readonly id: number; readonly value: Buffer }[] {
    const rows = this.#storage.rows
      .between(keyOf(kind, 0), keyOf(kind, 256 ** idBytes - 1))
      .map(([key, { value }]) => ({ id: key.readUIntBE(1, idBytes), value }));
    this.#lastId = Math.max(this.#lastId, rows.at(-1)?.id ?? 0);
    return rows;
  }

  get isCacheFull(): boolean {
    return this.#cachedBytes > cacheBytesMax;
  }

  /** The block is valid until `dropCache`. `lastKey` is the block's last key according to its run, as a check. */
  cachedBlock(id: number, lastKey: string): Block {
    return blockCache.get(this.#shared, id) ?? this.#blocks.get(id) ?? this.#load(id, lastKey);
  }

  readBlock(id: number, spare?: Buffer): Block {
    const row = this.#storage.rows.get(keyOf(rowKinds.block, id), spare);
    if (row === undefined) throw new LostStateError();
    return new Block(row.value);
  }

  /** Reads a block without caching it. The block is valid until the next call. */
  peekBlock(id: number): Block {
    return this.readBlock(id, peeked);
  }

  /** Returns the id. */
  add(kind: RowKind, value: Uint8Array, id: number = ++this.#lastId): number {
    this.#set(keyOf(kind, id), toBufferView(value));
    return id;
  }

  remove(kind: RowKind, ids: Iterable<number>): void {
    for (const id of ids) {
      if (kind === rowKinds.block) blockCache.delete(this.#shared, id);
      this.#set(keyOf(kind, id), null);
    }
  }

  removeBlocks(ids: Iterable<number>): void {
    const { garbage, unused = [] } = Object.groupBy(ids, (id) => (id <= this.#frozenId ? "garbage" : "unused"));
    this.remove(rowKinds.block, unused);
    if (garbage === undefined) return;
    this.add(rowKinds.garbage, encodeRowBytes(garbage));
    this.#hasGarbage = true;
  }

  /** Returns a reader of the current blocks, which stay until `thaw`. */
  freeze(): LsmRows {
    this.#frozenId = this.#lastId;
    return new LsmRows(this.#storage, this.#shared);
  }

  thaw(): void {
    this.#frozenId = 0;
    if (!this.#hasGarbage) return;
    for (const { id, value } of this.readAll(rowKinds.garbage)) {
      this.remove(rowKinds.block, decodeRowBytes(value) as readonly number[]);
      this.remove(rowKinds.garbage, [id]);
    }
    this.#hasGarbage = false;
  }

  dropCache(): void {
    if (this.#cachedBytes === 0) return;
    this.#blocks.clear();
    this.#cachedBytes = 0;
    spares.buffers.push(...this.#buffers.splice(0).slice(0, spares.countMax - spares.buffers.length));
  }

  /** Makes room for the blocks of other stores. */
  dropSharedBlocks(): void {
    for (const id of this.#shared.keys()) blockCache.delete(this.#shared, id);
  }

  #load(id: number, lastKey: string): Block {
    const spare = spares.buffers.pop() ?? Buffer.allocUnsafeSlow(spares.bytes);
    const block = this.readBlock(id, spare);
    assert(block.lastEntry.key === lastKey, "A block of the view's state is not that of its run. REFRESH the view.");
    if (this.sharesBlocks && blockCache.admits(block)) {
      const copy = new Block(Buffer.from(new Uint8Array(block.bytes).buffer));
      blockCache.add(this.#shared, id, copy);
      spares.buffers.push(spare);
      return copy;
    }
    this.#buffers.push(spare);
    this.#blocks.set(id, block);
    this.#cachedBytes += Math.max(spares.bytes, block.bytes.length);
    return block;
  }

  #set(key: Buffer, value: Buffer | null): void {
    const { timestamp } = this;
    this.#storage.writeChange(key, value, timestamp);
    this.#storage.rows.set(key, value && { value, timestamp });
  }
}

function keyOf(kind: RowKind, id: number): Buffer {
  const key = Buffer.allocUnsafe(1 + idBytes);
  key[0] = kind;
  key.writeUIntBE(id, 1, idBytes);
  return key;
}
