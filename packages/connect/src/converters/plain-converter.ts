/**
 * For connectors that name no converter: texts and bytes as they are, everything else as JSON. It reads both, and JSON
 * with a schema in each record, too.
 */
import type { Data } from "../connector/index.ts";
import { type Converter, defineConverterPlugin } from "./converter.ts";
import { JsonConverter } from "./json-converter.ts";
import { valueToTextBytes } from "./value-text.ts";

const json = new JsonConverter({ hasSchemas: undefined, decimals: "NUMERIC", replacesNull: false });
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export const plainConverter: Converter = {
  structs: json.structs,
  toBytes(topic, data) {
    const { value } = data;
    const isUnchanged = typeof value === "string" || ArrayBuffer.isView(value);
    return isUnchanged ? valueToTextBytes(undefined, value) : json.toBytes(topic, data);
  },
  fromBytes(topic, bytes) {
    // Only objects and lists: a text such as 007 or 1.50 would not be the same as a number.
    if (bytes !== null && !beginsLikeJson(bytes)) return textIn(bytes);
    try {
      return json.fromBytes(topic, bytes);
    } catch (error) {
      // Such as the line `[INFO] started`.
      if (bytes !== null && Error.isError(error) && error.name === "SyntaxError") return textIn(bytes);
      throw error;
    }
  },
};

function beginsLikeJson(bytes: Buffer): boolean {
  const first = bytes.find((byte) => byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09);
  return first === 0x7b || first === 0x5b;
}

function textIn(bytes: Buffer): Data {
  try {
    return { schema: { type: "string", optional: true }, value: utf8.decode(bytes) };
  } catch {
    return { schema: { type: "bytes", optional: true }, value: bytes };
  }
}

export const plainConverterPlugin = defineConverterPlugin({
  names: ["plain"],
  doc: "The default for keys and values: text and bytes unchanged, and everything else as JSON.",
  config: {},
  create: () => plainConverter,
});
