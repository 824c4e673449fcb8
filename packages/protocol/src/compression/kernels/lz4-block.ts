/** Decodes one lz4 block of at most 4 MiB, so that no length overflows. */
import { invalidDistance, outputExceeded, truncatedBlock } from "./block-errors.ts";
import { copyAhead, repeatPattern } from "./copies.ts";
import { copy16, type i32, load8, load16 } from "./primitives.ts";

/** Writes from `base` up to at most `limit`. Returns the end of the output, or an error of block-errors.ts. */
export function decodeLz4Block(start: i32, end: i32, base: i32, limit: i32): i32 {
  let at: i32 = start;
  let to: i32 = base;
  while (at < end) {
    const token: i32 = load8(at++);
    let length: i32 = token >> 4;
    if (length === 15) {
      for (let byte: i32 = 255; byte === 255 && at <= end; length += byte) byte = load8(at++);
      if (length > end - at) return truncatedBlock;
      if (length > limit - to) return outputExceeded;
      copyAhead(to, at, length);
    } else {
      // These few bytes fit into the slack, so the checks can follow.
      copy16(to, at);
    }
    at += length;
    to += length;
    if (end - at <= 2) {
      if (at !== end) return truncatedBlock;
      return to > limit ? outputExceeded : to;
    }
    const distance: i32 = load16(at);
    at += 2;
    length = (token & 15) + 4;
    if (length === 19) {
      for (let byte: i32 = 255; byte === 255 && at < end; length += byte) byte = load8(at++);
    }
    if (length > limit - to) return outputExceeded;
    if (distance > to - base) return invalidDistance;
    if (distance >= length) copyAhead(to, to - distance, length);
    else if (distance === 0) return invalidDistance;
    else repeatPattern(to, distance, length);
    to += length;
  }
  return truncatedBlock;
}
