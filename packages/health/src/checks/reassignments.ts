/** Reassignments that cannot finish, and throttles that outlive theirs. */

import { readableDuration } from "@samsa/env";
import { balancerBatchKey } from "@samsa/metadata/balancing";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState, Reassignment } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNameList, formatNodeList, formatPartitionSummary, topicNamesOfPartitions } from "./formatting.ts";
import { downBrokerIds } from "./replicas.ts";

const followerRate = "follower.replication.throttled.rate";
const rates = ["leader.replication.throttled.rate", followerRate];
const throttledReplicas = ["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"] as const;
/** A copy that needs longer than a week is slower than the default retention. */
const copyMsMax = 7 * 86_400_000;

export function checkReassignments(state: ClusterState): HealthFinding[] {
  const { reassignments } = state;
  if (reassignments === undefined) return [];
  if (reassignments.length === 0) return forgottenThrottles(state);
  const sizes = new Map<string, number>();
  for (const { replicas = [] } of [...state.logDirectories.values()].flat())
    for (const { topic, partition, sizeInBytes } of replicas)
      sizes.set(`${topic}-${partition}`, Math.max(sizeInBytes, sizes.get(`${topic}-${partition}`) ?? 0));
  return state.brokers.flatMap(({ id }) => {
    const incoming = reassignments.filter(({ adding }) => adding.includes(id));
    const bytes = incoming.reduce((sum, { topic, partition }) => sum + (sizes.get(`${topic}-${partition}`) ?? 0), 0);
    const reason = incoming.length === 0 ? undefined : stallReason(state, id, incoming, bytes);
    if (reason === undefined) return [];
    return createFinding("reassignment-stalled", "warning", {
      cause: `The reassignment of ${formatPartitionSummary(incoming)} to node ${nodeOfBroker(id)} cannot finish, because ${reason}.`,
      advice: "Fix the cause, or cancel all reassignments:",
      command: "samsa reassign cancel",
      nodes: [id],
      topics: topicNamesOfPartitions(incoming),
    });
  });
}

function stallReason(state: ClusterState, id: number, incoming: readonly Reassignment[], bytes: number) {
  if (downBrokerIds(state).includes(id)) return "the node is down";
  const { health } = state.brokers.find((broker) => broker.id === id) ?? {};
  if (health?.disks.some((disk) => disk.state === "full") === true) return "its disk is full";
  const isTiered = incoming.some(({ topic }) => state.topicConfigs.get(topic)?.get("remote.storage.enable") === "true");
  if (isTiered && health?.remoteStorage === null) return "the node has no remote storage";
  const rate = rateOf(state, id, followerRate);
  const isThrottled = incoming.some(({ topic }) => hasThrottledReplicas(state, topic));
  if (rate === undefined || !isThrottled || (bytes / rate) * 1000 <= copyMsMax) return undefined;
  return `it takes ${readableDuration((bytes / Math.max(1, rate)) * 1000)} with ${followerRate}=${rate}`;
}

function rateOf({ brokerConfigs }: ClusterState, id: number, key: string): number | undefined {
  const entry = brokerConfigs.get(id)?.find(({ name, source }) => name === key && source === "DYNAMIC_BROKER_CONFIG");
  return entry === undefined || entry.value === null ? undefined : Number(entry.value);
}

function hasThrottledReplicas({ topicConfigs }: ClusterState, topic: string): boolean {
  return throttledReplicas.some((key) => (topicConfigs.get(topic)?.get(key) ?? "") !== "");
}

/** A throttle needs both a rate and replicas. It slows down every replica that has to catch up. */
function forgottenThrottles(state: ClusterState): HealthFinding[] {
  // The balancer sets its throttles before its reassignments begin, and removes them itself.
  if (state.clusterConfigs.has(balancerBatchKey)) return [];
  const topics = [...state.topicConfigs.keys()].filter((topic) => hasThrottledReplicas(state, topic));
  const nodes = [...state.brokerConfigs.keys()].filter((id) =>
    rates.some((key) => rateOf(state, id, key) !== undefined),
  );
  if (topics.length === 0 || nodes.length === 0) return [];
  return [
    createFinding("throttle-forgotten", "warning", {
      cause: `No reassignment is in progress, but the replication of ${formatNameList(topics)} is throttled on ${formatNodeList(nodes)}, so replicas catch up slowly after a restart.`,
      advice: "Remove the throttles:",
      command: "samsa reassign verify",
      nodes,
      topics,
    }),
  ];
}
