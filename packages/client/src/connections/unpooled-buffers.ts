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

class FreshBuffer implements SharedBuffer {
  readonly bytes: Buffer;

  constructor(length: number) {
    this.bytes = Buffer.allocUnsafeSlow(length);
  }

  retain(): void {}
  release(): void {}
}
