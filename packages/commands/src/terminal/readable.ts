/** Formats sizes, durations and untrusted texts for display. */
import { isUtf8 } from "node:buffer";

export { readableDuration, readableSize } from "@samsa/env";

export function formatTimestamp(timestampMs: number): string {
  return timestampMs < 0 ? "-" : new Date(timestampMs).toISOString();
}

const shortEscapes: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };
/** Control and format characters, such as those that change the direction of writing, can hide text. */
const hidden = /[\p{Cc}\p{Cf}\u2028\u2029]/gu;

/** Escapes characters that would move a terminal's cursor, or change its colours or title. */
export function escapeControlCharacters(text: string): string {
  return text.replace(hidden, (character) => shortEscapes[character] ?? escaped(character));
}

/** Like `escapeControlCharacters`, but keeps line feeds and tabs. */
export function escapeControlsKeepingLines(text: string): string {
  return text.replace(hidden, (character) =>
    character === "\n" || character === "\t" ? character : escaped(character),
  );
}

/** Escapes the character as in JSON. A character above U+FFFF becomes a surrogate pair. */
function escaped(character: string): string {
  return character
    .split("")
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`)
    .join("");
}

/** Like `escapeControlCharacters`, but writes bytes that are not valid UTF-8 as `\xff`. */
export function escapeBytesForTerminal(bytes: Buffer): string {
  if (isUtf8(bytes)) return escapeControlCharacters(bytes.toString());
  const parts: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const character = bytes.subarray(at, at + lengthOf(bytes[at] ?? 0));
    const isWhole = isUtf8(character);
    parts.push(isWhole ? escapeControlCharacters(character.toString()) : `\\x${bytes.toString("hex", at, at + 1)}`);
    at += isWhole ? character.length : 1;
  }
  return parts.join("");
}

/** Returns the length of a UTF-8 character from its first byte. */
function lengthOf(first: number): number {
  if (first < 0xc0) return 1;
  if (first < 0xe0) return 2;
  return first < 0xf0 ? 3 : 4;
}

/** Formats the address as in a URL. */
export function formatAddress({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}
