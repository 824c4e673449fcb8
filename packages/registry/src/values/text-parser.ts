/** Converts JSON that users write to a value of a schema. */
import { parseExactJson, parseLosslessJson } from "@samsa/values";
import { parseAvro } from "../schemas/avro/index.ts";
import { messageNamed, parseProtobuf } from "../schemas/protobuf/index.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import { avroOfJson } from "./avro/avro-json.ts";
import { protobufOfJson } from "./protobuf/protobuf-json.ts";

/** The function throws if the text is not JSON. The encoder checks the value. */
export function textParser(source: SchemaSource, messageName?: string): (text: string) => unknown {
  if (source.schemaType === "JSON") return parseExactJson;
  if (source.schemaType === "AVRO") {
    const { type } = parseAvro(source, { isStored: true });
    return (text) => avroOfJson(type, parseLosslessJson(text));
  }
  const message = messageNamed(parseProtobuf(source), messageName);
  return (text) => protobufOfJson(message, parseLosslessJson(text));
}
