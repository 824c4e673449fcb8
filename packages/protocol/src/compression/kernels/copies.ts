/** Copies in units of 32 bytes. They read and write beyond their length, by less than the workspace's `slackBytes`. */
import { copy32, type i32, load8, store8 } from "./primitives.ts";

/** The source must not overlap the target, or begin at least 16 bytes before it. */
export function copyAhead(to: i32, from: i32, length: i32): void {
  copy32(to, from);
  for (let index: i32 = 32; index < length; index += 32) copy32(to + index, from + index);
}

/** Repeats the `distance` bytes before `to`, which are fewer than `length`. */
export function repeatPattern(to: i32, distance: i32, length: i32): void {
  // A pattern also repeats at each multiple of its length, so single bytes are needed only up to the first of 16 or more.
  let period: i32 = distance;
  while (period < 16) period <<= 1;
  const head: i32 = period - distance;
  for (let index: i32 = 0; index < head; index++) store8(to + index, load8(to + index - distance));
  if (length > head) copyAhead(to + head, to - distance, length - head);
}
