/**
 * Warns if a node without authentication is reachable from other machines. By default a node listens on loopback only.
 */

import { commandLinePrefix } from "@samsa/commands/calling";
import { type BrokerConfig, readListeners } from "@samsa/metadata/configuration";
import { listServersWithoutLogin } from "@samsa/servers";
import { allowsAnonymous, anonymousHasFullAccess, isLoopback } from "@samsa/servers/open-listener";

/**
 * Returns one sentence that lists the open ports and the remedy; none if only this machine has access without a login.
 * `config` must be validated. `requested`: the names of the servers that flags have requested.
 */
export function unauthenticatedPortWarnings(
  config: BrokerConfig,
  requested: readonly string[] = [],
): readonly string[] {
  if (!anonymousHasFullAccess(config)) return [];
  const unguarded = readListeners(config).listeners.filter((listener) => allowsAnonymous(config, listener));
  const servers = listServersWithoutLogin(config, requested);
  const open = [...unguarded, ...servers].filter(({ host }) => !isLoopback(host));
  if (open.length === 0) return [];
  const endpoints = open.map(({ name, port }) => `${name} (port ${port})`).join(", ");
  return [
    `Other machines can reach ${endpoints} without authentication and have full access. ` +
      `${commandLinePrefix()} security init configures a secured node (docs/operate/security.md)`,
  ];
}
