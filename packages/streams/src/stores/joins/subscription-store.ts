/** The subscriptions of left rows to right rows, by the key of the right row, which may change or arrive later. */
import type { ValueType } from "@samsa/client";
import {
  decodeSubscription,
  decodeSubscriptionKey,
  encodeSubscription,
  encodeSubscriptionKey,
  type ForeignKeySubscription,
  subscriptionKeyPrefix,
} from "../../formats/index.ts";
import { serializeValue, serializeWithoutWrappingError } from "../../records/record-bytes.ts";
import type { RecordTypes, StreamRecord } from "../../records/stream-record.ts";
import type { StoreContext, StoreDefinition } from "../store-definition.ts";
import { StoreSerde } from "../store-serde.ts";

/** The subscription of one left row. */
export interface LeftRowSubscription<Key> extends Omit<ForeignKeySubscription, "primaryKey"> {
  readonly primaryKey: Key;
}

export interface ForeignAndPrimaryKey<ForeignKey, Key> {
  readonly foreignKey: ForeignKey;
  readonly primaryKey: Key;
}

type StoredTypes<ForeignKey, Key> = RecordTypes<ForeignAndPrimaryKey<ForeignKey, Key>, LeftRowSubscription<Key>>;

const lengthBytes = 4;

export class SubscriptionStore<ForeignKey, Key> {
  readonly #bytes: StoreSerde<ForeignAndPrimaryKey<ForeignKey, Key>, LeftRowSubscription<Key>>;
  readonly #foreignKey: ValueType<ForeignKey>;
  readonly #context: StoreContext;

  constructor(types: StoredTypes<ForeignKey, Key>, foreignKey: ValueType<ForeignKey>, context: StoreContext) {
    this.#bytes = new StoreSerde(types, context);
    this.#foreignKey = foreignKey;
    this.#context = context;
  }

  put(record: StreamRecord<ForeignKey, LeftRowSubscription<Key>>): void {
    const value = this.#bytes.ofValue(record.value);
    this.#write(record, value);
  }

  remove(record: StreamRecord<ForeignKey, LeftRowSubscription<Key>>): void {
    this.#write(record, null);
  }

  /** Returns the subscriptions to one right row, ordered by the bytes of their keys. */
  to(foreignKey: ForeignKey): LeftRowSubscription<Key>[] {
    const prefix = subscriptionKeyPrefix(serializeValue(this.#foreignKey, foreignKey, this.#keyName));
    return this.#context.rows
      .between(prefix, keyBehind(prefix))
      .filter(([key]) => prefix.equals(key.subarray(0, prefix.length)))
      .map(([, { value }]) => this.#bytes.toValue(value));
  }

  #write(record: StreamRecord<ForeignKey, LeftRowSubscription<Key>>, value: Buffer | null): void {
    const { key: foreignKey, timestamp, headers } = record;
    const { primaryKey } = record.value;
    const key = this.#bytes.ofKey({ foreignKey, primaryKey });
    this.#context.writeChange(key, value, timestamp, headers);
    this.#context.rows.set(key, value === null ? null : { value, timestamp });
  }

  readonly #keyName = (): string => `a key of the store ${this.#context.name}`;
}

/** Returns the first key after all keys with `prefix`. The prefix begins with a length, so it has a byte below 255. */
function keyBehind(prefix: Buffer): Buffer {
  let length = prefix.length;
  while (prefix[length - 1] === 0xff) length--;
  const key = Buffer.from(prefix.subarray(0, length));
  key.writeUInt8(key.readUInt8(length - 1) + 1, length - 1);
  return key;
}

export function subscriptionValueType<Key>(keyType: ValueType<Key>): ValueType<LeftRowSubscription<Key>> {
  return {
    encode: (value) =>
      encodeSubscription({ ...value, primaryKey: serializeWithoutWrappingError(keyType, value.primaryKey) }),
    decode(bytes) {
      const value = decodeSubscription(bytes);
      return { ...value, primaryKey: keyType.decode(value.primaryKey) };
    },
  };
}

export function defineSubscriptionStore<ForeignKey, Key>(
  foreignKeyType: ValueType<ForeignKey>,
  keyType: ValueType<Key>,
): StoreDefinition<
  ForeignAndPrimaryKey<ForeignKey, Key>,
  LeftRowSubscription<Key>,
  SubscriptionStore<ForeignKey, Key>
> {
  const types: StoredTypes<ForeignKey, Key> = {
    key: {
      encode: ({ foreignKey, primaryKey }) =>
        encodeSubscriptionKey({
          foreignKey: serializeWithoutWrappingError(foreignKeyType, foreignKey),
          primaryKey: serializeWithoutWrappingError(keyType, primaryKey),
        }),
      decode(bytes) {
        const { foreignKey, primaryKey } = decodeSubscriptionKey(bytes);
        return { foreignKey: foreignKeyType.decode(foreignKey), primaryKey: keyType.decode(primaryKey) };
      },
    },
    value: subscriptionValueType(keyType),
  };
  return {
    ...types,
    changelog: { cleanup: "compact" },
    // The length and all but the last byte of the foreign key: a group must be shorter than its keys, even if the
    // primary key is empty.
    isWriteRefusable: true,
    groupBytes: (key) => lengthBytes + key.readInt32BE(0) - 1,
    open: (context) => new SubscriptionStore(types, foreignKeyType, context),
  };
}
