/** What the cluster lacks to replace the replicas of a node, according to the balancer's planner. */

import { readableSize } from "@samsa/env";
import { type BlockedMove, measureClusterLoad, planBalance } from "@samsa/metadata/balancing";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState } from "../state/cluster-state.ts";
import { formatPartitionSummary } from "./formatting.ts";

/** Returns one sentence for each thing that is missing; none if all replicas can be copied elsewhere. */
export function brokerReplacementObstacles(state: ClusterState, nodeId: number): string[] {
  const lostBrokers = state.brokers.map(({ id }) => id).filter((id) => nodeOfBroker(id) === nodeId);
  const { blocked } = planBalance(loadOf(state), { lostBrokers, isHealingOnly: true });
  return Array.from(
    Map.groupBy(blocked, ({ missing }) => missing),
    ([missing, moves]) => sentenceOf(missing, moves),
  );
}

function sentenceOf(missing: BlockedMove["missing"], moves: readonly BlockedMove[]): string {
  const partitions = formatPartitionSummary(moves);
  if (missing === "leader") return `No leader is left from which ${partitions} could be copied.`;
  if (missing === "broker") return `No other broker can take ${partitions}: add one with --join.`;
  const bytes = moves.reduce((sum, move) => sum + move.bytes, 0);
  return `No other broker has room for ${readableSize(bytes)} in ${partitions}: add a broker, or enlarge a disk.`;
}

function loadOf({ brokers, partitions, logDirectories, brokerConfigs, topicConfigs }: ClusterState) {
  const reports = brokers.map(({ id, rack = null, machine = `node ${id}`, status }) => {
    const known = logDirectories.get(id)?.flatMap((directory) => (directory.error === undefined ? [directory] : []));
    const unknown = [{ totalBytes: -1, usableBytes: -1, isCordoned: false, replicas: [] }];
    const remoteStorage = brokerConfigs.get(id)?.find(({ name }) => name === "remote.log.storage.system.enable");
    const directories = status === "up" ? (known ?? unknown) : undefined;
    return { id, rack, machine, directories, hasRemoteStorage: remoteStorage?.value === "true" };
  });
  const states = partitions.map((each) => ({
    ...each,
    hasLeader: each.leader >= 0,
    isTiered: topicConfigs.get(each.topic)?.get("remote.storage.enable") === "true",
    mobility: "movable" as const,
  }));
  return measureClusterLoad(reports, states);
}
