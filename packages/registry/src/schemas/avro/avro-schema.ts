/** Avro as a format of the registry. */
import type { ParsedSchema, SchemaSource } from "../schema.ts";
import type { AvroType } from "./avro-type.ts";
import { printAvro } from "./print-avro.ts";
import { readAvroType } from "./read-avro.ts";

export interface AvroSchema extends ParsedSchema {
  readonly schemaType: "AVRO";
  readonly type: AvroType;
}

/** Throws InvalidSchema. */
export function parseAvro(source: SchemaSource, { isStored }: { readonly isStored: boolean }): AvroSchema {
  const type = readAvroType(source, { isStrict: !isStored });
  return {
    schemaType: "AVRO",
    type,
    canonicalText: printAvro(type),
    normalizedText: () => printAvro(type, { isNormal: true }),
    textAs: (format) => (format === "resolved" ? printAvro(type, { isResolved: true }) : undefined),
  };
}
