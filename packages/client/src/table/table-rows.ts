/** Applies records to the rows of a table, and limits their memory. */
import { type Logger, messageOf } from "@samsa/env";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import { ReceivedRecord } from "../consumer/received-record.ts";
import { KafkaError } from "../kafka-error.ts";
import { createRecordOrigin } from "../values/prepare-record.ts";
import { bytes, text, type ValueType } from "../values/value-type.ts";
import { BadRows } from "./bad-rows.ts";
import { estimateBytes } from "./estimate-bytes.ts";
import { RowMap } from "./row-map.ts";
import type { TableOptions } from "./table-options.ts";

export const defaultBytesMax = 268_435_456;
/** The entries of a row in the maps. */
const entryBytes = 120;
/** A row is measured again when records of this share of its size were folded into it, so the cost stays linear. */
const unmeasuredShareMax = 0.25;

export class TableRows<Key, Row> {
  readonly map: Map<Key, Row> = new RowMap();
  readonly types: { readonly key: ValueType<unknown>; readonly value: ValueType<unknown> };
  readonly #topic: string;
  readonly #options: TableOptions<unknown, unknown, Row, Key>;
  readonly #logger: Logger;
  readonly #changed: (key: Key) => void;
  readonly #sizes = new RowMap<Key, { bytes: number; unmeasuredBytes: number }>();
  /** The record keys that have had a record after `asOfMs`. */
  readonly #stopped = new Set<string>();
  #bytes = 0;
  #hasLoggedNullKey = false;
  /** It gets the records during a reload. */
  #next: TableRows<Key, Row> | undefined;
  /** Undefined after the load, and if the rows depend on more than the last record of each key. */
  #badRows: BadRows<KafkaError> | undefined;

  constructor(
    topic: string,
    options: TableOptions<unknown, unknown, Row, Key>,
    logger: Logger,
    changed: (key: Key) => void,
  ) {
    this.#topic = topic;
    this.#options = options;
    this.#logger = logger;
    this.#changed = changed;
    this.types = { key: options.key ?? text, value: options.value ?? bytes };
    this.#beginLoad();
  }

  #beginLoad(): void {
    this.#badRows = this.#options.evolve || this.#options.by ? undefined : new BadRows();
  }

  /** Throws if the last record of a key is bad. */
  endLoad(): void {
    const [error] = this.#badRows?.errors ?? [];
    this.#badRows = undefined;
    if (error !== undefined) throw error;
  }

  /** Throws if the table must fail. */
  apply(record: RawRecord, partition: number): void {
    const rows = this.#next ?? this;
    rows.#apply(record, partition);
  }

  get isReloading(): boolean {
    return this.#next !== undefined;
  }

  /** The present rows stay until `replayed` resolves, so that the program sees no deletion of a row that exists. */
  async reload(replayed: Promise<void>): Promise<void> {
    const next = new TableRows(this.#topic, this.#options, this.#logger, () => {});
    this.#next = next;
    await replayed;
    if (this.#next !== next) return;
    this.#next = undefined;
    next.endLoad();
    for (const key of this.map.keys()) if (!next.map.has(key)) this.#delete(key);
    for (const [key, row] of next.map) this.#set(key, row, Number.POSITIVE_INFINITY);
    for (const name of next.#stopped) this.#stopped.add(name);
  }

  #apply(record: RawRecord, partition: number): void {
    try {
      if (!this.#isLater(record)) {
        this.#fold(record);
        this.#badRows?.replace(record.key);
      }
    } catch (error) {
      this.#handleBadRecord(record, partition, error);
    }
    const bytesMax = this.#options.bytesMax ?? defaultBytesMax;
    if (this.#bytes <= bytesMax) return;
    const message = `the table of ${this.#topic} needs more than ${bytesMax} bytes (bytesMax) for ${this.map.size} rows. Raise bytesMax, or use a table of samsa/streams, which keeps its rows on disk`;
    throw new KafkaError("BAD_OPTION", message);
  }

  /** Empties the table at once. `replayed` resolves when the table has loaded again. */
  async clear(replayed: Promise<void>): Promise<void> {
    this.#next = undefined;
    for (const key of this.map.keys()) this.#changed(key);
    this.map.clear();
    this.#sizes.clear();
    this.#stopped.clear();
    this.#bytes = 0;
    this.#beginLoad();
    const badRows = this.#badRows;
    await replayed;
    if (this.#badRows === badRows) this.endLoad();
  }

  /** Timestamps come from the senders' clocks, so an earlier one can follow a later one. */
  #isLater({ key, timestamp }: RawRecord): boolean {
    const isLater = timestamp > (this.#options.asOfMs ?? Number.POSITIVE_INFINITY);
    if (key === null || (!isLater && this.#stopped.size === 0)) return isLater;
    const name = key.toString("latin1");
    if (this.#stopped.has(name)) return true;
    if (!isLater) return false;
    this.#stopped.add(name);
    this.#bytes += entryBytes + name.length;
    return true;
  }

  #fold(record: RawRecord): void {
    const { by, initial, evolve } = this.#options;
    if (record.key === null && !by) {
      if (!this.#hasLoggedNullKey)
        this.#logger.warn("A table without `by` skips records without a key", { topic: this.#topic });
      this.#hasLoggedNullKey = true;
      return;
    }
    const recordKey = this.#decode(record, "key");
    const value = this.#decode(record, "value");
    if (value === null || value === undefined) {
      if (!by) this.#delete(recordKey as Key);
      return;
    }
    const key = (by ? by(value, recordKey) : recordKey) as Key;
    if (key === undefined || (key === null && (by || !hasNullKeyHeader(record)))) return;
    const row = evolve && initial ? evolve(this.map.get(key) ?? initial(), value) : (value as Row);
    if (row === undefined || row instanceof Promise)
      throw new Error("evolve must return the row or null, and cannot be async");
    if (row === null) this.#delete(key);
    else this.#set(key, row, evolve ? 1 + (record.value?.length ?? 0) : Number.POSITIVE_INFINITY);
  }

  /** Bytes in a row are copied, because a view would keep its whole response in memory. */
  #decode(record: RawRecord, part: "key" | "value"): unknown {
    const type = this.types[part];
    const view = record[part];
    if (view === null) return null;
    if (type.prepare !== undefined) return type.decode(copyOf(view), createRecordOrigin(type, part, record.headers));
    const decoded = type.decode(view);
    return decoded === view ? copyOf(view) : decoded;
  }

  #set(key: Key, row: Row, addedBytes: number): void {
    this.map.set(key, row);
    this.#changed(key);
    const size = this.#sizes.get(key) ?? { bytes: 0, unmeasuredBytes: 0 };
    if (size.bytes === 0) this.#sizes.set(key, size);
    if (size.unmeasuredBytes + addedBytes < size.bytes * unmeasuredShareMax) {
      size.unmeasuredBytes += addedBytes;
      return;
    }
    this.#bytes -= size.bytes;
    size.bytes = entryBytes + estimateBytes(key) + estimateBytes(row);
    size.unmeasuredBytes = 0;
    this.#bytes += size.bytes;
  }

  #delete(key: Key): void {
    if (!this.map.delete(key)) return;
    this.#bytes -= this.#sizes.get(key)?.bytes ?? 0;
    this.#sizes.delete(key);
    this.#changed(key);
  }

  #handleBadRecord(record: RawRecord, partition: number, error: unknown): void {
    const topic = this.#topic;
    const { offset, timestamp, key, value } = record;
    const onBadRecord = this.#options.onBadRecord ?? "stop";
    if (onBadRecord === "stop") {
      const message = `the table cannot apply the record at offset ${offset} of ${topic}-${partition} (onBadRecord can skip it): ${messageOf(error)}`;
      const failure = new KafkaError("BAD_VALUE", message, { cause: error });
      if (this.#badRows?.hold(key, failure)) return;
      throw failure;
    }
    this.#logger.warn("A record is skipped", { topic, partition, offset, error });
    if (onBadRecord === "skip") return;
    const { headers, headerList } = new ReceivedRecord({ ...record, topic, partition }, record.headers);
    const result = onBadRecord({ topic, partition, offset, timestamp, key, value, headers, headerList, error });
    Promise.resolve(result).catch((thrown) => this.#logger.error("onBadRecord failed", { topic, error: thrown }));
  }
}

function copyOf(view: Buffer): Buffer {
  const copy = Buffer.alloc(view.length);
  copy.set(view);
  return copy;
}

/** A materialized view marks the row of its NULL group. */
function hasNullKeyHeader({ headers }: RawRecord): boolean {
  return headers?.headers.some(({ key }) => key === "__samsa.null.key") === true;
}
