/**
 * The types with which the bytes of a key, a value or a header can be decoded. The most likely one is detected, and the
 * user can choose another.
 */
import { tokenizeJson } from "./json-text.ts";
import { decodeTextParts } from "./record-text.ts";

export const displayFormats = ["json", "text", "int32", "int64", "float64", "hex"] as const;
export type DisplayFormat = (typeof displayFormats)[number];

export const displayFormatLabels: Readonly<Record<DisplayFormat, string>> = {
  json: "JSON",
  text: "Text",
  int32: "Integer, 32 bits",
  int64: "Integer, 64 bits",
  float64: "Float, 64 bits",
  hex: "Hex",
};

const numberBytes = { int32: 4, int64: 8, float64: 8 } as const;
/** Text has line breaks and tabs, but hardly any other control characters. */
const controls = /(?![\t\n\v\f\r])\p{Cc}/u;
const likelyNumberMax = 1e15;
const lookedBytesMax = 400;

export function decodeBase64(base64: string): Uint8Array {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

/** `isWhole` is false if the bytes are truncated. */
export function guessDisplayFormat(bytes: Uint8Array, isWhole = true): DisplayFormat {
  const text = decodeUtf8(bytes, isWhole);
  if (text !== undefined && !controls.test(text)) {
    const mayBeJson = /^\s*[[{"]/u.test(text);
    return mayBeJson && (!isWhole || tokenizeJson(text) !== undefined) ? "json" : "text";
  }
  // Text takes precedence over numbers, whose bytes are rarely all letters.
  if (isMostlyText(bytes)) return "text";
  if (isWhole && bytes.length === 4) return "int32";
  if (!isWhole || bytes.length !== 8) return "hex";
  const float = Math.abs(viewOf(bytes).getFloat64(0));
  const isFloat = float >= 1e-9 && float <= likelyNumberMax;
  return isFloat ? "float64" : "int64";
}

/** A few invalid bytes are tolerated. */
function isMostlyText(bytes: Uint8Array): boolean {
  const looked = bytes.subarray(0, lookedBytesMax);
  const unread = decodeTextParts(looked).filter(({ mark }) => mark !== undefined).length;
  return unread * 3 < looked.length;
}

/** The types with which these bytes can be decoded. */
export function possibleDisplayFormats(bytes: Uint8Array): DisplayFormat[] {
  return displayFormats.filter((kind) => !(kind in numberBytes) || numberBytes[kind as "int32"] === bytes.length);
}

/** Decodes a number of that type exactly. */
export function decodeNumberAsText(bytes: Uint8Array, kind: "int32" | "int64" | "float64"): string {
  const view = viewOf(bytes);
  if (kind === "int32") return String(view.getInt32(0));
  return String(kind === "int64" ? view.getBigInt64(0) : view.getFloat64(0));
}

const bytesOfLine = 16;

/** A hex dump: lines of 16 bytes with their offset and their text. */
export function formatHexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += bytesOfLine) {
    const row = [...bytes.subarray(at, at + bytesOfLine)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : "·")).join("");
    lines.push(`${at.toString(16).padStart(6, "0")}  ${hex.padEnd(bytesOfLine * 3 - 1)}  ${text}`);
  }
  return lines.join("\n");
}

/**
 * Returns undefined if the bytes are not valid UTF-8. If they are truncated, an incomplete last character is ignored.
 */
export function decodeUtf8(bytes: Uint8Array, isWhole = true): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: !isWhole });
  } catch {
    return undefined;
  }
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
