/**
 * The rows of an `LsmStore` in the task's store. Each is written once and deleted once. Its key is its kind and an
 * ascending id in six bytes, so LMDB appends, whatever the keys of the entries are. The journal begins at 0 after each
 * flush, because a changelog would keep the deletion of each new id for a day.
 */
import { toBufferView } from "@samsa/values";
import type { PageStorage } from "../state/operator-store.ts";
import { Block } from "./block.ts";

/** 0 is the kind of a `PagedStore`. */
export const rowKinds = { journal: 1, run: 2, block: 3 } as const;
type RowKind = (typeof rowKinds)[keyof typeof rowKinds];

const idBytes = 6;
const cacheBytesMax = 512 * 1024;

export class LsmRows {
  timestamp = 0;
  readonly #storage: PageStorage;
  readonly #blocks = new Map<number, Block>();
  #cachedBytes = 0;
  /** A run is written after its blocks, so `readAll` finds it. */
  #lastId = 0;

  constructor(storage: PageStorage) {
    this.#storage = storage;
  }

  /** The oldest comes first. */
  readAll(kind: RowKind): { readonly id: number; readonly value: Buffer }[] {
    const rows = this.#storage.rows
      .between(keyOf(kind, 0), keyOf(kind, 256 ** idBytes - 1))
      .map(([key, { value }]) => ({ id: key.readUIntBE(1, idBytes), value }));
    this.#lastId = Math.max(this.#lastId, rows.at(-1)?.id ?? 0);
    return rows;
  }

  block(id: number): Block {
    return this.#blocks.get(id) ?? this.#load(id);
  }

  /** Returns the id. */
  add(kind: RowKind, value: Uint8Array, id: number = ++this.#lastId): number {
    this.#set(keyOf(kind, id), toBufferView(value));
    return id;
  }

  remove(kind: RowKind, ids: Iterable<number>): void {
    for (const id of ids) this.#set(keyOf(kind, id), null);
  }

  dropCache(): void {
    if (this.#cachedBytes > 0) this.#blocks.clear();
    this.#cachedBytes = 0;
  }

  #load(id: number): Block {
    const row = this.#storage.rows.get(keyOf(rowKinds.block, id));
    if (row === undefined) throw new Error("The view's changelog has lost a part of its state. REFRESH the view.");
    if (this.#cachedBytes > cacheBytesMax) this.dropCache();
    const block = new Block(row.value);
    this.#blocks.set(id, block);
    this.#cachedBytes += row.value.length;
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
