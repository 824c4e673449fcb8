/**
 * Samsa's extension of ListOffsets: a range of negative timestamps requests the first record at or after an offset. So
 * a client learns the timestamp of a record without downloading its batch.
 */
import type { Int64 } from "./int64.ts";

/** Stands for offset 0, and each lower timestamp for the next offset. Kafka's special timestamps are far above it. */
const timestampOfOffsetZero = -(2 ** 40);

export function encodeOffsetAsTimestamp(offset: number): number {
  return timestampOfOffsetZero - offset;
}

/** Returns undefined for all other timestamps. */
export function decodeOffsetFromTimestamp(timestamp: Int64): number | undefined {
  return typeof timestamp === "number" && timestamp <= timestampOfOffsetZero
    ? timestampOfOffsetZero - timestamp
    : undefined;
}
