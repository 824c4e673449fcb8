/**
 * Buffered changes of a table, one for each key, in the order in which they may be emitted. A later change of a key
 * replaces the earlier one. Rows have the format of the changelog.
 */
import { KafkaError, type ValueType } from "@samsa/client";
import { PriorityQueue } from "@samsa/protocol";
import {
  type BufferedChange,
  type BufferedRecordContext,
  decodeBufferedChange,
  encodeBufferedChange,
  suppressBufferHeader,
} from "../formats/index.ts";
import type { RecordTypes, RowChange } from "../records/stream-record.ts";
import type { ChangelogRecord, StoreContext, StoreDefinition } from "./store-definition.ts";
import { restoreRowFromChangelog } from "./store-definition.ts";
import { StoreSerde } from "./store-serde.ts";
import { isEarlierTimestampedKey, type TimestampedKey } from "./timed-key.ts";

export interface SuppressedChange<Key, Value> {
  readonly key: Key;
  readonly change: RowChange<Value>;
  /** The record that has made the change. */
  readonly context: BufferedRecordContext;
}

export class SuppressBuffer<Key, Value> {
  readonly #types: StoreSerde<Key, Value>;
  readonly #context: StoreContext;
  readonly #order = new PriorityQueue<TimestampedKey>(isEarlierTimestampedKey);
  /** Keys whose changes are not in the changelog yet. */
  readonly #unwritten = new Map<string, Buffer>();
  #count = 0;
  #bytes = 0;

  constructor(types: RecordTypes<Key, Value>, context: StoreContext) {
    this.#types = new StoreSerde(types, context);
    this.#context = context;
  }

  /** Must be called once, when the rows are restored. */
  load(): void {
    for (const [key, { value }] of this.#context.rows.range()) this.#added(key, decodeBufferedChange(value));
  }

  get count(): number {
    return this.#count;
  }

  /** The approximate memory of the changes, calculated as in Kafka Streams. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The time of the next change. */
  get firstMs(): number | undefined {
    return this.#order.first?.timeMs;
  }

  /** `timeMs` decides the order, unless a change of the key is already buffered. */
  hold({ key, change, context }: SuppressedChange<Key, Value>, timeMs: number): void {
    const keyBytes = this.#types.ofKey(key);
    const held = this.#held(keyBytes);
    const oldValue = this.#valueBytes(change.old);
    const next: BufferedChange = {
      context,
      priorValue: held === undefined ? oldValue : held.priorValue,
      oldValue,
      newValue: this.#valueBytes(change.value),
      bufferTimeMs: held === undefined ? timeMs : held.bufferTimeMs,
    };
    if (held === undefined) this.#added(keyBytes, next);
    else this.#bytes += sizeOf(keyBytes, next) - sizeOf(keyBytes, held);
    this.#context.rows.set(keyBytes, { value: encodeBufferedChange(next), timestamp: context.timestamp });
    this.#unwritten.set(keyBytes.toString("latin1"), keyBytes);
  }

  /** Emits the next change, and removes it when `emit` has returned. */
  release(emit: (held: SuppressedChange<Key, Value>) => void): void {
    const key = this.#order.first?.key;
    const held = key === undefined ? undefined : this.#held(key);
    if (key === undefined || held === undefined) return;
    const { context, newValue, oldValue } = held;
    const change = { value: this.#value(newValue), old: this.#value(oldValue) };
    emit({ key: this.#types.toKey(key), change, context });
    this.#order.takeFirst();
    this.#context.rows.set(key, null);
    this.#count--;
    this.#bytes -= sizeOf(key, held);
    this.#unwritten.set(key.toString("latin1"), key);
  }

  /**
   * Returns the last emitted value of a key whose change is buffered; undefined if there is no buffered change of this
   * key.
   */
  lastEmitted(key: Key): { readonly value: Value | null } | undefined {
    const held = this.#held(this.#types.ofKey(key));
    return held === undefined ? undefined : { value: this.#value(held.priorValue) };
  }

  /** Writes the current state of all changed keys to the changelog. */
  writeChanges(nowMs: number): void {
    for (const key of this.#unwritten.values()) {
      const row = this.#context.rows.get(key);
      if (row === undefined) this.#context.writeChange(key, null, nowMs);
      else this.#context.writeChange(key, row.value, nowMs, [suppressBufferHeader]);
    }
    this.#unwritten.clear();
  }

  #added(key: Buffer, change: BufferedChange): void {
    // Copy the key: it may be a view into a whole fetch response, which would stay in memory as long as the change.
    const own = Buffer.allocUnsafeSlow(key.length);
    key.copy(own);
    this.#order.add({ timeMs: change.bufferTimeMs, key: own });
    this.#count++;
    this.#bytes += sizeOf(key, change);
  }

  #held(key: Buffer): BufferedChange | undefined {
    const row = this.#context.rows.get(key);
    return row === undefined ? undefined : decodeBufferedChange(row.value);
  }

  #valueBytes(value: Value | null): Buffer | null {
    return value === null ? null : this.#types.ofValue(value);
  }

  #value(bytes: Buffer | null): Value | null {
    return bytes === null ? null : this.#types.toValue(bytes);
  }
}

const timeBytes = 8;
/** The size of the record's timestamp, offset and partition. */
const positionBytes = 20;

function sizeOf(key: Buffer, { context, priorValue, oldValue, newValue }: BufferedChange): number {
  const isOldKept = oldValue !== null && !priorValue?.equals(oldValue);
  let bytes = timeBytes + key.length + positionBytes + context.topic.length;
  bytes += (priorValue?.length ?? 0) + (newValue?.length ?? 0) + (isOldKept ? oldValue.length : 0);
  for (const header of context.headers) bytes += header.key.length + (header.value?.length ?? 0);
  return bytes;
}

const changeType: ValueType<BufferedChange> = { encode: encodeBufferedChange, decode: decodeBufferedChange };

export function defineSuppressBuffer<Key, Value>(
  types: RecordTypes<Key, Value>,
): StoreDefinition<Key, BufferedChange, SuppressBuffer<Key, Value>> {
  return {
    key: types.key,
    value: changeType,
    changelog: { cleanup: "compact" },
    groupBytes: (key) => key.length,
    open: (context) => new SuppressBuffer(types, context),
    restore(rows, record) {
      if (record.value !== null) checkVersion(record);
      restoreRowFromChangelog(rows, record);
    },
  };
}

/** Kafka Streams before 2.5.1 used other formats. */
function checkVersion({ headers }: ChangelogRecord): void {
  const version = headers.findLast(({ key }) => key === suppressBufferHeader.key)?.value ?? null;
  if (version === null || !Buffer.from(version).equals(suppressBufferHeader.value as Buffer))
    throw new KafkaError(
      "BAD_VALUE",
      "the changelog of suppress has a record in the unsupported format of Kafka Streams before 2.5.1",
    );
}
