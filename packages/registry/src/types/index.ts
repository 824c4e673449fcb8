/** The types of schemas, and the schemas of types. */
import { parseAvro } from "../schemas/avro/index.ts";
import { parseJsonSchema } from "../schemas/json/index.ts";
import { messageAt, messageNamed, parseProtobuf } from "../schemas/protobuf/index.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import type { AnnotatedType } from "./annotated-type.ts";
import { typeOfAvro } from "./avro-types.ts";
import { JsonTypes } from "./json-types.ts";
import { typeOfMessage } from "./protobuf-types.ts";

export type { AnnotatedField, AnnotatedType } from "./annotated-type.ts";
export { omitNulls } from "./omit-nulls.ts";
export { sanitizeName } from "./text/names.ts";
export { schemaText } from "./text/schema-text.ts";

/**
 * Returns the type whose encodings describe the plain values of the schema's codec. `message` selects a Protobuf
 * message by its indexes or its name; the default is the first one. Throws if the schema is invalid or has no such
 * message.
 */
export function typeOfSchema(source: SchemaSource, message?: readonly number[] | string): AnnotatedType {
  if (source.schemaType === "AVRO") return typeOfAvro(parseAvro(source, { isStored: true }).type);
  if (source.schemaType === "JSON") {
    const { root, documents } = parseJsonSchema(source);
    return new JsonTypes(documents).typeOf(root);
  }
  const schema = parseProtobuf(source);
  return typeOfMessage(typeof message === "object" ? messageAt(schema, message) : messageNamed(schema, message));
}
