/** Creates a topic. Omitted values are the brokers' defaults. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const createTopic = operation({
  access: "write",
  input: Type.Object({
    name: Type.String(),
    partitions: Type.Optional(Type.Integer({ minimum: 1 })),
    replicationFactor: Type.Optional(Type.Integer({ minimum: 1 })),
    configs: Type.Record(Type.String(), Type.String()),
  }),
  needs: ({ name }) => ({ topic: ["Create", name], cluster: ["Create"] }),
  handle: async ({ admin }, topic) => itemErrorsOf(await admin.topics.create([topic])),
});
