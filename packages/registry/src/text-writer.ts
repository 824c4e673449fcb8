/** Encodes values that users write as JSON, with the newest schema of a subject. */
import { adaptLogger } from "@samsa/client/internals";
import { createRealWorld, silentLogger } from "@samsa/env";
import { RegistryApi } from "./client/registry-api.ts";
import { RegistryError } from "./client/registry-error.ts";
import { type RegistryOptions, resolveRegistryOptions } from "./client/registry-options.ts";
import { type SchemaIdOrGuid, SchemaStore, type StoredSchema } from "./client/schema-store.ts";
import type { AmbiguousJsonListener } from "./values/avro/avro-json.ts";
import {
  base64TextsOf,
  decodeValueToJsonText,
  protobufMessageNameForEdit,
  requireEditPreservesStrings,
  requireEditPreservesStructs,
  requireEditPreservesUnits,
  requireLosslessJson,
} from "./values/edited-value.ts";
import { createSchemaWriter } from "./values/schema-writer.ts";
import { SlabAllocator } from "./values/slab.ts";
import { createJsonTextParser } from "./values/text-parser.ts";
import { readSchemaPrefix } from "./values/wire-format.ts";

/** Throws if the text is not JSON or does not match the schema. */
export type JsonTextSerializer = (text: string) => Buffer;

const subjectNotFound = 40401;
const atOnce = { forMs: 0 };

/** Resolves with undefined if the registry has no such subject. */
export async function createJsonTextSerializer(
  options: RegistryOptions,
  subject: string,
  onAmbiguous: AmbiguousJsonListener,
): Promise<JsonTextSerializer | undefined> {
  const latest = await latestSchema(createStore(options, options.logger && adaptLogger(options.logger)), subject);
  if (latest === undefined) return undefined;
  const { encoder, prefix } = createSchemaWriter(latest, { losses: "refuse" });
  const parse = createJsonTextParser(latest.source, undefined, onAmbiguous);
  const slab = new SlabAllocator();
  return (text) => encoder.encode(parse(text), prefix, slab);
}

/**
 * Encodes `text`, which is the JSON of the stored value `original` or an edit of it. Without an edit the value keeps
 * its bytes, unless the subject has only other schemas. Otherwise it keeps its Protobuf message.
 *
 * Rejects if JSON would change more than the edit. Resolves with undefined if the subject is needed and missing.
 */
export async function encodeEditedValue(
  options: RegistryOptions,
  subject: string,
  text: string,
  original: Buffer,
  onAmbiguous: AmbiguousJsonListener,
): Promise<Buffer | undefined> {
  const store = createStore(options);
  const { key, rest } = readSchemaPrefix(original, undefined);
  const [latest] = await Promise.all([latestSchema(store, subject), store.load(key, atOnce)]);
  const { source } = store.get(key);
  const isEdited = text !== decodeValueToJsonText(source, rest);
  if (!isEdited && (latest === undefined || (await isVersionOf(options, subject, key)))) return original;
  if (latest === undefined) return undefined;
  requireLosslessJson(source, rest);
  const message = protobufMessageNameForEdit(source, rest, latest.source);
  const { encoder, prefix } = createSchemaWriter(latest, { message, losses: "refuse" });
  const shownBytes = base64TextsOf(source, rest);
  const parse = createJsonTextParser(latest.source, message, (digits, problem) => {
    if (digits === undefined || !shownBytes.has(digits)) onAmbiguous(digits, problem);
  });
  const edit = { text, value: parse(text), source: latest.source };
  requireEditPreservesStrings(source, rest, edit);
  requireEditPreservesStructs(source, rest, edit);
  const encoded = encoder.encode(edit.value, prefix, new SlabAllocator());
  if (key !== latest.id)
    requireEditPreservesUnits(source, rest, {
      source: latest.source,
      bytes: readSchemaPrefix(encoded, undefined).rest,
    });
  return encoded;
}

function createStore(options: RegistryOptions, logger = silentLogger): SchemaStore {
  const world = createRealWorld({ logger: silentLogger });
  return new SchemaStore(new RegistryApi(world, logger, resolveRegistryOptions(options)), world.clock);
}

function latestSchema(store: SchemaStore, subject: string): Promise<StoredSchema | undefined> {
  return store.version(subject, "latest", atOnce).catch((error: unknown) => {
    if (RegistryError.is(error) && error.code === subjectNotFound) return undefined;
    throw error;
  });
}

async function isVersionOf(options: RegistryOptions, subject: string, key: SchemaIdOrGuid): Promise<boolean> {
  const store = createStore(options);
  await store.loadVersions(subject, atOnce);
  return store.has(key);
}
