/** The latest record or row of each key of a table, in the order of their last updates. */

import { entryBytes } from "../../../common/values/value-bytes.ts";
import type { StoredRecord } from "../../../engine/topics/topic-records.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { bufferedRowsMax } from "./execute-node.ts";
import type { HashRange } from "./hash-range.ts";

/** Keeps the bytes as latin1 strings, because a buffer would keep its whole fetch response alive. */
export interface PackedRecord extends Pick<StoredRecord, "timestamp" | "partition" | "offset"> {
  readonly key: string;
  readonly value: string;
  readonly headers: readonly (readonly [key: string, value: string | null])[] | undefined;
}

export class LatestByKey<Item> {
  readonly items: Map<string, Item> = new Map();
  readonly #table: string;
  readonly #memory: MemoryAccount;
  readonly #bytesOf: (item: Item) => number;
  readonly #share: HashRange | undefined;
  #bytes = 0;

  /** With `share`, only the keys in that hash range are kept, and the range is narrowed when they do not fit. */
  constructor(table: string, memory: MemoryAccount, bytesOf: (item: Item) => number, share?: HashRange) {
    this.#share = share;
    this.#table = table;
    this.#memory = memory;
    this.#bytesOf = bytesOf;
  }

  /** Null deletes the key. */
  set(key: string, item: Item | null): void {
    if (item !== null && this.#share?.has(key) === false) return;
    const before = this.items.get(key);
    if (before !== undefined) this.#count(-(entryBytes + key.length + this.#bytesOf(before)));
    // Deleting the key first keeps the order.
    this.items.delete(key);
    if (item === null) return;
    this.items.set(key, item);
    this.#count(entryBytes + key.length + this.#bytesOf(item));
    if (this.#share !== undefined) this.#fit(this.#share);
    if (this.items.size > bufferedRowsMax)
      throw new Error(
        `${this.#table} has more than ${bufferedRowsMax} rows, which is the limit for a pull query that scans the whole table.`,
      );
  }

  /** Yields the items and removes them. */
  *take(): Generator<Item, void, undefined> {
    for (const [key, item] of this.items) {
      this.set(key, null);
      yield item;
    }
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#memory.add(bytes);
  }

  #fit(share: HashRange): void {
    const { size } = this.items;
    if (size === 1 || (this.#bytes <= share.bytesMax && size <= bufferedRowsMax)) return;
    share.narrow();
    for (const key of this.items.keys()) if (!share.has(key)) this.set(key, null);
  }
}

export function packRecord(record: StoredRecord, key: Buffer, value: Buffer): PackedRecord {
  const { timestamp, partition, offset } = record;
  const headers = record.headers?.headers.map(
    (header) => [header.key, header.value === null ? null : Buffer.from(header.value).toString("latin1")] as const,
  );
  return { key: key.toString("latin1"), value: value.toString("latin1"), headers, timestamp, partition, offset };
}

export function unpackRecord(packed: PackedRecord): StoredRecord {
  const bytesOf = (text: string): Buffer => Buffer.from(text, "latin1");
  const headers = packed.headers?.map(([key, value]) => ({ key, value: value === null ? null : bytesOf(value) }));
  return { ...packed, key: bytesOf(packed.key), value: bytesOf(packed.value), headers: headers && { headers } };
}

export function packedBytes({ key, value, headers = [] }: PackedRecord): number {
  let bytes = 2 * entryBytes + key.length + value.length;
  for (const [name, text] of headers) bytes += 2 * entryBytes + name.length + (text?.length ?? 0);
  return bytes;
}
