/** The encoder of a schema, and how its values name the schema. */
import type { StoredSchema } from "../client/schema-store.ts";
import { avroEncoder } from "./avro/avro-codec.ts";
import type { LossPolicy, SchemaValueEncoder } from "./codec.ts";
import { jsonEncoder } from "./json-codec.ts";
import { protobufEncoder } from "./protobuf/protobuf-codec.ts";
import type { SchemaWriter } from "./registry-value.ts";
import { encodeMessageIndexes, encodeSchemaGuidPrefix, encodeSchemaIdPrefix } from "./wire-format.ts";

/** The key of a hidden option of `Registry`'s types, for Connect, which has its own rules of conversion. */
export const acceptsLosses: unique symbol = Symbol("acceptsLosses");

export interface SchemaWriterOptions {
  /** If set, records name the schema in a header. */
  readonly guid?: string | undefined;
  /** The name of the Protobuf message; by default the first one. */
  readonly message?: string | undefined;
  /** The registry's text of the schema, if that may differ. */
  readonly registered?: StoredSchema["source"];
  /** `accept` by default, for callers that have their own rules of conversion. */
  readonly losses?: LossPolicy;
}

/** Throws if the schema has no such message. */
export function createSchemaWriter(
  { id, source }: StoredSchema,
  { guid, message, registered, losses }: SchemaWriterOptions = {},
): SchemaWriter {
  const start = guid === undefined ? encodeSchemaIdPrefix(id) : encodeSchemaGuidPrefix(guid);
  let encoder: SchemaValueEncoder;
  let name = start;
  if (source.schemaType === "PROTOBUF") {
    const ofMessage = protobufEncoder(source, message, registered, losses);
    encoder = ofMessage;
    name = Buffer.concat([start, encodeMessageIndexes(ofMessage.indexes)]);
  } else encoder = source.schemaType === "AVRO" ? avroEncoder(source, losses) : jsonEncoder(source);
  return guid === undefined
    ? { encoder, prefix: name, header: undefined }
    : { encoder, prefix: Buffer.alloc(0), header: name };
}
