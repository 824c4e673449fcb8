/**
 * The settings of `samsa start` without a file: a single node, broker and controller at once, with its data below the
 * working directory, and topics that need only one replica until other nodes join.
 */

import { tablesLocationKey } from "@samsa/servers";
import { replicationFactorMaxKey } from "./samsa-keys.ts";

/** The number of replicas of each partition, once the cluster has enough brokers. */
export const targetReplicationFactor = 3;

/** New topics get a replica on each broker, up to three. */
export const autoReplicationFactorSetting: readonly [string, string] = [
  replicationFactorMaxKey,
  String(targetReplicationFactor),
];

/** Kafka's defaults require three replicas, which a single node cannot provide. */
export const replicationFactorOneSettings: ReadonlyMap<string, string> = new Map([
  ["offsets.topic.replication.factor", "1"],
  ["transaction.state.log.replication.factor", "1"],
  ["transaction.state.log.min.isr", "1"],
  ["share.coordinator.state.topic.replication.factor", "1"],
  ["share.coordinator.state.topic.min.isr", "1"],
]);

/** `port`: for clients; the controller listens on the next one. */
export function oneNodeSettingsForPort(port: number): ReadonlyMap<string, string> {
  const controller = `127.0.0.1:${port + 1}`;
  return new Map([
    ["node.id", "1"],
    ["process.roles", "broker,controller"],
    ["listeners", `PLAINTEXT://127.0.0.1:${port},CONTROLLER://${controller}`],
    ["controller.listener.names", "CONTROLLER"],
    ["controller.quorum.bootstrap.servers", controller],
    ["log.dirs", "data"],
    [tablesLocationKey, "tables"],
    // Internal topics have no settings of their own, so their replicas and their minimum follow the cluster too.
    autoReplicationFactorSetting,
  ]);
}

export const oneNodeSettings: ReadonlyMap<string, string> = oneNodeSettingsForPort(9092);
