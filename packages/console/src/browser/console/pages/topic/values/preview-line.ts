/** A one-line preview of a key or a value, for the list. */
import type { BytesPreview } from "../../../../../server/records/record-value.ts";
import { formatWindow } from "../format-time.ts";
import { formatJsonOnOneLine } from "./json-text.ts";
import { decodeTextParts, type MarkedTextSpan, markControlCharacters } from "./record-text.ts";
import { decodeBase64, decodeNumberAsText, decodeUtf8, guessDisplayFormat } from "./value-kinds.ts";

/** No screen has room for a longer line. */
const charactersMax = 400;
const hexBytesMax = 64;

const known = new WeakMap<BytesPreview, readonly MarkedTextSpan[]>();

/** Cached for each value, since the list is redrawn often. */
export function buildBytesPreview(bytes: BytesPreview): readonly MarkedTextSpan[] {
  const parts = known.get(bytes) ?? preview(bytes);
  known.set(bytes, parts);
  return parts;
}

function preview({ base64, size, bySchema, windowed }: BytesPreview): readonly MarkedTextSpan[] {
  if (windowed !== undefined)
    return markControlCharacters(`${windowed.key.slice(0, charactersMax)} @ ${formatWindow(windowed)}`);
  if (bySchema !== undefined)
    return markControlCharacters((formatJsonOnOneLine(bySchema.text) ?? bySchema.text).slice(0, charactersMax));
  const bytes = decodeBase64(base64);
  const isWhole = bytes.length === size;
  const kind = guessDisplayFormat(bytes, isWhole);
  if (kind === "hex") {
    const hex = Array.from(bytes.subarray(0, hexBytesMax), (byte) => byte.toString(16).padStart(2, "0")).join(" ");
    return [{ text: hex }];
  }
  if (kind !== "json" && kind !== "text") return [{ text: decodeNumberAsText(bytes, kind) }];
  const text = decodeUtf8(bytes, isWhole);
  if (text === undefined) return decodeTextParts(bytes.subarray(0, charactersMax));
  const line = (kind === "json" ? formatJsonOnOneLine(text) : undefined) ?? text.replaceAll(/\s+/gu, " ");
  return markControlCharacters(line.slice(0, charactersMax));
}
