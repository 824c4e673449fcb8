/**
 * Decodes bytes to text. Control characters, bidirectional marks and invalid UTF-8 become separate parts, which are
 * displayed by name and have no effect.
 */

export interface MarkedTextSpan {
  readonly text: string;
  /** The name of the character or byte, if the part is not plain text: `FF`, `U+202E`, `LF`. */
  readonly mark?: "byte" | "character";
}

/**
 * Characters that are invisible or affect other text. Tabs and line breaks are text, and so are the two zero-width
 * joiners, which emoji and Persian words need.
 */
const special = /(?![\t\n\u200c\u200d])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const names = new Map([
  [0x00, "NUL"],
  [0x07, "BEL"],
  [0x08, "BS"],
  [0x0d, "CR"],
  [0x1b, "ESC"],
  [0x7f, "DEL"],
]);

export function decodeTextParts(bytes: Uint8Array): MarkedTextSpan[] {
  const parts: MarkedTextSpan[] = [];
  let start = 0;
  const addText = (end: number): void => {
    if (end > start) parts.push(...markControlCharacters(decoder.decode(bytes.subarray(start, end))));
  };
  for (let at = 0; at < bytes.length;) {
    const length = sequenceLength(bytes, at);
    if (length === 0) {
      addText(at);
      parts.push({ text: (bytes[at] ?? 0).toString(16).toUpperCase().padStart(2, "0"), mark: "byte" });
      start = at + 1;
    }
    at += Math.max(1, length);
  }
  addText(bytes.length);
  return parts;
}

/** For text that is already decoded. */
export function markControlCharacters(text: string): MarkedTextSpan[] {
  const parts: MarkedTextSpan[] = [];
  let start = 0;
  for (const { 0: character, index } of text.matchAll(special)) {
    if (index > start) parts.push({ text: text.slice(start, index) });
    parts.push({ text: nameOf(character), mark: "character" });
    start = index + character.length;
  }
  if (start < text.length) parts.push({ text: text.slice(start) });
  return parts;
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

function nameOf(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return names.get(code) ?? `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
}

/** Returns the length of the UTF-8 sequence at that index; 0 if it is invalid. */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || at + length > bytes.length) return 0;
  const second = bytes[at + 1] ?? 0;
  // Overlong forms, surrogates and code points above U+10FFFF are invalid.
  const lowest = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const highest = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  if (second < lowest || second > highest) return 0;
  for (let next = 2; next < length; next++) if (((bytes[at + next] ?? 0) & 0xc0) !== 0x80) return 0;
  return length;
}
