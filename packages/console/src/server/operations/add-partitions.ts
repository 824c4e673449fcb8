/** Adds partitions to a topic. Kafka cannot remove any. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const addPartitions = operation({
  access: "write",
  input: Type.Object({ topic: Type.String(), partitions: Type.Integer({ minimum: 1 }) }),
  needs: ({ topic }) => ({ topic: ["Alter", topic] }),
  handle: async ({ admin }, { topic, partitions }) =>
    itemErrorsOf(await admin.topics.addPartitions([{ name: topic, partitions }])),
});
