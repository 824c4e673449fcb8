/** The cores on which a node starts a broker, as far as its settings and its directories tell. */
import { createRealWorld, silentLogger } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { automaticCoreCount, requestedCoreCount } from "./core-count.ts";
import { checkPortsOfCores } from "./core-settings.ts";
import { listStoredCores } from "./stored-cores.ts";

export interface CorePlan {
  readonly requestedCount: number;
  /** The cores after the first one that are requested or have partitions. */
  readonly furtherCores: readonly number[];
  /** Includes the first core. */
  readonly coreCount: number;
  /** How many more brokers `--cores auto` would start. */
  readonly coresWithoutBroker: number;
  readonly coresWithFolder: readonly number[];
}

/** Rejects with `StartError`. */
export async function planCores(config: BrokerConfig): Promise<CorePlan> {
  const requestedCount = requestedCoreCount(config);
  const stored = await listStoredCores(createRealWorld({ logger: silentLogger }), config);
  const requested = Array.from({ length: requestedCount - 1 }, (_, index) => index + 2);
  const withPartitions = stored.filter(({ hasPartitions }) => hasPartitions).map(({ core }) => core);
  const furtherCores = [...new Set([...requested, ...withPartitions])];
  checkPortsOfCores(config, furtherCores);
  const coresWithFolder = stored.map(({ core }) => core);
  const coreCount = 1 + furtherCores.length;
  const coresWithoutBroker = automaticCoreCount(config) - coreCount;
  return { requestedCount, furtherCores, coreCount, coresWithoutBroker, coresWithFolder };
}
