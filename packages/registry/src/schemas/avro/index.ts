/** The exports for serializing Avro values. */
export { parseAvro } from "./avro-schema.ts";
