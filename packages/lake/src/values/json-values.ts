/** Records whose values are JSON, or whatever else a topic without schemas contains. */
import type { RawRecord } from "@samsa/client/internals";
import { parseExact } from "../exact-json.ts";
import type { DecodedValue, ValueReader } from "./value-reader.ts";

const replacement = "\ufffd";

/** Text as it is; other bytes as `{ "base64": … }`. */
export function textOrBytes(bytes: Buffer): string | { readonly base64: string } {
  const text = bytes.toString();
  return text.includes(replacement) && !Buffer.from(text).equals(bytes) ? { base64: bytes.toString("base64") } : text;
}

export function jsonValue(value: Buffer | null): DecodedValue {
  if (value === null) return { fields: undefined, isTombstone: true, text: () => null };
  return { fields: fieldsIn(value), text: () => textOrBytes(value) };
}

function fieldsIn(value: Buffer): Readonly<Record<string, unknown>> | undefined {
  const openingBrace = 0x7b;
  // Most topics without JSON are recognized by their first byte.
  if (value[0] !== openingBrace && !/^\s/.test(value.toString("latin1", 0, 1))) return undefined;
  try {
    const parsed = parseExact(value.toString());
    return typeof parsed === "object" && parsed !== null && !Array.isArray(parsed)
      ? (parsed as Readonly<Record<string, unknown>>)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Keys that are no text are in base64. */
export function keyText(key: Buffer | null): string | null {
  if (key === null) return null;
  const text = textOrBytes(key);
  return typeof text === "string" ? text : text.base64;
}

/** A JSON object; a name that occurs several times has a list. */
export function headersText({ headers }: RawRecord): string | null {
  if (headers === undefined) return null;
  const byName = new Map<string, unknown[]>();
  for (const { key, value } of headers.headers) {
    const values = byName.get(key) ?? [];
    values.push(value === null ? null : textOrBytes(value));
    byName.set(key, values);
  }
  return JSON.stringify(
    Object.fromEntries(Array.from(byName, ([name, values]) => [name, values.length === 1 ? values[0] : values])),
  );
}

/** For topics without schemas. */
export const jsonValues: ValueReader = {
  hasRegistry: false,
  prepare: () => undefined,
  decode: ({ value }) => jsonValue(value),
};
