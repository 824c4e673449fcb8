/** Decompresses the records of a batch. The slow codecs run in the thread pool, so that they do not block the event loop. */
import { type Compression, compression, createDecompressionTask, decompress } from "@samsa/protocol/records";

/** A batch that decompresses to more is refused, as in consumers. */
const inflatedBytesMax = 2 ** 30;
/** Smaller batches are decompressed synchronously. */
const smallBytesMax = 16 * 1024;

export async function decompressBatchRecords(codec: Compression, stored: Buffer): Promise<Buffer> {
  if (codec === compression.NONE) return stored;
  const isSlow = codec === compression.GZIP || codec === compression.ZSTD;
  if (isSlow && stored.length > smallBytesMax) return inflateElsewhere(codec, stored);
  return decompress(codec, stored, { bytesMax: inflatedBytesMax });
}

function inflateElsewhere(codec: typeof compression.GZIP | typeof compression.ZSTD, stored: Buffer): Promise<Buffer> {
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  createDecompressionTask(codec, stored, inflatedBytesMax).start((error, inflated) => {
    if (inflated === undefined) reject(error);
    else resolve(inflated);
  });
  return promise;
}
