/**
 * Checks whether a controller that formats its own directories is the whole quorum. If several nodes each started their
 * own quorum, they would all have the same cluster id, and records would be spread over them.
 */
import { lookup } from "node:dns/promises";
import { hostname, networkInterfaces } from "node:os";
import { StartError } from "@samsa/commands/calling";
import { type BrokerConfig, parseBootstrapServers, readListeners } from "@samsa/metadata/configuration";
import { isWildcardAddress } from "@samsa/servers/machine-name";

interface Server {
  readonly host: string;
  readonly port: number;
}

/** Returns the first of `controller.quorum.bootstrap.servers` that is not this node. */
export async function findOtherController(
  config: BrokerConfig,
  addressesOf = resolvedAddresses,
): Promise<Server | undefined> {
  for (const server of parseBootstrapServers(config.list("controller.quorum.bootstrap.servers")))
    if (server !== undefined && !(await isOwn(server, config, addressesOf))) return server;
  return undefined;
}

/** Throws `StartError` if `controller.quorum.bootstrap.servers` names other nodes. */
export async function requireNoOtherControllers(config: BrokerConfig, addressesOf = resolvedAddresses): Promise<void> {
  const server = await findOtherController(config, addressesOf);
  if (server !== undefined) {
    throw new StartError(
      `controller.quorum.bootstrap.servers contains ${server.host}:${server.port}, which is not this node, so this controller cannot determine ` +
        "the initial voters. Set controller.quorum.voters on each node, such as 1@host:port,2@host:port (in a container KAFKA_CONTROLLER_QUORUM_VOTERS). " +
        "To enter a running cluster, start with --join HOST:PORT. For a new cluster, samsa storage format supports --standalone and --initial-controllers " +
        "(in a container STORAGE_FORMAT_ARGS).",
    );
  }
}

async function isOwn(server: Server, config: BrokerConfig, addressesOf: typeof resolvedAddresses): Promise<boolean> {
  const { listeners, advertisedController, controllerListenerNames } = readListeners(config);
  const own = listeners.filter(({ name }) => controllerListenerNames.includes(name));
  const isSame = ({ host, port }: Server) => host === server.host && port === server.port;
  if ([...own, ...advertisedController].some(isSame)) return true;
  // A controller with port 0 gets a free port, so any port of this host stands for itself.
  const listening = own.filter(({ port }) => port === server.port || port === 0);
  if (listening.length === 0) return false;
  const isOpen = listening.some(({ host }) => isWildcardAddress(host));
  if (isOpen && server.host === hostname()) return true;
  const requested = await addressesOf(server.host);
  const ownAddresses = isOpen
    ? Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address))
    : (await Promise.all(listening.map(({ host }) => addressesOf(host)))).flat();
  return requested.some((address) => ownAddresses.includes(address));
}

/** Returns an empty list if the name cannot be resolved. */
async function resolvedAddresses(host: string): Promise<string[]> {
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.map(({ address }) => address);
}
