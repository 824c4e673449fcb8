/**
 * Whether nodes may stop now: no partition falls below its `min.insync.replicas`, and a majority of the voters stays
 * caught up.
 */

import { KafkaError, type TopicPartition } from "@samsa/client";
import { isBrokerNamed } from "@samsa/metadata/node-brokers";
import type { PartitionState, ReplicationState } from "../state/cluster-state.ts";
import { formatCount, formatNodeList, formatPartitionSummary } from "./formatting.ts";
import { downBrokerIds, liveInSyncReplicas, quorumLagMs } from "./replicas.ts";

/** Kafka's default of `controller.quorum.fetch.timeout.ms`. */
const voterLagMsMax = 2000;

export interface NodeStopObstacle {
  /** `unknown`: the quorum or the settings of a topic could not be read. */
  readonly kind: "quorum" | "no-leader" | "below-min-insync-replicas" | "unknown" | "last-replica";
  /** True if there is no spare voter or replica, so that not even one node can ever stop without this effect. */
  readonly isPermanent: boolean;
  /** A whole sentence. */
  readonly reason: string;
  readonly partitions: readonly TopicPartition[];
}

export interface NodeStopCheckResult {
  /** True if all obstacles are permanent: no later moment is better. A step that cannot be undone must check them, too. */
  readonly mayStop: boolean;
  readonly obstacles: readonly NodeStopObstacle[];
}

export function checkNodeStop(state: ReplicationState, namedIds: readonly number[]): NodeStopCheckResult {
  const nodeIds = withFurtherBrokers(state, namedIds);
  const obstacles = [...quorumObstacles(state, nodeIds), ...partitionObstacles(state, nodeIds)];
  return { mayStop: obstacles.every(({ isPermanent }) => isPermanent), obstacles };
}

/** Like `checkNodeStop`, for nodes that return without their data. They may already be down. */
export function checkNodeErase(state: ReplicationState, namedIds: readonly number[]): NodeStopCheckResult {
  const nodeIds = withFurtherBrokers(state, namedIds);
  const down = downBrokerIds(state);
  const lost = state.partitions.filter(
    (partition) =>
      partition.replicas.some((id) => nodeIds.includes(id)) &&
      liveInSyncReplicas(partition, down).every((id) => nodeIds.includes(id)),
  );
  const partitions = lost.map(({ topic, partition }) => ({ topic, partition }));
  const ofRecords: NodeStopObstacle = {
    kind: "last-replica",
    isPermanent: lost.some(({ replicas }) => replicas.every((id) => nodeIds.includes(id))),
    reason: `${formatPartitionSummary(partitions)} would be lost, because no other replica is in sync. samsa reassign --replication-factor 3 --internal adds replicas.`,
    partitions,
  };
  const obstacles = [
    ...(lost.length === 0 ? [] : [ofRecords]),
    ...checkNodeStop(state, nodeIds).obstacles.filter(({ kind }) => kind !== "no-leader"),
  ];
  // A voter regains its vote only from a majority of the others.
  const mayStop = obstacles.every(({ kind, isPermanent }) => isPermanent && kind === "below-min-insync-replicas");
  return { mayStop, obstacles };
}

/** All brokers of a node stop with it. */
function withFurtherBrokers({ brokers }: ReplicationState, namedIds: readonly number[]): number[] {
  return [...new Set([...namedIds, ...brokers.map(({ id }) => id).filter((id) => isBrokerNamed(id, namedIds))])];
}

function quorumObstacles(state: ReplicationState, nodeIds: readonly number[]): NodeStopObstacle[] {
  const { quorum } = state;
  if (KafkaError.is(quorum)) {
    const reason = quorum.retriable ? "No active controller responds." : `The quorum is unknown: ${quorum.message}.`;
    return [{ kind: quorum.retriable ? "quorum" : "unknown", isPermanent: false, reason, partitions: [] }];
  }
  const others = quorum.voters.filter(({ id }) => !nodeIds.includes(id));
  if (others.length === quorum.voters.length) return [];
  const down = downBrokerIds(state);
  const behind = others.filter((voter) => down.includes(voter.id) || quorumLagMs(quorum, voter) > voterLagMsMax);
  const majority = Math.floor(quorum.voters.length / 2) + 1;
  const remaining = others.length - behind.length;
  if (remaining >= majority) return [];
  const cause = behind.length === 0 ? "" : ` Down or not caught up: ${formatNodeList(behind.map(({ id }) => id))}.`;
  const reason = `The quorum needs ${majority} of its ${formatCount(quorum.voters.length, "voter")}, and ${remaining} would remain.${cause}`;
  return [
    { kind: "quorum", isPermanent: behind.length === 0 && quorum.voters.length <= majority, reason, partitions: [] },
  ];
}

const consequences = {
  "no-leader": "would have no leader",
  "below-min-insync-replicas": "would fall below min.insync.replicas",
  unknown: "might fall below min.insync.replicas, which could not be read",
} as const;

function partitionObstacles(state: ReplicationState, nodeIds: readonly number[]): NodeStopObstacle[] {
  // A node that only this client cannot reach may still serve the others.
  const isFenced = (id: number) => state.brokers.some((broker) => broker.id === id && broker.status === "fenced");
  const down = downBrokerIds(state).filter((id) => !nodeIds.includes(id) || isFenced(id));
  const affected = state.partitions.flatMap((partition) => {
    const inSync = liveInSyncReplicas(partition, down);
    const remaining = inSync.filter((id) => !nodeIds.includes(id));
    const kind = remaining.length === inSync.length ? undefined : kindOf(partition, remaining.length);
    if (kind === undefined) return [];
    const missing = partition.replicas.filter((id) => !nodeIds.includes(id) && !remaining.includes(id));
    const hasNoSpare = partition.replicas.length <= (partition.minInSyncReplicas ?? 1);
    return [{ partition, kind, missing, isPermanent: hasNoSpare && missing.length === 0 }];
  });
  return Array.from(Map.groupBy(affected, ({ kind, isPermanent }) => `${kind} ${isPermanent}`).values(), (group) => {
    const { kind = "unknown", isPermanent = false } = group[0] ?? {};
    const partitions = group.map(({ partition: { topic, partition } }) => ({ topic, partition }));
    const missing = [...new Set(group.flatMap((each) => each.missing))].toSorted((a, b) => a - b);
    const cause = missing.length === 0 ? "" : ` Not in sync: ${formatNodeList(missing)}.`;
    const reason = `${formatPartitionSummary(partitions)} ${consequences[kind]}${isPermanent ? ", for lack of replicas" : ""}.${cause}`;
    return { kind, isPermanent, reason, partitions };
  });
}

function kindOf({ minInSyncReplicas }: PartitionState, remaining: number): keyof typeof consequences | undefined {
  if (remaining === 0) return "no-leader";
  if (minInSyncReplicas === undefined) return "unknown";
  return remaining < minInSyncReplicas ? "below-min-insync-replicas" : undefined;
}
