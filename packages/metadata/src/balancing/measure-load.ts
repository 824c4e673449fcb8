/** Builds the planner's input from the metadata and the brokers' responses to DescribeLogDirs. */
import type { BrokerLoad, ClusterLoad, DiskSpace, PartitionLoad } from "./cluster-load.ts";

interface Partition {
  readonly topic: string;
  readonly partition: number;
}

export interface DirectoryLoadReport extends DiskSpace {
  readonly isCordoned: boolean;
  readonly replicas: readonly (Partition & { readonly sizeInBytes: number })[];
}

export interface BrokerLoadReport
  extends Pick<BrokerLoad, "id" | "rack" | "machine" | "hasRemoteStorage" | "writesTables"> {
  /** The online directories; undefined if the broker is fenced or has not responded. */
  readonly directories: readonly DirectoryLoadReport[] | undefined;
}

export type UnmeasuredPartition = Omit<PartitionLoad, "bytes" | "peakBytes" | "bytesPerSecond">;

export interface MeasuredLoad extends ClusterLoad {
  /** The bytes that the broker's replica has yet to copy. */
  missingBytes(partition: Partition, broker: number): number;
}

/** The result has no traffic, which needs two measurements. Space that replicas have yet to fill counts as used. */
export function measureClusterLoad(
  reports: readonly BrokerLoadReport[],
  states: readonly UnmeasuredPartition[],
): MeasuredLoad {
  const nameOf = ({ topic, partition }: Partition) => `${topic}-${partition}`;
  const sizes = new Map<string, Map<number, number>>();
  for (const { id, directories = [] } of reports)
    for (const replica of directories.flatMap(({ replicas }) => replicas)) {
      const ofBrokers = sizes.get(nameOf(replica)) ?? new Map<number, number>();
      sizes.set(nameOf(replica), ofBrokers.set(id, Math.max(replica.sizeInBytes, ofBrokers.get(id) ?? 0)));
    }
  const bytesOf = (partition: Partition) => Math.max(0, ...(sizes.get(nameOf(partition))?.values() ?? []));
  const missingBytes = (partition: Partition, broker: number) =>
    bytesOf(partition) - (sizes.get(nameOf(partition))?.get(broker) ?? 0);
  const behind = states.filter(({ replicas, inSyncReplicas }) => inSyncReplicas.length < replicas.length);
  const brokers = reports.map(({ directories, ...broker }): BrokerLoad => {
    const isCordoned = directories?.every((directory) => directory.isCordoned) ?? false;
    // The broker chooses the directory of a new replica, so the fullest one that it may choose counts.
    const open = (directories ?? []).filter((each) => each.totalBytes > 0 && each.isCordoned === isCordoned);
    const [fullest] = open.toSorted((a, b) => a.usableBytes / a.totalBytes - b.usableBytes / b.totalBytes);
    const pendingBytes = behind
      .filter(({ replicas, inSyncReplicas }) => replicas.includes(broker.id) && !inSyncReplicas.includes(broker.id))
      .reduce((sum, partition) => sum + missingBytes(partition, broker.id), 0);
    const space = fullest && { totalBytes: fullest.totalBytes, usableBytes: fullest.usableBytes - pendingBytes };
    const usableBytesSum = fullest && open.reduce((sum, { usableBytes }) => sum + usableBytes, -pendingBytes);
    return { ...broker, isOnline: directories !== undefined, isCordoned, space, usableBytesSum };
  });
  const partitions = states.map((state) => {
    const bytes = bytesOf(state);
    return { ...state, bytes, peakBytes: bytes, bytesPerSecond: 0 };
  });
  return { brokers, partitions, missingBytes };
}
