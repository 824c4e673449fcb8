/** The package's public API for programs that embed a node. */

export type { FaultRule, InjectedFault } from "@samsa/broker/fault-rule";
export { StartError } from "@samsa/commands/calling";
export type { Logger } from "@samsa/env";
export { type RunningNode, type StartNodeOptions, startNode } from "./start/start-node.ts";
