/**
 * Memory for responses that is never reused. Records are views into it, and the application may keep them; the garbage
 * collector frees the memory.
 */
import type { BufferPool, SharedBuffer } from "@samsa/env";

export const unpooledBuffers: BufferPool = {
  outstanding: 0,
  bytesHeld: 0,
  take: (length) => new FreshBuffer(length),
};

/** For smaller buffers, pooling costs more than it saves. */
const reusedBytesMin = 16 * 1024;

/**
 * Large responses use memory from the pool, which is reused when they are released. Small responses have their own
 * memory and may be kept.
 */
export function poolLargeBuffersOnly(pool: BufferPool): BufferPool {
  return {
    get outstanding() {
      return pool.outstanding;
    },
    get bytesHeld() {
      return pool.bytesHeld;
    },
    take: (length) => (length < reusedBytesMin ? unpooledBuffers : pool).take(length),
  };
}

class FreshBuffer implements SharedBuffer {
  readonly bytes: Buffer;

  constructor(length: number) {
    this.bytes = Buffer.allocUnsafeSlow(length);
  }

  retain(): void {}
  release(): void {}
}
