/** For tests of all messages: the schemas with their generated codecs. */

import { lowercaseFirstLetter, type MessageSchema, readMessageSchemas, toKebabCase } from "../generator/schema.ts";
import type { MessageCodec } from "../src/codec.ts";

export type AnyMessage = Record<string, unknown>;

export interface SchemaAndCodec {
  readonly schema: MessageSchema;
  readonly codec: MessageCodec<AnyMessage>;
}

/** By message name. */
export async function loadAllMessageCodecs(): Promise<Map<string, SchemaAndCodec>> {
  const codecs = new Map<string, SchemaAndCodec>();
  for (const schema of readMessageSchemas()) {
    const file: Record<string, MessageCodec<AnyMessage>> = await import(
      `../src/messages/${toKebabCase(schema.name)}.ts`
    );
    const codec = file[lowercaseFirstLetter(schema.name)];
    if (codec === undefined) throw new Error(`no codec was generated for the message ${schema.name}`);
    codecs.set(schema.name, { schema, codec });
  }
  return codecs;
}
