/** Converts JSON that users write to a value of a schema. */
import { parseExactJson, parseLosslessJson } from "@samsa/values";
import { parseAvro } from "../schemas/avro/index.ts";
import { messageTypeByName, parseProtobuf } from "../schemas/protobuf/index.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import { type AmbiguousJsonListener, jsonToAvroValue } from "./avro/avro-json.ts";
import { jsonToProtobufValue } from "./protobuf/protobuf-json.ts";

/** The function throws if the text is not JSON. The encoder checks the value. */
export function createJsonTextParser(
  source: SchemaSource,
  messageName?: string,
  onAmbiguous: AmbiguousJsonListener = () => {},
): (text: string) => unknown {
  if (source.schemaType === "JSON") return parseExactJson;
  if (source.schemaType === "AVRO") {
    const { type } = parseAvro(source, { isStored: true });
    return (text) => jsonToAvroValue(type, parseLosslessJson(text), "", onAmbiguous);
  }
  const message = messageTypeByName(parseProtobuf(source), messageName);
  return (text) => jsonToProtobufValue(message, parseLosslessJson(text));
}
