/** How a server connects to its node: as the node itself, and for its users. */
import { formatAddress } from "@samsa/commands/terminal";
import { nodeLogins, readListeners } from "@samsa/metadata/configuration";
import type { SetupMessage } from "../definition/messages.ts";
import type { LoginListener } from "../http-security/login-listener.ts";
import { nodeCredentialOf } from "../http-security/voucher-of-node.ts";
import { localHost } from "../settings/machine-name.ts";
import type { ServerEnvironment } from "./node-server.ts";

export async function nodeConnectionOptions(
  environment: ServerEnvironment,
  listener: LoginListener | undefined,
  actsAsNode: boolean,
): Promise<Pick<SetupMessage, "own" | "users" | "voucher" | "routes">> {
  const { node, config } = environment;
  return {
    own: actsAsNode ? await ownConnection(environment) : undefined,
    users: listener && {
      brokers: addressOf(environment, listener.name),
      isEncrypted: listener.isEncrypted,
      requiresLogin: listener.requiresLogin,
    },
    voucher: nodeCredentialOf(node, config),
    routes: node.listeners.map(({ advertised, host, port }) => ({
      advertised,
      local: { host: localHost(host), port },
    })),
  };
}

async function ownConnection(environment: ServerEnvironment): Promise<SetupMessage["own"]> {
  const { config, world, siblingToken } = environment;
  const listeners = readListeners(config);
  const name = listeners.interBrokerListenerName;
  const own = { login: nodeLogins(config, listeners).atBrokers, siblingToken };
  const brokers = addressOf(environment, name);
  if (listeners.protocolOf.get(name)?.endsWith("SSL") !== true) return { ...own, connection: { brokers } };
  const { readClientTls } = await import("@samsa/metadata/tls");
  const prefix = `listener.name.${name.toLowerCase()}.`;
  const tls = await readClientTls(world.files, (key) => config.texts.get(prefix + key) ?? config.texts.get(key));
  return { ...own, connection: { brokers, tls } };
}

function addressOf({ node }: ServerEnvironment, listener: string): string {
  return node.listeners
    .flatMap(({ name, advertised }) => (name === listener ? [formatAddress(advertised)] : []))
    .join();
}
