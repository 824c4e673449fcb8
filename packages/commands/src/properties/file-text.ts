/** Decodes text files in the encodings of common editors, shells and spreadsheets, also on Windows. */

/** The byte-order marks of the supported encodings. */
const byteOrderMarks = [
  { encoding: "utf-8", mark: Buffer.of(0xef, 0xbb, 0xbf) },
  { encoding: "utf-16le", mark: Buffer.of(0xff, 0xfe) },
  { encoding: "utf-16be", mark: Buffer.of(0xfe, 0xff) },
] as const;

type Encoding = (typeof byteOrderMarks)[number]["encoding"];

/**
 * Returns undefined if there is no byte-order mark. `head`: at least the first three bytes of the file, if it has them.
 */
export function encodingFromBom(head: Buffer): Encoding | undefined {
  return byteOrderMarks.find(({ mark }) => head.subarray(0, mark.length).equals(mark))?.encoding;
}

/** `unmarked`: the encoding to assume without a byte-order mark. */
export function decodeTextFile(content: Buffer, unmarked: "utf-8" | "latin1"): string {
  const encoding = encodingFromBom(content) ?? utf16WithoutMark(content);
  return encoding === undefined ? content.toString(unmarked) : new TextDecoder(encoding).decode(content);
}

/** Whether `decodeTextFile` decodes the content as Unicode without replacing bytes by U+FFFD. */
export function isValidText(content: Buffer): boolean {
  try {
    new TextDecoder(encodingFromBom(content) ?? utf16WithoutMark(content), { fatal: true }).decode(content);
    return true;
  } catch {
    return false;
  }
}

/** Configuration files begin with an ASCII character, so exactly one of its two bytes in UTF-16 is zero. */
function utf16WithoutMark([first, second]: Buffer): Encoding | undefined {
  if (first === undefined || second === undefined || (first === 0) === (second === 0)) return undefined;
  return second === 0 ? "utf-16le" : "utf-16be";
}
