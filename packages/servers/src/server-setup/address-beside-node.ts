/** The addresses of the servers beside a node. */
import { shownAddress } from "@samsa/commands/terminal";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { listenerForPeople } from "../http-security/listener-for-people.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { reachableHost } from "../settings/machine-name.ts";
import type { BesideSettings } from "../settings/server-keys.ts";

/** Returns the server's URL on this machine. */
export function addressBesideNode(config: BrokerConfig, { host, port }: BesideSettings): string {
  const isHttps = !isLoopback(host) && listenerForPeople(config, host)?.wantsLogin === true;
  return `${isHttps ? "https" : "http"}://${shownAddress({ host: reachableHost(host), port })}`;
}

/** Returns the server's URL for other machines, if they reach it. `advertisedHost`: the node's name for clients. */
export function addressForClients(config: BrokerConfig, settings: BesideSettings, advertisedHost: string): string {
  const own = addressBesideNode(config, settings);
  if (reachableHost(settings.host) === settings.host) return own;
  return `${own.split("//")[0]}//${shownAddress({ host: advertisedHost, port: settings.port })}`;
}
