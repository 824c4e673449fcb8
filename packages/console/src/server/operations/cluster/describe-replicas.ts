/** The replicas, leaders and in-sync replicas of these topics. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

const topicsMax = 200;

export const describeReplicas = defineApiOperation({
  access: "read",
  input: Type.Object({ topics: Type.Array(Type.String(), { maxItems: topicsMax }) }),
  async handle({ admin }, { topics }) {
    const described = await admin.topics.describe(topics);
    return described.flatMap(({ name, partitions }) =>
      partitions === undefined
        ? []
        : [
            {
              name,
              partitions: partitions.map(({ partition, leader, replicas, inSyncReplicas }) => ({
                partition,
                leader,
                replicas,
                inSyncReplicas,
              })),
            },
          ],
    );
  },
});
