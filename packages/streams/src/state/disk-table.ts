/** The rows of one store on disk: a database of its own in the task's LMDB environment. */
import { KafkaError } from "@samsa/client";
import type { Database, RootDatabase } from "lmdb";
import type { ValueAndTimestamp } from "../stores/key-value-store.ts";
import type { KeyRange, StoreRow } from "../stores/rows.ts";
import {
  appendLongKeyToValue,
  diskKeyLowerBound,
  diskKeyUpperBound,
  isTooLongForDiskKey,
  longKeysSharePrefix,
  splitLongKeyFromValue,
  toDiskKey,
  unhashedKeyBytesMax,
} from "./disk-key.ts";
import { addRowChecksum, verifyAndStripRowChecksum } from "./row-bytes.ts";

/**
 * Rows are read in batches, so that no cursor stays open. The batches start small, because many callers need only a few
 * rows.
 */
const pageRowsMin = 8;
const pageRowsMax = 512;
const timeBytes = 8;
const pooledBytesMin = 4096;
/** LMDB's error codes for a corrupted page: MDB_PAGE_NOTFOUND, MDB_CORRUPTED and MDB_PANIC. */
const damageCodes = [-30797, -30796, -30795];

export interface CountedRange extends KeyRange {
  /** The most rows that the caller needs. It only sizes the first read. */
  readonly countMax?: number;
}

type Bytes = Database<Buffer, Buffer>;

export class LmdbStoreTable {
  readonly #database: Bytes;
  readonly #name: string;
  isDamaged = false;

  constructor(environment: RootDatabase<Buffer, Buffer>, name: string) {
    this.#name = name;
    this.#database = environment.openDB<Buffer, Buffer>({ name, encoding: "binary", keyEncoding: "binary" });
  }

  get count(): number {
    return (this.#database.getStats() as { entryCount: number }).entryCount;
  }

  get(key: Buffer, spare?: Buffer): ValueAndTimestamp<Buffer> | undefined {
    const onDisk = toDiskKey(key);
    const found = this.#read(() => this.#database.getBinaryFast(onDisk));
    if (found === undefined) return undefined;
    const bytes = this.#checked(onDisk, copyOf(found, spare));
    if (key.length <= unhashedKeyBytesMax) return rowOf(bytes);
    const long = splitLongKeyFromValue(bytes);
    return long.key.equals(key) ? rowOf(long.timeAndValue) : undefined;
  }

  *range(range: CountedRange): Generator<StoreRow, void, undefined> {
    const { from, to, isReversed = false } = range;
    const isWithin = ([key]: StoreRow): boolean =>
      (from === undefined || key.compare(from) >= 0) && (to === undefined || key.compare(to) <= 0);
    /** Long keys with the same beginning. All of them must be read before they can be sorted. */
    let alike: { readonly first: Buffer; readonly rows: StoreRow[] } | undefined;
    for (const { key, value } of this.#entries(range)) {
      if (alike !== undefined && !(isTooLongForDiskKey(key) && longKeysSharePrefix(key, alike.first))) {
        yield* sorted(alike.rows, isReversed);
        alike = undefined;
      }
      const row = entryRow(key, this.#checked(key, value));
      if (!isWithin(row)) continue;
      if (!isTooLongForDiskKey(key)) yield row;
      else if (alike === undefined) alike = { first: key, rows: [row] };
      else alike.rows.push(row);
    }
    if (alike !== undefined) yield* sorted(alike.rows, isReversed);
  }

  /** Yields all keys, without reading and checking their rows. */
  *keys(): Generator<Buffer, void, undefined> {
    for (
      let start: Buffer | undefined = diskKeyLowerBound(undefined), exclusiveStart = false;
      start !== undefined;
      exclusiveStart = true
    ) {
      const options = { start, exclusiveStart, limit: pageRowsMax };
      const page: Buffer[] = this.#read(() => [...this.#database.getKeys(options)]);
      for (const key of page) yield isTooLongForDiskKey(key) ? this.#longKeyOf(key) : key.subarray(1);
      start = page[pageRowsMax - 1];
    }
  }

  #longKeyOf(onDisk: Buffer): Buffer {
    const bytes = this.#read(() => this.#database.getBinary(onDisk)) ?? Buffer.alloc(0);
    return splitLongKeyFromValue(this.#checked(onDisk, bytes)).key;
  }

  /** Must be called in a transaction, like all writes. If `timeAndValue` is null, the row is deleted. */
  set(key: Buffer, timeAndValue: Buffer | null): void {
    const onDisk = toDiskKey(key);
    if (timeAndValue === null) this.#database.removeSync(onDisk);
    else {
      const row = key.length <= unhashedKeyBytesMax ? timeAndValue : appendLongKeyToValue(timeAndValue, key);
      this.#database.putSync(onDisk, addRowChecksum(onDisk, row));
    }
  }

  clear(): void {
    this.#database.clearSync();
  }

  #checked(key: Buffer, bytes: Buffer): Buffer {
    const row = verifyAndStripRowChecksum(key, bytes);
    if (row !== undefined) return row;
    this.isDamaged = true;
    throw new KafkaError("KAFKA_STORAGE_ERROR", `${this.#name} on disk are corrupt: invalid checksum`);
  }

  #read<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (cause) {
      this.isDamaged ||= isDamage(cause);
      throw new KafkaError("KAFKA_STORAGE_ERROR", `${this.#name} cannot be read from disk`, { cause });
    }
  }

  *#entries({
    from,
    to,
    isReversed = false,
    countMax = pageRowsMin,
  }: CountedRange): Generator<{ key: Buffer; value: Buffer }, void, undefined> {
    const [lowest, highest] = [diskKeyLowerBound(from), diskKeyUpperBound(to)];
    const end = isReversed ? lowest : highest;
    let start = isReversed ? highest : lowest;
    for (
      let limit = Math.min(pageRowsMin, Math.max(1, countMax)), isFirst = true;
      ;
      limit = Math.min(2 * limit, pageRowsMax), isFirst = false
    ) {
      const options = { start, end, limit, reverse: isReversed, exclusiveStart: !isFirst, inclusiveEnd: true };
      const page = this.#read(() => [...this.#database.getRange(options)]);
      yield* page;
      const last = page.at(-1);
      if (last === undefined || page.length < limit) return;
      start = last.key;
    }
  }
}

/** LMDB reuses its buffer, and overrides its `length`. A small row must not keep Node's pool alive. */
function copyOf(found: Buffer, spare: Buffer | undefined): Buffer {
  if (spare !== undefined && found.length <= spare.length) {
    spare.set(found.subarray(0, found.length));
    return spare.subarray(0, found.length);
  }
  return found.length < pooledBytesMin
    ? (Uint8Array.prototype.slice.call(found, 0, found.length) as Buffer)
    : Buffer.from(found.subarray(0, found.length));
}

function isDamage(error: unknown): boolean {
  return Error.isError(error) && "code" in error && damageCodes.includes(error.code as number);
}

function entryRow(key: Buffer, value: Buffer): StoreRow {
  if (!isTooLongForDiskKey(key)) return [key.subarray(1), rowOf(value)];
  const long = splitLongKeyFromValue(value);
  return [long.key, rowOf(long.timeAndValue)];
}

function rowOf(bytes: Buffer): ValueAndTimestamp<Buffer> {
  return { value: bytes.subarray(timeBytes), timestamp: bytes.readDoubleLE(0) };
}

function sorted(rows: StoreRow[], isReversed: boolean): StoreRow[] {
  rows.sort(([one], [other]) => one.compare(other));
  return isReversed ? rows.reverse() : rows;
}
