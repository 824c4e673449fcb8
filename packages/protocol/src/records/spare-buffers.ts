/**
 * The memory of sent batches, for the next ones. New memory costs a producer more than filling it does: the pages must
 * be faulted in, and V8 collects garbage for every few megabytes.
 *
 * Sizes are powers of two. All producers of a process share the buffers, so that idle producers keep none of their own.
 */

const smallestPower = 10;
/** Twice the default size of a batch. */
const largestPower = 20;
/** Five full requests in flight, and the batches that are being filled meanwhile. */
const spareBytesMax = 8 * 1024 * 1024;
/** By their power. */
const spares: Buffer[][] = Array.from({ length: largestPower + 1 }, () => []);
let spareBytes = 0;

/** The buffer may be up to twice as long, and its content is undefined. */
export function takeBuffer(bytesMin: number): Buffer {
  const power = Math.max(smallestPower, 32 - Math.clz32(bytesMin - 1));
  if (power > largestPower) return Buffer.allocUnsafeSlow(bytesMin);
  const spare = spares[power]?.pop();
  if (spare === undefined) return Buffer.allocUnsafeSlow(2 ** power);
  spareBytes -= spare.length;
  return spare;
}

/** `buffer` must be from `takeBuffer`, and nothing may refer to its bytes any more. */
export function giveBuffer(buffer: Buffer): void {
  if (buffer.length > 2 ** largestPower) return;
  // Otherwise the sizes of an earlier load would keep today's out.
  if (spareBytes + buffer.length > spareBytesMax) {
    for (const list of spares) list.length = 0;
    spareBytes = 0;
  }
  spares[31 - Math.clz32(buffer.length)]?.push(buffer);
  spareBytes += buffer.length;
}
