/** The pure parts of the balancer, which nodes and commands share. */
export {
  type BalancerSettings,
  balancerBatchKey,
  balancerEnableKey,
  balancerKeys,
  balancerSettings,
  isBalancerKey,
} from "../configuration/keys/balancer-keys.ts";
export { machineOf } from "../replicas/machine.ts";
export { type BalancerBatch, isMoveInProgress, parseBalancerBatch, type ThrottleSetting } from "./balancer-batch.ts";
export {
  brokersPausingBalancer,
  type ClusterLoad,
  type PartitionLoad,
} from "./cluster-load.ts";
export {
  type BrokerReport,
  type DirectoryReport,
  type MeasuredLoad,
  measureLoad,
  type PartitionState,
} from "./measure-load.ts";
export { type BlockedMove, planBalance } from "./plan-balance.ts";
export type { PartitionMove } from "./planned-cluster.ts";
