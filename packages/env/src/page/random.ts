/** The browser's random numbers. */
import type { Random } from "../random.ts";

const drawnBytes = 6;
const drawnMax = 2 ** 48;

export const browserRandom: Random = {
  integer(bound) {
    let drawn = 0;
    for (const byte of browserRandom.bytes(drawnBytes)) drawn = drawn * 256 + byte;
    return Math.floor((drawn / drawnMax) * bound);
  },
  bytes: (length) => crypto.getRandomValues(Buffer.alloc(length)),
};
