/**
 * Unmatched records of a left or outer join, the oldest first. Both sides of the join share the store and its times;
 * each task has its own.
 */

import type { ValueType } from "@samsa/client";
import { stateTypeOf } from "@samsa/client/internals";
import {
  concatJoinBufferValues,
  decodeJoinBufferKey,
  decodeJoinBufferValues,
  encodeJoinBufferKey,
  encodeJoinBufferValues,
  type JoinSide,
} from "../../formats/index.ts";
import { serializeWithoutWrappingError } from "../../records/record-bytes.ts";
import type { RecordTypes } from "../../records/stream-record.ts";
import type { StoreContext, StoreDefinition } from "../store-definition.ts";
import { StoreSerde } from "../store-serde.ts";

export interface UnmatchedRecordKey<Key> {
  readonly timestamp: number;
  readonly side: JoinSide;
  readonly key: Key;
}

export interface UnmatchedRecordValue<Value> {
  readonly side: JoinSide;
  readonly value: Value;
}

export interface UnmatchedRecord<Key, Value> extends Omit<UnmatchedRecordKey<Key>, "key"> {
  /** Several records can have the same key, timestamp and side. */
  readonly read: () => { readonly key: Key; readonly values: readonly Value[] };
}

type StoredTypes<Key, Value> = RecordTypes<UnmatchedRecordKey<Key>, readonly UnmatchedRecordValue<Value>[]>;

const firstPartRows = 64;

export class UnmatchedRecordStore<Key, Value> {
  /** A lower bound for the timestamps in the store, from the last check. */
  earliestMs: number = Number.NEGATIVE_INFINITY;
  /** The monotonic time of the next check for expired records. */
  nextLookMs: number = Number.NEGATIVE_INFINITY;
  readonly #bytes: StoreSerde<UnmatchedRecordKey<Key>, readonly UnmatchedRecordValue<Value>[]>;
  readonly #context: StoreContext;

  constructor(types: StoredTypes<Key, Value>, context: StoreContext) {
    this.#bytes = new StoreSerde(types, context);
    this.#context = context;
  }

  /** Yields the records, the oldest first. They are read in growing chunks, because most callers stop early. */
  *all(fromMs = 0): Generator<UnmatchedRecord<Key, Value>, void, undefined> {
    let first = encodeJoinBufferKey({ timestamp: Math.max(0, fromMs), side: "right", key: Buffer.alloc(0) });
    const last = encodeJoinBufferKey({ timestamp: Number.MAX_SAFE_INTEGER, side: "right", key: Buffer.alloc(0) });
    for (let countMax = firstPartRows; ; countMax *= 2) {
      const part = this.#context.rows.between(first, last, countMax);
      for (const [key, { value }] of part) {
        const { timestamp, side } = decodeJoinBufferKey(key);
        yield { timestamp, side, read: () => this.#read(key, value) };
      }
      const end = part.at(-1);
      if (end === undefined || part.length < countMax) return;
      first = Buffer.concat([end[0], Buffer.of(0)]);
    }
  }

  add(at: UnmatchedRecordKey<Key>, value: Value): void {
    const { rows, writeChange } = this.#context;
    const key = this.#bytes.ofKey(at);
    const there = rows.get(key);
    const added = this.#bytes.ofValue([{ side: at.side, value }]);
    const values = there === undefined ? added : concatJoinBufferValues(there.value, added);
    rows.set(key, { value: values, timestamp: at.timestamp });
    writeChange(key, values, at.timestamp);
  }

  /** `timestamp` is that of the matching record. */
  remove(at: UnmatchedRecordKey<Key>, timestamp: number): void {
    const key = this.#bytes.ofKey(at);
    if (this.#context.rows.get(key) === undefined) return;
    this.#context.rows.set(key, null);
    this.#context.writeChange(key, null, timestamp);
  }

  #read(key: Buffer, value: Buffer): ReturnType<UnmatchedRecord<Key, Value>["read"]> {
    return {
      key: this.#bytes.toKey(key).key,
      values: this.#bytes.toValue(value).map((each) => each.value),
    };
  }
}

export function defineUnmatchedRecordStore<Key, Left, Right>(
  key: ValueType<Key>,
  values: { readonly left: ValueType<Left>; readonly right: ValueType<Right> },
): StoreDefinition<
  UnmatchedRecordKey<Key>,
  readonly UnmatchedRecordValue<Left | Right>[],
  UnmatchedRecordStore<Key, Left | Right>
> {
  const types: StoredTypes<Key, Left | Right> = {
    key: {
      encode: (at) => encodeJoinBufferKey({ ...at, key: serializeWithoutWrappingError(key, at.key) }),
      decode(bytes) {
        const at = decodeJoinBufferKey(bytes);
        return { ...at, key: key.decode(at.key) };
      },
    },
    value: {
      encode: (list) =>
        encodeJoinBufferValues(
          list.map(({ side, value }) => ({
            side,
            value: serializeWithoutWrappingError(stateTypeOf(values[side] as ValueType<Left | Right>), value),
          })),
        ),
      decode: (bytes) =>
        decodeJoinBufferValues(bytes).map(({ side, value }) => ({ side, value: values[side].decode(value) })),
    },
  };
  return {
    ...types,
    changelog: { cleanup: "compact" },
    // All records are one group, ordered by time.
    groupBytes: () => 0,
    isOrderedByTime: true,
    open: (context) => new UnmatchedRecordStore(types, context),
  };
}
