/**
 * A hash table of rows by key. It also has deletions, which hide rows of the level below. Uncommitted changes can be
 * reverted.
 *
 * Entries are numbered in the order in which their keys were added. Only `revert` removes keys.
 */
import type { ValueAndTimestamp } from "../stores/key-value-store.ts";
import type { KeyHashFunction } from "./key-hash.ts";
import { InMemoryRowLog } from "./row-log.ts";

const entriesMin = 64;

export class RowHashTable {
  readonly #hash: KeyHashFunction;
  readonly #log = new InMemoryRowLog();
  /**
   * Open addressing: each slot has the number of an entry plus one, or 0 if it is free. At least half of the slots are
   * free.
   */
  #slots = new Int32Array(2 * entriesMin);
  #hashes = new Int32Array(entriesMin);
  /** The position in the log of each entry's latest row. */
  #positions = new Float64Array(entriesMin);
  #count = 0;
  #committedCount = 0;
  #committedEnd = 0;
  /** The entries that changed since the last commit, each followed by its previous position. */
  #before: number[] = [];

  constructor(hash: KeyHashFunction) {
    this.#hash = hash;
  }

  /** The number of entries, including deletions. */
  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#log.bytes;
  }

  /** Returns null if the row was deleted, and undefined if the table has no entry for the key. */
  get(key: Buffer): ValueAndTimestamp<Buffer> | null | undefined {
    const entry = this.#find(key, this.#hash(key));
    return entry < 0 ? undefined : this.#log.rowAt(this.#positions[entry] as number);
  }

  /** Sets the row of the key. Null deletes it. Returns the entry if it existed, and has now lost or regained its row. */
  set(key: Buffer, row: ValueAndTimestamp<Buffer> | null): number | undefined {
    const hash = this.#hash(key);
    const found = this.#find(key, hash);
    const position = this.#log.append(key, row);
    if (found < 0) {
      this.#add(~found, hash, position);
      return undefined;
    }
    const before = this.#positions[found] as number;
    if (found < this.#committedCount && before < this.#committedEnd) this.#before.push(found, before);
    this.#positions[found] = position;
    return this.#log.isDeletionAt(before) === (row === null) ? undefined : found;
  }

  isDeletion(entry: number): boolean {
    return this.#log.isDeletionAt(this.#positions[entry] as number);
  }

  keyOf(entry: number): Buffer {
    return this.#log.keyAt(this.#positions[entry] as number);
  }

  /** Returns the timestamp followed by the value; null for a deletion. */
  timeAndValueOf(entry: number): Buffer | null {
    return this.#log.timeAndValueAt(this.#positions[entry] as number);
  }

  commit(): void {
    this.#committedCount = this.#count;
    this.#committedEnd = this.#log.end;
    if (this.#before.length > 0) this.#before = [];
  }

  revert(): void {
    const before = this.#before;
    for (let at = 0; at < before.length; at += 2) this.#positions[before[at] as number] = before[at + 1] as number;
    this.#before = [];
    this.#count = this.#committedCount;
    this.#fillSlots(this.#slots.length);
  }

  /** Returns the key's entry, or the bitwise complement of the free slot for it. */
  #find(key: Buffer, hash: number): number {
    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const entry = (this.#slots[slot] as number) - 1;
      if (entry < 0) return ~slot;
      if (this.#hashes[entry] === hash && this.#log.hasKeyAt(this.#positions[entry] as number, key)) return entry;
    }
  }

  #add(slot: number, hash: number, position: number): void {
    const entry = this.#count++;
    this.#hashes[entry] = hash;
    this.#positions[entry] = position;
    this.#slots[slot] = entry + 1;
    if (this.#count === this.#hashes.length) this.#grow();
  }

  #grow(): void {
    const length = 2 * this.#hashes.length;
    const hashes = new Int32Array(length);
    const positions = new Float64Array(length);
    hashes.set(this.#hashes);
    positions.set(this.#positions);
    this.#hashes = hashes;
    this.#positions = positions;
    this.#fillSlots(2 * length);
  }

  #fillSlots(length: number): void {
    const slots = new Int32Array(length);
    for (let entry = 0; entry < this.#count; entry++) {
      let slot = (this.#hashes[entry] as number) & (length - 1);
      while (slots[slot] !== 0) slot = (slot + 1) & (length - 1);
      slots[slot] = entry + 1;
    }
    this.#slots = slots;
  }
}
