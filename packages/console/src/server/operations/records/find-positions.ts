/** Finds positions in a topic: its start, its end, a time or an offset. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { fetchPartitionIds } from "../../records/partitions-of.ts";
import { RandomAccessReader } from "../../records/random-access-reader.ts";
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
    isolation: isolationSchema,
  }),
  async handle(context, { topic, partitions: given, at, isolation }): Promise<readonly PartitionPosition[]> {
    const partitions = given ?? (await fetchPartitionIds(context, topic));
    const reader = new RandomAccessReader(context, { topic, isolation });
    const bounds = await reader.bounds(partitions);
    const found = typeof at === "object" && "time" in at ? await reader.offsets(partitions, at.time) : undefined;
    return Array.from(bounds, ([partition, { start, end }]) => {
      if (at === "start") return { partition, offset: start };
      const offset = typeof at === "object" && "offset" in at ? at.offset : (found?.get(partition) ?? -1);
      return { partition, offset: offset < 0 ? end : Math.min(end, Math.max(start, offset)) };
    });
  },
});
