/**
 * Encodes and decodes the records of internal topics: a key is its int16 record type and a message, a value its int16
 * version and a message; a null value deletes the key (a tombstone).
 */
import { decodeMessage, type MessageCodec, ProtocolError, Writer } from "@samsa/protocol";

export interface CoordinatorRecordSchema<Key, Value> {
  readonly key: MessageCodec<Key>;
  readonly value: MessageCodec<Value>;
  /** The version in which values are written, or a function that returns it for a value. All versions can be read. */
  readonly valueVersion: number | ((value: Value) => number);
  /** A value has no effect on the state once its key has a later value, so a load may skip it. */
  readonly isReplaceable?: boolean;
}

export type CoordinatorRecordUnion<Kinds> = {
  [Type in keyof Kinds]: Kinds[Type] extends CoordinatorRecordSchema<infer Key, infer Value>
    ? { readonly type: Type; readonly key: Key; readonly value: Value | null }
    : never;
}[keyof Kinds];

export interface RecordSerde<Record> {
  encode(record: Record): { key: Buffer; value: Buffer | null };
  /** Returns undefined for unknown record types, which are skipped. Throws ProtocolError. */
  decode(key: Buffer | null, value: Buffer | null): Record | undefined;
  /** The numbers of the types with `isReplaceable`. */
  readonly replaceableTypes?: readonly number[];
}

const numberBytes = 2;
/** The version of every key's message; Kafka has no other. */
const keyVersion = 0;

export function createRecordSerde<Kinds extends { readonly [type: string]: unknown }>(
  kinds: Kinds,
): RecordSerde<CoordinatorRecordUnion<Kinds>> {
  const byType = kinds as unknown as { readonly [type: string]: CoordinatorRecordSchema<object, object> };
  const byNumber = new Map(Object.entries(byType).map(([type, kind]) => [kind.key.apiKey, { type, kind }]));
  return {
    replaceableTypes: Object.values(byType).flatMap(({ key, isReplaceable }) => (isReplaceable ? key.apiKey : [])),
    encode(record) {
      const { type, key, value } = record as unknown as { type: string; key: object; value: object | null };
      const kind = byType[type] as CoordinatorRecordSchema<object, object>;
      const keyBytes = numbered(kind.key.apiKey, kind.key, keyVersion, key);
      if (value === null) return { key: keyBytes, value: null };
      const version = typeof kind.valueVersion === "number" ? kind.valueVersion : kind.valueVersion(value);
      return { key: keyBytes, value: numbered(version, kind.value, version, value) };
    },
    decode(key, value) {
      if (key === null) throw new ProtocolError("coordinatorRecord", "has no key");
      const known = byNumber.get(numberOf(key, "coordinatorRecord.key"));
      if (known === undefined) return undefined;
      const { type, kind } = known;
      // The cast is safe because the table pairs each type with its own codecs.
      return {
        type,
        key: decodeMessage(kind.key, keyVersion, key.subarray(numberBytes)),
        value:
          value === null
            ? null
            : decodeMessage(kind.value, numberOf(value, `${type}.value`), value.subarray(numberBytes)),
      } as unknown as CoordinatorRecordUnion<Kinds>;
    },
  };
}

function numbered(number: number, codec: MessageCodec<object>, version: number, message: object): Buffer {
  const writer = new Writer();
  writer.int16(number);
  codec.encode(writer, version, message);
  return writer.toBuffer();
}

function numberOf(bytes: Buffer, what: string): number {
  if (bytes.length < numberBytes) throw new ProtocolError(what, "is too short");
  return bytes.readInt16BE(0);
}
