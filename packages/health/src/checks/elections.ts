/** Partitions without a leader that have a running replica, and wait for one that is unavailable. */
import type { ClusterState, PartitionState } from "../state/cluster-state.ts";
import { brokersWithFailedDisks } from "./disks.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNodeList, formatPartitionSummary } from "./formatting.ts";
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
  const groups = Map.groupBy(waiting, ({ topic, nodes, isClean }) => `${topic} ${nodes} ${isClean}`);
  return [...groups.values()].flatMap((partitions) => {
    const [first] = partitions;
    if (first === undefined) return [];
    const { topic, nodes, isClean } = first;
    const reason = isClean
      ? "which had all committed records"
      : "which may have records that the running replicas lack";
    return createFinding("election-waiting", "notice", {
      cause: `Without a leader: ${formatPartitionSummary(partitions)}. The election waits for ${formatNodeList(nodes)}, ${reason}.`,
      advice: `Bring ${isClean && nodes.length > 1 ? "one of " : ""}${formatNodeList(nodes)} back. Or elect the most complete running replica; records that it lacks are lost:`,
      command: `samsa elect-leaders --election-type unclean --topic=${topic} --partition ${partitions.map(({ partition }) => partition).join()}`,
      nodes,
      topics: [topic],
    });
  });
}

function cleanCandidates(state: ClusterState, { topic, partition, inSyncReplicas }: PartitionState): readonly number[] {
  return [...inSyncReplicas, ...(state.eligibleReplicas?.get(`${topic}-${partition}`) ?? [])];
}
