/**
 * Records of a stream that wait until the joined table can have received late updates, in the order of their
 * timestamps. Rows have the format of the changelog.
 */
import type { ValueType } from "@samsa/client";
import {
  type BufferedChange,
  type BufferedRecordContext,
  decodeBufferedChange,
  decodeGraceBufferKey,
  encodeBufferedChange,
  encodeGraceBufferKey,
  type GraceBufferKey,
} from "../../formats/index.ts";
import type { RecordTypes } from "../../records/stream-record.ts";
import type { ValueAndTimestamp } from "../key-value-store.ts";
import type { StoreContext, StoreDefinition } from "../store-definition.ts";
import { StoreSerde } from "../store-serde.ts";

export interface GraceBufferRecord<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  /** The origin and timestamp of the record. */
  readonly context: BufferedRecordContext;
}

const noKey = Buffer.alloc(0);
const sequenceMax = 0x7fff_ffff;
/** The number of keys that are cached in order. */
const nextMax = 512;

interface NextRecord {
  readonly keyBytes: Buffer;
  readonly timestamp: number;
}

export class GraceBuffer<Key, Value> {
  readonly #bytes: StoreSerde<Key, Value>;
  readonly #context: StoreContext;
  #sequence = 0;
  /** The first keys in order, up to `#nextEnd`, because scanning the rows for each record is slow. */
  #next: NextRecord[] = [];
  /** Undefined if there are no keys after the cached ones. */
  #nextEnd: Buffer | undefined = encodeGraceBufferKey({ timestamp: 0, key: noKey, sequence: 0 });

  constructor(types: RecordTypes<Key, Value>, context: StoreContext) {
    this.#bytes = new StoreSerde(types, context);
    this.#context = context;
  }

  hold({ key, value, context }: GraceBufferRecord<Key, Value>, nowMs: number): void {
    const { timestamp } = context;
    const keyBytes = this.#nextKey(this.#bytes.ofKey(key), timestamp);
    const newValue = this.#bytes.ofValue(value);
    const bytes = encodeBufferedChange({ context, priorValue: null, oldValue: null, newValue, bufferTimeMs: 0 });
    this.#context.writeChange(keyBytes, bytes, nowMs);
    this.#context.rows.set(keyBytes, { value: bytes, timestamp });
    if (this.#nextEnd === undefined || keyBytes.compare(this.#nextEnd) < 0) this.#addNext({ keyBytes, timestamp });
  }

  /** Emits the records up to this time, the earliest first. */
  release(untilMs: number, nowMs: number, emit: (held: GraceBufferRecord<Key, Value>) => void): void {
    for (let next = this.#first(); next !== undefined && next.timestamp <= untilMs; next = this.#first()) {
      const { value } = this.#context.rows.get(next.keyBytes) as ValueAndTimestamp<Buffer>;
      const { context, newValue } = decodeBufferedChange(value);
      emit({
        key: this.#bytes.toKey(decodeGraceBufferKey(next.keyBytes).key),
        value: this.#bytes.toValue(newValue ?? noKey),
        context,
      });
      this.#next.shift();
      this.#context.rows.set(next.keyBytes, null);
      this.#context.writeChange(next.keyBytes, null, nowMs);
    }
  }

  #first(): NextRecord | undefined {
    if (this.#next.length === 0 && this.#nextEnd !== undefined) this.#readNext(this.#nextEnd);
    return this.#next[0];
  }

  #readNext(from: Buffer): void {
    const last = encodeGraceBufferKey({ timestamp: Number.MAX_SAFE_INTEGER, key: noKey, sequence: 0 });
    const rows = this.#context.rows.between(from, last, nextMax);
    this.#next = rows.map(([keyBytes]) => ({ keyBytes, timestamp: decodeGraceBufferKey(keyBytes).timestamp }));
    this.#nextEnd = rows.length < nextMax ? undefined : this.#next.at(-1)?.keyBytes;
  }

  #addNext(record: NextRecord): void {
    const next = this.#next;
    let index = next.length;
    while (index > 0 && record.keyBytes.compare((next[index - 1] as NextRecord).keyBytes) < 0) index--;
    next.splice(index, 0, record);
    if (next.length <= 2 * nextMax) return;
    next.length = nextMax;
    this.#nextEnd = next.at(-1)?.keyBytes;
  }

  /** Sequence numbers start again after a restart, so some may be in use. */
  #nextKey(key: Buffer, timestamp: number): Buffer {
    for (;;) {
      this.#sequence = this.#sequence === sequenceMax ? 0 : this.#sequence + 1;
      const numbered = encodeGraceBufferKey({ timestamp, key, sequence: this.#sequence });
      if (this.#context.rows.get(numbered) === undefined) return numbered;
    }
  }
}

const keyType: ValueType<GraceBufferKey> = { encode: encodeGraceBufferKey, decode: decodeGraceBufferKey };
const valueType: ValueType<BufferedChange> = { encode: encodeBufferedChange, decode: decodeBufferedChange };

export function defineGraceBuffer<Key, Value>(
  types: RecordTypes<Key, Value>,
): StoreDefinition<GraceBufferKey, BufferedChange, GraceBuffer<Key, Value>> {
  return {
    key: keyType,
    value: valueType,
    changelog: { cleanup: "compact" },
    // All records are one group, ordered by time.
    isWriteRefusable: true,
    groupBytes: () => 0,
    isOrderedByTime: true,
    open: (context) => new GraceBuffer(types, context),
  };
}
