/**
 * `samsa start --diskless`: takes over the journal, runs the node on it, and keeps a fenced node's process alive.
 *
 * A fenced node must not exit: its supervisor would restart it, and it would fence its successor.
 */
import { StartError } from "@samsa/commands/calling";
import { type DisklessDirectory, openDisklessDirectory } from "@samsa/diskless";
import type { World } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { metricsSettingsOf, type SidecarServers } from "@samsa/servers";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { openMonitoringPort } from "@samsa/servers/open-watch-port";
import { buildNodeConfig } from "../settings/node-config.ts";
import { disklessSettingsOf } from "../settings/samsa-keys.ts";
import { explainStartFailures } from "../start/start-failure.ts";
import { checkBeforeFencingJournal, checkDisklessSettings } from "./diskless-checks.ts";

/** What the start of the node needs from the journal. */
export type DisklessNode = Pick<DisklessDirectory, "world" | "store" | "beginStop">;

export interface DisklessRunOptions {
  /** The id that the cluster must have, if one is configured. */
  readonly clusterId: string | undefined;
  readonly servers: SidecarServers;
  /** Runs the node, and resolves with the exit code. It calls `beginStop` when a signal stops the node. */
  readonly serve: (diskless: DisklessNode) => Promise<number>;
}

/** Resolves with the exit code. */
export async function runDisklessNode(world: World, config: BrokerConfig, run: DisklessRunOptions): Promise<number> {
  const { servers } = run;
  const starting = "The node is downloading its directory, or waiting for the store.";
  const directory = await whileNotReady(config, servers, starting, () => openDirectory(world, config, run));
  const signal = Promise.withResolvers<void>();
  let isSignalled = false;
  const beginStop = (): void => {
    isSignalled = true;
    signal.resolve();
    directory.beginStop();
  };
  const served = run.serve({ world: directory.world, store: directory.store, beginStop });
  await served.catch(() => {});
  await directory.close();
  if (!directory.isFenced) return served;
  if (isSignalled) return 0;
  await servers.stop();
  const { message } = await directory.world.journal.ended;
  world.logger.warn(
    "This node is fenced. It has closed its listeners, and stays alive but not ready until it is stopped",
  );
  await whileNotReady(config, servers, message, () => signal.promise);
  return 0;
}

async function openDirectory(world: World, config: BrokerConfig, run: DisklessRunOptions): Promise<DisklessDirectory> {
  const { servers, clusterId } = run;
  const node = buildNodeConfig(config, await resolveMachineName(config), servers.tablesLocation);
  checkDisklessSettings(config, node, servers.tablesLocation);
  const { remoteStorage, tablesFolder } = node;
  if (remoteStorage === undefined)
    throw new StartError("--diskless requires a store: --remote-storage s3://BUCKET/PREFIX, or a folder.");
  const store = remoteStorage.open(world);
  if (tablesFolder !== undefined && store.location.startsWith("s3://"))
    world.logger.warn(
      `The tables are in ${tablesFolder}, which is not saved in the object store: put that folder on a persistent volume`,
    );
  const addresses = [...node.listeners, ...servers.requiredAddresses.filter((each) => each !== servers.healthAddress)];
  const beforeFence = (): Promise<void> => checkBeforeFencingJournal(world, config, { node, clusterId, addresses });
  const options = { store, prefix: remoteStorage.prefix, directory: node.metadataLogDirectory, beforeFence };
  const settings = disklessSettingsOf(config.layers.fixed);
  return explainStartFailures(world, config, () => openDisklessDirectory(world, { ...options, ...settings }));
}

/** Responds to liveness and readiness probes during `work`, while no node does. */
async function whileNotReady<T>(
  config: BrokerConfig,
  { healthAddress }: SidecarServers,
  reason: string,
  work: () => Promise<T>,
): Promise<T> {
  const node = { metrics: () => undefined, clientMetrics: () => undefined, reasonsAgainstReadiness: () => [reason] };
  const metrics = metricsSettingsOf(config.layers.fixed);
  const addresses = healthAddress === undefined ? [metrics] : [metrics, { ...metrics, ...healthAddress }];
  // The node reports a port that is in use when it opens it.
  const ports = await Promise.all(addresses.map((each) => openMonitoringPort(each, { node, config }).catch(() => {})));
  try {
    return await work();
  } finally {
    for (const port of ports) port?.close();
  }
}
