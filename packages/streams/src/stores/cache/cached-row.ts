/** A row in the record cache: its stored value, and the latest update that the store does not have yet. */
import type { RowChange, StreamRecord } from "../../records/stream-record.ts";
import type { ValueAndTimestamp } from "../key-value-store.ts";
import type { StoreSerde } from "../store-serde.ts";

/** The approximate memory of a row without its key, values and headers. */
const rowOverheadBytes = 200;
const noHeaders: StreamRecord["headers"] = [];

export class CachedRow<Key, Value> {
  readonly key: Key;
  timestamp: number;
  /** Orders the rows by their last updates; 0 if the row was only read. */
  sequence = 0;
  readonly #serde: StoreSerde<Key, Value>;
  readonly #stored: Buffer | undefined;
  /** If it is set, it has the value, and each reader gets a copy. */
  #encoded: Buffer | undefined;
  #value: Value | null = null;
  #headers = noHeaders;
  #updateCount = 0;
  /** The size of the value when it was last encoded. */
  #valueBytes = 0;
  #headerBytes = 0;

  constructor(key: Key, stored: ValueAndTimestamp<Buffer> | undefined, serde: StoreSerde<Key, Value>) {
    this.key = key;
    this.timestamp = stored?.timestamp ?? -1;
    this.#serde = serde;
    this.#stored = stored?.value;
    this.#encoded = stored?.value;
  }

  get bytes(): number {
    return rowOverheadBytes + (this.#stored?.length ?? 0) + this.#valueBytes + this.#headerBytes;
  }

  get isStored(): boolean {
    return this.#stored !== undefined;
  }

  get exists(): boolean {
    return this.#encoded !== undefined || this.#value !== null;
  }

  read(): ValueAndTimestamp<Value> | null {
    return this.exists ? { value: this.#decoded() as Value, timestamp: this.timestamp } : null;
  }

  /**
   * Updates 1, 2, 4, 8 and so on are encoded. That measures the value, and separates it from objects that other rows
   * may have too. An input's own value always needs both.
   */
  needsEncoding(value: Value, input: StreamRecord): boolean {
    if (typeof value === "number") return false;
    return value === input.value || (this.#updateCount & (this.#updateCount + 1)) === 0;
  }

  /** Takes over the measurements of a row whose value moves here. The sum of their `bytes` stays the same. */
  continueFrom(other: CachedRow<Key, Value>): void {
    this.#updateCount = other.#updateCount;
    this.#valueBytes += other.#valueBytes;
    other.#valueBytes = 0;
  }

  /** Buffers are copied, because they may be reused, or keep a whole fetch response in memory. */
  update(value: Value | null, encoded: Buffer | undefined, timestamp: number, { headers }: StreamRecord): void {
    this.#updateCount++;
    this.timestamp = timestamp;
    this.#value = encoded === undefined ? value : null;
    this.#encoded = encoded && Buffer.from(encoded);
    if (encoded !== undefined) this.#valueBytes = encoded.length;
    if (headers.length > 0 || this.#headers.length > 0) this.#setHeaders(headers);
  }

  toRecord(): StreamRecord<Key, RowChange<Value>> {
    const old = this.#stored === undefined ? null : this.#serde.toValue(this.#stored);
    return { key: this.key, value: { value: this.#decoded(), old }, timestamp: this.timestamp, headers: this.#headers };
  }

  #decoded(): Value | null {
    return this.#encoded === undefined ? this.#value : this.#serde.toValue(this.#encoded);
  }

  #setHeaders(headers: StreamRecord["headers"]): void {
    this.#headers = headers.map(({ key, value }) => ({
      key,
      value: value === null || typeof value === "string" ? value : Buffer.from(value),
    }));
    this.#headerBytes = headers.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
  }
}
