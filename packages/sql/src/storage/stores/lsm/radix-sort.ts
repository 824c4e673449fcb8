/**
 * Sorts the encoded entries of a buffer by their keys, without decoding or moving them: only their positions are
 * sorted. Each step skips the bytes that all keys of a part share, and divides the part by the next byte. Equal keys
 * keep their order.
 */

import { Entry, type EntryBytes } from "./entry.ts";

/** Up to this many entries are compared with each other. */
const fewEntries = 12;
const entriesPerYield = 1024;
/** The end of a key is the digit 0. */
const digitCount = 257;
const offsets = new Int32Array(digitCount);

/** `starts` has the positions of the entries, and is sorted in place. */
export function* sortEntries(source: EntryBytes, starts: Int32Array): Generator<void, void, undefined> {
  const sorter = new RadixSort(source, starts);
  while (sorter.sortSome()) yield;
}

class RadixSort {
  readonly #source: EntryBytes;
  readonly #starts: Int32Array;
  readonly #moved: Int32Array;
  readonly #digits: Uint16Array;
  /** Three numbers for each unsorted part: its range in `#starts`, and the bytes that its keys are known to share. */
  readonly #parts: number[];
  readonly #one = new Entry();
  readonly #other = new Entry();

  constructor(source: EntryBytes, starts: Int32Array) {
    this.#source = source;
    this.#starts = starts;
    this.#moved = new Int32Array(starts.length);
    this.#digits = new Uint16Array(starts.length);
    this.#parts = [0, starts.length, 0];
  }

  /** Returns false at the end. */
  sortSome(): boolean {
    const parts = this.#parts;
    for (let count = 0; count < entriesPerYield && parts.length > 0;) {
      const known = parts.pop() as number;
      const end = parts.pop() as number;
      const first = parts.pop() as number;
      if (end - first <= fewEntries) this.#sortByInsertion(first, end);
      else this.#partition(first, end, this.#sharedLength(first, end, known));
      count += end - first;
    }
    return parts.length > 0;
  }

  /** Only the key of the returned entry is valid. */
  #keyAt(index: number, reused: Entry): Entry {
    return reused.pointTo(this.#source, this.#starts[index] as number, 0);
  }

  #sortByInsertion(first: number, end: number): void {
    const starts = this.#starts;
    for (let next = first + 1; next < end; next++) {
      const entry = this.#keyAt(next, this.#one);
      let at = next;
      for (; at > first && entry.compare(this.#keyAt(at - 1, this.#other)) < 0; at--)
        starts[at] = starts[at - 1] as number;
      starts[at] = entry.start;
    }
  }

  #sharedLength(first: number, end: number, known: number): number {
    const { bytes } = this.#source;
    const { keyStart, keyLength } = this.#keyAt(first, this.#one);
    let length = keyLength;
    for (let index = first + 1; index < end && length > known; index++) {
      const other = this.#keyAt(index, this.#other);
      const lengthMax = Math.min(length, other.keyLength);
      for (length = known; length < lengthMax && bytes[keyStart + length] === bytes[other.keyStart + length];) length++;
    }
    return length;
  }

  #partition(first: number, end: number, depth: number): void {
    const { bytes } = this.#source;
    const [starts, moved, digits] = [this.#starts, this.#moved, this.#digits];
    offsets.fill(0);
    for (let index = first; index < end; index++) {
      const { keyStart, keyEnd } = this.#keyAt(index, this.#one);
      const digit = keyStart + depth < keyEnd ? 1 + (bytes[keyStart + depth] as number) : 0;
      digits[index] = digit;
      (offsets[digit] as number)++;
    }
    for (let digit = 0, offset = first; digit < digitCount; digit++) {
      const count = offsets[digit] as number;
      if (count > 1 && digit > 0) this.#parts.push(offset, offset + count, depth + 1);
      offsets[digit] = offset;
      offset += count;
    }
    for (let index = first; index < end; index++)
      moved[(offsets[digits[index] as number] as number)++] = starts[index] as number;
    for (let index = first; index < end; index++) starts[index] = moved[index] as number;
  }
}
