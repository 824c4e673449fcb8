/**
 * Warns if a node without authentication is reachable from other machines. By default a node listens on loopback only.
 */

import { commandForm } from "@samsa/commands/calling";
import { type BrokerConfig, readListeners } from "@samsa/metadata/configuration";
import { listenerForPages, listenerForPeople } from "@samsa/servers/listener-for-people";
import { isLoopback, letsAnybodyIn, strangersMayDoAll } from "@samsa/servers/open-listener";
import {
  connectSettingsOf,
  consoleSettingsOf,
  registrySettingsOf,
  sqlSettingsOf,
  tablesSettingsOf,
} from "@samsa/servers/server-keys";
import { webSettingsOf } from "@samsa/servers/web-settings";

const noServer = { port: -1, host: "" };
const webName = "the port for web pages";

/**
 * Returns one sentence that lists the open ports and the remedy; none if only this machine has access without a login.
 * `config` must be validated. `wanted`: the servers that are started even if no port is set for them.
 */
export function warningsOfStrangers(
  config: BrokerConfig,
  wanted: { readonly sql?: true; readonly registry?: true; readonly connect?: true; readonly web?: true } = {},
): readonly string[] {
  if (!strangersMayDoAll(config)) return [];
  const unguarded = readListeners(config).listeners.filter((listener) => letsAnybodyIn(config, listener));
  const servers = [
    { name: "the console", ...consoleSettingsOf(config.layers.fixed) },
    { name: "the SQL server", ...sqlSettingsOf(config.layers.fixed, wanted.sql) },
    { name: "the schema registry", ...registrySettingsOf(config.layers.fixed, wanted.registry) },
    { name: "the Connect worker", ...connectSettingsOf(config.layers.fixed, wanted.connect) },
    { name: "the catalog of tables", ...(tablesSettingsOf(config.layers.fixed) ?? noServer) },
    { name: webName, ...webSettingsOf(config.layers.fixed, wanted.web) },
  ].filter(({ name, port, host }) => {
    const listener = name === webName ? listenerForPages(config, host) : listenerForPeople(config, host);
    return port >= 0 && listener?.wantsLogin === false;
  });
  const open = [...unguarded, ...servers].filter(({ host }) => !isLoopback(host));
  if (open.length === 0) return [];
  const places = open.map(({ name, port }) => `${name} (port ${port})`).join(", ");
  return [
    `Other machines can reach ${places} without authentication and have full access. ` +
      `${commandForm()} security init configures a secured node (docs/security.md)`,
  ];
}
