/** Open transactions that no coordinator will end, as found by `samsa transactions find-hanging`. */
import { Type } from "typebox";
import { errorMessageOf } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";

/** Kafka's default for the longest transaction timeout. Younger transactions may still end normally. */
const openForMsMin = 900_000;

export const findHangingTransactions = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle({ admin, clock }) {
    const topics = await admin.topics.list();
    const requested = await admin.transactions.producers(
      topics.flatMap(({ name: topic, partitions }) =>
        partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition })),
      ),
      { onlyOpenTransactions: true },
    );
    const nowMs = clock.nowMs();
    const open = requested.flatMap(({ topic, partition, producers = [] }) =>
      producers
        .filter(({ lastTimestamp }) => nowMs - lastTimestamp >= openForMsMin)
        .map((producer) => ({ topic, partition, ...producer })),
    );
    const missing = new Set(requested.flatMap(({ error }) => (error === undefined ? [] : [errorMessageOf(error)])));
    const hanging = await admin.transactions.hanging(open, {
      onMissing: (error) => void missing.add(errorMessageOf(error)),
    });
    return {
      hanging: hanging.map(({ topic, partition, producerId, transactionStartOffset, lastTimestamp }) => ({
        topic,
        partition,
        producerId,
        startOffset: transactionStartOffset,
        lastTimestamp,
        silentForMs: nowMs - lastTimestamp,
      })),
      /** Why the list may be incomplete. */
      missing: [...missing],
    };
  },
});
