/** Log directories that have failed, are slow or full, or will be full soon. */

import type { DiskHealth } from "@samsa/client/connections";
import { type DiskLatency, isDiskSpaceLow, readableDuration, readableSize, slowDiskCallMs } from "@samsa/env";
import { brokersByNode, directoryOfNode, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState, LogDirectoryDescription } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { topicNamesOfPartitions } from "./formatting.ts";
import { describeReplicaLossImpact, downBrokerIds } from "./replicas.ts";

type Replicas = NonNullable<LogDirectoryDescription["replicas"]>;

export function checkDisks(state: ClusterState): HealthFinding[] {
  return [...brokersByNode(state.brokers)].flatMap(([id, ofNode]) => {
    const directories = ofNode.flatMap((broker) => state.logDirectories.get(broker.id) ?? []);
    const failed = directories.filter(({ error }) => error !== undefined).map(({ path }) => path);
    const reported = ofNode.flatMap(({ health }) => health?.disks ?? []);
    const disks = reported.length > 0 ? reported : directories.flatMap(diskWithoutReport);
    const replicasIn = (path: string) =>
      directories.filter((each) => directoryOfNode(each.path) === path).flatMap(({ replicas = [] }) => replicas);
    const slow = ofNode.flatMap(({ health }) => health?.diskLatencies ?? []).filter(({ slowMs }) => slowMs !== null);
    return [
      ...(failed.length === 0 ? [] : [offlineDirectories(state, id, failed)]),
      ...Array.from(byDisk(disks), ([path, ofCores]) => wholeDisk(path, ofCores))
        .filter((disk) => disk.state !== "ok")
        .map((disk) => lowDisk(state, id, disk, replicasIn(disk.path))),
      ...[...byDisk(slow)].flatMap(([path, [disk]]) =>
        disk === undefined ? [] : slowDisk(state, id, { ...disk, path }, replicasIn(path)),
      ),
    ];
  });
}

/** The brokers of a node have their folders in the node's log directories, and each broker reports its own. */
function byDisk<Report extends { readonly path: string }>(reports: readonly Report[]): Map<string, Report[]> {
  return Map.groupBy(reports, ({ path }) => directoryOfNode(path));
}

function wholeDisk(path: string, ofCores: readonly DiskHealth[]): DiskHealth {
  const worst = ofCores.reduce((a, b) => (a.state === "ok" || b.state === "full" ? b : a));
  return { ...worst, path, logBytes: ofCores.reduce((sum, { logBytes }) => sum + logBytes, 0) };
}

/** The brokers with a full or failed disk, which explains their offline and lagging replicas. */
export function brokersWithFailedDisks({ brokers, logDirectories }: ClusterState): number[] {
  return brokers
    .filter(
      ({ id, health }) =>
        health?.disks.some(({ state }) => state === "full") === true ||
        logDirectories.get(id)?.some(({ error }) => error !== undefined) === true,
    )
    .map(({ id }) => id);
}

/** Apache Kafka has no reserve, and does not report the time left. */
function diskWithoutReport({
  path,
  totalBytes = -1,
  usableBytes = -1,
  replicas = [],
}: LogDirectoryDescription): DiskHealth[] {
  if (totalBytes < 0) return [];
  const space = { totalBytes, usableBytes, logBytes: sizeOf(replicas), secondsLeft: null };
  return [{ path, ...space, reserveBytes: 0, state: isDiskSpaceLow(space) ? "low" : "ok" }];
}

function sizeOf(replicas: Replicas): number {
  return replicas.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0);
}

function offlineDirectories(state: ClusterState, id: number, paths: readonly string[]): HealthFinding {
  const lost = state.partitions.filter(({ offlineReplicas }) => offlineReplicas.map(nodeOfBroker).includes(id));
  const { severity, sentences } = describeReplicaLossImpact(lost, downBrokerIds(state));
  return createFinding("log-directory-offline", severity, {
    cause: `The log directory ${paths.join(" and ")} of node ${id} has failed.${sentences}`,
    advice: `Repair or replace the disk, and restart node ${id}. It copies missing replicas from their leaders.`,
    nodes: [id],
    topics: topicNamesOfPartitions(lost),
  });
}

function slowDisk(state: ClusterState, id: number, disk: DiskLatency, replicas: Replicas): HealthFinding[] {
  if (disk.slowMs === null) return [];
  const hosted = state.partitions.filter((partition) => partition.replicas.map(nodeOfBroker).includes(id));
  const inSync = hosted.filter(({ inSyncReplicas }) => inSyncReplicas.map(nodeOfBroker).includes(id)).length;
  const effect =
    inSync === hosted.length
      ? ""
      : ` The node has left the in-sync replicas of ${hosted.length - inSync} of its ${hosted.length} partitions.`;
  const condition = disk.isDelayed
    ? "is slow: a write or sync takes"
    : "was slow within the last minute: a write or sync took";
  // Producers do not wait for syncs, which any other program on the machine can delay.
  const severity = disk.writeMs >= slowDiskCallMs ? "warning" : "notice";
  return [
    createFinding("disk-slow", severity, {
      cause: `The disk of ${disk.path} on node ${id} ${condition} ${disk.slowMs} ms.${effect}`,
      advice:
        "Check the disk, its limits of IOPS and throughput, and other programs that use it. The node recovers by itself when the disk has been fast for a minute.",
      nodes: [id],
      topics: topicNamesOfPartitions(replicas),
    }),
  ];
}

function lowDisk(state: ClusterState, id: number, disk: DiskHealth, replicas: Replicas): HealthFinding {
  const { path, usableBytes, totalBytes, logBytes, secondsLeft } = disk;
  const space = `${readableSize(usableBytes)} of ${readableSize(totalBytes)} are free, and its logs have ${readableSize(logBytes)}`;
  const fields = { ...freeingSpace(state, replicas), nodes: [id], topics: topicNamesOfPartitions(replicas) };
  const subject = `The disk of ${path} on node ${id}`;
  if (disk.state === "full")
    return createFinding("disk-full", "critical", {
      cause: `${subject} is full: ${space}. Producers are refused for partitions that no other broker can lead.`,
      ...fields,
    });
  const forecast = secondsLeft === null ? "is nearly full" : `is full in ${readableDuration(secondsLeft * 1000)}`;
  return createFinding("disk-low", "warning", { cause: `${subject} ${forecast}: ${space}.`, ...fields });
}

/** Retention only deletes whole segments, and nothing of compacted topics. */
function freeingSpace(
  { topicConfigs, logDirectories }: ClusterState,
  replicas: Replicas,
): Pick<HealthFinding, "advice" | "command"> {
  const general = "Enlarge the disk, add a node, or delete topics";
  const [largest] = Array.from(
    Map.groupBy(replicas, ({ topic }) => topic),
    ([topic, ofTopic]) => {
      const configs = topicConfigs.get(topic);
      const largestBytes = ofTopic.reduce((max, { sizeInBytes }) => Math.max(max, sizeInBytes), 0);
      // A segment is deleted only if `retention.bytes` remain without it.
      const keptBytes = Math.min(Math.floor(largestBytes / 2), largestBytes - Number(configs?.get("segment.bytes")));
      return { topic, configs, bytes: sizeOf(ofTopic), keptBytes };
    },
  )
    .filter(({ topic, configs }) => !topic.startsWith("_") && configs?.get("cleanup.policy") === "delete")
    .filter(({ keptBytes }) => keptBytes > 0)
    .toSorted((a, b) => b.bytes - a.bytes);
  if (largest === undefined)
    return {
      advice: `${general}. Retention frees only whole segments, so a smaller partition must be emptied with samsa delete-records; a lower segment.bytes avoids that next time. This lists the largest replicas:`,
      command: "samsa log-dirs describe",
    };
  const { topic, bytes, keptBytes, configs } = largest;
  const isTiered = configs?.get("remote.storage.enable") === "true";
  // The setting also applies to the partitions on other nodes, which may be much larger.
  const bytesMax = [...logDirectories.values()]
    .flat()
    .flatMap((directory) => directory.replicas ?? [])
    .reduce((max, each) => (each.topic === topic ? Math.max(max, each.sizeInBytes) : max), 0);
  const kept = `keeps the newest ${readableSize(keptBytes)} of each partition, of which the largest has ${readableSize(bytesMax)}`;
  const effect = `${kept}, and ${isTiered ? "leaves the rest only in remote storage" : "deletes the rest for good"}`;
  return {
    advice: `${general}. Or shorten the retention of ${topic}, which has ${readableSize(bytes)} here. This ${effect}:`,
    command: `samsa configs alter --topic=${topic} ${isTiered ? "local." : ""}retention.bytes=${keptBytes}`,
  };
}
