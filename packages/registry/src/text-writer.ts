/** Encodes values that users write as JSON, with the newest schema of a subject. */
import { createRealWorld, silentLogger } from "@samsa/env";
import { RegistryApi } from "./client/registry-api.ts";
import { RegistryError } from "./client/registry-error.ts";
import { type RegistryOptions, registrySettings } from "./client/registry-options.ts";
import { SchemaStore, type StoredSchema } from "./client/schema-store.ts";
import { type EditValidator, editedMessageName, editValidator, requireLosslessJson } from "./values/edited-value.ts";
import { schemaWriterOf } from "./values/schema-writer.ts";
import { Slab } from "./values/slab.ts";
import { textParser } from "./values/text-parser.ts";
import { readSchemaPrefix } from "./values/wire-format.ts";

/** Throws if the text is not JSON or does not match the schema. */
export type TextWriter = (text: string) => Buffer;

const subjectNotFound = 40401;

/**
 * Resolves with undefined if the registry has no such subject. `original` is the stored value whose JSON was edited:
 * its Protobuf message is kept, and the function rejects if JSON would change the value.
 */
export async function textWriter(
  options: RegistryOptions,
  subject: string,
  original?: Buffer,
): Promise<TextWriter | undefined> {
  const world = createRealWorld({ logger: silentLogger });
  const api = new RegistryApi(world, silentLogger, registrySettings(options, silentLogger));
  const store = new SchemaStore(api, world.clock);
  let stored: StoredSchema;
  try {
    stored = await store.version(subject, "latest", { forMs: 0 });
  } catch (error) {
    if (RegistryError.is(error) && error.code === subjectNotFound) return undefined;
    throw error;
  }
  let message: string | undefined;
  let validate: EditValidator | undefined;
  if (original !== undefined) {
    const { key, rest } = readSchemaPrefix(original, undefined);
    await store.load(key, { forMs: 0 });
    const { source } = store.get(key);
    requireLosslessJson(source, rest);
    message = editedMessageName(source, rest, stored.source);
    validate = editValidator(source, rest, stored.source);
  }
  const { encoder, prefix } = schemaWriterOf(stored, { message });
  const parse = textParser(stored.source, message);
  const slab = new Slab();
  return (text) => {
    const value = parse(text);
    validate?.(text, value);
    return encoder.encode(value, prefix, slab);
  };
}
