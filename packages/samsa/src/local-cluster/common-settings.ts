/**
 * The settings that all nodes of a cluster on this machine share: the listeners with their protocols, and everything in
 * a configuration file that is not specific to one node. So the file of a secured node gives a secured cluster.
 */
import type { NodeConfig } from "@samsa/broker";
import { readProperties } from "@samsa/commands/properties";
import { readListeners } from "@samsa/metadata/configuration";
import { withJaasFileSettings } from "../settings/jaas-file.ts";
import { buildNodeConfig } from "../settings/node-config.ts";
import { resolveServerProperties } from "../settings/read-server-properties.ts";
import { replaceDeprecatedKeys } from "../settings/renamed-keys.ts";
import { coresKey } from "../settings/samsa-keys.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { controllerListenerName, loopbackAddress } from "./cluster-file.ts";

export interface SharedNodeListener {
  readonly name: string;
  /** Empty for all addresses. */
  readonly host: string;
  /** The advertised host; undefined if none is configured. */
  readonly advertisedHost?: string | undefined;
}

export interface SharedNodeSettings {
  /** The unresolved texts: each node resolves the variables of `config.providers` itself. */
  readonly settings: ReadonlyMap<string, string>;
  /** The first one is for clients. */
  readonly listeners: readonly SharedNodeListener[];
  readonly controllerListener: string;
  /** The port of the first node if none is requested. */
  readonly port: number | undefined;
  /** The credentials with which the nodes log in to each other. */
  readonly logins: NodeConfig["ownLogins"];
}

/** Keys that differ between nodes, or that locate the other nodes. */
export const perNodeConfigKeys: readonly string[] = [
  "node.id",
  "broker.id",
  "process.roles",
  "listeners",
  "advertised.listeners",
  "controller.listener.names",
  "controller.quorum.voters",
  "controller.quorum.bootstrap.servers",
  "metadata.log.dir",
];
/** These keys of a file describe a node that has its machine for itself. */
const machineKeys = ["log.dir", "log.dirs", coresKey];

export const defaultSharedNodeSettings: SharedNodeSettings = {
  settings: new Map(),
  listeners: [{ name: "PLAINTEXT", host: loopbackAddress }],
  controllerListener: controllerListenerName,
  port: undefined,
  logins: undefined,
};

/** Rejects with `StartError`. */
export async function readSharedNodeSettings(file: string): Promise<SharedNodeSettings> {
  const written = new Map(replaceDeprecatedKeys(readProperties(file)));
  const { config } = await resolveServerProperties(written, (all) =>
    validateServerProperties(withJaasFileSettings(all, process.env.KAFKA_OPTS)),
  );
  const all = readListeners(config);
  const brokers = all.listeners.filter(({ name }) => !all.controllerListenerNames.includes(name));
  const isAdvertised = written.has("advertised.listeners");
  return {
    settings: new Map([...written].filter(([key]) => ![...perNodeConfigKeys, ...machineKeys].includes(key))),
    listeners: brokers.map((listener) => ({
      name: listener.name,
      host: listener.host,
      advertisedHost: isAdvertised ? all.advertisedBroker.find(({ name }) => name === listener.name)?.host : undefined,
    })),
    controllerListener: all.controllerListenerNames[0] ?? controllerListenerName,
    port: brokers[0]?.port,
    logins: buildNodeConfig(config).ownLogins,
  };
}
