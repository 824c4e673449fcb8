/** Counts the records of a topic that a retention would delete now. */
import { Type } from "typebox";
import type { Count } from "../../count.ts";
import { errorMessageOf } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { fetchPartitionIds } from "../../records/partitions-of.ts";

/** A partition without a leader would hold the dialog for the client's whole timeout. */
const callOptions = { timeoutMs: 3000 };

export const countExpiringRecords = defineApiOperation({
  access: "read",
  input: Type.Object({
    topic: Type.String(),
    retentionMs: Type.Number({ minimum: 0 }),
  }),
  needs: ({ topic }) => ({ topic: ["Describe", topic] }),
  async handle(context, { topic, retentionMs }): Promise<Count> {
    const { admin, clock } = context;
    const partitions = (await fetchPartitionIds(context, topic)).map((partition) => ({ topic, partition }));
    const [starts, firstKept, ends] = await Promise.all([
      admin.records.offsets(partitions, "earliest", callOptions),
      admin.records.offsets(partitions, Math.max(0, clock.nowMs() - retentionMs), callOptions),
      admin.records.offsets(partitions, "latest", callOptions),
    ]);
    const failed = [...starts, ...firstKept, ...ends].find(({ error }) => error !== undefined);
    if (failed !== undefined)
      return {
        kind: "unknown",
        reason: `Partition ${failed.partition} cannot be read: ${errorMessageOf(failed.error)}`,
      };
    const value = starts.reduce((sum, { offset: start = 0 }, index) => {
      // Without a record that is new enough, the offset is -1.
      const kept = firstKept[index]?.offset ?? -1;
      return sum + Math.max(0, (kept < 0 ? (ends[index]?.offset ?? 0) : kept) - start);
    }, 0);
    // Brokers delete whole segments, and some offsets have no record.
    return { kind: value === 0 ? "exact" : "atMost", value };
  },
});
