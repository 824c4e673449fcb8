/** Deletes all existing records of a topic, but not the topic. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

/** Means the end of the partition when the broker gets the request. */
const allThereIs = -1;

const onlyCompacted =
  "A topic that is only compacted cannot be emptied. Set its cleanup.policy to compact,delete first, or delete the topic.";

export const emptyTopic = defineApiOperation({
  access: "write",
  input: Type.Object({ topic: Type.String() }),
  needs: ({ topic }) => ({ topic: ["Delete", topic] }),
  async handle({ admin }, { topic }) {
    const [described] = await admin.topics.describe([topic]);
    if (described?.error !== undefined) throw described.error;
    const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition, offset: allThereIs }));
    const errors = collectItemErrors(await admin.records.delete(partitions));
    const refused = errors.find(({ code }) => code === "POLICY_VIOLATION");
    if (refused !== undefined) return [{ ...refused, message: onlyCompacted }];
    const [first] = errors;
    const emptied = partitions.length - errors.length;
    if (first === undefined || emptied === 0) return errors;
    // The errors alone would read as if nothing had been deleted.
    const message = `The records of ${emptied} of ${partitions.length} partitions were deleted. The others failed: ${first.message}`;
    return [{ ...first, message }];
  },
});
