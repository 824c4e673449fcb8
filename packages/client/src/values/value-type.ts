/** How keys and values are serialized. */
import { checkCall } from "../check-calls.ts";
import { functions } from "../generated/calls.ts";
import { KafkaError } from "../kafka-error.ts";

/**
 * Serializes and deserializes keys or values, like a serde in Java. `T` is what readers get. `Input` is what writers
 * pass, if a schema has defaults or transforms.
 */
export interface ValueType<T, Input = never> {
  /**
   * Returns the serialized value, as bytes or as a string that is written as UTF-8. Throws if the value does not have
   * this type.
   */
  encode(value: T): string | Uint8Array;
  /**
   * Returns the deserialized value. `bytes` never changes later, so it may be kept. Throws if the bytes are invalid.
   */
  decode(bytes: Buffer, origin?: RecordOrigin): T;
  /**
   * Obtains what `decode` needs for these bytes and does not have yet, such as a schema. Returns undefined if nothing
   * is missing: readers wait only for a promise. If it rejects, reading ends, and the record is read again later. If it
   * is the record's own fault, it resolves, and `decode` throws.
   */
  prepare?(bytes: Buffer, origin?: RecordOrigin): Promise<unknown> | undefined;
  /**
   * The headers that belong to such a key or value, for types whose bytes do not say everything. They replace headers
   * with the same names, which may be there from a record that is passed on; with an undefined value they only remove.
   */
  headers?(part: "key" | "value"): readonly TypeHeader[];
  /** Whether null is allowed. In a compacted topic a null value deletes its key. */
  readonly isNullable?: boolean;
  /** Carries `Input` for the compiler, and is never set. */
  "~input"?(value: Input): void;
}

/** What writers pass to a `ValueType<T, Input>`. */
export type InputOf<T, Input> = [Input] extends [never] ? T : Input | Extract<T, null>;

/** The record that a key or a value belongs to. Only types with `prepare` receive it, and only if it has headers. */
export interface RecordOrigin {
  readonly part: "key" | "value";
  /** Returns the last header with this name; undefined if there is none. */
  header(name: string): Buffer | null | undefined;
}

/** A header that a `ValueType` adds to its records. */
export interface TypeHeader {
  readonly key: string;
  readonly value: Uint8Array | undefined;
}

/** The type of the values of a `ValueType`. */
export type ValueOf<Type> = Type extends ValueType<infer T> ? T : never;

/** Bytes, passed through unchanged. */
export const bytes: ValueType<Uint8Array> = {
  encode: (value) => value,
  decode: (value) => value,
};

/** A string in UTF-8. Invalid bytes and half of a surrogate pair are refused. */
export const text: ValueType<string> = {
  encode: requireWellFormed,
  decode: decodeUtf8,
};

/** `Buffer` would write half of a surrogate pair as U+FFFD. */
function requireWellFormed<T>(value: T): T {
  if (typeof value !== "string" || value.isWellFormed()) return value;
  throw new Error("it has half of a surrogate pair, which UTF-8 cannot represent; use toWellFormed()");
}

/** `Buffer` would read all invalid bytes as U+FFFD, so that different keys become equal. */
export function decodeUtf8(value: Buffer): string {
  const decoded = value.toString();
  if (!decoded.includes("\ufffd") || Buffer.from(decoded).equals(value)) return decoded;
  throw new Error("it is not valid UTF-8; use the type that it was written with, or bytes");
}

/** Strings, bytes or null: the default type of a producer. */
export const textOrBytes: ValueType<string | Uint8Array | null> = {
  encode: (value) => requireWellFormed(value ?? ""),
  decode: (value) => value,
  isNullable: true,
};

/** Returns the same type, but with null as a valid value. */
export function nullable<T, Input = never>(type: ValueType<T, Input>): ValueType<T | null, Input> {
  checkCall(functions.nullable, [type]);
  // The client handles null itself, and calls the functions only for other values.
  return { ...copyOf<T | null>(type), isNullable: true };
}

type Encode = (value: never) => string | Uint8Array;

/**
 * For an `encode`, the variant that also throws if `decode` would return another type. It is no member of the type,
 * because `{ ...json(), encode }` would keep it, and so would bypass its own `encode`.
 */
export const stateEncoders: WeakMap<Encode, Encode> = new WeakMap();

/** Returns the type for values that their writer reads back, as from a store or a repartition topic. */
export function stateTypeOf<T>(type: ValueType<T>): ValueType<T> {
  const encode = stateEncoders.get(type.encode) as ValueType<T>["encode"] | undefined;
  return encode === undefined ? type : { ...copyOf(type), encode };
}

/** A type may be an instance of a class, whose methods a spread would lose. */
function copyOf<T>(type: ValueType<T>): ValueType<T> {
  return {
    encode: stateEncoders.has(type.encode) ? type.encode : (value) => type.encode(value),
    decode: (value, origin) => type.decode(value, origin),
    ...(type.prepare === undefined ? {} : { prepare: (value, origin) => type.prepare?.(value, origin) }),
    ...(type.headers === undefined ? {} : { headers: (part) => type.headers?.(part) ?? [] }),
    isNullable: type.isNullable === true,
  };
}

/** Throws KafkaError BAD_VALUE. `what` returns the name of the key or value for the message. */
export function encodeValue<T>(type: ValueType<T>, value: T, what: () => string): string | Uint8Array | null {
  if (value === null || value === undefined) {
    if (type.isNullable === true) return null;
    throw new KafkaError("BAD_VALUE", `${what()} is ${value}; use nullable(…) to allow null`);
  }
  try {
    return type.encode(value);
  } catch (error) {
    throw new KafkaError("BAD_VALUE", `${what()} cannot be serialized: ${messageOf(error)}`, { cause: error });
  }
}

/** Throws KafkaError BAD_VALUE. */
export function decodeValue<T>(type: ValueType<T>, value: Buffer | null, what: () => string, origin?: RecordOrigin): T {
  if (value === null) {
    if (type.isNullable === true) return null as T;
    throw new KafkaError("BAD_VALUE", `${what()} is null; use nullable(…) to allow null`);
  }
  try {
    return type.decode(value, origin);
  } catch (error) {
    throw new KafkaError("BAD_VALUE", `${what()} cannot be deserialized: ${messageOf(error)}`, { cause: error });
  }
}

function messageOf(error: unknown): string {
  return typeof error === "object" && error !== null && "message" in error ? String(error.message) : String(error);
}
