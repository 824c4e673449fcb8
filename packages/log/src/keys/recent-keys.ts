/**
 * The newest entries of a key index, in memory and in the order of their offsets. An append only copies its entries;
 * the next search links those with the same hash.
 */
import type { BatchKeys } from "./batch-keys.ts";
import { entryBytes, type KeyEntry, type KeyLookup } from "./key-run.ts";

/** An entry, its link, and its share of the hash table and of the unused capacity. */
const entryCostBytes = 32;
/** A start reads the records of these entries again, so their size counts, too. */
const logBytesPerCostByte = 16;
const digitBits = 11;
const noWords = new Uint32Array(0);

export class RecentKeys {
  /** The entries are complete for the records in [fromOffset, toOffset). */
  readonly fromOffset: number;
  toOffset: number;
  count = 0;
  costBytes = 0;
  /** As in a run: the hash, the place, and two words that `#offsets` reads as one number. */
  #words = noWords;
  #offsets = new Float64Array(noWords.buffer);
  /** Numbers of entries, from 1: by hash the newest one, and for each entry the previous one with its hash. */
  #newest = noWords;
  #previous = noWords;
  #linked = 0;

  constructor(fromOffset: number) {
    this.fromOffset = fromOffset;
    this.toOffset = fromOffset;
  }

  /** `firstOffset` replaces that of the keys, which a leader collects before the batch has its offsets. */
  add({ words, count }: BatchKeys, firstOffset: number, logBytes: number): void {
    if (4 * (this.count + count) > this.#words.length) this.#grow(this.count + count);
    const own = this.#words;
    const offsets = this.#offsets;
    for (let at = 0, entry = this.count; at < 3 * count; at += 3, entry++) {
      own[4 * entry] = words[at] as number;
      own[4 * entry + 1] = words[at + 1] as number;
      offsets[2 * entry + 1] = firstOffset + (words[at + 2] as number);
    }
    this.count += count;
    this.costBytes += count * entryCostBytes + Math.ceil(logBytes / logBytesPerCostByte);
  }

  #grow(count: number): void {
    const words = new Uint32Array(4 * 2 ** Math.ceil(Math.log2(Math.max(count, 16))));
    words.set(this.#words);
    this.#words = words;
    this.#offsets = new Float64Array(words.buffer);
    this.#newest = noWords;
    this.#linked = 0;
  }

  /** Adds matching entries to `found` until it has `entriesMax`. */
  find({ hash, fromOffset, toOffset, newestFirst, entriesMax }: KeyLookup, found: KeyEntry[]): void {
    if (this.count === 0) return;
    this.#link();
    const wanted = entriesMax - found.length;
    const matches: number[] = [];
    for (let number = this.#newest[this.#slotOf(hash)] as number; number > 0;) {
      const offset = this.#offsets[2 * number - 1] as number;
      if (offset < fromOffset || (newestFirst && matches.length === wanted)) break;
      if (offset < toOffset) matches.push(number - 1);
      number = this.#previous[number - 1] as number;
    }
    for (const entry of newestFirst ? matches : matches.slice(-wanted).reverse())
      found.push({ offset: this.#offsets[2 * entry + 1] as number, place: this.#words[4 * entry + 1] as number });
  }

  #link(): void {
    if (this.#newest === noWords) {
      this.#newest = new Uint32Array(this.#words.length / 2);
      this.#previous = new Uint32Array(this.#words.length / 4);
    }
    while (this.#linked < this.count) {
      const slot = this.#slotOf(this.#words[4 * this.#linked] as number);
      this.#previous[this.#linked] = this.#newest[slot] as number;
      this.#newest[slot] = ++this.#linked;
    }
  }

  #slotOf(hash: number): number {
    const mask = this.#newest.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const number = this.#newest[slot] as number;
      if (number === 0 || this.#words[4 * (number - 1)] === hash) return slot;
    }
  }

  /** Returns the entries by hash and then by offset. A radix sort is stable, and several times as fast as `sort`. */
  sorted(): Uint32Array {
    const length = (this.count * entryBytes) / 4;
    const copies = [new Uint32Array(length), new Uint32Array(length)] as const;
    sortByDigit(this.#words, copies[0], 0);
    sortByDigit(copies[0], copies[1], digitBits);
    sortByDigit(copies[1], copies[0], 2 * digitBits);
    return copies[0];
  }
}

function sortByDigit(from: Uint32Array, to: Uint32Array, shift: number): void {
  const mask = 2 ** digitBits - 1;
  const starts = new Int32Array(mask + 2);
  for (let at = 0; at < to.length; at += 4) (starts[(((from[at] as number) >>> shift) & mask) + 1] as number) += 4;
  for (let digit = 1; digit <= mask; digit++) (starts[digit] as number) += starts[digit - 1] as number;
  for (let at = 0; at < to.length; at += 4) {
    const digit = ((from[at] as number) >>> shift) & mask;
    const target = starts[digit] as number;
    starts[digit] = target + 4;
    to[target] = from[at] as number;
    to[target + 1] = from[at + 1] as number;
    to[target + 2] = from[at + 2] as number;
    to[target + 3] = from[at + 3] as number;
  }
}
