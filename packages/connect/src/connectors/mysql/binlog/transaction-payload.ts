/** The events in a compressed transaction of MySQL. A large one is decompressed while its events are read. */
import { createZstdDecompress, zstdDecompressSync } from "node:zlib";
import { BinlogEventBodyReader } from "./body-reader.ts";

const [endField, compressionField, sizeField] = [0, 2, 3];
const [zstd, uncompressed] = [0, 255];
const [lengthAt, endAt, headerBytes] = [9, 13, 19];
/** Up to this size, a stream costs more than it saves. */
const wholeBytesMax = 1024 * 1024;

/**
 * Returns packets as the server would send them, with a status byte and room for a checksum.
 * `end`: the position behind the transaction, which its last event gets. The others have none.
 */
export async function* unpackTransactionPayload(
  body: Buffer,
  end: number,
  checksumBytes: number,
): AsyncGenerator<Buffer, void, undefined> {
  const reader = new BinlogEventBodyReader(body, 0);
  const fields = new Map<number, number>();
  for (let field = reader.number(); field !== endField; field = reader.number())
    fields.set(field, new BinlogEventBodyReader(reader.bytes(reader.number()), 0).number());
  const payload = body.subarray(reader.at);
  let remaining = fields.get(sizeField) ?? payload.length;
  let parts: Buffer[] = [];
  let [bytes, neededBytes] = [0, headerBytes];
  for await (const chunk of chunksOf(payload, fields.get(compressionField), remaining)) {
    parts.push(chunk);
    bytes += chunk.length;
    if (bytes < neededBytes) continue;
    let rest = Buffer.concat(parts);
    for (;;) {
      neededBytes = rest.length < headerBytes ? headerBytes : rest.readUInt32LE(lengthAt);
      if (neededBytes < headerBytes)
        throw new Error(
          `A compressed transaction has an event of ${neededBytes} bytes, which is shorter than an event header.`,
        );
      if (rest.length < neededBytes) break;
      remaining -= neededBytes;
      const packet = Buffer.concat([Buffer.alloc(1), rest.subarray(0, neededBytes), Buffer.alloc(checksumBytes)]);
      packet.writeUInt32LE(neededBytes + checksumBytes, 1 + lengthAt);
      packet.writeUInt32LE(remaining === 0 ? end : 0, 1 + endAt);
      yield packet;
      rest = rest.subarray(neededBytes);
    }
    [parts, bytes] = [[rest], rest.length];
  }
  if (remaining !== 0 || bytes > 0) throw new Error("A compressed transaction does not have its declared size.");
}

function chunksOf(payload: Buffer, compression: number | undefined, bytes: number): AsyncIterable<Buffer> | Buffer[] {
  if (compression === uncompressed) return [payload];
  if (compression !== zstd) throw new Error(`A transaction has the unknown compression ${compression}.`);
  if (bytes <= wholeBytesMax) return [zstdDecompressSync(payload, { maxOutputLength: wholeBytesMax })];
  return createZstdDecompress({ chunkSize: wholeBytesMax }).end(payload);
}
