/**
 * The subject of a certificate as Java formats it (`X500Principal.getName()`): in the order and with the escapes of RFC
 * 2253. Mapping rules and ACLs of Apache Kafka depend on every character.
 *
 * Parses certificates that OpenSSL has already accepted; throws a `RangeError` for others.
 */

/** The attributes with a name in RFC 2253, by their DER object identifiers. Others are written as numbers. */
const attributeNames: ReadonlyMap<string, string> = new Map([
  ["550403", "CN"],
  ["550406", "C"],
  ["550407", "L"],
  ["550408", "ST"],
  ["55040a", "O"],
  ["55040b", "OU"],
  ["550409", "STREET"],
  ["0992268993f22c640119", "DC"],
  ["0992268993f22c640101", "UID"],
]);

/** UTF8String, PrintableString, TeletexString, IA5String, GeneralString, UniversalString, BMPString. */
const textTags: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1c, 0x1e]);
const versionTag = 0xa0;

/** One element of DER. */
interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** Including tag and length. */
  readonly whole: Buffer;
}

/** `certificate`: in DER. */
export function certificateSubject(certificate: Buffer): string {
  const [signed] = elements(contentOf(elements(certificate)[0]));
  const fields = elements(contentOf(signed)).filter(({ tag }) => tag !== versionTag);
  // The fields before it: serial number, algorithm, issuer, validity.
  return formatDistinguishedName(contentOf(fields[4]));
}

/** `name`: the content of a Name in DER. */
export function formatDistinguishedName(name: Buffer): string {
  const relativeNames = elements(name).map(({ content }) => elements(content).map(attribute).join("+"));
  return relativeNames.reverse().join(",");
}

function attribute({ content }: Element): string {
  const [type, value] = elements(content);
  const identifier = contentOf(type);
  const name = attributeNames.get(identifier.toString("hex"));
  if (value === undefined) throw new RangeError("The certificate has an attribute without a value");
  if (name === undefined) return `${numbersOf(identifier)}=#${value.whole.toString("hex")}`;
  return `${name}=${textTags.has(value.tag) ? escaped(value.content.toString("utf8")) : `#${value.whole.toString("hex")}`}`;
}

function escaped(text: string): string {
  const [, before = "", inner = "", after = ""] = /^( *)(.*?)( *)$/s.exec(text) ?? [];
  const spaces = (count: number) => "\\ ".repeat(count);
  const written = inner.replace(/[,=+<>#;"\\]/g, "\\$&").replaceAll("\0", "\\00");
  return spaces(before.length) + written + spaces(after.length);
}

/** Formats an object identifier in its dotted form: 1.2.840 … */
function numbersOf(identifier: Buffer): string {
  const numbers: number[] = [];
  let number = 0;
  for (const byte of identifier) {
    number = number * 128 + (byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(number);
    number = 0;
  }
  const [first = 0, ...others] = numbers;
  const top = Math.min(2, Math.floor(first / 40));
  return [top, first - top * 40, ...others].join(".");
}

function contentOf(element: Element | undefined): Buffer {
  if (element === undefined) throw new RangeError("The certificate is truncated");
  return element.content;
}

function elements(bytes: Buffer): Element[] {
  const found: Element[] = [];
  let at = 0;
  while (at < bytes.length) {
    const start = at;
    const tag = bytes.readUInt8(at);
    let length = bytes.readUInt8(at + 1);
    at += 2;
    if (length >= 0x80) {
      const size = length - 0x80;
      length = bytes.readUIntBE(at, size);
      at += size;
    }
    if (at + length > bytes.length) throw new RangeError("The certificate is truncated");
    found.push({ tag, content: bytes.subarray(at, at + length), whole: bytes.subarray(start, at + length) });
    at += length;
  }
  return found;
}
