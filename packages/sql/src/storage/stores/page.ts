/**
 * Neighbouring entries of an operator's state, as one row of its store. A row costs a changelog record and a write to
 * disk, which is ten times the work of an entry.
 *
 * A page has the keys above `after` and up to `upTo`. Its key in the store is a zero byte and `upTo`. Its value has the
 * version of row-bytes.ts and `after`, and then each entry: its key, the size of its value in four little-endian bytes,
 * and the value. A key has its length as a varint. Pages never overlap, and an empty one is not stored.
 */
import type { StoreRows } from "@samsa/streams/internals";
import type { Row } from "../../common/values/sql-value.ts";
import { ByteWriter } from "../formats/byte-writer.ts";
import { ValueReader } from "../formats/read-row.ts";
import { rowBytesVersion } from "../formats/row-bytes-form.ts";
import { writeValue } from "../formats/write-row.ts";
import { afterAllKeys } from "./sort-keys.ts";

/** A page ends with the entry that reaches its limit. */
const pageBytes = { min: 256, max: 8192 };
/** A page with more entries than this for each change is halved, so that a random key rewrites few other entries. */
const entriesPerChangeMax = 4;
const sizeBytes = 4;

const out = new ByteWriter();
const storeKeyOf = (upTo: string): Buffer => Buffer.from(`\0${upTo}`, "latin1");
const [firstStoreKey, lastStoreKey] = [storeKeyOf(""), storeKeyOf(afterAllKeys)];

export class Page {
  after: string;
  readonly upTo: string;
  keys: string[] = [];
  /** Zero if the store does not have the page. */
  storedBytes = 0;
  /** An unchanged value is its position in the stored bytes. */
  #values: (Row | number)[] = [];
  #reader: ValueReader | undefined;
  #changes = 0;

  constructor(after: string, upTo: string) {
    this.after = after;
    this.upTo = upTo;
  }

  /** Returns the page of the key, which is an empty one between stored pages. */
  static read(rows: Pick<StoreRows, "between" | "lastBetween">, key: string): Page {
    const [next] = rows.between(storeKeyOf(key), lastStoreKey, 1);
    const reader = next && new ValueReader(next[1].value);
    const after = reader === undefined ? afterAllKeys : readKey(reader);
    if (next === undefined || reader === undefined || key <= after)
      return new Page(rows.lastBetween(firstStoreKey, storeKeyOf(key))?.[0].toString("latin1", 1) ?? "", after);
    const page = new Page(after, next[0].toString("latin1", 1));
    page.#reader = reader;
    page.storedBytes = reader.bytes.length;
    while (!reader.isAtEnd) {
      page.keys.push(readKey(reader));
      page.#values.push(reader.skip(reader.bytes.readUInt32LE(reader.skip(sizeBytes))));
    }
    return page;
  }

  /** Returns the position of the first key that is not below `key`. */
  indexOf(key: string): number {
    const { keys } = this;
    let low = 0;
    // The last key is tested first, because most entries are added in order.
    for (let high = keys.length, middle = high - 1; low < high; middle = (low + high) >>> 1)
      if ((keys[middle] as string) < key) low = middle + 1;
      else high = middle;
    return low;
  }

  valueAt(index: number): Row {
    const value = this.#values[index] as Row | number;
    if (typeof value !== "number") return value;
    const reader = this.#reader as ValueReader;
    reader.at = value;
    return reader.value() as Row;
  }

  replace(index: number, value: Row): void {
    this.#values[index] = value;
    this.#changes++;
  }

  insert(index: number, key: string, value: Row): void {
    insertAt(this.keys, index, key);
    insertAt(this.#values, index, value);
    this.#changes++;
  }

  remove(index: number, count: number): void {
    this.keys.splice(index, count);
    this.#values.splice(index, count);
    this.#changes += count;
  }

  /** Moves the first half of a changed page to a new one. */
  split(): Page {
    const count = this.keys.length >>> 1;
    const first = new Page(this.after, this.#boundBefore(count));
    first.keys = this.keys.splice(0, count);
    first.#values = this.#values.splice(0, count);
    first.#reader = this.#reader;
    first.#changes = count;
    this.after = first.upTo;
    return first;
  }

  /** Writes a changed page as one stored page or several. The object must not be used afterwards. */
  save(write: (key: Buffer, value: Buffer | null) => void): void {
    const { keys, storedBytes } = this;
    if (this.#changes === 0) return;
    if (keys.length === 0 && storedBytes > 0) write(storeKeyOf(this.upTo), null);
    const isSparse = keys.length > entriesPerChangeMax * this.#changes;
    const bytesMax = Math.min(pageBytes.max, isSparse ? Math.max(pageBytes.min, 0.55 * storedBytes) : pageBytes.max);
    for (let index = 0, bound = this.after; index < keys.length;) {
      out.truncate(0);
      out.byte(rowBytesVersion);
      writeKey(bound);
      index = this.#writeEntries(index, bytesMax);
      bound = index < keys.length ? this.#boundBefore(index) : this.upTo;
      write(storeKeyOf(bound), out.take());
    }
  }

  /**
   * Returns the index of the next entry. A large entry gets its own page, so changes of neighbours do not rewrite it.
   */
  #writeEntries(first: number, bytesMax: number): number {
    this.#writeEntry(first);
    let index = first + 1;
    for (; index < this.keys.length && out.length < bytesMax; index++) {
      const before = out.length;
      this.#writeEntry(index);
      if (out.length - before <= pageBytes.max) continue;
      out.truncate(before);
      break;
    }
    return index;
  }

  #writeEntry(index: number): void {
    const value = this.#values[index] as Row | number;
    writeKey(this.keys[index] as string);
    if (typeof value === "number") {
      const { bytes } = this.#reader as ValueReader;
      out.bytes(bytes.subarray(value - sizeBytes, value + bytes.readUInt32LE(value - sizeBytes)));
      return;
    }
    out.reserve(sizeBytes);
    out.end += sizeBytes;
    const before = out.length;
    writeValue(out, value);
    const size = out.length - before;
    out.buffer.writeUInt32LE(size, out.end - size - sizeBytes);
  }

  /** A short bound between a key and the one before it. */
  #boundBefore(index: number): string {
    const [previous, next] = [this.keys[index - 1] as string, this.keys[index] as string];
    let length = 1;
    while (previous.charCodeAt(length - 1) === next.charCodeAt(length - 1)) length++;
    return length < next.length ? next.slice(0, length) : previous;
  }
}

function insertAt<Item>(items: Item[], index: number, item: Item): void {
  if (index === items.length) items.push(item);
  else items.splice(index, 0, item);
}

function readKey(reader: ValueReader): string {
  return reader.bytes.latin1Slice(reader.skip(reader.count()), reader.at);
}

function writeKey(key: string): void {
  out.count(key.length);
  out.latin1(key);
}
