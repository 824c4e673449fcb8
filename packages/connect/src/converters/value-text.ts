/** Values as text, for `StringConverter`, headers, files and `Cast`. */
import { bufferOf, dateText, timestampText, timeText } from "@samsa/values";
import type { Schema } from "../connector/index.ts";
import { logicalNames } from "../connector/logical-names.ts";
import { toJsonValue } from "./json-values.ts";

/** Strings stay as they are, bytes are read as UTF-8, and objects become JSON. */
export function textOf(schema: Schema | undefined, value: unknown): string {
  if (typeof value !== "object") return String(value);
  if (ArrayBuffer.isView(value)) return bufferOf(value).toString();
  const json = toJsonValue(schema, value, "NUMERIC");
  return typeof json === "string" ? json : JSON.stringify(json);
}

/** Like `textOf`, but bytes that are not UTF-8 stay unchanged. */
export const textBytesOf = (schema: Schema | undefined, value: unknown): Buffer =>
  ArrayBuffer.isView(value) ? bufferOf(value) : Buffer.from(textOf(schema, value));

const dayMs = 86_400_000;

/** Connect's Date, Time and Timestamp as Kafka prints them: a timestamp at midnight is a date. Otherwise undefined. */
export function timeTextOf(schema: Schema | undefined, value: unknown): string | undefined {
  if (typeof value !== "number" || !Number.isSafeInteger(value)) return undefined;
  if (schema?.name === logicalNames.date) return dateText(value);
  if (schema?.name === logicalNames.time) return value < 0 ? undefined : `${timeText(value, 3)}Z`;
  if (schema?.name !== logicalNames.timestamp) return undefined;
  return value % dayMs === 0 ? dateText(value / dayMs) : `${timestampText(value, 3)}Z`;
}
