/** Brokers that run, but to which other brokers cannot connect. */

import { KafkaError } from "@samsa/client";
import { readableDuration } from "@samsa/env";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { BrokerState, ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNodeList, topicNamesOfPartitions } from "./formatting.ts";
import { quorumLagMs } from "./replicas.ts";

/** A running broker fetches the metadata log twice a second. */
const runningLagMsMax = 2000;

export function checkLinks(state: ClusterState): HealthFinding[] {
  return state.brokers.filter((broker) => isRunning(state, broker)).flatMap(({ id }) => failedLinksTo(state, id));
}

/** A broker that is down has its own finding. The fault may also keep this check from reaching a running one. */
function isRunning({ quorum }: ClusterState, { id, status }: BrokerState): boolean {
  if (status !== "unreachable" || KafkaError.is(quorum)) return status === "up";
  const replicas = [...quorum.voters, ...quorum.observers];
  return replicas.some((replica) => replica.id === id && quorumLagMs(quorum, replica) <= runningLagMsMax);
}

function failedLinksTo({ brokers, partitions }: ClusterState, id: number): HealthFinding[] {
  const links = brokers.flatMap(({ id: from, health }) =>
    (health?.failedLinks ?? []).filter(({ brokerId }) => brokerId === id).map((link) => ({ ...link, from })),
  );
  const [longest] = links.toSorted((a, b) => b.durationMs - a.durationMs);
  if (longest === undefined) return [];
  const { address, durationMs, reason } = longest;
  const sources = links.map(({ from }) => from);
  const shared = partitions.filter(
    ({ replicas }) => replicas.includes(id) && sources.some((from) => replicas.includes(from)),
  );
  return [
    createFinding("link-failed", "warning", {
      cause: `Node ${nodeOfBroker(id)} runs, but connections to it from ${formatNodeList(sources)} have failed for ${readableDuration(durationMs)}: ${reason}`,
      advice: `Check the firewall, the route and the name resolution from ${formatNodeList(sources)} to ${address}. Replicas that have stepped aside return a minute after the repair.`,
      nodes: [id, ...sources],
      topics: topicNamesOfPartitions(shared),
    }),
  ];
}
