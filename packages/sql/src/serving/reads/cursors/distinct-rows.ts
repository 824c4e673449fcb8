/**
 * The hash table that cursors use for joins and groups. It holds rows with distinct keys, in the order in which they
 * were added, and uses open addressing. Unlike a `Map`, it needs no string for a key of several columns, and a large
 * table misses the processor's cache less often.
 */

import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { compareSortValues, mapKeyOfColumns, sortKey } from "../../../storage/stores/sort-keys.ts";

const firstSlotBits = 7;
const loadMax = 3 / 4;
/** A small typed array costs more to allocate than to use. */
const firstSlots: readonly number[] = Array.from({ length: 2 << firstSlotBits }, () => 0);
const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

export class DistinctRows<Item extends Row = Row> {
  readonly rows: Item[] = [];
  readonly #keys: readonly number[];
  readonly #seed: number;
  /**
   * Each slot is two numbers: a hash and the row's position plus one, or two zeros if it is free. The high bits of a
   * hash choose its slot.
   */
  #slots: number[] | Int32Array = firstSlots.slice();
  #shift = 32 - firstSlotBits;
  /** The result of the last `find`. It is checked first, because consecutive rows often have the same key. */
  #last = -1;

  /** `seed` must be unpredictable, or a user could insert rows that all have the same hash. */
  constructor(keys: readonly number[], seed: number) {
    this.#keys = keys;
    this.#seed = seed;
  }

  /** Returns the position of the stored row whose key equals these columns of `row`, or -1. NULL equals NULL. */
  find(row: Row, columns: readonly number[]): number {
    if (this.#last >= 0 && this.#isIdentical(this.#last, row, columns)) return this.#last;
    const hash = this.#hashOf(row, columns);
    const slots = this.#slots;
    for (let at = 2 * (hash >>> this.#shift); ; at = (at + 2) & (slots.length - 1)) {
      const position = (slots[at + 1] as number) - 1;
      if (position >= 0 && !(slots[at] === hash && this.#hasKey(position, row, columns))) continue;
      this.#last = position;
      return position;
    }
  }

  /** Adds a row whose key is new and will not change. Returns the row's position. */
  add(row: Item): number {
    const count = this.rows.push(row);
    if (2 * count > loadMax * this.#slots.length) this.#grow();
    this.#place(this.#hashOf(row, this.#keys), count);
    return count - 1;
  }

  #hashOf(row: Row, columns: readonly number[]): number {
    let hash = this.#seed;
    for (let at = 0; at < columns.length; at++) {
      const value = row[columns[at] as number] ?? null;
      hash = typeof value === "number" && (value | 0) === value ? mix(hash, value) : mixValue(hash, value);
    }
    return mix(hash, 0);
  }

  #isIdentical(position: number, row: Row, columns: readonly number[]): boolean {
    const own = this.rows[position] as Row;
    const keys = this.#keys;
    for (let at = 0; at < keys.length; at++) if (own[keys[at] as number] !== row[columns[at] as number]) return false;
    return true;
  }

  #hasKey(position: number, row: Row, columns: readonly number[]): boolean {
    const own = this.rows[position] as Row;
    const keys = this.#keys;
    for (let at = 0; at < keys.length; at++) {
      const one = own[keys[at] as number] ?? null;
      const other = row[columns[at] as number] ?? null;
      if (one !== other && compareSortValues(one, other) !== 0) return false;
    }
    return true;
  }

  #place(hash: number, number: number): void {
    const slots = this.#slots;
    let at = 2 * (hash >>> this.#shift);
    while (slots[at + 1] !== 0) at = (at + 2) & (slots.length - 1);
    slots[at] = hash;
    slots[at + 1] = number;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    this.#shift--;
    for (let at = 0; at < old.length; at += 2)
      if (old[at + 1] !== 0) this.#place(old[at] as number, old[at + 1] as number);
  }
}

function mix(hash: number, bits: number): number {
  const product = Math.imul(hash ^ bits, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** Values with the same sort key have the same hash. A BIGINT column has both numbers and bigints. */
function mixValue(given: number, value: SqlValue): number {
  if (value === null || typeof value === "boolean" || Number.isNaN(value)) return mix(given, value === true ? -1 : -2);
  const key =
    typeof value === "bigint" ? mapKeyOfColumns([value], [0]) : typeof value === "object" ? sortKey(value) : value;
  if (typeof key === "number") {
    double[0] = key;
    return (key | 0) === key ? mix(given, key) : mix(mix(given, halves[0] as number), halves[1] as number);
  }
  let hash = given;
  for (let at = 0; at < key.length; at++) hash = mix(hash, key.charCodeAt(at));
  return mix(hash, key.length);
}
