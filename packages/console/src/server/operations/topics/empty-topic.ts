/** Deletes all existing records of a topic, but not the topic. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

/** Means the end of the partition when the broker gets the request. */
const allThereIs = -1;

export const emptyTopic = defineApiOperation({
  access: "write",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["Delete", topic] }),
  async handle({ admin }, { topic }) {
    const [described] = await admin.topics.describe([topic]);
    if (described?.error !== undefined) throw described.error;
    const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition, offset: allThereIs }));
    return collectItemErrors(await admin.records.delete(partitions));
  },
});
