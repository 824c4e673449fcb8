/** The replicas, leaders and in-sync replicas of these topics. */

import { Type } from "typebox";
import { describeLiveTopics } from "../../cluster/down-brokers.ts";
import { defineApiOperation } from "../../operation.ts";

const topicsMax = 200;

export const describeReplicas = defineApiOperation({
  access: "read",
  input: Type.Object({ topics: Type.Array(Type.String(), { maxItems: topicsMax }) }),
  async handle(context, { topics }) {
    return (await describeLiveTopics(context, topics)).map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partition, leader, replicas, inSyncReplicas }) => ({
        partition,
        leader,
        replicas,
        inSyncReplicas,
      })),
    }));
  },
});
