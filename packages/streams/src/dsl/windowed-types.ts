/** The types of windowed keys: in topics, and in stores and their changelogs. */

import type { ValueType } from "@samsa/client";
import { checkCall, murmur2PartitionForKey } from "@samsa/client/internals";
import {
  decodeSessionKey,
  decodeWindowedKey,
  decodeWindowStoreKey,
  encodeSessionKey,
  encodeWindowedKey,
  encodeWindowStoreKey,
} from "../formats/index.ts";
import { functions } from "../generated/calls.ts";
import type { RecordPartitioner } from "../graph/topology.ts";
import { withKeyWindow } from "../records/key-windows.ts";
import { delegatePrepareToInnerType, serializeWithoutWrappingError } from "../records/record-bytes.ts";
import type { Windowed } from "../stores/window-store.ts";

interface WindowedType<Key> extends ValueType<Windowed<Key>> {
  /** The type of the key without its window. */
  readonly keyType: ValueType<Key>;
}

/** The type of keys with time windows. The bytes have only the start of the window, so its size must be given. */
export function timeWindowed<Key>(type: ValueType<Key>, sizeMs: number): WindowedType<Key> {
  checkCall(functions.timeWindowed, [type, sizeMs]);
  const windowed: WindowedType<Key> = {
    keyType: type,
    encode: ({ key, startMs }) => encodeWindowedKey({ key: serializeWithoutWrappingError(type, key), startMs }),
    decode(bytes) {
      const { key, startMs } = decodeWindowedKey(bytes);
      return { key: type.decode(key), startMs, endMs: startMs + sizeMs };
    },
    ...delegatePrepareToInnerType(type as never, (bytes) => [decodeWindowedKey(bytes).key]),
  };
  return withKeyWindow({ keyType: type, window: "time", sizeMs }, windowed);
}

/** The type of keys with sessions; the same in topics, stores and changelogs. */
export function sessionWindowed<Key>(type: ValueType<Key>): WindowedType<Key> {
  checkCall(functions.sessionWindowed, [type]);
  const windowed: WindowedType<Key> = {
    keyType: type,
    encode: ({ key, startMs, endMs }) =>
      encodeSessionKey({ key: serializeWithoutWrappingError(type, key), startMs, endMs }),
    decode(bytes) {
      const { key, startMs, endMs } = decodeSessionKey(bytes);
      return { key: type.decode(key), startMs, endMs };
    },
    ...delegatePrepareToInnerType(type as never, (bytes) => [decodeSessionKey(bytes).key]),
  };
  return withKeyWindow({ keyType: type, window: "session" }, windowed);
}

export function windowStoreKeyType<Key>(type: ValueType<Key>, sizeMs: number): ValueType<Windowed<Key>> {
  const windowed: ValueType<Windowed<Key>> = {
    encode: ({ key, startMs }) =>
      encodeWindowStoreKey({ key: serializeWithoutWrappingError(type, key), startMs, sequence: 0 }),
    decode(bytes) {
      const { key, startMs } = decodeWindowStoreKey(bytes);
      return { key: type.decode(key), startMs, endMs: startMs + sizeMs };
    },
  };
  return withKeyWindow({ keyType: type, window: "numbered", sizeMs }, windowed);
}

/** Sends all windows of a key to the same partition. Returns undefined if the keys have no windows. */
export function partitionWithoutWindow<Key, Value>(type: ValueType<Key>): RecordPartitioner<Key, Value> | undefined {
  if (!("keyType" in type)) return undefined;
  const { keyType } = type as unknown as WindowedType<unknown>;
  return ({ key }, partitionCount) =>
    key === null
      ? null
      : murmur2PartitionForKey(serializeWithoutWrappingError(keyType, (key as Windowed<unknown>).key), partitionCount);
}
