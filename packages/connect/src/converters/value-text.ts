/** Values as text, for `StringConverter`, headers, files and `Cast`. */
import { formatIsoDate, formatIsoTime, formatIsoTimestamp, toBufferView } from "@samsa/values";
import type { Schema } from "../connector/index.ts";
import { logicalTypeNames } from "../connector/values/logical-names.ts";
import { requireWellFormedText } from "../connector/values/well-formed-text.ts";
import { toJsonValue } from "./json-values.ts";
import { toPlainForm } from "./plain-forms.ts";

/** Strings stay as they are, bytes are read as UTF-8, and objects become JSON. */
export function valueToText(schema: Schema | undefined, value: unknown): string {
  if (typeof value !== "object") return String(toPlainForm(value));
  if (ArrayBuffer.isView(value)) return toBufferView(value).toString();
  const json = toJsonValue(schema, value, "NUMERIC");
  return typeof json === "string" ? json : JSON.stringify(json);
}

/** Like `valueToText`, but bytes that are not UTF-8 stay unchanged. Throws where the encoder would write U+FFFD. */
export function valueToTextBytes(schema: Schema | undefined, value: unknown): Buffer {
  if (ArrayBuffer.isView(value)) return toBufferView(value);
  return Buffer.from(requireWellFormedText(undefined, valueToText(schema, value)));
}

const dayMs = 86_400_000;

/** Connect's Date, Time and Timestamp as Kafka prints them: a timestamp at midnight is a date. Otherwise undefined. */
export function formatLogicalTime(schema: Schema | undefined, value: unknown): string | undefined {
  if (typeof value !== "number" || !Number.isSafeInteger(value)) return undefined;
  if (schema?.name === logicalTypeNames.date) return formatIsoDate(value);
  if (schema?.name === logicalTypeNames.time) return value < 0 ? undefined : `${formatIsoTime(value, 3)}Z`;
  if (schema?.name !== logicalTypeNames.timestamp) return undefined;
  return value % dayMs === 0 ? formatIsoDate(value / dayMs) : `${formatIsoTimestamp(value, 3)}Z`;
}
