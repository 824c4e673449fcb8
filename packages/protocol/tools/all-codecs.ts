/** For tests of all messages: the schemas with their generated codecs. */

import { kebab, lowerFirst, type MessageSchema, readSchemas } from "../generator/schema.ts";
import type { MessageCodec } from "../src/codec.ts";

export type AnyMessage = Record<string, unknown>;

export interface SchemaAndCodec {
  readonly schema: MessageSchema;
  readonly codec: MessageCodec<AnyMessage>;
}

/** By message name. */
export async function loadCodecs(): Promise<Map<string, SchemaAndCodec>> {
  const codecs = new Map<string, SchemaAndCodec>();
  for (const schema of readSchemas()) {
    const file: Record<string, MessageCodec<AnyMessage>> = await import(`../src/messages/${kebab(schema.name)}.ts`);
    const codec = file[lowerFirst(schema.name)];
    if (codec === undefined) throw new Error(`no codec was generated for the message ${schema.name}`);
    codecs.set(schema.name, { schema, codec });
  }
  return codecs;
}
