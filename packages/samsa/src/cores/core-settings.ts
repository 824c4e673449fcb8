/** Derives the settings of a further broker from those of its node. */
import { StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import {
  type BrokerConfig,
  configuredLogDirectories,
  type ListenerEndpoint,
  readListeners,
} from "@samsa/metadata/configuration";
import { propertiesForCore } from "@samsa/metadata/image";
import { brokerIdOfCore, directoryOfCore } from "@samsa/metadata/node-brokers";
import { metricsSettingKeys, serverAddressKeys, serverDefinitions, serversKey } from "@samsa/servers";
import { metadataLogDirectory } from "../settings/node-config.ts";
import { corePortStepKey, corePortStepOf, coresKey } from "../settings/samsa-keys.ts";

const portMax = 65_535;
/** The first broker alone has the node's vote, its servers and its metrics port. */
const keysOfFirstBroker = ["broker.id", "log.dir", "controller.quorum.auto.join.enable", coresKey, serversKey];
const serverPortKeys = serverDefinitions
  .flatMap((server) => [server, ...(server.secondPort === undefined ? [] : [server.secondPort])])
  .map((server) => serverAddressKeys(server).port);

export function settingsOfCore(config: BrokerConfig, core: number): Map<string, string> {
  const settings = propertiesForCore(config.layers.fixed, core);
  for (const key of keysOfFirstBroker) settings.delete(key);
  for (const key of [...serverPortKeys, metricsSettingKeys.port]) settings.set(key, "-1");
  const { bound, advertised } = listenersOfCore(config, core);
  const directories = configuredLogDirectories(config).map((path) => directoryOfCore(path, core));
  settings.set("node.id", String(brokerIdOfCore(config.number("node.id"), core)));
  settings.set("process.roles", "broker");
  settings.set("listeners", formatListeners(bound));
  if (config.isSet("advertised.listeners")) settings.set("advertised.listeners", formatListeners(advertised));
  settings.set("log.dirs", directories.join());
  settings.set("metadata.log.dir", directoryOfCore(metadataLogDirectory(config), core));
  return settings;
}

/** Throws `StartError` if two listeners of the node would have the same port, or if a port would be too high. */
export function checkPortsOfCores(config: BrokerConfig, cores: readonly number[]): void {
  const owners = new Map(readListeners(config).listeners.map(({ name, port }) => [port, `${name} of core 1`]));
  const remedy = `Set ${corePortStepKey} to another distance between the ports of two cores.`;
  for (const core of cores) {
    const { bound, advertised } = listenersOfCore(config, core);
    const beyond = [...bound, ...advertised].find(({ port }) => port > portMax);
    if (beyond !== undefined)
      throw new StartError(`Listener ${beyond.name} of core ${core} would have the port ${beyond.port}. ${remedy}`);
    const own = bound.filter(({ port }) => port !== 0);
    const taken = own.find(({ port }) => owners.has(port));
    if (taken !== undefined)
      throw new StartError(
        `Listener ${taken.name} of core ${core} would have the port ${taken.port}, like ${owners.get(taken.port)}. ${remedy}`,
      );
    for (const { name, port } of own) owners.set(port, `${name} of core ${core}`);
  }
}

/** The ports do not depend on the number of cores, so a firewall's rules stay valid when that number changes. */
function listenersOfCore(config: BrokerConfig, core: number): Record<"bound" | "advertised", ListenerEndpoint[]> {
  const { listeners, advertisedBroker, controllerListenerNames } = readListeners(config);
  const offset = (core - 1) * corePortStepOf(config.layers.fixed);
  const shifted = (listener: ListenerEndpoint) => ({ ...listener, port: listener.port && listener.port + offset });
  return {
    bound: listeners.filter(({ name }) => !controllerListenerNames.includes(name)).map(shifted),
    advertised: advertisedBroker.map(shifted),
  };
}

function formatListeners(listeners: readonly ListenerEndpoint[]): string {
  return listeners.map((listener) => `${listener.name}://${formatAddress(listener)}`).join();
}
