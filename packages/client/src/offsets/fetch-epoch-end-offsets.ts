/** Finds where leader epochs end, for readers that check whether a log was truncated below their position (KIP-320). */
import { errorCode } from "@samsa/protocol";
import { offsetForLeaderEpochRequest } from "@samsa/protocol/messages/offset-for-leader-epoch-request";
import { offsetForLeaderEpochResponse } from "@samsa/protocol/messages/offset-for-leader-epoch-response";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { requirePartitionLeader } from "./list-offsets.ts";
import { createPartitionError } from "./retriable-errors.ts";

const api = { request: offsetForLeaderEpochRequest, response: offsetForLeaderEpochResponse };

export interface EpochEndOffsetQuery {
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly currentLeaderEpoch: number;
}

/**
 * Returns by partition the offset at which the first epoch after `leaderEpoch` starts; -1 if the leader does not know it.
 * Rejects with FENCED_LEADER_EPOCH if a leader has a later epoch than `currentLeaderEpoch`.
 */
export function fetchEpochEndOffsets(
  cluster: Cluster,
  topic: string,
  queries: readonly EpochEndOffsetQuery[],
  deadline: Deadline,
): Promise<ReadonlyMap<number, number>> {
  const what = `finding the end of a leader epoch of ${topic}`;
  return cluster.persist(what, deadline, async () => {
    await cluster.topic(topic, deadline);
    const byLeader = Map.groupBy(queries, ({ partition }) => requirePartitionLeader(cluster, topic, partition));
    const responses = await Promise.all(
      Array.from(byLeader, ([broker, partitions]) =>
        cluster.send({ broker }, api, () => ({ replicaId: -1, topics: [{ topic, partitions }] }), { deadline }),
      ),
    );
    const ends = new Map<number, number>();
    for (const found of responses.flatMap(({ topics }) => topics).flatMap(({ partitions }) => partitions)) {
      if (found.errorCode !== errorCode.NONE) throw createPartitionError(found.errorCode, what);
      ends.set(found.partition, Number(found.endOffset));
    }
    return ends;
  });
}
