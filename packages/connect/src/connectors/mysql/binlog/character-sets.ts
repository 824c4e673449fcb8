/**
 * Decodes texts of the binlog as the server converts them for a query.
 *
 * The library's tables differ, such as in five bytes of latin1 and the wave dash of ujis. So the server converts every
 * character of a set once.
 */

/** Takes a text with one character for each byte. */
export type CharsetDecoder = (bytes: string) => string;

export interface CharacterSet {
  /** The lowest id of its collations, which is the same in MySQL. */
  readonly firstCollation: number;
  /** Undefined if the library decodes it. */
  readonly decode: CharsetDecoder | undefined;
}

/** By the ids of their collations. */
export type CharacterSets = ReadonlyMap<number, CharacterSet>;

/** The forms of valid characters besides ASCII, with the ranges of each of their bytes. */
const shiftJis = ["a1-df", "81-9f,e0-fc 40-7e,80-fc"];
const eucJp = ["8e-8e a1-df", "a1-fe a1-fe", "8f-8f a1-fe a1-fe"];
const gbk = ["81-fe 40-7e,80-fe"];
const multiByteForms: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    sjis: shiftJis,
    cp932: shiftJis,
    ujis: eucJp,
    eucjpms: eucJp,
    euckr: ["81-fe 41-5a,61-7a,81-fe"],
    big5: ["a1-f9 40-7e,a1-fe"],
    gb2312: ["a1-f7 a1-fe"],
    gbk,
    gb18030: gbk,
  }),
);

/** Forms that are not in the table: gb18030 has too many of these codes, and MariaDB refuses 8EA0, which MySQL stores. */
const unlistedForms: ReadonlyMap<string, string> = new Map(
  Object.entries({ gb18030: "81-fe 30-39 81-fe 30-39", ujis: "8e a0", eucjpms: "8e a0" }),
);
const replacementCharacterCode = "\x84\x31\xa4\x37";
let gb18030Decoder: InstanceType<typeof TextDecoder> | undefined;

/** Like the server, it returns question marks for a code without a character. */
function decodeUnlisted(code: string): string {
  if (code.length === 2) return "??";
  gb18030Decoder ??= new TextDecoder("gb18030");
  const character = gb18030Decoder.decode(Buffer.from(code, "latin1"));
  return character === "\ufffd" && code !== replacementCharacterCode ? "?" : character;
}

/** `convert`: returns the server's text for bytes of the set. Returns undefined for Unicode. */
export async function loadCharsetDecoder(
  name: string,
  isSingleByte: boolean,
  convert: (bytes: Buffer) => Promise<string>,
): Promise<CharsetDecoder | undefined> {
  const own = multiByteForms.get(name);
  if (own === undefined && !isSingleByte) return undefined;
  const forms = (own === undefined ? ["00-ff"] : ["00-7f", ...own]).map((form) => form.split(" "));
  const all = forms.flatMap(sequencesOf);
  const characters = await convert(Buffer.from(all.join(""), "latin1"));
  // MySQL stops at the first invalid byte of ascii.
  if (characters.length !== all.length) return undefined;
  const classOf = (ranges: string): string => `[${ranges.replaceAll(/\w\w/g, "\\x$&").replaceAll(",", "")}]`;
  const unlisted = unlistedForms.get(name)?.split(" ");
  const matched = unlisted === undefined ? forms : [...forms, unlisted];
  const pattern = new RegExp(`(?![ 0-9A-Za-z])(?:${matched.map((form) => form.map(classOf).join("")).join("|")})`, "g");
  // Most sets are never used.
  let table: ReadonlyMap<string, string> | undefined;
  return (bytes) => {
    table ??= new Map(forms.flatMap(sequencesOf).map((sequence, at) => [sequence, characters.charAt(at)]));
    return bytes.replaceAll(pattern, (sequence) => table?.get(sequence) ?? decodeUnlisted(sequence));
  };
}

function sequencesOf([ranges, ...rest]: readonly string[]): string[] {
  if (ranges === undefined) return [""];
  const tails = sequencesOf(rest);
  const sequences: string[] = [];
  for (const range of ranges.split(",")) {
    const [first = 0, last = 0] = range.split("-").map((hex) => Number.parseInt(hex, 16));
    for (let byte = first; byte <= last; byte++)
      for (const tail of tails) sequences.push(String.fromCharCode(byte) + tail);
  }
  return sequences;
}
