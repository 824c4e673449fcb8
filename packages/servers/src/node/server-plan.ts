/** Decides from a node's settings and flags which servers run, and at which addresses. */

import { isUserFacingError, StartError } from "@samsa/commands/calling";
import { splitCommaList } from "@samsa/env";
import { type BrokerConfig, configuredLogDirectories, readListeners } from "@samsa/metadata/configuration";
import { type ServerAddress, type ServerDefinition, serverAddressKeys } from "../definition/define-server.ts";
import { serverDefinitions } from "../server-table.ts";
import { metricsKeyDefinitions, metricsSettingsOf } from "../settings/metrics-settings.ts";
import { refuseRemovedSettings } from "../settings/removed-settings.ts";
import { type Properties, readPortSetting, type SettingDefinition } from "../settings/setting-values.ts";
import { memorySetting } from "./memory-plan.ts";

/** The servers to start, as a list of names or `all`. */
export const serversKey = "samsa.servers";
/** The default of `samsa.NAME.host`. */
const defaultHostKey = "samsa.servers.host";
export const allServersKeyword = "all";

const defaultHost = "127.0.0.1";

export const commonServerSettingKeys: readonly SettingDefinition[] = [
  { key: serversKey, description: "The servers to start besides those of the flags: `all`, or comma-separated names." },
  {
    key: defaultHostKey,
    defaultValue: defaultHost,
    description: "The address on which all servers listen; `0.0.0.0` for all addresses.",
  },
  memorySetting,
  ...metricsKeyDefinitions,
];

export function settingKeysOfServer(server: ServerDefinition): readonly SettingDefinition[] {
  const { port, host, hosts } = serverAddressKeys(server);
  const start = server.flag === undefined ? "" : ` Setting it starts the server, like \`--${server.name}\`.`;
  return [
    {
      key: port,
      defaultValue: server.defaultPort,
      description: `The port; 0 selects a free one, and -1 disables it.${start}`,
    },
    { key: host, description: `The address on which it listens; by default \`${defaultHostKey}\`.` },
    {
      key: hosts,
      description: "Host names that requests may have besides `localhost` and IP addresses, if the server checks them.",
    },
    ...(server.options ?? []).map(({ key, description, details, flags, isList }) => ({
      key,
      description: `${description}. ${details ? `${details} ` : ""}${isList ? "The value is a comma-separated list. " : ""}Option: \`${flags}\`.`,
    })),
    ...(server.secondPort === undefined ? [] : [server.secondPort]).map(({ name, defaultPort, protocol }) => ({
      key: serverAddressKeys({ name }).port,
      defaultValue: defaultPort,
      description: `The port with ${protocol}; 0 selects a free one, and -1 disables it. Without this key and \`--${name}\`, it is a free one if \`${port}\` is not ${server.defaultPort}. Setting it starts the server.`,
    })),
    ...(server.keys ?? []),
  ];
}

export interface PlannedServer {
  readonly definition: ServerDefinition;
  readonly address: ServerAddress;
  readonly settings: unknown;
  readonly isRequested: boolean;
  /** Whether the start fails without it. A server that runs by default must not keep a second node from starting. */
  readonly isRequired: boolean;
  /** For the log of the start. */
  readonly warning?: string;
}

/** `flags`: names of servers, or `all`. Returns the servers that run. Throws `StartError` for an invalid value. */
export function planServers(config: BrokerConfig, flags: readonly string[], folder = ""): readonly PlannedServer[] {
  const properties = config.layers.fixed;
  const names = new Set([...flags, ...namesIn(properties)]);
  const { advertisedBroker, interBrokerListenerName } = readListeners(config);
  const nodeHost = advertisedBroker.find(({ name }) => name === interBrokerListenerName)?.host || undefined;
  const planned = serverDefinitions.flatMap((definition) => {
    const isRequested =
      names.has(definition.name) ||
      names.has(allServersKeyword) ||
      secondPortOf(definition, properties, names, -1) >= 0;
    const first = addressOf(definition, properties, isRequested);
    // Further nodes on a machine have moved the first port, and must not compete for the second.
    const usualPort = first.port === definition.defaultPort ? definition.secondPort?.defaultPort : 0;
    const secondPort = secondPortOf(definition, properties, names, usualPort ?? -1);
    const address = { ...first, nodeHost, ...(secondPort >= 0 && { secondPort }) };
    const settings = definition.settings(properties, {
      folder,
      logDirectories: configuredLogDirectories(config),
      isRequested,
    });
    if (settings === undefined || (address.port < 0 && definition.runsWithoutPort !== true)) return [];
    const isRequired =
      definition.flag !== undefined ||
      names.has(allServersKeyword) ||
      (isRequested && address.port >= 0 && properties.has(serverAddressKeys(definition).port));
    const server = { definition, address, settings, isRequested, isRequired };
    return [isRequested && isRequired ? server : withUsableHost(config, server)];
  });
  // The servers are clients of the node's own broker.
  return config.list("process.roles").includes("broker") ? planned : [];
}

/**
 * The image sets `samsa.servers.host`. A server that is refused there, because passwords would be sent unencrypted, must
 * still do its work, such as writing tables.
 */
function withUsableHost(config: BrokerConfig, server: PlannedServer): PlannedServer {
  const { definition, address, settings } = server;
  if (address.host === defaultHost || config.layers.fixed.has(serverAddressKeys(definition).host)) return server;
  const refusalAt = (host: string): string | undefined => {
    try {
      definition.access(config, { ...address, host }, settings);
      return undefined;
    } catch (error) {
      if (isUserFacingError(error)) return error.message;
      throw error;
    }
  };
  const refusal = refusalAt(address.host);
  if (refusal === undefined || refusalAt(defaultHost) !== undefined) return server;
  const warning = `The ${definition.title} listens on ${defaultHost} instead of ${address.host}: ${refusal}`;
  return { ...server, address: { ...address, host: defaultHost }, warning };
}

/** Throws `StartError` for an invalid value or a removed setting. */
export function checkServerSettings(config: BrokerConfig): void {
  refuseRemovedSettings(config.layers.fixed);
  planServers(config, []);
  metricsSettingsOf(config.layers.fixed);
}

/** Returns the servers that require no login, each with a name for messages. */
export function listServersWithoutLogin(
  config: BrokerConfig,
  flags: readonly string[],
): readonly (ServerAddress & { readonly name: string })[] {
  return planServers(config, flags).flatMap(({ definition, address, settings }) => {
    try {
      const isOpen =
        address.port >= 0 && definition.access(config, address, settings).listener?.requiresLogin === false;
      return isOpen ? [{ ...address, name: `the ${definition.title}` }] : [];
    } catch (error) {
      // This server does not start, and reports why.
      if (isUserFacingError(error)) return [];
      throw error;
    }
  });
}

function namesIn(properties: Properties): readonly string[] {
  const names = splitCommaList(properties.get(serversKey));
  const known = [allServersKeyword, ...serverDefinitions.map(({ name }) => name)];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return names;
  throw new StartError(
    `Invalid value ${unknown} for configuration ${serversKey}: expected some of ${known.join(", ")}`,
  );
}

function addressOf(definition: ServerDefinition, properties: Properties, isRequested: boolean): ServerAddress {
  const keys = serverAddressKeys(definition);
  return {
    port: readPortSetting(
      properties,
      keys.port,
      isRequested || definition.flag === undefined ? definition.defaultPort : -1,
    ),
    host: (properties.get(keys.host) ?? properties.get(defaultHostKey))?.trim() ?? defaultHost,
    hosts: splitCommaList(properties.get(keys.hosts)),
  };
}

/** Returns -1 for none, and `otherwise` if neither its flag nor its key is given. */
function secondPortOf(
  { secondPort }: ServerDefinition,
  properties: Properties,
  names: ReadonlySet<string>,
  otherwise: number,
): number {
  if (secondPort === undefined) return -1;
  const defaultPort = names.has(secondPort.name) ? secondPort.defaultPort : otherwise;
  return readPortSetting(properties, serverAddressKeys(secondPort).port, defaultPort);
}
