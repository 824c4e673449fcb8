/** Deletes all existing records of a topic, but not the topic. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

/** Means the end of the partition when the broker gets the request. */
const allThereIs = -1;

export const emptyTopic = operation({
  access: "write",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["Delete", topic] }),
  async handle({ admin }, { topic }) {
    const [described] = await admin.topics.describe([topic]);
    if (described?.error !== undefined) throw described.error;
    const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition, offset: allThereIs }));
    return itemErrorsOf(await admin.records.delete(partitions));
  },
});
