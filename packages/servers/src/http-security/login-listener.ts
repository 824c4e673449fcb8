/**
 * Chooses the listener for the users of the console and the SQL server: one that takes a user name and a password, or,
 * if no login is required, an open one. OAuth tokens may have another listener.
 * For web pages it is one that takes any login.
 */
import {
  type BrokerConfig,
  type ListenerEndpoint,
  readAuthorizerSettings,
  readListenerSaslConfig,
  readListeners,
  usesSasl,
} from "@samsa/metadata/configuration";
import {
  anonymousHasFullAccess,
  findAnonymousListener,
  isLoopback,
  requiresClientCertificate,
} from "./open-listener.ts";

export interface LoginListener {
  readonly name: string;
  /** Users log in there, each with their own credentials. */
  readonly requiresLogin: boolean;
  readonly isEncrypted: boolean;
  /** The listener whose certificate is used for HTTPS; undefined if the node has none. */
  readonly withCertificate: string | undefined;
}

/** `host`: where the server listens. Returns undefined if every listener requires a certificate or a token. */
export function findListenerForUsers(config: BrokerConfig, host: string): LoginListener | undefined {
  return listenerWithLogins(config, host, (listener) => takesPasswords(config, listener));
}

/**
 * Returns undefined if no listener takes OAuth tokens. Anybody can create unsigned ones, so a server does not open the
 * way to a listener for these.
 */
export function findListenerForTokens(config: BrokerConfig): LoginListener | undefined {
  const found = listenerWithLogins(
    config,
    "",
    ({ name, securityProtocol }) =>
      usesSasl(securityProtocol) && readListenerSaslConfig(config, name).tokens?.kind === "signed",
  );
  return found?.requiresLogin ? found : undefined;
}

/** Like `findListenerForUsers`, for web pages, which can also log in by token. */
export function findListenerForBrowsers(config: BrokerConfig, host: string): LoginListener | undefined {
  return listenerWithLogins(config, host, ({ securityProtocol }) => usesSasl(securityProtocol));
}

function listenerWithLogins(
  config: BrokerConfig,
  host: string,
  takesLogins: (listener: ListenerEndpoint) => boolean,
): LoginListener | undefined {
  const { listeners, controllerListenerNames, interBrokerListenerName: between } = readListeners(config);
  const suitable = listeners.filter(
    (listener) =>
      !controllerListenerNames.includes(listener.name) &&
      !requiresClientCertificate(config, listener) &&
      takesLogins(listener),
  );
  const found =
    // The inter-broker listener comes last, because it may accept only the users of the nodes.
    suitable.find(({ name }) => name !== between) ?? suitable[0] ?? openListenerFor(config, host);
  if (found === undefined) return undefined;
  const nodesOwn = listeners.find(({ name }) => name === between);
  return {
    name: found.name,
    requiresLogin: usesSasl(found.securityProtocol),
    isEncrypted: isEncrypted(found),
    withCertificate: [found, nodesOwn].find((listener) => listener !== undefined && isEncrypted(listener))?.name,
  };
}

/**
 * Brokers see the server's address instead of the visitor's, which is the same only on this machine. So ACLs for single
 * hosts cannot be applied to visitors from other machines, and these are served only if no ACLs are needed for access.
 */
function openListenerFor(config: BrokerConfig, host: string): ListenerEndpoint | undefined {
  const allowsWithoutAcl = readAuthorizerSettings(config.layers.fixed)?.allowsWithoutAcl === true;
  const mayLend = isLoopback(host) || anonymousHasFullAccess(config) || allowsWithoutAcl;
  return mayLend ? findAnonymousListener(config, host) : undefined;
}

function isEncrypted({ securityProtocol }: ListenerEndpoint): boolean {
  return securityProtocol.endsWith("SSL");
}

function takesPasswords(config: BrokerConfig, { name, securityProtocol }: ListenerEndpoint): boolean {
  return (
    usesSasl(securityProtocol) &&
    readListenerSaslConfig(config, name).mechanisms.some((mechanism) => mechanism !== "OAUTHBEARER")
  );
}
