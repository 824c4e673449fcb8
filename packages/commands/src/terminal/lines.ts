/** Splits a stream into lines, as bytes and without line ends. */
import { encodingFromBom } from "@samsa/env";
import { StartError } from "../calling/start-error.ts";

const lineFeed = 0x0a;
const carriageReturn = 0x0d;

/** A carriage return alone does not end a line, because it may be data, as between the segments of an HL7 message. */
export async function* readLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let begun: Buffer[] = [];
  for await (const chunk of input) {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    let start = 0;
    for (let end = bytes.indexOf(lineFeed); end >= 0; end = bytes.indexOf(lineFeed, start)) {
      const last = bytes.subarray(start, end);
      yield withoutReturn(begun.length === 0 ? last : Buffer.concat([...begun, last]));
      begun = [];
      start = end + 1;
    }
    if (start < bytes.length) begun.push(bytes.subarray(start));
  }
  if (begun.length > 0) yield withoutReturn(Buffer.concat(begun));
}

function withoutReturn(line: Buffer): Buffer {
  return line.at(-1) === carriageReturn ? line.subarray(0, -1) : line;
}

const headBytes = 3;

/**
 * Removes the byte-order mark, and converts UTF-16, in which the Windows shell writes files, to UTF-8. Input without a
 * mark is not changed. Throws `StartError` for invalid UTF-16.
 */
export async function* stripBom(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let head: Buffer | undefined = Buffer.alloc(0);
  let decoder: TextDecoder | undefined;
  const begin = (bytes: Buffer): Uint8Array => {
    const encoding = encodingFromBom(bytes);
    if (encoding === "utf-8") return bytes.subarray(headBytes);
    if (encoding !== undefined) decoder = new TextDecoder(encoding, { fatal: true });
    return decoded(bytes);
  };
  const decoded = (bytes: Uint8Array, stream = true) => {
    try {
      return decoder === undefined ? bytes : Buffer.from(decoder.decode(bytes, { stream }));
    } catch (cause) {
      throw new StartError("The input is not valid UTF-16, although it begins with that byte-order mark.", { cause });
    }
  };
  for await (const chunk of input) {
    if (head === undefined) {
      yield decoded(chunk);
      continue;
    }
    head = Buffer.concat([head, chunk]);
    if (head.length < headBytes) continue;
    yield begin(head);
    head = undefined;
  }
  if (head !== undefined) yield begin(head);
  decoded(Buffer.alloc(0), false);
}
