/** Finds positions in a topic: its start, its end, a time or an offset. */

import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { fetchPartitionIds } from "../../records/partitions-of.ts";
import { RandomAccessReader } from "../../records/random-access-reader.ts";
import { findTimeBoundary } from "../../records/time-boundary.ts";
import type { PartitionPosition } from "../../records/to-record-dto.ts";
import { isolationSchema } from "./read-records.ts";

export const findPositions = defineApiOperation({
  access: "read",
  input: Type.Object({
    topic: Type.String(),
    /** All partitions by default. */
    partitions: Type.Optional(Type.Array(Type.Integer({ minimum: 0 }))),
    /**
     * A time in milliseconds selects the first record with at least that timestamp, or the end if there is none. An
     * offset outside of the log is moved to the nearer end.
     */
    at: Type.Union([
      Type.Literal("start"),
      Type.Literal("end"),
      Type.Object({ time: Type.Integer() }),
      Type.Object({ offset: Type.Integer({ minimum: 0 }) }),
    ]),
    /** With a time: passes over single later timestamps among older records. Matches can then be before the position. */
    ignoresOutliers: Type.Optional(Type.Boolean()),
    isolation: isolationSchema,
  }),
  async handle(
    context,
    { topic, partitions: given, at, ignoresOutliers, isolation },
  ): Promise<readonly PartitionPosition[]> {
    const partitions = given ?? (await fetchPartitionIds(context, topic));
    const reader = new RandomAccessReader(context, { topic, isolation });
    const bounds = await reader.bounds(partitions);
    const time = typeof at === "object" && "time" in at ? at.time : undefined;
    const found = time === undefined ? undefined : await reader.offsets(partitions, time);
    const positions = Array.from(bounds, async ([partition, { start, end }]) => {
      if (at === "start") return { partition, offset: start };
      const offset = typeof at === "object" && "offset" in at ? at.offset : (found?.get(partition) ?? -1);
      const from = offset < 0 ? end : Math.min(end, Math.max(start, offset));
      if (time === undefined || !ignoresOutliers) return { partition, offset: from };
      // The page that is read next reports records that cannot be read.
      return { partition, offset: await findTimeBoundary(reader, { partition, from, end }, time).catch(() => from) };
    });
    return Promise.all(positions);
  },
});
