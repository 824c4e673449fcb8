/**
 * Finds text in bytes without decoding them. The pattern matches bytes: each character matches its UTF-8 bytes, or any
 * of its JSON escapes, so `é` also finds `\u00e9`. White space beside the signs of JSON does not count, so `"a":1` also
 * finds `"a": 1`.
 */

export interface TextPattern {
  /** The maximum length of a match in bytes. */
  readonly bytesMax: number;
  /** Whether the text occurs in these bytes. */
  isIn(bytes: Buffer, start?: number, end?: number): boolean;
}

/** The length of a `\u` escape for up to three code units, which is the longest form of a character. */
const escapeBytes = 3 * 6;

const shortEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  "/": "\\/",
  "\\": "\\\\",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
};

/** Longer white space beside a sign, such as deep indentation, is not skipped. */
const spacesMax = 200;
const spaces = `(?:[ \\t\\r\\n]|\\\\[tnr]){0,${spacesMax}}`;
const signs: ReadonlySet<string> = new Set("{}[]:,");

export function compileTextPattern(
  text: string,
  { matchCase = false }: { readonly matchCase?: boolean } = {},
): TextPattern {
  const characters = Array.from(text.replaceAll(/[ \t\r\n]*([{}[\]:,])[ \t\r\n]*/g, "$1"));
  const patternOf = (bytesOf: (form: string) => string[]): RegExp =>
    new RegExp(
      characters
        .map((character, at) => {
          const isAtSign = at > 0 && (signs.has(character) || signs.has(characters[at - 1] ?? ""));
          return (isAtSign ? spaces : "") + oneOf(formsOf(character, matchCase).flatMap(bytesOf));
        })
        .join(""),
    );
  const plain = patternOf(plainBytes);
  const escaped = patternOf(allBytes);
  const signCount = characters.filter((character) => signs.has(character)).length;
  return {
    bytesMax: text.length * escapeBytes + signCount * 4 * spacesMax,
    isIn(bytes, start = 0, end = bytes.length) {
      const characters = bytes.toString("latin1", start, end);
      // `\u` escapes are rare, and a pattern without them is several times as fast.
      return plain.test(characters) || (characters.includes("\\u") && escaped.test(characters));
    },
  };
}

/** The upper and lower case of a character. Some have several characters in the other case, such as `ß` and `SS`. */
function formsOf(character: string, matchCase: boolean): string[] {
  if (matchCase) return [character];
  return [...new Set([character, character.toLowerCase(), character.toUpperCase()])];
}

function plainBytes(form: string): string[] {
  const short = shortEscapes[form];
  const written = short === undefined ? [form] : [form, short];
  return written.map((each) => Array.from(Buffer.from(each), byteInPattern).join(""));
}

function allBytes(form: string): string[] {
  let byNumber = "";
  for (let index = 0; index < form.length; index++) {
    const digits = form.charCodeAt(index).toString(16).padStart(4, "0");
    byNumber += `\\\\u${Array.from(digits, (digit) => oneOf([...new Set([digit, digit.toUpperCase()])])).join("")}`;
  }
  return [...plainBytes(form), byNumber];
}

function byteInPattern(byte: number): string {
  return `\\x${byte.toString(16).padStart(2, "0")}`;
}

function oneOf(patterns: readonly string[]): string {
  if (patterns.length === 1) return patterns[0] ?? "";
  const isOfSingleBytes = patterns.every((pattern) => /^(\\x..|.)$/.test(pattern));
  return isOfSingleBytes ? `[${patterns.join("")}]` : `(?:${patterns.join("|")})`;
}
