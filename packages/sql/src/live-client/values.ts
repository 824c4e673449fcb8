/** Converts between JSON and the values that the driver `pg` takes and returns by default. */
import type { ResultColumn, ValueForm } from "./protocol.ts";

const decoders: Record<Exclude<ValueForm, "plain">, (value: never) => unknown> = {
  float: Number,
  instant: (ms: number) => new Date(ms),
  local: (ms: number) => new Date(new Date(ms).toJSON()?.slice(0, -1)),
  bytes: (base64: string) =>
    globalThis.Buffer?.from(base64, "base64") ?? Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)),
};

function decodeValue(value: unknown, form: ValueForm): unknown {
  if (form === "plain" || value === null) return value;
  return Array.isArray(value) ? value.map((item) => decodeValue(item, form)) : decoders[form](value as never);
}

export function decodeRow<Row>(text: string, columns: readonly ResultColumn[]): Row {
  const values: unknown[] = JSON.parse(text);
  return Object.fromEntries(columns.map(([name, form], index) => [name, decodeValue(values[index], form)])) as Row;
}

/** A text takes the type that its place in the query needs. */
export function encodeParameter(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(encodeParameter);
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value))) return String(value);
  if (ArrayBuffer.isView(value))
    return `\\x${Array.from(value as Uint8Array, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
  return typeof (value as Date | null)?.getTimezoneOffset === "function" ? localText(value as Date) : (value ?? null);
}

/** With the local time and its offset, a value of a row finds that row again, with or without a zone. */
function localText(date: Date): string {
  const aheadMs = -60_000 * Math.round(date.getTimezoneOffset());
  const offset = new Date(Math.abs(aheadMs)).toISOString().slice(11, 16);
  return new Date(date.getTime() + aheadMs).toISOString().replace("Z", (aheadMs < 0 ? "-" : "+") + offset);
}
