/** The type of keys and values whose schemas are in a registry. Each record contains the id of its schema. */

import type { RecordOrigin, ValueType } from "@samsa/client";
import { type Logger, messageOf } from "@samsa/env";
import type { SchemaIdOrGuid, SchemaStore } from "../client/schema-store.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import { avroDecoder } from "./avro/avro-codec.ts";
import { type PrintedJsonForm, withNamedUnionBranches } from "./avro/avro-json.ts";
import type { SchemaValueDecoder, SchemaValueEncoder } from "./codec.ts";
import { lastInvalidUtf8Text } from "./invalid-utf8.ts";
import { exactJsonDecoder, jsonDecoder } from "./json-codec.ts";
import { type ProtobufReader, protobufDecoders } from "./protobuf/protobuf-codec.ts";
import type { SkippedFieldListener } from "./protobuf/skipped-fields.ts";
import { SlabAllocator } from "./slab.ts";
import { decodeMessageIndexes, readSchemaPrefix, schemaIdHeaderName, schemaIdPrefixBytes } from "./wire-format.ts";

export interface SchemaWriter {
  readonly encoder: SchemaValueEncoder;
  /** The bytes before each value. */
  readonly prefix: Buffer;
  /** The header with the schema's GUID; undefined if the prefix contains the id. */
  readonly header: Buffer | undefined;
}

/** Creates decoders for the schemas of records. */
export interface SchemaReaderOptions {
  readonly schemas: SchemaStore;
  /** If undefined, values are returned as they were written. */
  readonly reader: ProtobufReader | undefined;
  /** Whether numbers in JSON stay as they were written. Only without a reader. */
  readonly exactNumbers?: boolean;
  /** If set, a value of an Avro union names its branch if its JSON looks like another one. Only without a reader. */
  readonly namesBranches?: PrintedJsonForm;
  /** Whether invalid UTF-8, and a Protobuf field with another wire type, are errors. Otherwise `logger` gets them. */
  readonly refusesLosses?: boolean;
  /** Gets one warning for each schema and each kind of data that its values lack. */
  readonly logger?: Logger;
  /** Gets the Protobuf fields that are skipped, in place of `logger`. */
  readonly onSkipped?: SkippedFieldListener;
}

/** If `writing` is undefined, the type can only deserialize. */
export function createRegistryValueType<T>(
  reading: SchemaReaderOptions,
  writing: SchemaWriter | undefined,
): ValueType<T> {
  const decoders = new Map<SchemaIdOrGuid, Readers>();
  const slab = new SlabAllocator();

  function readersOf(key: SchemaIdOrGuid): Readers {
    const known = decoders.get(key);
    if (known !== undefined) return known;
    const { source } = reading.schemas.get(key);
    let made: Readers;
    try {
      made = readersFor(source, reading, reading.refusesLosses ? refuseLoss : lossWarner(key, reading.logger));
    } catch (error) {
      throw new Error(`its schema ${key} is not the expected one: ${messageOf(error)}`, { cause: error });
    }
    decoders.set(key, made);
    return made;
  }

  function decode(bytes: Buffer, origin: RecordOrigin | undefined): unknown {
    const { key, rest, data } = readSchemaPrefix(bytes, origin);
    const readers = readersOf(key);
    try {
      if ("decode" in readers) return readers.decode(data ?? rest, 0);
      const { indexes, length } = decodeMessageIndexes(rest);
      return readers.ofMessage(indexes).decode(data ?? rest, data === undefined ? length : 0);
    } catch (error) {
      throw new Error(`its schema is ${key}: ${messageOf(error)}`, { cause: error });
    }
  }

  return {
    encode(value) {
      if (writing === undefined)
        throw new Error("this type can only deserialize; use a type such as registry.avro(…) to serialize");
      return writing.encoder.encode(value, writing.prefix, slab);
    },
    // Replaces an existing header, which is that of a forwarded record.
    headers: (part) => [{ key: schemaIdHeaderName(part), value: writing?.header }],
    prepare(bytes, origin) {
      if (origin === undefined && bytes[0] === 0 && bytes.length >= schemaIdPrefixBytes) {
        const id = bytes.readUInt32BE(1);
        return decoders.has(id) ? undefined : reading.schemas.load(id);
      }
      try {
        return reading.schemas.load(readSchemaPrefix(bytes, origin).key);
      } catch {
        // `decode` throws the error.
        return undefined;
      }
    },
    decode(bytes, origin) {
      if (origin === undefined && bytes[0] === 0 && bytes.length >= schemaIdPrefixBytes) {
        const readers = decoders.get(bytes.readUInt32BE(1));
        if (readers !== undefined && "decode" in readers) return decodeAt(readers, bytes);
      }
      return decode(bytes, origin) as T;
    },
  };

  /** The most frequent case, without additional objects. */
  function decodeAt(decoder: SchemaValueDecoder, bytes: Buffer): T {
    try {
      return decoder.decode(bytes, schemaIdPrefixBytes) as T;
    } catch (error) {
      throw new Error(`its schema is ${bytes.readUInt32BE(1)}: ${messageOf(error)}`, { cause: error });
    }
  }
}

interface MessageReaders {
  ofMessage(indexes: readonly number[]): SchemaValueDecoder;
}
type Readers = SchemaValueDecoder | MessageReaders;

/** `loss` completes the sentence "A record has …". */
type Warn = (loss: string) => void;

function refuseLoss(loss: string): never {
  throw new Error(`the record has ${loss}; registry.value() reads it with a warning`);
}

function lossWarner(key: SchemaIdOrGuid, logger: Logger | undefined): Warn | undefined {
  if (logger === undefined) return undefined;
  const logged = new Set<string>();
  return (loss) => {
    if (!logged.has(loss)) logger.warn(`A record with the schema ${key} has ${loss}.`);
    logged.add(loss);
  };
}

function withUtf8Warning(decoder: SchemaValueDecoder, warn: Warn | undefined): SchemaValueDecoder {
  if (warn === undefined) return decoder;
  return {
    decode(bytes, start) {
      const value = decoder.decode(bytes, start);
      if (lastInvalidUtf8Text() !== undefined) warn("invalid UTF-8, which is read as U+FFFD");
      return value;
    },
  };
}

function readersFor(source: SchemaSource, reading: SchemaReaderOptions, warn: Warn | undefined): Readers {
  const { reader, exactNumbers, namesBranches } = reading;
  const expected = reader?.source.schemaType ?? source.schemaType;
  if (expected !== source.schemaType) throw new Error(`it is of the type ${source.schemaType}, not ${expected}`);
  if (source.schemaType === "AVRO") {
    const decoder = avroDecoder(source, reader?.source);
    return withUtf8Warning(namesBranches ? withNamedUnionBranches(decoder, source, namesBranches) : decoder, warn);
  }
  if (source.schemaType === "JSON")
    return withUtf8Warning(exactNumbers ? exactJsonDecoder : jsonDecoder(reader?.source), warn);
  const onSkipped = (_: number, name: string | undefined): void => {
    if (name !== undefined) warn?.(`another type for the field ${name}, which is skipped`);
    // A reader's schema selects the fields that it needs.
    else if (reader === undefined) warn?.("fields that the schema lacks, which are skipped");
  };
  const decoderOf = protobufDecoders(source, reader, reading.onSkipped ?? (warn && onSkipped));
  const known = new Map<string, SchemaValueDecoder>();
  return {
    ofMessage(indexes) {
      const name = indexes.join();
      const decoder = known.getOrInsertComputed(name, () => withUtf8Warning(decoderOf(indexes), warn));
      return decoder;
    },
  };
}
