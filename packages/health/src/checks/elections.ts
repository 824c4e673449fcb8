/** Partitions without a leader that have a running replica, and wait for one that is unavailable. */
import type { ClusterState, PartitionState } from "../state/cluster-state.ts";
import { brokersWithFailedDisks } from "./disks.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNodeList, formatPartitionSummary, topicNamesOfPartitions } from "./formatting.ts";
import { downBrokerIds } from "./replicas.ts";

/** It is a notice, because the finding of the node or disk already fails the check, unless a script ignores that. */
export function checkWaitingElections(state: ClusterState): HealthFinding[] {
  const down = downBrokerIds(state);
  const failedDisks = brokersWithFailedDisks(state);
  const waiting = state.partitions.flatMap((partition) => {
    const { leader, replicas, offlineReplicas } = partition;
    if (leader >= 0) return [];
    const missing = replicas.filter(
      (id) => down.includes(id) || (failedDisks.includes(id) && offlineReplicas.includes(id)),
    );
    if (missing.length === 0 || missing.length === replicas.length) return [];
    const complete = missing.filter((id) => cleanCandidates(state, partition).includes(id));
    const nodes = (complete.length > 0 ? complete : missing).toSorted((a, b) => a - b);
    return [{ ...partition, nodes, isClean: complete.length > 0 }];
  });
  const groups = Map.groupBy(waiting, ({ nodes }) => nodes.join());
  return [...groups.values()].flatMap((partitions) => {
    const [first] = partitions;
    if (first === undefined) return [];
    const { nodes } = first;
    const isClean = partitions.every((each) => each.isClean);
    const reason = isClean
      ? "which had all committed records"
      : "which may have records that the running replicas lack";
    return createFinding("election-waiting", "notice", {
      cause: `Without a leader: ${formatPartitionSummary(partitions)}. The election waits for ${formatNodeList(nodes)}, ${reason}.`,
      advice: `Bring ${isClean && nodes.length > 1 ? "one of " : ""}${formatNodeList(nodes)} back. Or elect the most complete running replica; records that it lacks are lost:`,
      command: uncleanElectionCommand(state, partitions),
      nodes,
      topics: topicNamesOfPartitions(partitions),
    });
  });
}

/** Names the partitions only if others lack a leader too, because those may be worth their wait. */
export function uncleanElectionCommand(state: ClusterState, partitions: readonly PartitionState[]): string {
  const isForAll = partitions.length === state.partitions.filter(({ leader }) => leader < 0).length;
  const places = Array.from(
    Map.groupBy(partitions, ({ topic }) => topic),
    ([topic, ofTopic]) => `${topic}:${ofTopic.map(({ partition }) => partition).join()}`,
  );
  return `samsa elect-leaders --election-type unclean ${isForAll ? "--all-topic-partitions" : places.join(" ")}`;
}

function cleanCandidates(state: ClusterState, { topic, partition, inSyncReplicas }: PartitionState): readonly number[] {
  return [...inSyncReplicas, ...(state.eligibleReplicas?.get(`${topic}-${partition}`) ?? [])];
}
