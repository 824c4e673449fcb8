/** How many brokers a node runs: `samsa.cores`, or `--cores`. */
import { totalmem } from "node:os";
import { StartError } from "@samsa/commands/calling";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { coreOfBroker, coresMax, nodeIdWithCoresMax } from "@samsa/metadata/node-brokers";
import { memoryLimitBytesOf } from "@samsa/servers";
import { coresKey, isDiskless } from "../settings/samsa-keys.ts";
import { usableCores } from "./usable-cores.ts";

/** Each core needs a port for each listener, and a connection from each client. */
const automaticCoresMax = 16;
/** With less, a broker's buffers would limit it more than its core. */
const memoryBytesForEachCore = 512 * 1024 * 1024;

export interface Machine {
  /** Follows the CPU limit of a container. */
  readonly cores: number;
  /** The limit of the container or of `samsa.memory.bytes`; Infinity if there is none. */
  readonly memoryLimitBytes: number;
  readonly memoryBytes: number;
}

/** Throws `StartError`. */
export function requestedCoreCount(config: BrokerConfig, machine: Machine = thisMachine(config)): number {
  const text = config.layers.fixed.get(coresKey)?.trim().toLowerCase() ?? "1";
  if (text === "auto") return automaticCoreCount(config, machine);
  const obstacle = findObstacle(config);
  const count = Number(text);
  if (!/^\d+$/.test(text) || count < 1 || count > coresMax)
    throw new StartError(`Invalid value ${text} for --cores or ${coresKey}: expected auto, or 1 to ${coresMax}.`);
  if (count > 1 && obstacle !== undefined) throw new StartError(`This node cannot use ${count} cores: ${obstacle}.`);
  return count;
}

function findObstacle(config: BrokerConfig): string | undefined {
  const nodeId = config.number("node.id");
  if (!config.list("process.roles").includes("broker")) return "it has no broker in process.roles";
  if (isDiskless(config.layers.fixed)) return "a diskless node has one broker";
  if (coreOfBroker(nodeId) > 1 || nodeId > nodeIdWithCoresMax) return `its node.id is above ${nodeIdWithCoresMax}`;
  return undefined;
}

/** Without a limit, half of the machine's memory is left for the page cache. */
export function automaticCoreCount(config: BrokerConfig, machine: Machine = thisMachine(config)): number {
  if (findObstacle(config) !== undefined) return 1;
  const { cores, memoryLimitBytes, memoryBytes } = machine;
  const byMemory = Math.floor(Math.min(memoryLimitBytes, memoryBytes / 2) / memoryBytesForEachCore);
  return Math.max(1, Math.min(cores, byMemory, automaticCoresMax));
}

function thisMachine({ layers }: BrokerConfig): Machine {
  return { cores: usableCores(), memoryLimitBytes: memoryLimitBytesOf(layers.fixed), memoryBytes: totalmem() };
}
