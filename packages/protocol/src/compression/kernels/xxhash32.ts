/** XXH32 with seed 0: the checksum in lz4 frames. */
import { type i32, load8, load32, multiply } from "./primitives.ts";

const prime1: i32 = 0x9e3779b1;
const prime2: i32 = 0x85ebca77;
const prime3: i32 = 0xc2b2ae3d;
const prime4: i32 = 0x27d4eb2f;
const prime5: i32 = 0x165667b1;

function rotate(value: i32, bits: i32): i32 {
  return (value << bits) | (value >>> (32 - bits));
}

function round(lane: i32, at: i32): i32 {
  return multiply(rotate(lane + multiply(load32(at), prime2), 13), prime1);
}

/** Returns the hash as a signed number. */
export function xxHash32(start: i32, end: i32): i32 {
  let at: i32 = start;
  let lane1: i32 = prime1 + prime2;
  let lane2: i32 = prime2;
  let lane3: i32 = 0;
  let lane4: i32 = -prime1;
  for (; end - at >= 16; at += 16) {
    lane1 = round(lane1, at);
    lane2 = round(lane2, at + 4);
    lane3 = round(lane3, at + 8);
    lane4 = round(lane4, at + 12);
  }
  let hash: i32 = at === start ? prime5 : rotate(lane1, 1) + rotate(lane2, 7) + rotate(lane3, 12) + rotate(lane4, 18);
  hash += end - start;
  for (; end - at >= 4; at += 4) hash = multiply(rotate(hash + multiply(load32(at), prime3), 17), prime4);
  for (; at < end; at++) hash = multiply(rotate(hash + multiply(load8(at), prime5), 11), prime1);
  hash = multiply(hash ^ (hash >>> 15), prime2);
  hash = multiply(hash ^ (hash >>> 13), prime3);
  return hash ^ (hash >>> 16);
}
