/**
 * Decides who has access to a node without authentication. The console, the SQL server and the metrics endpoint share
 * this rule, so that none of them admits anybody whom Kafka's own ports would reject.
 */
import {
  type BrokerConfig,
  type ListenerEndpoint,
  readAuthorizerSettings,
  readListeners,
  usesSasl,
} from "@samsa/metadata/configuration";

const loopback = /^(localhost|127\.[\d.]+|\[?::1\]?)$/i;

/** Whether a server at this host can only be reached from this machine. */
export function isLoopback(host: string): boolean {
  return loopback.test(host);
}

/** Whether the listener requires neither a login nor a certificate. */
export function allowsAnonymous(config: BrokerConfig, listener: ListenerEndpoint): boolean {
  return !usesSasl(listener.securityProtocol) && !requiresClientCertificate(config, listener);
}

/**
 * For SASL_SSL only the listener's own `ssl.client.auth` counts, as in Kafka: the general setting is not for clients
 * that log in.
 */
export function requiresClientCertificate(config: BrokerConfig, { name, securityProtocol }: ListenerEndpoint): boolean {
  if (securityProtocol.endsWith("PLAINTEXT")) return false;
  const key = "ssl.client.auth";
  const own = config.texts.get(`listener.name.${name.toLowerCase()}.${key}`);
  const clientAuth = own ?? (securityProtocol === "SSL" ? config.string(key) : "none");
  return clientAuth.trim().toLowerCase() === "required";
}

/**
 * Whether unauthenticated clients are authorized for everything: there is no authorizer, or ANONYMOUS is a super user.
 */
export function anonymousHasFullAccess(config: BrokerConfig): boolean {
  return readAuthorizerSettings(config.layers.fixed)?.superUsers.has("User:ANONYMOUS") ?? true;
}

/**
 * Returns the listener that clients of a server at `host` can use without authentication; undefined if there is none.
 * Listeners on loopback count for other machines only if the node has no listener that these can reach.
 */
export function findAnonymousListener(config: BrokerConfig, host: string): ListenerEndpoint | undefined {
  const { listeners, controllerListenerNames, interBrokerListenerName: between } = readListeners(config);
  const forClients = listeners.filter(({ name }) => !controllerListenerNames.includes(name));
  const all = forClients.length === 0 ? listeners : forClients;
  const reached = isLoopback(host) ? all : all.filter((listener) => !isLoopback(listener.host));
  const open = (reached.length === 0 ? all : reached).filter((listener) => allowsAnonymous(config, listener));
  return open.find(({ name }) => name === between) ?? open[0];
}

/** Whether `/metrics`, which names every topic, requires the token. */
export function metricsRequireToken(config: BrokerConfig, host: string): boolean {
  return !anonymousHasFullAccess(config) || findAnonymousListener(config, host) === undefined;
}
