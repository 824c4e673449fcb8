/** The exports for serializing Avro values. */
export { type AvroSchema, parseAvro } from "./avro-schema.ts";
export type { AvroType } from "./avro-type.ts";
