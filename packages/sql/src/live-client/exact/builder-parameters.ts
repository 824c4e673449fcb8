/** A builder's parameters as the driver `pg` sends them: each is a text, which takes the type of its place. */
import { isDateObject } from "../exact-json.ts";
import { encodeParameter } from "../values.ts";

export function builderParameter(value: unknown): string | null {
  if (value === null || value === undefined) return null;
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value)) return `{${value.map(itemText)}}`;
  if (ArrayBuffer.isView(value)) return encodeParameter(value) as string;
  if (isDateObject(value)) return localText(value);
  return "toPostgres" in value && typeof value.toPostgres === "function"
    ? builderParameter(value.toPostgres(builderParameter))
    : JSON.stringify(value);
}

/** With the local time and its offset, a value of a row finds that row again, with or without a zone. */
function localText(date: Date): string {
  const microseconds = /\.\d{3}(\d*)Z$/.exec(date.toISOString())?.[1] ?? "";
  const aheadMs = -60_000 * Math.round(date.getTimezoneOffset());
  const offset = (aheadMs < 0 ? "-" : "+") + new Date(Math.abs(aheadMs)).toISOString().slice(11, 16);
  return new Date(date.getTime() + aheadMs).toISOString().replace("Z", microseconds + offset);
}

function itemText(item: unknown): string {
  const text = builderParameter(item);
  if (text === null) return "NULL";
  return Array.isArray(item) ? text : `"${text.replace(/["\\]/g, "\\$&")}"`;
}
