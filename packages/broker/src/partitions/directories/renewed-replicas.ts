/**
 * Replicas whose log directory is gone, and which start again with an empty log in another one.
 *
 * The controller elects no replica whose directory is offline. If it learned at once that such a replica is in an
 * online directory, a controller that compares no logs could elect the empty one, and the other replicas would truncate theirs. So nothing
 * is reported until another replica leads, or none is left that may have the records.
 */
import { isOnlineDirectory } from "@samsa/metadata";
import { directoryIdOfReplica, type MetadataImage } from "@samsa/metadata/image";
import type { HostedPartition } from "../partition.ts";

/** Whether the controller must not learn yet that the replica of `nodeId` is in `directoryId`. */
export function isDirectoryAssignmentDeferred(
  { log, topicId, index }: Pick<HostedPartition, "log" | "topicId" | "index">,
  { topics, cluster }: MetadataImage,
  { nodeId, directoryId }: { readonly nodeId: number; readonly directoryId: string },
): boolean {
  const partition = topics.partition(topicId, index);
  if (partition === undefined || log.logEndOffset > log.logStartOffset) return false;
  const others = partition.replicas.filter((id) => id !== nodeId);
  const isThere = (id: number): boolean => {
    const broker = cluster.broker(id);
    const directory = directoryIdOfReplica(partition, id);
    return broker !== undefined && directory !== undefined && isOnlineDirectory(broker, directory);
  };
  if (!others.some(isThere)) return false;
  // An image from before this registration has outdated leaders.
  const isCurrent = cluster.broker(nodeId)?.logDirs.includes(directoryId) === true;
  return !isCurrent || (!isThere(nodeId) && !others.includes(partition.leader));
}
