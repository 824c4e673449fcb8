/** Headers as texts, as Connect's SimpleHeaderConverter has them: numbers, lists and objects become values again. */

import { isRawJsonNumber, parseLosslessJson } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { type Converter, defineConverterPlugin } from "./converter.ts";
import { formatLogicalTime, valueToTextBytes } from "./value-text.ts";

const maybeJson = /^(?:-?\d|[[{]|true$|false$|null$)/;

export const simpleHeaderConverter: Converter = {
  toBytes: (_, { schema, value }) =>
    (value ?? null) === null ? null : valueToTextBytes(schema, formatLogicalTime(schema, value) ?? value),
  fromBytes: (_, bytes) => (bytes === null ? { value: null } : valueIn(bytes)),
};

export const headerConverterPlugin = defineConverterPlugin({
  names: ["simple", "org.apache.kafka.connect.storage.SimpleHeaderConverter"],
  doc: "The default for headers: text, from which numbers, lists and objects become values again.",
  config: {},
  create: () => simpleHeaderConverter,
});

function valueIn(bytes: Buffer): Data {
  const text = bytes.toString();
  if (!Buffer.from(text).equals(bytes)) return { schema: { type: "bytes" }, value: bytes };
  if (maybeJson.test(text)) {
    try {
      const value = parseLosslessJson(text);
      // A text such as 007 or 1e3 would not be the same again.
      if (!isRawJsonNumber(value) && (typeof value === "object" || String(value) === text)) return { value };
    } catch {
      // It only looks like JSON.
    }
  }
  return { schema: { type: "string" }, value: text };
}
