/** Decodes one lz4 block of at most 4 MiB, so that no length overflows. */
import { invalidDistance, outputExceeded, truncatedBlock } from "./block-errors.ts";
import { copyAhead, repeatPattern } from "./copies.ts";
import { copy16, copy32, type i32, load8, load16 } from "./primitives.ts";

/** Writes from `base` up to at most `limit`. Returns the end of the output, or an error of block-errors.ts. */
export function decodeLz4Block(start: i32, end: i32, base: i32, limit: i32): i32 {
  const lastDistanceAt: i32 = end - 3;
  let at: i32 = start;
  let to: i32 = base;
  while (at < end) {
    const token: i32 = load8(at++);
    let length: i32 = token >> 4;
    if (length === 15) {
      // A length rarely has further bytes, so the loop is rarely entered.
      let byte: i32 = load8(at++);
      for (length += byte; byte === 255 && at <= end; length += byte) byte = load8(at++);
      if (length > end - at) return truncatedBlock;
      if (length > limit - to) return outputExceeded;
      copyAhead(to, at, length);
    } else {
      // These few bytes fit into the slack, so the checks can follow.
      copy16(to, at);
    }
    at += length;
    to += length;
    if (at > lastDistanceAt) {
      if (at !== end) return truncatedBlock;
      return to > limit ? outputExceeded : to;
    }
    const distance: i32 = load16(at);
    const from: i32 = to - distance;
    at += 2;
    if (from < base) return invalidDistance;
    // That is all of most matches. It also fits into the slack, and need not wait for the branches on their length.
    copy32(to, from);
    length = (token & 15) + 4;
    if (length === 19) {
      let byte: i32 = load8(at++);
      for (length += byte; byte === 255 && at < end; length += byte) byte = load8(at++);
    }
    if (length > limit - to) return outputExceeded;
    if (distance < length) {
      if (distance === 0) return invalidDistance;
      repeatPattern(to, distance, length);
    } else if (length > 32) {
      copyAhead(to + 32, from + 32, length - 32);
    }
    to += length;
  }
  return truncatedBlock;
}
