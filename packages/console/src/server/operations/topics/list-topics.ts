/** All topics of the cluster, with the columns that need no further requests. */

import { Type } from "typebox";
import { listLiveTopics } from "../../cluster/down-brokers.ts";
import { defineApiOperation } from "../../operation.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { readTopicOwners } from "../../topics/topic-owners.ts";

export const listTopics = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle(context) {
    const topics = await listLiveTopics(context);
    const owners = await readTopicOwners(context, topics);
    return topics.map(({ name, isInternal, partitions }) => ({
      name,
      isInternal: isInternalTopic({ name, isInternal }),
      owner: owners.get(name) ?? null,
      partitions: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 0,
      withoutLeader: partitions.filter(({ leader }) => leader < 0).length,
      notInSync: partitions.filter(({ replicas, inSyncReplicas }) => inSyncReplicas.length < replicas.length).length,
    }));
  },
});
