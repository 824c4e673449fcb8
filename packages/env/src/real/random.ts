/** Random bytes from the operating system, through OpenSSL. */
import { randomBytes, randomInt } from "node:crypto";
import type { Random } from "../random.ts";

/** `randomInt` refuses this bound. */
const boundMax = 2 ** 48;

export const realRandom: Random = {
  integer(bound) {
    if (bound === boundMax) return randomBytes(6).readUIntBE(0, 6);
    return bound === 1 ? 0 : randomInt(bound);
  },
  bytes: (length) => randomBytes(length),
};
