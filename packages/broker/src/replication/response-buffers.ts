/** The memory for the responses that a follower gets. Only those to its fetches are released, and only they are large. */
import type { BufferPool } from "@samsa/env";

/** For smaller buffers, pooling costs more than it saves. */
const reusedBytesMin = 16 * 1024;
/** Smaller buffers share Node's slab, which saves a native allocation. The tail cache copies such batches. */
const slabBytesMax = 4 * 1024;

const doNothing = (): void => {};

/** Large responses use memory from the pool, which is reused when they are released. Small ones may be kept. */
export function poolLargeBuffersOnly(pool: BufferPool): BufferPool {
  return {
    get outstanding() {
      return pool.outstanding;
    },
    get bytesHeld() {
      return pool.bytesHeld;
    },
    take(length) {
      if (length >= reusedBytesMin) return pool.take(length);
      const bytes = length < slabBytesMax ? Buffer.allocUnsafe(length) : Buffer.allocUnsafeSlow(length);
      return { bytes, retain: doNothing, release: doNothing };
    },
  };
}
