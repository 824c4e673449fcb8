/** Derives the settings of each node of a cluster on this machine. */

import { StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import { autoReplicationFactorSetting, targetReplicationFactor } from "../settings/one-node-defaults.ts";
import { controllerPort, type LocalCluster, listenerPort, loopbackAddress } from "./cluster-file.ts";
import { defaultSharedNodeSettings, perNodeConfigKeys, type SharedNodeSettings } from "./common-settings.ts";

export function localClusterNodeSettings(
  cluster: LocalCluster,
  nodeId: number,
  directory: string,
  common: SharedNodeSettings = defaultSharedNodeSettings,
): ReadonlyMap<string, string> {
  const { port, voters, brokers } = cluster;
  const isController = voters.some((voter) => voter.nodeId === nodeId);
  const address = (listenerHost: string, index: number) =>
    formatAddress({ host: listenerHost, port: listenerPort(port, nodeId, index) });
  const listeners = common.listeners.map(({ name, host: own }, index) => `${name}://${address(own, index)}`);
  const advertised = common.listeners.flatMap(({ name, advertisedHost }, index) =>
    advertisedHost === undefined ? [] : [`${name}://${address(advertisedHost, index)}`],
  );
  if (isController) listeners.push(`${common.controllerListener}://${loopbackAddress}:${controllerPort(port, nodeId)}`);
  const controllers = voters.map((voter) => `${loopbackAddress}:${controllerPort(port, voter.nodeId)}`);
  return new Map([
    ...common.settings,
    ["node.id", String(nodeId)],
    ["process.roles", isController ? "broker,controller" : "broker"],
    ["listeners", listeners.join()],
    ...(advertised.length === 0 ? [] : [["advertised.listeners", advertised.join()] as const]),
    ["controller.listener.names", common.controllerListener],
    ["controller.quorum.bootstrap.servers", controllers.join()],
    ["log.dirs", directory],
    ...replicationSettingsForBrokers(brokers),
  ]);
}

/**
 * Returns settings for as many replicas as there are brokers, up to three. The topics of a smaller cluster get more
 * replicas when it grows. No minimum of in-sync replicas is set, because the automatic one suits each topic.
 */
export function replicationSettingsForBrokers(brokers: number): (readonly [string, string])[] {
  const factor = String(Math.min(targetReplicationFactor, brokers));
  return [
    autoReplicationFactorSetting,
    ...(brokers < targetReplicationFactor ? [] : [["default.replication.factor", factor] as const]),
    ["offsets.topic.replication.factor", factor],
    ["transaction.state.log.replication.factor", factor],
    ["share.coordinator.state.topic.replication.factor", factor],
  ];
}

/** Throws `StartError`. */
export function rejectPerNodeKeys(overrides: readonly (readonly [key: string, value: string])[]): void {
  const own = overrides.find(([key]) => perNodeConfigKeys.includes(key));
  if (own === undefined) return;
  const hint = own[0].endsWith("listeners") ? " --port sets the first node's port." : "";
  throw new StartError(
    `--override ${own[0]} is not allowed with --brokers or --join, which set it for each node.${hint}`,
  );
}
