/**
 * Maps each key in the dirty part of a log to its latest offset, by a 128-bit hash of the key.
 *
 * The hash (HalfSipHash-2-4, with four outputs) has a new random key for each map, so that nobody can construct
 * collisions. The map grows with the number of keys, up to the limit. It consists of many tables that grow
 * independently, because rehashing millions of keys at once would block the event loop for a large part of a second.
 *
 * Invariants: there are at most `keysMax` keys; `get` returns the offset of the last `put`; `latestOffset` is the last
 * offset that was processed.
 */
import assert from "node:assert";

/**
 * Four words of hash and two of offset. The high word of the offset is stored plus one, so that 0 marks an empty slot.
 */
const wordsPerEntry = 6;
const entryBytes = wordsPerEntry * 4;
/** The initial number of slots in all tables together. Each table has at least `tableSlotsMin`. */
const slotsAtFirst = 1 << 12;
/** With fewer slots, a table could fill up before it grows, and searches end at an empty slot. */
const tableSlotsMin = 4;
/** The most slots per table. Rehashing that many takes a millisecond. */
const tableSlotsMax = 1 << 16;
const growAtLoad = 0.7;
const highWord = 0x1_0000_0000;

export interface OffsetMapOptions {
  /** `log.cleaner.dedupe.buffer.size` */
  readonly bytesMax: number;
  /** `log.cleaner.io.buffer.load.factor` */
  readonly loadFactor: number;
  /** 8 random bytes. */
  readonly seed: Buffer;
}

interface Table {
  words: Int32Array;
  slots: number;
  count: number;
}

export class OffsetMap {
  readonly keysMax: number;
  /** The most slots of each table in this map. */
  readonly #slotsMax: number;
  readonly #seed0: number;
  readonly #seed1: number;
  /** A power of two. */
  readonly #tables: readonly Table[];
  #isTableFull = false;
  #count = 0;
  readonly #hash = new Int32Array(4);
  latestOffset = -1;

  constructor({ bytesMax, loadFactor, seed }: OffsetMapOptions) {
    const slotsMax = Math.floor(bytesMax / entryBytes);
    const tables = 2 ** Math.ceil(Math.log2(Math.max(1, slotsMax / tableSlotsMax)));
    this.#slotsMax = Math.floor(slotsMax / tables);
    this.keysMax = Math.min(slotsMax - 1, Math.floor(slotsMax * loadFactor));
    assert(this.keysMax >= 1, "the offset map must have room for at least one key");
    this.#seed0 = seed.readInt32LE(0);
    this.#seed1 = seed.readInt32LE(4);
    const slots = Math.min(Math.max(tableSlotsMin, slotsAtFirst / tables), this.#slotsMax);
    this.#tables = Array.from({ length: tables }, () => emptyTable(slots));
  }

  get count(): number {
    return this.#count;
  }

  /**
   * Keys are distributed evenly enough that no table fills up before `keysMax` is reached, unless the load factor is
   * close to 1.
   */
  get isFull(): boolean {
    return this.#count >= this.keysMax || this.#isTableFull;
  }

  get bytesInMemory(): number {
    return this.#tables.reduce((bytes, { words }) => bytes + words.byteLength, 0);
  }

  /** Must not be called when the map is full. */
  put(bytes: Buffer, start: number, length: number, offset: number): void {
    this.#hashOf(bytes, start, length);
    const table = this.#tableOf();
    let at = this.#find(table);
    if (table.words[at + 5] === 0) {
      assert(!this.isFull, "the offset map is full");
      if (table.count >= table.slots * growAtLoad && table.slots < this.#slotsMax) {
        grow(table, Math.min(table.slots * 2, this.#slotsMax));
        at = this.#find(table);
      }
      table.words.set(this.#hash, at);
      table.count++;
      this.#count++;
      // One slot stays empty, because searches end there.
      if (table.count === this.#slotsMax - 1) this.#isTableFull = true;
    }
    table.words[at + 4] = (offset % highWord) | 0;
    table.words[at + 5] = Math.floor(offset / highWord) + 1;
  }

  /** Returns -1 if the key is not in the map. */
  get(bytes: Buffer, start: number, length: number): number {
    this.#hashOf(bytes, start, length);
    const table = this.#tableOf();
    const at = this.#find(table);
    const high = table.words[at + 5] as number;
    return high === 0 ? -1 : (high - 1) * highWord + ((table.words[at + 4] as number) >>> 0);
  }

  #tableOf(): Table {
    return this.#tables[(this.#hash[1] as number) & (this.#tables.length - 1)] as Table;
  }

  /** Returns the position of the hash, or the empty slot where it would be inserted. */
  #find({ words, slots }: Table): number {
    const hash = this.#hash;
    const h0 = hash[0] as number;
    const h1 = hash[1] as number;
    const h2 = hash[2] as number;
    const h3 = hash[3] as number;
    let slot = (h0 >>> 1) % slots;
    for (;;) {
      const at = slot * wordsPerEntry;
      if (words[at + 5] === 0) return at;
      if (words[at] === h0 && words[at + 1] === h1 && words[at + 2] === h2 && words[at + 3] === h3) return at;
      slot = slot + 1 === slots ? 0 : slot + 1;
    }
  }

  #hashOf(b: Buffer, start: number, length: number): void {
    const state = sipState;
    state.v0 = this.#seed0;
    state.v1 = this.#seed1 ^ 0xee;
    state.v2 = 0x6c796765 ^ this.#seed0;
    state.v3 = 0x74656462 ^ this.#seed1;
    const whole = start + (length & ~3);
    let at = start;
    for (; at < whole; at += 4) {
      absorb(
        (b[at] as number) |
          ((b[at + 1] as number) << 8) |
          ((b[at + 2] as number) << 16) |
          ((b[at + 3] as number) << 24),
      );
    }
    let last = length << 24;
    for (let shift = 0; at < start + length; at++, shift += 8) last |= (b[at] as number) << shift;
    absorb(last);
    state.v2 ^= 0xee;
    for (let word = 0; word < 4; word++) {
      rounds(4);
      this.#hash[word] = state.v1 ^ state.v3;
      state.v1 ^= 0xdd + word;
    }
  }
}

function emptyTable(slots: number): Table {
  return { words: new Int32Array(slots * wordsPerEntry), slots, count: 0 };
}

function grow(table: Table, slots: number): void {
  const old = table.words;
  const words = new Int32Array(slots * wordsPerEntry);
  for (let from = 0; from < old.length; from += wordsPerEntry) {
    if (old[from + 5] === 0) continue;
    let slot = ((old[from] as number) >>> 1) % slots;
    while (words[slot * wordsPerEntry + 5] !== 0) slot = slot + 1 === slots ? 0 : slot + 1;
    const to = slot * wordsPerEntry;
    for (let word = 0; word < wordsPerEntry; word++) words[to + word] = old[from + word] as number;
  }
  table.slots = slots;
  table.words = words;
}

const sipState = { v0: 0, v1: 0, v2: 0, v3: 0 };

function absorb(word: number): void {
  sipState.v3 ^= word;
  rounds(2);
  sipState.v0 ^= word;
}

function rounds(count: number): void {
  let { v0, v1, v2, v3 } = sipState;
  for (let round = 0; round < count; round++) {
    v0 = (v0 + v1) | 0;
    v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
    v0 = (v0 << 16) | (v0 >>> 16);
    v2 = (v2 + v3) | 0;
    v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
    v2 = (v2 << 16) | (v2 >>> 16);
  }
  sipState.v0 = v0;
  sipState.v1 = v1;
  sipState.v2 = v2;
  sipState.v3 = v3;
}
