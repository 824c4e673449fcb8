/** Keys and values with a schema in a registry: Avro, JSON Schema and Protobuf. */
import { BoundedMap } from "@samsa/env";
import { schemaToAnnotatedType } from "@samsa/registry/types";
import {
  avroDecoder,
  decodeMessageIndexes,
  lastInvalidUtf8Text,
  protobufDecoders,
  type SchemaStore,
} from "@samsa/registry/values";
import type { SchemaDecodedValue, ValueReader } from "./value-reader.ts";

/** After this time the table falls behind, and reports why. */
const timeout = { forMs: 20_000 };
const readersMax = 1000;

/** Reads the values of one schema, without the bytes that name it. */
type ReadValue = (bytes: Buffer) => SchemaDecodedValue;

export function createRegistryValueReader(schemas: Pick<SchemaStore, "get" | "load">): ValueReader {
  const readers = new BoundedMap<string, ReadValue>(readersMax);

  function readerOf(key: number | string, indexes: readonly number[]): ReadValue {
    const name = `${key} ${indexes.join()}`;
    const known = readers.get(name);
    if (known !== undefined) return known;
    const { source } = schemas.get(key);
    const type = schemaToAnnotatedType(source, indexes);
    const codec =
      source.schemaType === "JSON"
        ? undefined
        : source.schemaType === "AVRO"
          ? avroDecoder(source, undefined)
          : protobufDecoders(source, undefined)(indexes);
    const read: ReadValue = (bytes) => {
      if (codec === undefined) return { type, json: bytes };
      const plain = codec.decode(bytes, 0);
      return { type, plain, hasReplacedText: lastInvalidUtf8Text() !== undefined };
    };
    readers.set(name, read);
    return read;
  }

  return {
    hasRegistry: true,
    load: ({ key }) => schemas.load(key, timeout),
    decode({ key, data, rest }) {
      const isProtobuf = schemas.get(key).source.schemaType === "PROTOBUF";
      const { indexes, length } = isProtobuf ? decodeMessageIndexes(rest) : { indexes: [0], length: 0 };
      return readerOf(key, indexes)(data ?? rest.subarray(length));
    },
  };
}
