/** The four encodings of bytes in ksqlDB: hex, utf8, ascii and base64. */
import { isUtf8, toBufferView } from "@samsa/values";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { reportLoneSurrogates } from "../../../storage/formats/utf8-text.ts";

const encodings = new Map<string, { read: (text: string) => Uint8Array; write: (bytes: Buffer) => string }>([
  ["hex", { read: readHex, write: (bytes) => bytes.toString("hex") }],
  ["utf8", { read: encodeUtf8, write: readUtf8 }],
  // Characters outside ASCII are written as ? and read as �, as in Java.
  ["ascii", { read: (text) => Buffer.from(asciiOnly(text, "?")), write: readAscii }],
  ["base64", { read: readBase64, write: (bytes) => bytes.toString("base64") }],
]);

export function bytesToText(bytes: Uint8Array, encoding: string): string {
  return encodingOf(encoding).write(toBufferView(bytes));
}

export function textToBytes(text: string, encoding: string): Uint8Array {
  return encodingOf(encoding).read(text);
}

/** Formats 16 bytes as `237e9877-e79b-42d4-a765-321741963000`. */
export function formatUuid(bytes: Uint8Array): string {
  const hex = bytesToText(bytes, "hex");
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}

function encodingOf(name: string) {
  const encoding = encodings.get(name.toLowerCase());
  if (encoding === undefined) throw new Error(`Unknown encoding '${name}'. Use hex, utf8, ascii or base64.`);
  return encoding;
}

function readAscii(bytes: Buffer): string {
  return asciiOnly(bytes.toString("latin1"), "\u{fffd}");
}

function asciiOnly(text: string, replacement: string): string {
  const replaced = text.replaceAll(/\P{ASCII}/gu, replacement);
  if (replaced !== text) reportValueLoss(`Characters outside ASCII are replaced in '${replaced}'.`);
  return replaced;
}

function encodeUtf8(text: string): Uint8Array {
  reportLoneSurrogates(text, "The text", reportValueLoss);
  return Buffer.from(text);
}

function readUtf8(bytes: Buffer): string {
  const text = bytes.toString();
  if (text.includes("\ufffd") && !isUtf8(bytes))
    reportValueLoss(`Bytes that are not valid UTF-8 have become U+FFFD in '${text}'.`);
  return text;
}

/** Also accepts `0x21` and `x'21'`. An odd number of digits is only valid after `0x`. */
function readHex(text: string): Uint8Array {
  const quoted = /^x'(.*)'$/i.exec(text)?.[1];
  const digits = text.startsWith("0x") ? text.slice(2) : (quoted ?? text);
  const isOdd = digits.length % 2 === 1;
  if (!/^[\da-f]*$/i.test(digits) || (isOdd && !text.startsWith("0x")))
    throw new Error(`'${text}' is not hexadecimal. Each byte needs two digits from 0 to f.`);
  return Buffer.from(isOdd ? `0${digits}` : digits, "hex");
}

function readBase64(text: string): Uint8Array {
  if (!/^[A-Za-z\d+/]*={0,2}$/.test(text)) throw new Error(`'${text}' is not valid base64.`);
  if (text.replaceAll("=", "").length % 4 === 1)
    reportValueLoss(`The last character of '${text}' does not complete a byte of base64, so it is dropped.`);
  return Buffer.from(text, "base64");
}
