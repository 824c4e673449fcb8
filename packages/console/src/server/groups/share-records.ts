/**
 * What became of the records of a share group, by partition. The share coordinator stores which records came back and
 * which were archived, and refuses that to users without the permission ClusterAction. Kafka stores nowhere which
 * records are acquired: only the partition's leader knows, and reports it if it serves the page itself.
 */
import { KafkaError, type TopicPartition } from "@samsa/client";
import { type Cluster, type Deadline, OffsetSet } from "@samsa/client/internals";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { readShareGroupStateRequest } from "@samsa/protocol/messages/read-share-group-state-request";
import {
  readShareGroupStateResponse,
  type ReadShareGroupStateResponseStateBatch as StateBatch,
} from "@samsa/protocol/messages/read-share-group-state-response";
import { readShareGroupStateSummaryRequest } from "@samsa/protocol/messages/read-share-group-state-summary-request";
import { readShareGroupStateSummaryResponse } from "@samsa/protocol/messages/read-share-group-state-summary-response";

/** The counts of records from the group's start offset on. */
export interface ShareRecordCounts {
  /** Records that a member is working on; null if that is unknown. */
  readonly acquired: number | null;
  /** Unfinished records that were delivered before, and came back. */
  readonly redelivered: number;
  /** Records that no member gets any more: rejected, or delivered too often. */
  readonly archived: number;
}

const coordinatorApi = {
  request: findCoordinatorRequest,
  response: findCoordinatorResponse,
  // The first version for share groups.
  lowestVersion: 6,
};
const summaryApi = { request: readShareGroupStateSummaryRequest, response: readShareGroupStateSummaryResponse };
const stateApi = { request: readShareGroupStateRequest, response: readShareGroupStateResponse };
const shareCoordinator = 2;
/** Kafka's values of `ShareRecordState`. */
const recordState = { available: 0, acknowledged: 2, archiving: 3, archived: 4 } as const;

interface Target extends TopicPartition {
  readonly topicId: string;
}

/** Returns the counts by the partition's name, such as `orders-0`. Partitions that were never read are missing. */
export async function fetchShareRecordCounts(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  deadline: Deadline,
): Promise<ReadonlyMap<string, ShareRecordCounts>> {
  const states = await fetchStateBatches(cluster, groupId, partitions, deadline);
  return new Map(Array.from(states, ([name, batches]) => [name, countRecords(batches)]));
}

function countRecords(batches: readonly StateBatch[]): ShareRecordCounts {
  const count = (isRequested: (state: number, deliveries: number) => boolean): number =>
    batches.reduce(
      (sum, { firstOffset, lastOffset, deliveryState, deliveryCount }) =>
        isRequested(deliveryState, deliveryCount) ? sum + Number(lastOffset) - Number(firstOffset) + 1 : sum,
      0,
    );
  return {
    acquired: null,
    redelivered: count((state, deliveries) => state === recordState.available && deliveries > 0),
    archived: count((state) => state === recordState.archived || state === recordState.archiving),
  };
}

/** Returns the offsets from the group's start offset on that no member gets any more, by the partition's name. */
export async function fetchFinishedOffsets(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  deadline: Deadline,
): Promise<ReadonlyMap<string, OffsetSet>> {
  const finished = new Map<string, OffsetSet>();
  for (const [name, batches] of await fetchStateBatches(cluster, groupId, partitions, deadline)) {
    const offsets = new OffsetSet();
    for (const { firstOffset, lastOffset, deliveryState } of batches)
      if (deliveryState >= recordState.acknowledged) offsets.add(Number(firstOffset), Number(lastOffset) + 1);
    finished.set(name, offsets);
  }
  return finished;
}

async function fetchStateBatches(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  deadline: Deadline,
): Promise<ReadonlyMap<string, readonly StateBatch[]>> {
  if (partitions.length === 0) return new Map();
  const names = [...new Set(partitions.map(({ topic }) => topic))];
  const topics = new Map(
    await Promise.all(names.map(async (name) => [name, (await cluster.topic(name, deadline)).id] as const)),
  );
  const requested = partitions.map((each): Target => ({ ...each, topicId: topics.get(each.topic) ?? "" }));
  const keyOf = ({ topicId, partition }: Target): string => `${groupId}:${topicId}:${partition}`;
  const { coordinators } = await cluster.send(
    "any",
    coordinatorApi,
    () => ({ keyType: shareCoordinator, coordinatorKeys: requested.map(keyOf) }),
    { deadline },
  );
  const brokers = new Map(
    coordinators.map(({ key, nodeId, errorCode }) => {
      check(errorCode, "looking for the share coordinator");
      return [key, nodeId];
    }),
  );
  const byBroker = Map.groupBy(requested, (each) => brokers.get(keyOf(each)) ?? -1);
  const found = await Promise.all(
    Array.from(byBroker, ([broker, stored]) => recordsAt(cluster, broker, { groupId, stored }, deadline)),
  );
  return new Map(found.flat());
}

async function recordsAt(
  cluster: Cluster,
  broker: number,
  { groupId, stored }: { readonly groupId: string; readonly stored: readonly Target[] },
  deadline: Deadline,
): Promise<(readonly [string, readonly StateBatch[]])[]> {
  const byTopic = Map.groupBy(stored, ({ topicId }) => topicId);
  const summaries = await cluster.send(
    { broker },
    summaryApi,
    () => ({
      groupId,
      topics: Array.from(byTopic, ([topicId, partitions]) => ({
        topicId,
        partitions: partitions.map(({ partition }) => ({ partition, leaderEpoch: -1 })),
      })),
    }),
    { deadline },
  );
  // The coordinator takes who reads with a higher epoch for a new leader. With the stored epoch it changes nothing.
  const topics = summaries.results.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.flatMap(({ partition, leaderEpoch, startOffset, errorCode }) => {
      check(errorCode, "reading the state of the share group");
      return startOffset < 0 ? [] : [{ partition, leaderEpoch }];
    }),
  }));
  const read = topics.filter(({ partitions }) => partitions.length > 0);
  if (read.length === 0) return [];
  const states = await cluster.send({ broker }, stateApi, () => ({ groupId, topics: read }), { deadline });
  const nameOf = new Map(stored.map(({ topicId, topic }) => [topicId, topic]));
  return states.results.flatMap(({ topicId, partitions }) =>
    partitions.map(({ partition, errorCode, stateBatches }) => {
      check(errorCode, "reading the state of the share group");
      return [`${nameOf.get(topicId)}-${partition}`, stateBatches] as const;
    }),
  );
}

function check(code: number, what: string): void {
  if (code !== 0) throw KafkaError.ofCode(code, what);
}
