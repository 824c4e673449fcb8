/** How a server connects to its node: as the node itself, and for its users. */
import { formatAddress } from "@samsa/commands/terminal";
import { readInterNodeLogins, readListeners } from "@samsa/metadata/configuration";
import type { ServerSetupMessage } from "../definition/messages.ts";
import type { LoginListener } from "../http-security/login-listener.ts";
import { nodeCredentialOf } from "../http-security/node-credential.ts";
import { locallyReachableAddress } from "../settings/machine-name.ts";
import type { SidecarEnvironment } from "./node-server.ts";

export async function nodeConnectionOptions(
  environment: SidecarEnvironment,
  listener: LoginListener | undefined,
  actsAsNode: boolean,
): Promise<Pick<ServerSetupMessage, "own" | "users" | "voucher" | "routes">> {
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
      local: { host: locallyReachableAddress(host), port },
    })),
  };
}

async function ownConnection(environment: SidecarEnvironment): Promise<ServerSetupMessage["own"]> {
  const { config, world, siblingToken } = environment;
  const listeners = readListeners(config);
  const name = listeners.interBrokerListenerName;
  const own = { login: readInterNodeLogins(config, listeners).atBrokers, siblingToken };
  const brokers = addressOf(environment, name);
  if (listeners.protocolOf.get(name)?.endsWith("SSL") !== true) return { ...own, connection: { brokers } };
  const { readClientTls } = await import("@samsa/metadata/tls");
  const prefix = `listener.name.${name.toLowerCase()}.`;
  const tls = await readClientTls(world.files, (key) => config.texts.get(prefix + key) ?? config.texts.get(key));
  return { ...own, connection: { brokers, tls } };
}

function addressOf({ node }: SidecarEnvironment, listener: string): string {
  return node.listeners
    .flatMap(({ name, advertised }) => (name === listener ? [formatAddress(advertised)] : []))
    .join();
}
