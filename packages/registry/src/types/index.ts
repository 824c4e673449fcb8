/** The types of schemas, and the schemas of types. */
import { parseAvro } from "../schemas/avro/index.ts";
import { parseJsonSchema } from "../schemas/json/index.ts";
import { messageTypeAtIndexes, messageTypeByName, parseProtobuf } from "../schemas/protobuf/index.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import type { AnnotatedType, ConnectUse } from "./annotated-type.ts";
import { avroToAnnotatedType } from "./avro-types.ts";
import { JsonEncodingFinder } from "./json-encodings.ts";
import { hasTypeKeywords, JsonSchemaTypeMapper } from "./json-types.ts";
import { isRecursiveMessage, protobufToAnnotatedType } from "./protobuf-types.ts";

export { type AnnotatedField, type AnnotatedType, withoutDebeziumLogicalType } from "./annotated-type.ts";
export { findRetypedFields, hasOtherNumbers, withFieldNumbers } from "./field-numbers.ts";
export { createNullFieldRemover } from "./omit-nulls.ts";
export { sanitizeName } from "./text/names.ts";
export { generateSchemaText } from "./text/schema-text.ts";

/**
 * Returns the type whose encodings describe the plain values of the schema's codec. `message` selects a Protobuf
 * message by its indexes or its name; the default is the first one. Throws if the schema is invalid or has no such
 * message. `use` only affects JSON Schemas.
 */
export function schemaToAnnotatedType(
  source: SchemaSource,
  message?: readonly number[] | string,
  use?: ConnectUse,
): AnnotatedType {
  if (source.schemaType === "AVRO") return avroToAnnotatedType(parseAvro(source, { isStored: true }).type);
  if (source.schemaType === "JSON") {
    const { root, documents } = parseJsonSchema(source);
    const type = new JsonSchemaTypeMapper(documents, false, use).expandableTypeOf(root);
    const finder = new JsonEncodingFinder(documents);
    return {
      ...type,
      lacksTypeKeywords: !hasTypeKeywords(root),
      withEncodings: (listed) => finder.withEncodings(type, [[root, true]], listed),
      withDecimalListers: () => finder.withDecimalListers(type, [root]),
    };
  }
  const schema = parseProtobuf(source);
  const root = typeof message === "object" ? messageTypeAtIndexes(schema, message) : messageTypeByName(schema, message);
  const type = protobufToAnnotatedType(root);
  return isRecursiveMessage(root) ? { ...type, isRecursive: true } : type;
}
