/** The exports for programs that convert values themselves. */
export { SchemaStore, type StoredSchema } from "../client/schema-store.ts";
export { avroDecoder } from "./avro/avro-codec.ts";
export { lastInvalidUtf8Text } from "./invalid-utf8.ts";
export { protobufDecoders, protobufEncoder } from "./protobuf/protobuf-codec.ts";
export { throwOnWireTypeMismatch } from "./protobuf/skipped-fields.ts";
export { createRegistryValueType } from "./registry-value.ts";
export { acceptsLosses, createSchemaWriter } from "./schema-writer.ts";
export { SlabAllocator } from "./slab.ts";
export { decodeMessageIndexes, readSchemaPrefix } from "./wire-format.ts";
