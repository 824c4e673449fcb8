/**
 * The only place where the bytes of a key, a value or a header become what the page shows, and what searches and
 * filters compare.
 */

import type { ReadableKey } from "@samsa/streams/admin";
import { parseJson } from "@samsa/values";
import type { SchemaDecodedValue } from "../context.ts";

/** Bytes of a key or a value that are sent with the record. The complete bytes are a separate download. */
const previewBytesMax = 2048;

export interface BytesPreview {
  /** At most the first `previewBytesMax` bytes. */
  readonly base64: string;
  /** The complete length. */
  readonly size: number;
  /** If it names a schema: what the schema makes of it. Long text is cut. */
  readonly bySchema?: SchemaDecodedValue;
  /** If it is a key that ends with a window. */
  readonly windowed?: ReadableKey;
}

export function toBytesPreview(bytes: Buffer | null, bytesMax = previewBytesMax): BytesPreview | null {
  if (bytes === null) return null;
  return { base64: bytes.toString("base64", 0, Math.min(bytes.length, bytesMax)), size: bytes.length };
}

export function decodeTextOrNull(bytes: Buffer | null): string | null {
  return bytes?.toString() ?? null;
}

/** Returns null if the bytes are not JSON. Integers are bigints, with all their digits. */
export function parseJsonOrNull(bytes: Buffer | null): unknown {
  const text = decodeTextOrNull(bytes);
  return text === null ? null : parseJsonWithBigints(text);
}

/** Returns null if the text is not JSON. */
export function parseJsonWithBigints(text: string): unknown {
  try {
    return withIntegers(parseJson(text));
  } catch {
    return null;
  }
}

function integerOf(value: unknown): unknown {
  return typeof value === "number" && Number.isInteger(value) ? BigInt(value) : value;
}

/** CEL has no arithmetic that mixes its integers, which are bigints, with doubles. */
function withIntegers(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return integerOf(value);
  const fields = value as Record<string, unknown>;
  for (const name of Object.keys(fields)) {
    const field = fields[name];
    if (typeof field === "number" || typeof field === "object") fields[name] = withIntegers(field);
  }
  return value;
}
