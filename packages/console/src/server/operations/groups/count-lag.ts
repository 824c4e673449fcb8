/**
 * The difference between Kafka's lag, which counts offsets, and the number of records that a group will get.
 * Transaction markers and aborted, deleted or compacted records have offsets, but are never returned.
 */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { countConsumableRecords } from "../../records/count-consumable-records.ts";

const partitionsMax = 200;
/** Counting is as expensive as reading, so only the beginning of a long lag is counted. */
const bytesMax = 512 * 1024;

export interface ExactLag {
  /** For example `orders-3`. */
  readonly name: string;
  /** The number of offsets in the lag without a record. */
  readonly withoutRecord: number;
  /** If false, `withoutRecord` is a lower bound. */
  readonly isExact: boolean;
}

export const countLag = defineApiOperation({
  access: "read",
  input: Type.Object({
    partitions: Type.Array(
      Type.Object({ topic: Type.String(), partition: Type.Integer(), from: Type.Integer(), to: Type.Integer() }),
      { maxItems: partitionsMax },
    ),
  }),
  async handle(context, { partitions }): Promise<ExactLag[]> {
    const lags: ExactLag[] = [];
    // Sequentially, because this is not urgent, and should not burden the brokers.
    for (const { topic, partition, from, to } of partitions) {
      const { records, isExact } = await countConsumableRecords(context, topic, partition, from, to, bytesMax);
      lags.push({ name: `${topic}-${partition}`, withoutRecord: Math.max(0, to - from - records), isExact });
    }
    return lags;
  },
});
