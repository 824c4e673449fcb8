/**
 * Decodes keys and values that name their schema in a registry. The result is a *document*: a plain JavaScript value
 * with the type of its schema, which is not yet converted to columns.
 */
import type { RecordOrigin } from "@samsa/client";
import type { SchemaType } from "@samsa/registry/schemas";
import { type AnnotatedType, schemaToAnnotatedType } from "@samsa/registry/types";
import {
  avroDecoder,
  decodeMessageIndexes,
  lastInvalidUtf8Text,
  protobufDecoders,
  readSchemaPrefix,
  type StoredSchema,
} from "@samsa/registry/values";
import { parseExactJson } from "@samsa/values";
import type { DecodedDocument } from "../documents.ts";
import type { RegistryFormatName } from "../row-format.ts";
import { RegistryUnavailable, type SchemaRegistry } from "./schema-registry.ts";

export const schemaTypesByFormat: Readonly<Record<RegistryFormatName, SchemaType>> = {
  AVRO: "AVRO",
  JSON_SR: "JSON",
  PROTOBUF: "PROTOBUF",
};

export const formatOfSchema = ({ source: { schemaType } }: StoredSchema): RegistryFormatName =>
  schemaType === "JSON" ? "JSON_SR" : schemaType;

interface Reading {
  readonly type: AnnotatedType;
  readonly decode: (data: Buffer) => unknown;
}

/** The decoders of each schema, by the indexes that select one of a Protobuf schema's messages. */
const readings = new WeakMap<StoredSchema, Map<string, Reading>>();

export function schemaReadOptionsOf(stored: StoredSchema, indexes?: readonly number[]): Reading {
  const known = readings.get(stored) ?? new Map<string, Reading>();
  const name = indexes?.join() ?? "";
  const found = known.get(name);
  if (found !== undefined) return found;
  const { source } = stored;
  const type = schemaToAnnotatedType(source, indexes);
  const isAvro = source.schemaType === "AVRO";
  const decoder = isAvro ? avroDecoder(source, undefined) : indexes && protobufDecoders(source, undefined)(indexes);
  const reading = { type, decode: (data: Buffer) => (decoder ? decoder.decode(data, 0) : parseExactJson(data)) };
  readings.set(stored, known.set(name, reading));
  return reading;
}

/** Throws if the schema is not loaded, or if the bytes are invalid. */
export function decodeWithRegistrySchema(
  registry: SchemaRegistry,
  bytes: Buffer,
  origin: RecordOrigin | undefined,
): DecodedDocument {
  const { key, rest, data } = readSchemaPrefix(bytes, origin);
  const stored = registry.get(key);
  const { schemaType } = stored.source;
  const message = schemaType === "PROTOBUF" ? decodeMessageIndexes(rest) : undefined;
  const { type, decode } = schemaReadOptionsOf(stored, message?.indexes);
  const plain = decode(data ?? rest.subarray(message?.length ?? 0));
  const replacedText = schemaType === "JSON" ? undefined : lastInvalidUtf8Text();
  return { plain, type, isJson: schemaType === "JSON", replacedText };
}

/** For bytes of an unknown format. Undefined if they are not a value of a schema in the registry. */
export async function tryDecodeWithRegistry(
  registry: SchemaRegistry,
  bytes: Buffer,
  origin: RecordOrigin | undefined,
  { rejectsIfUnavailable = false }: { readonly rejectsIfUnavailable?: boolean } = {},
): Promise<(DecodedDocument & { readonly format: RegistryFormatName }) | undefined> {
  try {
    const { key } = readSchemaPrefix(bytes, origin);
    // Small numbers of the format KAFKA begin like this.
    if (key === 0) return undefined;
    const format = formatOfSchema(await registry.fetch(key));
    return { ...decodeWithRegistrySchema(registry, bytes, origin), format };
  } catch (error) {
    if (rejectsIfUnavailable && error instanceof RegistryUnavailable) throw error;
    return undefined;
  }
}
