/** Adds partitions to a topic. Kafka cannot remove any. */
import { findTopicsWithFixedKeys } from "@samsa/client/internals";
import { Type } from "typebox";
import type { ErrorDto } from "../../failure.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const addPartitions = defineApiOperation({
  access: "write",
  input: Type.Object({
    topic: Type.String(),
    partitions: Type.Integer({ minimum: 1 }),
    /** Adds partitions to a compacted topic too. */
    moveKeys: Type.Optional(Type.Boolean()),
  }),
  needs: ({ topic }) => ({ topic: ["Alter", topic] }),
  handle: async ({ admin }, { topic, partitions, moveKeys }): Promise<ErrorDto[]> => {
    const add = async (validateOnly: boolean): Promise<ErrorDto[]> =>
      collectItemErrors(
        await admin.topics.addPartitions([{ name: topic, partitions }], {
          validateOnly,
          waitForQuota: "within-timeout",
        }),
      );
    const reason = moveKeys ? undefined : (await findTopicsWithFixedKeys(admin, [topic])).get(topic);
    if (reason === undefined) return add(false);
    // A missing topic or permission is the more useful answer.
    const errors = await add(true);
    return errors.length > 0 ? errors : [{ code: "KEYS_WOULD_MOVE", message: reason }];
  },
});
