/** A one-line preview of a key or a value, for the list. */
import type { BytesPreview } from "../../../../server/records/record-value.ts";
import { jsonLine } from "./json-text.ts";
import { markControlCharacters, type TextPart, textParts } from "./record-text.ts";
import { bytesOf, guessKind, numberText, textOf } from "./value-kinds.ts";

/** No screen has room for a longer line. */
const charactersMax = 400;
const hexBytesMax = 64;

const known = new WeakMap<BytesPreview, readonly TextPart[]>();

/** Cached for each value, since the list is redrawn often. */
export function previewOf(bytes: BytesPreview): readonly TextPart[] {
  const parts = known.get(bytes) ?? preview(bytes);
  known.set(bytes, parts);
  return parts;
}

function preview({ base64, size, bySchema }: BytesPreview): readonly TextPart[] {
  if (bySchema !== undefined)
    return markControlCharacters((jsonLine(bySchema.text) ?? bySchema.text).slice(0, charactersMax));
  const bytes = bytesOf(base64);
  const isWhole = bytes.length === size;
  const kind = guessKind(bytes, isWhole);
  if (kind === "hex") {
    const hex = Array.from(bytes.subarray(0, hexBytesMax), (byte) => byte.toString(16).padStart(2, "0")).join(" ");
    return [{ text: hex }];
  }
  if (kind !== "json" && kind !== "text") return [{ text: numberText(bytes, kind) }];
  const text = textOf(bytes, isWhole);
  if (text === undefined) return textParts(bytes.subarray(0, charactersMax));
  const line = (kind === "json" ? jsonLine(text) : undefined) ?? text.replaceAll(/\s+/gu, " ");
  return markControlCharacters(line.slice(0, charactersMax));
}
