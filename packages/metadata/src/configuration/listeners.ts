/**
 * Reads `listeners`, `advertised.listeners`, `listener.security.protocol.map`, `controller.listener.names` and
 * `inter.broker.listener.name` together: which sockets a node opens, which addresses it advertises, and which listeners
 * are for controllers.
 *
 * Invariant: listener names are converted to upper case, as in Kafka; `controller.listener.names` is compared as
 * written.
 */
import type { BrokerConfig } from "./broker-config.ts";
import { ConfigurationError } from "./configuration-error.ts";

export type SecurityProtocol = "PLAINTEXT" | "SSL" | "SASL_PLAINTEXT" | "SASL_SSL";

export interface ListenerEndpoint {
  readonly name: string;
  /** Empty means all interfaces (bound) or the machine's host name (advertised). */
  readonly host: string;
  readonly port: number;
  readonly securityProtocol: SecurityProtocol;
}

export interface BrokerListeners {
  readonly listeners: readonly ListenerEndpoint[];
  /** The endpoints advertised to clients and brokers, without controller listeners. */
  readonly advertisedBroker: readonly ListenerEndpoint[];
  readonly advertisedController: readonly ListenerEndpoint[];
  readonly controllerListenerNames: readonly string[];
  readonly interBrokerListenerName: string;
  /** The security protocol by listener name, also for the listeners of other nodes. */
  readonly protocolOf: ReadonlyMap<string, SecurityProtocol>;
}

const protocols: readonly SecurityProtocol[] = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

/** Throws `ConfigurationError` with Kafka's message. The keys must already be validated (`BrokerConfig.firstError`). */
export function readListeners(config: BrokerConfig): BrokerListeners {
  const protocolOf = listenerProtocols(config);
  const controllerListenerNames = config.list("controller.listener.names");
  const listeners = readEndpoints(config.list("listeners"), protocolOf, { distinctPorts: true });
  const advertisedTexts = config.value("advertised.listeners") === null ? null : config.list("advertised.listeners");
  const advertised =
    advertisedTexts === null ? listeners : readEndpoints(advertisedTexts, protocolOf, { distinctPorts: false });
  const byName = (endpoints: readonly ListenerEndpoint[], name: string) =>
    endpoints.find((endpoint) => endpoint.name === name.toUpperCase());
  const advertisedController = controllerListenerNames
    .map((name) => byName(advertised, name) ?? byName(listeners, name))
    .filter((endpoint) => endpoint !== undefined);
  return {
    listeners,
    advertisedBroker: advertised.filter(({ name }) => !controllerListenerNames.includes(name)),
    advertisedController,
    controllerListenerNames,
    interBrokerListenerName: interBrokerListener(config, protocolOf),
    protocolOf,
  };
}

function interBrokerListener(config: BrokerConfig, protocolOf: ReadonlyMap<string, SecurityProtocol>): string {
  const name = config.stringOrNull("inter.broker.listener.name")?.toUpperCase();
  if (name === undefined) return config.string("security.inter.broker.protocol");
  if (config.isSet("security.inter.broker.protocol"))
    throw new ConfigurationError(
      "Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.",
    );
  if (!protocolOf.has(name))
    throw new ConfigurationError(
      `Listener with name ${name} defined in inter.broker.listener.name not found in listener.security.protocol.map.`,
    );
  return name;
}

/**
 * Returns `listener.security.protocol.map`. If it is not set, controller listeners default to PLAINTEXT, unless a
 * listener is named after another protocol.
 */
function listenerProtocols(config: BrokerConfig): ReadonlyMap<string, SecurityProtocol> {
  const key = "listener.security.protocol.map";
  const protocolOf = new Map<string, SecurityProtocol>();
  for (const [name, protocolName] of parseKeyValuePairs(key, config.string(key))) {
    const protocol = protocols.find((each) => each === protocolName.toUpperCase());
    if (protocol === undefined)
      throw new ConfigurationError(`Invalid security protocol \`${protocolName}\` defined in ${key}`);
    protocolOf.set(name.toUpperCase(), protocol);
  }
  if (config.isSet(key)) return protocolOf;
  const controllerNames = config.list("controller.listener.names");
  const secured = (name: string) => name !== "PLAINTEXT" && protocols.some((protocol) => protocol === name);
  const listenerNames = config.list("listeners").map((text) => text.split("://")[0] ?? "");
  if (controllerNames.some(secured) || listenerNames.some((name) => secured(name.toUpperCase()))) return protocolOf;
  for (const name of controllerNames) if (name !== "PLAINTEXT") protocolOf.set(name, "PLAINTEXT");
  return protocolOf;
}

/** Parses `a:b,c:d` into pairs. Throws `ConfigurationError` for an entry without a colon. */
export function parseKeyValuePairs(key: string, text: string): [string, string][] {
  const entries = text
    .trim()
    .split(/\s*,\s*/)
    .filter((entry) => entry !== "");
  return entries.map((entry) => {
    const colon = entry.lastIndexOf(":");
    if (colon < 0) throw new ConfigurationError(`Error parsing configuration property '${key}': ${entry} has no colon`);
    return [entry.slice(0, colon).trim(), entry.slice(colon + 1).trim()];
  });
}

function readEndpoints(
  texts: readonly string[],
  protocolOf: ReadonlyMap<string, SecurityProtocol>,
  { distinctPorts }: { distinctPorts: boolean },
): ListenerEndpoint[] {
  const all = `[${texts.join(", ")}]`;
  const refuse = (reason: string) => new ConfigurationError(`Error creating broker listeners from '${all}': ${reason}`);
  const endpoints = texts.map((text) => {
    const match = /^(.*):\/\/\[?([0-9a-zA-Z\-%._:]*)\]?:(-?[0-9]+)$/.exec(text);
    if (match === null) throw refuse(`Unable to parse ${text} to a broker endpoint`);
    const name = (match[1] ?? "").toUpperCase();
    const securityProtocol = protocolOf.get(name);
    if (securityProtocol === undefined) throw refuse(`No security protocol defined for listener ${name}`);
    return { name, host: match[2] ?? "", port: Number(match[3]), securityProtocol };
  });
  if (new Set(endpoints.map(({ name }) => name)).size !== endpoints.length)
    throw refuse(`Each listener must have a different name, listeners: ${all}`);
  if (distinctPorts) {
    const clash = portClash(endpoints, all);
    if (clash !== undefined) throw refuse(clash);
  }
  for (const { name, port } of endpoints)
    if (port < 0 || port > 65535) throw refuse(`The port ${port} of listener ${name} is not between 0 and 65535`);
  return endpoints;
}

/** A port can be shared only by two listeners, one with an IPv4 and one with an IPv6 address. Port 0 never clashes. */
function portClash(endpoints: readonly ListenerEndpoint[], all: string): string | undefined {
  const byPort = Map.groupBy(
    endpoints.filter(({ port }) => port !== 0),
    ({ port }) => port,
  );
  for (const [port, sharing] of byPort) {
    if (sharing.length === 1) continue;
    const v4 = sharing.filter(({ host }) => isIpV4(host)).length;
    const v6 = sharing.filter(({ host }) => host.includes(":")).length;
    if (sharing.length === 2 && v4 === 1 && v6 === 1) continue;
    if (v4 + v6 === 0) return `Each listener must have a different port, listeners: ${all}`;
    if (sharing.length === 2 && v4 + v6 === 2)
      return `If you have two listeners on the same port then one needs to be IPv4 and the other IPv6, listeners: ${all}, port: ${port}`;
    return `Each listener must have a different port unless exactly one listener has an IPv4 address and the other IPv6 address, listeners: ${all}, port: ${port}`;
  }
  return undefined;
}

function isIpV4(host: string): boolean {
  const parts = host.split(".");
  return parts.length === 4 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) <= 255);
}
