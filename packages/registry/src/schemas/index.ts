/** The formats of schemas behind one interface. */
import { findAvroIncompatibilities } from "./avro/avro-compatibility.ts";
import { type AvroSchema, parseAvro } from "./avro/avro-schema.ts";
import { findJsonIncompatibilities } from "./json/json-compatibility.ts";
import { type ParsedJsonSchema, parseJsonSchema } from "./json/json-schema.ts";
import { findProtobufIncompatibilities } from "./protobuf/protobuf-compatibility.ts";
import { type ProtobufSchema, parseProtobuf } from "./protobuf/protobuf-schema.ts";
import { type Incompatibility, InvalidSchema, type ParsedSchema, type SchemaSource } from "./schema.ts";

export type { Incompatibility, ParsedSchema, SchemaReference, SchemaSource, SchemaType } from "./schema.ts";
export { InvalidSchema } from "./schema.ts";

/**
 * Throws InvalidSchema with the position of the error. With `isStored`, it accepts schemas that older registries have
 * stored despite invalid defaults, names, references or field numbers. `isLimited` is for a text from a request.
 */
export function parseSchema(
  source: SchemaSource,
  { isStored = false, isLimited = !isStored }: { readonly isStored?: boolean; readonly isLimited?: boolean } = {},
): ParsedSchema {
  if (source.schemaType === "AVRO") return parseAvro(source, { isStored });
  if (source.schemaType === "JSON") return parseJsonSchema(source, { isStored });
  return parseProtobuf(source, { isStored, isLimited });
}

/** Why `reader` cannot read what was written by `writer`; empty if it can. */
export function findSchemaIncompatibilities(reader: ParsedSchema, writer: ParsedSchema): readonly Incompatibility[] {
  if (reader.schemaType !== writer.schemaType) {
    const message = `${reader.schemaType} cannot read ${writer.schemaType}`;
    return [{ rule: "SCHEMA_TYPE_MISMATCH", path: "", message }];
  }
  const found = new Map(compare(reader, writer).map((each) => [`${each.rule} ${each.path}`, each]));
  return [...found.values()];
}

function compare(reader: ParsedSchema, writer: ParsedSchema): readonly Incompatibility[] {
  try {
    if (reader.schemaType === "AVRO")
      return findAvroIncompatibilities((reader as AvroSchema).type, (writer as AvroSchema).type);
    if (reader.schemaType === "PROTOBUF")
      return findProtobufIncompatibilities(reader as ProtobufSchema, writer as ProtobufSchema);
    return findJsonIncompatibilities(reader as ParsedJsonSchema, writer as ParsedJsonSchema);
  } catch (error) {
    if (!(error instanceof InvalidSchema)) throw error;
    return [{ rule: "TOO_COMPLEX", path: "", message: error.message }];
  }
}
