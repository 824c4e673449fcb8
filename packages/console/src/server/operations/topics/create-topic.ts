/** Creates a topic. Omitted values are the brokers' defaults. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const createTopic = defineApiOperation({
  access: "write",
  input: Type.Object({
    name: Type.String(),
    partitions: Type.Optional(Type.Integer({ minimum: 1 })),
    replicationFactor: Type.Optional(Type.Integer({ minimum: 1 })),
    configs: Type.Record(Type.String(), Type.String()),
  }),
  needs: ({ name }) => ({ topic: ["Create", name], cluster: ["Create"] }),
  handle: async ({ admin }, topic) =>
    collectItemErrors(await admin.topics.tryCreate([topic], { waitForQuota: "within-timeout" })),
});
