/**
 * Decompresses lz4 and snappy in steps, so that the caller can do other work in between.
 *
 * Invariants: `memoryBytes` is known before anything is decompressed, and within the caller's limit; a step may exceed
 * its limit by one sequence (lz4: at most a block, snappy: at most the rest of the input); only ProtocolError is
 * thrown.
 */
export interface IncrementalDecompressor {
  /** The minimum size of the memory for `begin`. */
  readonly memoryBytes: number;
  /** Must be called once, before the first step. The output is written to `memory`. */
  begin(memory: Buffer): void;
  /**
   * Decompresses about `bytesMax` further bytes. Returns the whole output when it is complete, else undefined. Throws
   * ProtocolError.
   */
  step(bytesMax: number): Buffer | undefined;
}

/** Decompresses everything at once into a buffer from `allocate`. Throws ProtocolError. */
export function decompressToCompletion(
  inflation: IncrementalDecompressor,
  allocate: (sizeInBytes: number) => Buffer,
): Buffer {
  inflation.begin(allocate(inflation.memoryBytes));
  return inflation.step(Number.POSITIVE_INFINITY) as Buffer;
}
