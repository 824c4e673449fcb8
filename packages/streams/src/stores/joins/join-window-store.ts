/**
 * The records of one stream that can still be joined with records of another. Several records of one key may have the
 * same timestamp, so a sequence number follows the time in the key.
 *
 * Invariant: a record is stored until it is older than the latest one by the retention time, or until `keepFrom`
 * passes it.
 */
import type { ValueType } from "@samsa/client";
import { decodeWindowStoreKey, encodeWindowStoreKey, readTimeBeforeEnd } from "../../formats/index.ts";
import { withKeyWindow } from "../../records/key-windows.ts";
import { serializeWithoutWrappingError } from "../../records/record-bytes.ts";
import type { RecordTypes, StreamRecord } from "../../records/stream-record.ts";
import type { ValueAndTimestamp } from "../key-value-store.ts";
import type { StoreContext, StoreDefinition } from "../store-definition.ts";
import { StoreSerde } from "../store-serde.ts";
import { sweepIntervalMs } from "../sweep-interval.ts";

/** The key as in the changelog. */
export interface JoinWindowKey<Key> {
  readonly key: Key;
  readonly timestamp: number;
  readonly sequence: number;
}

export interface JoinWindowStoreOptions<Key, Value> extends RecordTypes<Key, Value> {
  readonly retentionMs: number;
}

/** The size of the timestamp and the sequence number. */
const bytesBehindKey = 12;
const sequenceMax = 0x7fff_ffff;

export class JoinWindowStore<Key, Value> {
  /** The highest timestamp so far. */
  latestMs = -1;
  readonly #types: JoinWindowStoreOptions<Key, Value>;
  readonly #bytes: StoreSerde<Key, Value>;
  readonly #context: StoreContext;
  #sequence = 0;
  #sweptMs = 0;
  #keptFromMs: number | undefined;

  constructor(types: JoinWindowStoreOptions<Key, Value>, context: StoreContext) {
    this.#types = types;
    this.#bytes = new StoreSerde(types, context);
    this.#context = context;
  }

  /** A record with a null value is written to the changelog, but is not joined and does not advance the time. */
  put({ key, value, timestamp, headers }: StreamRecord<Key, Value | null>): void {
    const { rows, writeChange } = this.#context;
    const keyBytes = this.#bytes.ofKey(key);
    const valueBytes = value === null ? null : this.#bytes.ofValue(value);
    const numbered = this.#nextKey(keyBytes, timestamp);
    writeChange(numbered, valueBytes, timestamp, headers);
    if (valueBytes !== null) {
      this.latestMs = Math.max(this.latestMs, timestamp);
      this.#sweep();
      if (timestamp >= this.firstKeptMs) rows.set(numbered, { value: valueBytes, timestamp });
    }
  }

  /** Returns the records of a key between two timestamps, both included, the earliest first. */
  between(key: Key, fromMs: number, toMs: number): ValueAndTimestamp<Value>[] {
    const firstMs = Math.max(fromMs, this.firstKeptMs);
    if (toMs < firstMs) return [];
    const keyBytes = this.#bytes.ofKey(key);
    const first = encodeWindowStoreKey({ key: keyBytes, startMs: firstMs, sequence: 0 });
    const last = encodeWindowStoreKey({ key: keyBytes, startMs: toMs, sequence: sequenceMax });
    return this.#context.rows.between(first, last).map(([, { value, timestamp }]) => ({
      value: this.#bytes.toValue(value),
      timestamp,
    }));
  }

  /** From the first call on, later records expire none, because one input may be far ahead of another. */
  keepFrom(timeMs: number): void {
    this.#keptFromMs = timeMs;
    this.#sweep();
  }

  get firstKeptMs(): number {
    return Math.max(0, this.#keptFromMs ?? this.latestMs - this.#types.retentionMs + 1);
  }

  /** Sequence numbers start again after a restart, so some may be in use. */
  #nextKey(key: Buffer, startMs: number): Buffer {
    for (;;) {
      this.#sequence = this.#sequence === sequenceMax ? 0 : this.#sequence + 1;
      const numbered = encodeWindowStoreKey({ key, startMs, sequence: this.#sequence });
      if (this.#context.rows.get(numbered) === undefined) return numbered;
    }
  }

  #sweep(): void {
    const timeMs = this.#keptFromMs ?? this.latestMs;
    if (timeMs < this.#sweptMs + sweepIntervalMs(this.#types.retentionMs, this.latestMs - timeMs)) return;
    this.#sweptMs = timeMs;
    const firstMs = this.firstKeptMs;
    this.#context.rows.removeWhere((key) => readTimeBeforeEnd(key, bytesBehindKey) < firstMs);
  }
}

export function defineJoinWindowStore<Key, Value>(
  types: JoinWindowStoreOptions<Key, Value>,
): StoreDefinition<JoinWindowKey<Key>, Value, JoinWindowStore<Key, Value>> {
  return {
    layout: "rows",
    key: withKeyWindow({ keyType: types.key, window: "numbered" }, numberedKey(types.key)),
    value: types.value,
    // Each record has its own key, so none replaces another.
    changelog: { cleanup: "delete", retentionMs: types.retentionMs },
    isWriteRefusable: true,
    neededFromMs: (store: JoinWindowStore<Key, Value>) => store.firstKeptMs,
    groupBytes: (key) => key.length - bytesBehindKey,
    isOrderedByTime: true,
    open: (context) => new JoinWindowStore(types, context),
  };
}

function numberedKey<Key>(type: ValueType<Key>): ValueType<JoinWindowKey<Key>> {
  return {
    encode: ({ key, timestamp: startMs, sequence }) =>
      encodeWindowStoreKey({ key: serializeWithoutWrappingError(type, key), startMs, sequence }),
    decode(bytes) {
      const { key, startMs: timestamp, sequence } = decodeWindowStoreKey(bytes);
      return { key: type.decode(key), timestamp, sequence };
    },
  };
}
