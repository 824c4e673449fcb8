/** Serializes the keys and values of one store. Errors contain the store's name. */

import { stateTypeOf } from "@samsa/client/internals";
import { deserializeValue, serializeValue } from "../records/record-bytes.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { ValueAndTimestamp } from "./key-value-store.ts";
import type { StoreContext } from "./store-definition.ts";

export class StoreSerde<Key, Value> {
  readonly #types: RecordTypes<Key, Value>;
  readonly #store: string;

  constructor(types: RecordTypes<Key, Value>, { name }: StoreContext) {
    this.#types = { key: types.key, value: stateTypeOf(types.value) };
    this.#store = name;
  }

  ofKey(key: Key): Buffer {
    return serializeValue(this.#types.key, key, this.#keyName);
  }

  toKey(bytes: Buffer): Key {
    return deserializeValue(this.#types.key, bytes, this.#keyName);
  }

  ofValue(value: Value): Buffer {
    return serializeValue(this.#types.value, value, this.#valueName);
  }

  toValue(bytes: Buffer): Value {
    return deserializeValue(this.#types.value, bytes, this.#valueName);
  }

  toStored({ value, timestamp }: ValueAndTimestamp<Buffer>): ValueAndTimestamp<Value> {
    return { value: this.toValue(value), timestamp };
  }

  readonly #keyName = (): string => `a key of the store ${this.#store}`;
  readonly #valueName = (): string => `a value of the store ${this.#store}`;
}
