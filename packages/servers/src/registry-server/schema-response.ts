/** Schemas as clients get them. */
import type { RegistryContext, SchemaVersion, SchemaWithId } from "@samsa/registry/server";

/** Like Confluent's registry, it leaves out what a schema does not have, and the type AVRO. */
export function schemaContentResponse({ guid, content }: SchemaWithId, text = content.schema) {
  const { schemaType, references, metadata, ruleSet } = content;
  return {
    guid,
    ...(schemaType === "AVRO" ? {} : { schemaType }),
    schema: text,
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
  };
}

export function versionResponse({ subject, version, identified, isDeleted }: SchemaVersion, text?: string) {
  const { id } = identified;
  return { subject, version, id, ...schemaContentResponse(identified, text), ...(isDeleted ? { deleted: true } : {}) };
}

/** Returns the text in the requested format. Unknown formats are ignored, as by Confluent's registry. */
export function formatSchemaText({ known }: RegistryContext, schema: SchemaWithId, format: string | undefined): string {
  const text = format === undefined || format === "" ? undefined : known.parsed(schema).textAs?.(format);
  return text ?? schema.content.schema;
}
