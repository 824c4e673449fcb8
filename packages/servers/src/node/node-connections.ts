/** How a server connects to its node: as the node itself, and for its users. */
import { commandLinePrefix } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import type { TlsOptions } from "@samsa/env";
import { readInterNodeLogins, readListeners } from "@samsa/metadata/configuration";
import type { ServerSetupMessage } from "../definition/messages.ts";
import { NodeCertificatePublisher } from "../http-security/certificate-of-node.ts";
import { findListenerForTokens, findListenerForUsers, type LoginListener } from "../http-security/login-listener.ts";
import { nodeCredentialOf } from "../http-security/node-credential.ts";
import { locallyReachableAddress } from "../settings/machine-name.ts";
import { describeAdministrators } from "./administration.ts";
import type { SidecarEnvironment } from "./node-server.ts";

export async function nodeConnectionOptions(
  environment: SidecarEnvironment,
  listener: LoginListener | undefined,
  actsAsNode: boolean,
): Promise<
  Pick<ServerSetupMessage, "own" | "users" | "tokenUsers" | "voucher" | "routes" | "administrators" | "commandPrefix">
> {
  const { node, config } = environment;
  const ofOtherCores = environment.otherCores?.others.flatMap(({ listeners }) => listeners) ?? [];
  const forTokens = findListenerForTokens(config);
  return {
    own: actsAsNode ? await ownConnection(environment) : undefined,
    users: listener && {
      brokers: addressOf(environment, listener.name),
      isEncrypted: listener.isEncrypted,
      requiresLogin: listener.requiresLogin,
    },
    tokenUsers: forTokens && {
      brokers: addressOf(environment, forTokens.name),
      isOnlyLogin: findListenerForUsers(config, "")?.requiresLogin !== true,
    },
    administrators: describeAdministrators(environment, (name) => addressOf(environment, name)),
    commandPrefix: commandLinePrefix(),
    voucher: nodeCredentialOf(node, config),
    routes: [...node.listeners, ...ofOtherCores].map(({ advertised, host, port }) => ({
      advertised,
      local: { host: locallyReachableAddress(host), port },
    })),
  };
}

/** Only a server that acts as the node gets the key of the inter-broker listener. */
export function publishNodeCertificates(
  { node, config }: SidecarEnvironment,
  listener: LoginListener | undefined,
  actsAsNode: boolean,
): NodeCertificatePublisher {
  return new NodeCertificatePublisher(node, {
    server: listener?.withCertificate,
    own: actsAsNode ? readListeners(config).interBrokerListenerName : undefined,
    tokens: findListenerForTokens(config)?.name,
  });
}

async function ownConnection(environment: SidecarEnvironment): Promise<ServerSetupMessage["own"]> {
  const { config, siblingToken } = environment;
  const listeners = readListeners(config);
  const name = listeners.interBrokerListenerName;
  const own = { login: readInterNodeLogins(config, listeners).atBrokers, siblingToken };
  const brokers = addressOf(environment, name);
  if (listeners.protocolOf.get(name)?.endsWith("SSL") !== true) return { ...own, connection: { brokers } };
  return { ...own, connection: { brokers, tls: await tlsOf(environment, name) } };
}

/** Omits the stores: the node sends its current certificates, and a store that a dynamic setting replaced may be gone. */
async function tlsOf({ config, world }: SidecarEnvironment, name: string): Promise<TlsOptions> {
  const { readClientTls } = await import("@samsa/metadata/tls");
  const prefix = `listener.name.${name.toLowerCase()}.`;
  return readClientTls(world.files, (key) =>
    /^ssl\.(key|trust)store\./.test(key) ? undefined : (config.texts.get(prefix + key) ?? config.texts.get(key)),
  );
}

function addressOf({ node }: SidecarEnvironment, listener: string): string {
  return node.listeners
    .flatMap(({ name, advertised }) => (name === listener ? [formatAddress(advertised)] : []))
    .join();
}
