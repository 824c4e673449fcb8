/** The pure parts of the balancer, which nodes and commands share. */
export {
  type BalancerSettings,
  balancerBatchKey,
  balancerEnableKey,
  balancerKeys,
  isBalancerKey,
  readBalancerSettings,
  readBalancerValue,
} from "../configuration/keys/balancer-keys.ts";
export { machineNameOfEndpoints } from "../replicas/machine.ts";
export {
  type BalancerMoveBatch,
  isMoveInProgress,
  parseBalancerMoveBatch,
  type ThrottleSetting,
} from "./balancer-batch.ts";
export {
  type ClusterLoad,
  offlineBrokersThatPauseBalancer,
  type PartitionLoad,
} from "./cluster-load.ts";
export {
  type BrokerLoadReport,
  type DirectoryLoadReport,
  type MeasuredLoad,
  measureClusterLoad,
  type UnmeasuredPartition,
} from "./measure-load.ts";
export { type BlockedMove, planBalance } from "./plan-balance.ts";
export type { PartitionMove } from "./planned-cluster.ts";
