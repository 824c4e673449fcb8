/** Encodes values that users write as JSON, with the newest schema of a subject. */
import { createRealWorld, silentLogger } from "@samsa/env";
import { RegistryApi } from "./client/registry-api.ts";
import { RegistryError } from "./client/registry-error.ts";
import { type RegistryOptions, registrySettings } from "./client/registry-options.ts";
import { SchemaStore, type StoredSchema } from "./client/schema-store.ts";
import { schemaWriterOf } from "./values/schema-writer.ts";
import { Slab } from "./values/slab.ts";
import { textParser } from "./values/text-parser.ts";

/** Throws if the text is not JSON or does not match the schema. */
export type TextWriter = (text: string) => Buffer;

const subjectNotFound = 40401;

/** Resolves with undefined if the registry has no such subject. */
export async function textWriter(options: RegistryOptions, subject: string): Promise<TextWriter | undefined> {
  const world = createRealWorld({ logger: silentLogger });
  const api = new RegistryApi(world, silentLogger, registrySettings(options, silentLogger));
  let stored: StoredSchema;
  try {
    stored = await new SchemaStore(api, world.clock).version(subject, "latest", { forMs: 0 });
  } catch (error) {
    if (RegistryError.is(error) && error.code === subjectNotFound) return undefined;
    throw error;
  }
  const { encoder, prefix } = schemaWriterOf(stored);
  const parse = textParser(stored.source);
  const slab = new Slab();
  return (text) => encoder.encode(parse(text), prefix, slab);
}
