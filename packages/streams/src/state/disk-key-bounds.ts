/**
 * Tells without a read that a table on disk lacks a key. Most lookups of windows and joins are for a new group or a new
 * time, so it keeps an upper bound of the bytes that follow each group.
 *
 * Invariant: a bound is never too low. Groups with the same hash share one, which only costs reads.
 */
import type { KeyPrefixLengthFunction } from "../stores/rows.ts";

/** They take 256 KiB, from the first key on. */
const slotBits = 15;

export class DiskKeyBounds {
  readonly #groupBytes: KeyPrefixLengthFunction;
  #ranks: Float64Array | undefined;

  constructor(groupBytes: KeyPrefixLengthFunction) {
    this.#groupBytes = groupBytes;
  }

  add(key: Buffer): void {
    this.#ranks ??= new Float64Array(2 ** slotBits);
    const groupBytes = this.#groupBytes(key);
    const slot = slotOf(key, groupBytes);
    this.#ranks[slot] = Math.max(this.#ranks[slot] as number, rankOf(key, groupBytes));
  }

  /** True if neither this key nor a later one of its group was added. */
  excludes(key: Buffer): boolean {
    if (this.#ranks === undefined) return true;
    const groupBytes = this.#groupBytes(key);
    return rankOf(key, groupBytes) > (this.#ranks[slotOf(key, groupBytes)] as number);
  }
}

/** FNV-1a, with its upper bits folded in. */
function slotOf(key: Buffer, groupBytes: number): number {
  let hash = 0x811c_9dc5 | 0;
  for (let at = 0; at < groupBytes; at++) hash = Math.imul(hash ^ (key[at] as number), 0x0100_0193);
  return (hash ^ (hash >>> slotBits)) & ((1 << slotBits) - 1);
}

/** Returns a positive number, which is not lower for a later key. The sum is rounded once, which keeps that order. */
function rankOf(key: Buffer, groupBytes: number): number {
  return wordAt(key, groupBytes) * 2 ** 32 + (wordAt(key, groupBytes + 4) + 1);
}

/** Missing bytes count as 0. */
function wordAt(key: Buffer, from: number): number {
  let word = 0;
  for (let at = from; at < from + 4; at++) word = (word << 8) | (at < key.length ? (key[at] as number) : 0);
  return word >>> 0;
}
