/** Writes the schema of a type. The text for a type must never change, because subjects contain it. */
import type { SchemaType } from "../../schemas/schema.ts";
import type { AnnotatedType } from "../annotated-type.ts";
import { avroText } from "./avro-text.ts";
import { jsonSchemaText } from "./json-schema-text.ts";
import type { TextOptions } from "./names.ts";
import { protobufText } from "./protobuf-text.ts";

/** Fields, items and values of maps are nullable unless they are required. Throws if the format lacks a type. */
export function schemaText(schemaType: SchemaType, type: AnnotatedType, options: TextOptions): string {
  if (schemaType === "AVRO") return avroText(type, options);
  return schemaType === "JSON" ? jsonSchemaText(type, options) : protobufText(type, options);
}
