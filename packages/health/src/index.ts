/** Health checks of a cluster: findings with their cause and a command, and whether nodes may stop. */
export { checkHealth, unreachableClusterFinding } from "./check-health.ts";
export {
  type FindingCode,
  type FindingSeverity,
  findingCodes,
  type HealthFinding,
  isActionableFinding,
} from "./checks/finding.ts";
export { formatCount } from "./checks/formatting.ts";
export { checkNodeErase, checkNodeStop, type NodeStopCheckResult, type NodeStopObstacle } from "./checks/node-stop.ts";
export { problemsOfQueue } from "./checks/queues.ts";
export { quorumLagMs } from "./checks/replicas.ts";
export { withoutRepeatedNotices } from "./checks/workloads.ts";
export type { ClusterState, ReplicationState, ServerWorkloads } from "./state/cluster-state.ts";
export { readClusterState, readReplicationState } from "./state/read-cluster-state.ts";
export { probeBrokers } from "./state/read-metadata.ts";
export { readQueue } from "./state/read-queue.ts";
export { acknowledgeInSqlServices } from "./state/sql-services.ts";
