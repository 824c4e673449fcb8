/**
 * Sends a large response over TLS in steps (docs/internals/network.md#tls).
 *
 * Node joins the parts of a write in new memory, and encrypts them into more new memory. For a response of megabytes,
 * the page faults of that memory cost more than the encryption. A step is small enough to stay in the CPU's cache, and
 * its memory is reused.
 */
import assert from "node:assert";
import type { BufferOrFileRange } from "../network.ts";
import { RealFileRange } from "./file-range.ts";

export const stepBytes: number = 256 * 1024;
/** Further buffers are only needed while many readers are slow. */
const idleBuffersMax = 8;
const idleBuffers: Buffer[] = [];

/** `write` resolves when its bytes may be overwritten. */
export async function sendInSteps(
  parts: readonly BufferOrFileRange[],
  write: (bytes: Buffer) => Promise<void>,
): Promise<void> {
  const step = idleBuffers.pop() ?? Buffer.allocUnsafeSlow(stepBytes);
  let filled = 0;
  for (const part of parts) {
    for (let at = 0; at < part.length;) {
      const length = Math.min(part.length - at, stepBytes - filled);
      if (Buffer.isBuffer(part)) part.copy(step, filled, at, at + length);
      else {
        assert(part instanceof RealFileRange, "a real connection cannot send a range of a simulated file");
        await part.readNext(step.subarray(filled, filled + length));
      }
      at += length;
      filled += length;
      if (filled < stepBytes) continue;
      await write(step);
      filled = 0;
    }
  }
  if (filled > 0) await write(step.subarray(0, filled));
  if (idleBuffers.length < idleBuffersMax) idleBuffers.push(step);
}
