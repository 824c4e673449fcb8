/** The setup that a node sends to a server beside it: how to connect to the node, and where users log in. */
import type { Node } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import { shownAddress } from "@samsa/commands/terminal";
import type { FileSystem, TlsOptions } from "@samsa/env";
import { authorizerSettings, type BrokerConfig, ownLogins, readListeners } from "@samsa/metadata/configuration";
import { readClientTls } from "@samsa/metadata/tls";
import { CertificateOfNode } from "../http-security/certificate-of-node.ts";
import { listenerForPeople } from "../http-security/listener-for-people.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { voucherOf } from "../http-security/voucher-of-node.ts";
import type { SetupMessage } from "./setup-of-node.ts";

/** A server beside the node, with the words for what it refuses. */
export interface ServerBeside {
  readonly host: string;
  /** -1 if it serves no users. */
  readonly port: number;
  readonly hostKey: string;
  /** Such as "SQL's clients". */
  readonly clients: string;
  /** What to do if these clients cannot log in. */
  readonly remedy: string;
  /** The same for all servers beside the node. */
  readonly siblingToken: string;
}

export interface SetupForServer {
  readonly message: SetupMessage;
  /** Undefined if the node has no certificate. */
  readonly certificate: CertificateOfNode | undefined;
}

/** Throws `StartError` if users could not log in, or if their passwords would be sent unencrypted over the network. */
export async function setupForServer(
  node: Node,
  config: BrokerConfig,
  { host, port, hostKey, clients, remedy, siblingToken }: ServerBeside,
  files: Pick<FileSystem, "readWhole">,
): Promise<SetupForServer> {
  const all = readListeners(config);
  const { interBrokerListenerName: between, protocolOf } = all;
  const isEncrypted = protocolOf.get(between)?.endsWith("SSL") === true;
  const addressOf = (name: string) =>
    node.listeners.filter((each) => each.name === name).map(({ advertised }) => shownAddress(advertised));
  const forPeople = listenerForPeople(config, host);
  // If no login is required, all statements run as the node's user, so this must be the user that clients have anyway.
  const lendsRights = protocolOf.get(between) !== "PLAINTEXT" && authorizerSettings(config.layers.fixed) !== undefined;
  const isServed = port >= 0;
  if (isServed && (forPeople === undefined || (lendsRights && !forPeople.wantsLogin)))
    throw new StartError(
      `users of this node authenticate with certificates or tokens, but ${clients} with passwords. Add a listener with PLAIN or SCRAM, or ${remedy}`,
    );
  const withCertificate = forPeople?.withCertificate;
  const isHttps = isServed && forPeople?.wantsLogin === true && !isLoopback(host);
  if (isHttps && withCertificate === undefined)
    throw new StartError(
      `passwords would be sent unencrypted, because the node has no certificate for HTTPS. ${hostKey}=127.0.0.1 restricts the server to this machine`,
    );
  return {
    message: {
      kind: "server setup",
      host,
      port,
      own: { brokers: addressOf(between), ...(isEncrypted ? { tls: await tlsAt(between, config, files) } : {}) },
      ownLogin: ownLogins(config, all).atBrokers,
      people: forPeople?.wantsLogin
        ? { brokers: addressOf(forPeople.name), isEncrypted: forPeople.isEncrypted, voucher: voucherOf(node, config) }
        : undefined,
      isHttps,
      siblingToken,
    },
    certificate: withCertificate === undefined ? undefined : CertificateOfNode.of(node, withCertificate),
  };
}

function tlsAt(listener: string, config: BrokerConfig, files: Pick<FileSystem, "readWhole">): Promise<TlsOptions> {
  const prefix = `listener.name.${listener.toLowerCase()}.`;
  return readClientTls(files, (key) => config.texts.get(prefix + key) ?? config.texts.get(key));
}
