/** Whether a registered broker can lead, and which of its directories are online. */
import type { BrokerRegistration, ClusterImage } from "../image/cluster-image.ts";
import { lostDirectoryId, migratingDirectoryId, unassignedDirectoryId } from "../image/partition-image.ts";

/** Neither fenced nor in controlled shutdown. */
export function isActiveBroker(broker: BrokerRegistration): boolean {
  return !broker.fenced && !broker.inControlledShutdown;
}

export function isLiveBroker(cluster: ClusterImage, id: number): boolean {
  const broker = cluster.broker(id);
  return broker !== undefined && isActiveBroker(broker);
}

/**
 * Uses the registration. A replica whose directory is unknown counts as online, and so does every directory if the
 * broker has not reported any.
 */
export function isOnlineDirectory(broker: Pick<BrokerRegistration, "logDirs">, directory: string): boolean {
  if (directory === lostDirectoryId) return false;
  if (directory === unassignedDirectoryId || directory === migratingDirectoryId) return true;
  return broker.logDirs.length === 0 || broker.logDirs.includes(directory);
}

/**
 * A broker with one directory has no choice, even if that is cordoned. Otherwise the broker chooses and reports its
 * choice (AssignReplicasToDirs).
 */
export function defaultDirectoryId(cluster: ClusterImage, brokerId: number): string {
  const broker = cluster.broker(brokerId);
  if (broker === undefined) return unassignedDirectoryId;
  const [only, ...others] = broker.logDirs;
  if (only === undefined) return migratingDirectoryId;
  return others.length === 0 ? only : unassignedDirectoryId;
}
