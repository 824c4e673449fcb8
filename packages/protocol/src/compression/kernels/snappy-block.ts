/** Decodes the elements of one snappy block, which follow its length. */
import { invalidDistance, outputExceeded, truncatedBlock } from "./block-errors.ts";
import { copyAhead, repeatPattern } from "./copies.ts";
import { type i32, load8, load16, load32 } from "./primitives.ts";

/** Writes from `base` up to at most `limit`. Returns the end of the output, or an error of block-errors.ts. */
export function decodeSnappyBlock(start: i32, end: i32, base: i32, limit: i32): i32 {
  let at: i32 = start;
  let to: i32 = base;
  while (at < end) {
    const tag: i32 = load8(at++);
    const kind: i32 = tag & 3;
    // The kinds alternate unpredictably, so masks select between them in place of branches.
    const ifLiteral: i32 = (kind - 1) >> 31;
    const ifShortCopy: i32 = -(tag & 1);
    const plainLength: i32 = (tag >> 2) + 1;
    let length: i32 = plainLength + (ifShortCopy & (3 - ((tag >> 5) << 3)));
    let distance: i32 = load16(at);
    distance ^= ifShortCopy & (distance ^ (tag << 3)) & 0xff00;
    let next: i32 = at + kind + (ifLiteral & plainLength);
    if (kind === 3) {
      length = plainLength;
      distance = load32(at);
      next = at + 4;
    } else if ((tag & 0xf3) === 0xf0) {
      const lengthBytes: i32 = plainLength - 60;
      length = load32(at) & (-1 >>> (32 - 8 * lengthBytes));
      at += lengthBytes;
      if (length < 0 || length >= end - at) return truncatedBlock;
      length++;
      next = at + length;
    }
    if (next > end) return truncatedBlock;
    if (length > limit - to) return outputExceeded;
    if ((~ifLiteral & (distance | (distance - length) | (to - base - distance))) >= 0) {
      copyAhead(to, (ifLiteral & at) | (~ifLiteral & (to - distance)), length);
    } else if (distance <= 0 || distance > to - base) {
      return invalidDistance;
    } else {
      repeatPattern(to, distance, length);
    }
    at = next;
    to += length;
  }
  return to;
}
