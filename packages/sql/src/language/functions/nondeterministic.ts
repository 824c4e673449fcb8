/** The functions that need the clock or random numbers. */

import type { World } from "@samsa/env";
import { dayMs } from "../../common/values/microseconds.ts";
import { type SqlFunction, scalar } from "./sql-function.ts";
import { formatUuid } from "./text/bytes-encodings.ts";

export function nondeterministicFunctions(
  { clock, random }: Pick<World, "clock" | "random">,
  nowMs: () => number = () => clock.nowMs(),
): readonly SqlFunction[] {
  return [
    scalar("UNIX_DATE", [], "INT", () => Math.floor(nowMs() / dayMs), {
      description: "The current date as the number of days since 1970-01-01, in UTC.",
    }),
    scalar("UNIX_TIMESTAMP", [], "BIGINT", () => nowMs(), {
      description: "The current time as the number of milliseconds since 1970-01-01, in UTC.",
    }),
    scalar("UUID", [], "VARCHAR", () => randomUuid(random.bytes(16)), {
      description: "A new random UUID (version 4).",
    }),
  ];
}

/** Sets the version and variant bits of a random UUID. */
export function randomUuid(bytes: Buffer): string {
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return formatUuid(bytes);
}
