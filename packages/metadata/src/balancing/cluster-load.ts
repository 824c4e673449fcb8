/** The input of the balancer's planner: brokers with their disks, and partitions with their sizes and traffic. */
import { nodeOfBroker } from "../image/node-brokers.ts";

export interface DiskSpace {
  readonly totalBytes: number;
  readonly usableBytes: number;
}

export interface BrokerLoad {
  readonly id: number;
  readonly rack: string | null;
  /** See `machineNameOfEndpoints`. */
  readonly machine: string;
  readonly isOnline: boolean;
  /** It gets no new replicas. */
  readonly isCordoned: boolean;
  readonly hasRemoteStorage: boolean;
  /** It has a location for Iceberg tables. */
  readonly writesTables?: boolean;
  /** Undefined if it is unknown; that does not prevent a move. */
  readonly space: DiskSpace | undefined;
  /** The free space of all directories together, while `space` is that of the fullest one. */
  readonly usableBytesSum?: number | undefined;
}

export interface PartitionLoad {
  readonly topic: string;
  readonly partition: number;
  /** The preferred leader first. They may include brokers that are no longer registered. */
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly hasLeader: boolean;
  readonly isTiered: boolean;
  /** Its topic is written to an Iceberg table. */
  readonly isTable?: boolean;
  /** The plan adds replicas up to this number. */
  readonly replicasWanted?: number | undefined;
  /** The local size of the largest replica. */
  readonly bytes: number;
  /** The largest recent size. Balancing uses it, because `bytes` drops whenever retention deletes a segment. */
  readonly peakBytes: number;
  readonly bytesPerSecond: number;
  /**
   * `fixed`: no plan changes it, but it counts as load. `placed`: only its lost replicas are replaced. `new`: it also
   * gets the replicas that it lacks.
   */
  readonly mobility: "movable" | "new" | "placed" | "fixed";
}

export interface ClusterLoad {
  readonly brokers: readonly BrokerLoad[];
  readonly partitions: readonly PartitionLoad[];
}

/**
 * Returns the offline brokers if they are on several machines, else an empty list. The balancer pauses then, because
 * the network is the more likely cause. Brokers from which nothing can be copied do not count.
 */
export function offlineBrokersThatPauseBalancer({ brokers, partitions }: ClusterLoad): number[] {
  const byId = new Map(brokers.map((broker) => [broker.id, broker]));
  const used = new Set(partitions.flatMap(({ replicas, hasLeader }) => (hasLeader ? replicas : [])));
  // An unregistered broker was given up by an operator.
  const offline = [...used].filter((id) => byId.get(id)?.isOnline === false).sort((a, b) => a - b);
  const isOneMachine = new Set(brokers.map(({ machine }) => machine)).size === 1;
  const failures = new Set(offline.map((id) => (isOneMachine ? nodeOfBroker(id) : byId.get(id)?.machine)));
  return failures.size > 1 ? offline : [];
}
