/** The exports for programs that convert values themselves. */
export { SchemaStore, type StoredSchema } from "../client/schema-store.ts";
export { avroDecoder } from "./avro/avro-codec.ts";
export { protobufDecoders, protobufEncoder } from "./protobuf/protobuf-codec.ts";
export { registryValue } from "./registry-value.ts";
export { lastReplacedText } from "./replaced-text.ts";
export { schemaWriterOf } from "./schema-writer.ts";
export { Slab } from "./slab.ts";
export { decodeIndexes, readSchemaPrefix } from "./wire-format.ts";
