/**
 * Decompresses the records of batches in web pages, many of which never see a compressed one.
 *
 * Invariant: `decompress` is only called for records that `loadCodecs` has seen before.
 */
import { ProtocolError } from "../protocol-error.ts";
import type { DecompressOptions } from "./compression.ts";
import { type Compression, compression } from "./compression-types.ts";
import type { FetchResponseBatches } from "./decompression.ts";

type Codecs = typeof import("./compression.ts");

let codecs: Codecs | undefined;
const sizeAt = 8;
const overheadBytes = 12;
const magicAt = 16;
const codecBits = 0x07;

export function decompress(codec: Compression, bytes: Buffer, options: DecompressOptions): Buffer {
  if (codec === compression.NONE) return bytes;
  if (codecs === undefined) throw new ProtocolError("", "the decompression codecs are not loaded yet");
  return codecs.decompress(codec, bytes, options);
}

/** Returns undefined if the records of the response can be read now. */
export function loadCodecs({ responses }: FetchResponseBatches): Promise<unknown> | undefined {
  if (codecs !== undefined) return undefined;
  const isNeeded = responses.some(({ partitions }) =>
    partitions.some(({ records }) => records !== null && hasCompressed(records)),
  );
  if (!isNeeded) return undefined;
  return import("./compression.ts").then((loaded) => {
    codecs = loaded;
  });
}

function hasCompressed(records: Buffer): boolean {
  for (let at = 0; at + magicAt + 7 <= records.length;) {
    // A batch has two bytes of attributes behind its CRC, and a message of the old formats has one behind the magic.
    const attributes = records[at + magicAt + ((records[at + magicAt] as number) >= 2 ? 6 : 1)] as number;
    if ((attributes & codecBits) !== 0) return true;
    at += overheadBytes + Math.max(0, records.readInt32BE(at + sizeAt));
  }
  return false;
}
