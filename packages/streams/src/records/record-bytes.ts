/**
 * Serializes and deserializes keys and values. Null is handled by the callers: it is null in every type, as in Kafka
 * Streams.
 */

import { KafkaError, type RecordOrigin, type ValueType } from "@samsa/client";
import { messageOf } from "@samsa/env";
import { requireSynchronous } from "../checks/synchronous.ts";

/** Throws KafkaError BAD_VALUE. `what` returns the name of the key or value for the message. */
export function serializeValue<Value>(type: ValueType<Value>, value: Value, what: () => string): Buffer {
  try {
    return serializeWithoutWrappingError(type, value);
  } catch (cause) {
    throw new KafkaError("BAD_VALUE", `${what()} cannot be serialized: ${messageOf(cause)}`, { cause });
  }
}

/** Like `serializeValue`, but throws the original error of the type. */
export function serializeWithoutWrappingError<Value>(type: ValueType<Value>, value: Value): Buffer {
  const result = requireSynchronous(type.encode(requireSynchronous(value)));
  if (typeof result === "string") return Buffer.from(result);
  if (Buffer.isBuffer(result)) return result;
  return Buffer.from(result.buffer, result.byteOffset, result.byteLength);
}

/** Throws KafkaError BAD_VALUE. */
export function deserializeValue<Value>(
  type: ValueType<Value>,
  bytes: Buffer,
  what: () => string,
  origin?: RecordOrigin,
): Value {
  try {
    return requireSynchronous(type.decode(bytes, origin));
  } catch (cause) {
    throw new KafkaError("BAD_VALUE", `${what()} cannot be deserialized: ${messageOf(cause)}`, { cause });
  }
}

/**
 * For a type whose bytes contain those of another one: obtains what the other one needs. `within` returns its bytes.
 * Returns nothing if the other type never needs anything.
 */
export function delegatePrepareToInnerType(
  { prepare }: Pick<ValueType<never>, "prepare">,
  within: (bytes: Buffer) => readonly (Buffer | null)[],
): Pick<ValueType<never>, "prepare"> {
  if (prepare === undefined) return {};
  return {
    prepare(bytes) {
      const all = within(bytes).flatMap((each) => (each === null ? [] : (prepare(each) ?? [])));
      return all.length === 0 ? undefined : Promise.all(all);
    },
  };
}
