/**
 * Decompresses the records of a batch without blocking the event loop: in a thread if the codec supports it, or in
 * steps.
 */
import {
  type Compression,
  compression,
  createDecompressionTask,
  createIncrementalDecompressor,
  decompress,
} from "@samsa/protocol/records";
import type { EventLoopYielder } from "../records/time-slicer.ts";

/** A batch that decompresses to more is refused, as in consumers. */
const inflatedBytesMax = 2 ** 30;
/** Smaller batches are decompressed synchronously. */
const smallBytesMax = 16 * 1024;
const stepBytes = 4 * 1024 * 1024;

export async function decompressBatchRecords(
  codec: Compression,
  stored: Buffer,
  turns: EventLoopYielder,
): Promise<Buffer> {
  if (codec === compression.NONE) return stored;
  if (stored.length <= smallBytesMax) return decompress(codec, stored, { bytesMax: inflatedBytesMax });
  if (codec === compression.GZIP || codec === compression.ZSTD) return inflateElsewhere(codec, stored);
  const inflation = createIncrementalDecompressor(codec, stored, inflatedBytesMax);
  inflation.begin(Buffer.allocUnsafe(inflation.memoryBytes));
  for (;;) {
    const inflated = inflation.step(stepBytes);
    if (inflated !== undefined) return inflated;
    if (turns.isOver) await turns.next();
  }
}

function inflateElsewhere(codec: typeof compression.GZIP | typeof compression.ZSTD, stored: Buffer): Promise<Buffer> {
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  createDecompressionTask(codec, stored, inflatedBytesMax).start((error, inflated) => {
    if (inflated === undefined) reject(error);
    else resolve(inflated);
  });
  return promise;
}
