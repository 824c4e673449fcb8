/** Writes the schema of a type. The text for a type must never change, because subjects contain it. */
import type { SchemaType } from "../../schemas/schema.ts";
import type { AnnotatedType } from "../annotated-type.ts";
import { generateAvroSchema } from "./avro-text.ts";
import { generateJsonSchema } from "./json-schema-text.ts";
import type { SchemaGenerationOptions } from "./names.ts";
import { generateProtobufSchema } from "./protobuf-text.ts";

/** Fields, items and values of maps are nullable unless they are required. Throws if the format lacks a type. */
export function generateSchemaText(
  schemaType: SchemaType,
  type: AnnotatedType,
  options: SchemaGenerationOptions,
): string {
  if (schemaType === "AVRO") return generateAvroSchema(type, options);
  return schemaType === "JSON" ? generateJsonSchema(type, options) : generateProtobufSchema(type, options);
}
