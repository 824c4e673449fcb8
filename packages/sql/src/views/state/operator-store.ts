/**
 * The state of one operator in one task: rows by sorted keys. A key is a group and a suffix, and the rows of a group can
 * be read in order.
 */
import type { StoreContext } from "@samsa/streams/internals";
import { decodeRowBytes } from "../../formats/read-row.ts";
import { encodeRowBytes } from "../../formats/write-row.ts";
import type { Row } from "../../values/sql-value.ts";
import { afterAllKeys, hashKey } from "./sort-keys.ts";

export type StoreEntry = readonly [key: string, value: Row];

const groupLengthMax = 200;
/** No group is that long. */
const sizeKey = "\xff";
const pageRows = { min: 16, max: 1024 };

/** The beginning of all keys of a group. */
export function groupPrefix(group: string): string {
  const short = group.length <= groupLengthMax ? group : hashKey(group);
  return String.fromCharCode(short.length) + short;
}

export function groupPrefixLength(key: Buffer): number {
  return Math.min(key.length, 1 + (key[0] ?? 0));
}

export function keyBytes(key: string): Buffer {
  return Buffer.from(key, "latin1");
}

export class OperatorStore {
  /** The timestamp of further writes. */
  timestamp = 0;
  readonly #context: Pick<StoreContext, "rows" | "writeChange">;
  #unsavedGrowth = 0;

  constructor(context: Pick<StoreContext, "rows" | "writeChange">) {
    this.#context = context;
  }

  /** The number of entries. */
  get size(): number {
    return Number(this.get(sizeKey)?.[0] ?? 0) + this.#unsavedGrowth;
  }

  get(key: string): Row | undefined {
    const stored = this.#context.rows.get(keyBytes(key));
    return stored && decodeRowBytes(stored.value);
  }

  /** An undefined value deletes the entry. Callers know whether it exists, which saves a read. */
  put(key: string, value: Row | undefined, exists: boolean): void {
    if (value === undefined && !exists) return;
    this.#unsavedGrowth += Number(value !== undefined) - Number(exists);
    this.write(key, value);
  }

  /** Like `put`, for entries that `size` does not count. */
  write(key: string, value: Row | undefined): void {
    const { timestamp } = this;
    const bytes = keyBytes(key);
    const encoded = value === undefined ? null : (encodeRowBytes(value) as Buffer);
    this.#context.writeChange(bytes, encoded, timestamp);
    this.#context.rows.set(bytes, encoded && { value: encoded, timestamp });
  }

  /** Yields the entries of one group from `first` to those that begin with `last`. They may be changed meanwhile. */
  *scan(first: string, last: string = first): Generator<StoreEntry, void, undefined> {
    const end = keyBytes(last + afterAllKeys);
    for (let from = first, count = pageRows.min; ; count = Math.min(4 * count, pageRows.max), from += "\0") {
      const page = this.#context.rows.between(keyBytes(from), end, count);
      for (const [key, { value }] of page) {
        from = key.toString("latin1");
        yield [from, decodeRowBytes(value)];
      }
      if (page.length < count) return;
    }
  }

  /** Returns the last entry of the group up to the key `end`. */
  last(prefix: string, end: string): StoreEntry | undefined {
    const found = this.#context.rows.lastBetween(keyBytes(prefix), keyBytes(end));
    return found && [found[0].toString("latin1"), decodeRowBytes(found[1].value)];
  }

  /** Deletes the entries that `scan` yields. */
  clear(first: string, last: string = first): void {
    for (const [key] of this.scan(first, last)) this.put(key, undefined, true);
  }

  /** Must be called before a commit. */
  saveSize(): void {
    if (this.#unsavedGrowth !== 0) this.write(sizeKey, [this.size]);
    this.#unsavedGrowth = 0;
  }
}

/** Whether the key is that of an operator's entry. */
export function isEntryKey(key: Buffer): boolean {
  return key[0] !== sizeKey.charCodeAt(0);
}
