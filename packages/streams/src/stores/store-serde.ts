/** Serializes the keys and values of one store. Errors contain the store's name. */

import { createLostDateCheck } from "../records/lost-dates.ts";
import { deserializeValue, serializeValue } from "../records/record-bytes.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { ValueAndTimestamp } from "./key-value-store.ts";
import type { StoreContext } from "./store-definition.ts";

export class StoreSerde<Key, Value> {
  readonly #types: RecordTypes<Key, Value>;
  readonly #store: string;
  readonly #checkDates: (value: Value, bytes: Buffer) => void;

  constructor(types: RecordTypes<Key, Value>, { name, logger }: StoreContext) {
    this.#types = types;
    this.#store = name;
    this.#checkDates = createLostDateCheck(types.value, `the store ${name}`, logger);
  }

  ofKey(key: Key): Buffer {
    return serializeValue(this.#types.key, key, this.#keyName);
  }

  toKey(bytes: Buffer): Key {
    return deserializeValue(this.#types.key, bytes, this.#keyName);
  }

  ofValue(value: Value): Buffer {
    const bytes = serializeValue(this.#types.value, value, this.#valueName);
    this.#checkDates(value, bytes);
    return bytes;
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
