/**
 * `samsa start --diskless`: takes over the journal, runs the node on it, and keeps a fenced node's process alive.
 *
 * A fenced node must not exit: its supervisor would restart it, and it would fence its successor.
 */
import { StartError } from "@samsa/commands/calling";
import { type DisklessDirectory, openDisklessDirectory } from "@samsa/diskless";
import type { World } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { metricsSettingsOf } from "@samsa/servers";
import { machineNameFor } from "@samsa/servers/machine-name";
import { openMonitoringPort } from "@samsa/servers/open-watch-port";
import { stopOnSignals } from "@samsa/servers/stop-on-signals";
import { nodeConfigOf } from "../settings/node-config.ts";
import { disklessSettingsOf } from "../settings/samsa-keys.ts";
import { explainFailures } from "../start/start-failure.ts";
import { checkBeforeFence, checkDisklessSettings } from "./diskless-checks.ts";

/** What the start of the node needs from the journal. */
export type DisklessNode = Pick<DisklessDirectory, "world" | "store" | "beginStop">;

export interface DisklessRun {
  /** The id that the cluster must have, if one is configured. */
  readonly clusterId: string | undefined;
  readonly tablesLocation: string | undefined;
  /** Runs the node, and resolves with the exit code. It calls `beginStop` when a signal stops the node. */
  readonly serve: (diskless: DisklessNode) => Promise<number>;
}

/** Resolves with the exit code. */
export async function runDiskless(world: World, config: BrokerConfig, run: DisklessRun): Promise<number> {
  const starting = "The node is downloading its directory, or waiting for the store.";
  const directory = await whileNotReady(world, config, starting, () => openDirectory(world, config, run));
  let isSignalled = false;
  const beginStop = (): void => {
    isSignalled = true;
    directory.beginStop();
  };
  const served = run.serve({ world: directory.world, store: directory.store, beginStop });
  await served.catch(() => {});
  await directory.close();
  if (!directory.isFenced) return served;
  if (isSignalled) return 0;
  const { message } = await directory.world.journal.ended;
  world.logger.error(`${message} This node has closed its listeners, and stays alive but not ready until it is stopped`);
  await whileNotReady(world, config, message, () => untilSignal(world));
  return 0;
}

async function openDirectory(world: World, config: BrokerConfig, run: DisklessRun): Promise<DisklessDirectory> {
  const node = nodeConfigOf(config, await machineNameFor(config), run.tablesLocation);
  checkDisklessSettings(config, node, run.tablesLocation);
  const { remoteStorage, tablesFolder } = node;
  if (remoteStorage === undefined)
    throw new StartError("--diskless requires a store: --remote-storage s3://BUCKET/PREFIX, or a folder.");
  const store = remoteStorage.open(world);
  if (tablesFolder !== undefined && store.location.startsWith("s3://"))
    world.logger.warn(`The tables are in ${tablesFolder}, which is not in the journal: that folder needs a volume`);
  const beforeFence = (): Promise<void> => checkBeforeFence(world, config, { node, clusterId: run.clusterId });
  const options = { store, prefix: remoteStorage.prefix, directory: node.metadataLogDirectory, beforeFence };
  const settings = disklessSettingsOf(config.layers.fixed);
  return explainFailures(world, config, () => openDisklessDirectory(world, { ...options, ...settings }));
}

/** Responds to liveness and readiness probes during `work`, while no node does. */
async function whileNotReady<T>(
  { logger }: World,
  config: BrokerConfig,
  reason: string,
  work: () => Promise<T>,
): Promise<T> {
  const node = { metrics: () => undefined, clientMetrics: () => undefined, reasonsAgainstReadiness: () => [reason] };
  const port = await openMonitoringPort(metricsSettingsOf(config.layers.fixed), { node, config }).catch(
    (error: unknown) => void logger.warn("The metrics port (samsa.metrics.port) cannot be opened", { error }),
  );
  try {
    return await work();
  } finally {
    port?.close();
  }
}

function untilSignal({ logger }: World): Promise<void> {
  // Signal handlers do not keep a process alive.
  const alive = setInterval(() => {}, 3_600_000);
  return new Promise<void>((resolve) => stopOnSignals(async () => resolve(), logger)).finally(() => clearInterval(alive));
}
