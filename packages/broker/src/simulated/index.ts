/** Whole clusters in one process, on simulated hosts: for tests, benches and pages that show one. */
export { TransactionMarkerAppender } from "../coordinators/transactions/marker-appender.ts";
export { formatSimulatedNode } from "./format-simulated-node.ts";
export { SimulatedCluster, type SimulatedClusterOptions, simulatedHostName } from "./simulated-cluster.ts";
export {
  type SimulatedNodeOptions,
  simulatedClientPort,
  simulatedControllerPort,
  simulatedNodeConfig,
} from "./simulated-node-config.ts";
