/** Completes the listeners and the quorum of a container. A configuration for ZooKeeper has no controller at all. */
import { splitCommaList } from "@samsa/env";
import { parseQuorumVoters } from "@samsa/metadata/configuration";
import { locallyReachableHost } from "@samsa/servers/machine-name";

type Settings = ReadonlyMap<string, string>;

const protocolMapKey = "listener.security.protocol.map";
const defaultProtocolMap = "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL";
const votersKey = "controller.quorum.voters";
const bootstrapKey = "controller.quorum.bootstrap.servers";

interface Listener {
  readonly name: string;
  readonly host: string;
  readonly port: string;
}

/** Skips invalid entries, which the validation of all settings reports. */
function parseListeners(text = ""): Listener[] {
  return splitCommaList(text).flatMap((entry) => {
    const [, name, host = "", port = ""] = /^(.*):\/\/(.*):(\d+)$/.exec(entry) ?? [];
    return name === undefined ? [] : [{ name: name.toUpperCase(), host, port }];
  });
}

export function namesQuorum(settings: Settings): boolean {
  return Boolean(settings.get(votersKey) || settings.get(bootstrapKey));
}

export function namesSeveralControllers(settings: Settings): boolean {
  return [votersKey, bootstrapKey].some((key) => splitCommaList(settings.get(key) ?? "").length > 1);
}

/** The keys from before Kafka 3.0, which `advertised.listeners` overrides. */
export const oldAddressKeys: readonly string[] = ["advertised.host.name", "advertised.port", "port"];

export function withOldAddressKeys(given: Settings): Settings {
  const host = given.get("advertised.host.name")?.trim();
  if (given.has("advertised.listeners") || !(host || given.has("zookeeper.connect"))) return given;
  // Kubernetes and Docker's links set KAFKA_PORT to a URL.
  const portOf = (key: string): string | undefined => /^\d+$/.exec(given.get(key)?.trim() ?? "")?.[0];
  const listeners = parseListeners(given.get("listeners"));
  const [{ name, port } = { name: "PLAINTEXT", port: portOf("port") ?? "9092" }] = listeners;
  if (!host && listeners.length > 0) return given;
  const settings = new Map(given);
  const advertisedPort = portOf("advertised.port") ?? port;
  settings.set("advertised.listeners", `${name}://${host || "localhost"}:${advertisedPort}`);
  if (advertisedPort !== port && !given.has("listeners")) settings.set("listeners", `${name}://:${port}`);
  for (const key of oldAddressKeys) settings.delete(key);
  return settings;
}

/** `isSingleNode`: the node is its own quorum, unless the settings name one. */
export function withDerivedListeners(given: Settings, isSingleNode: boolean): Settings {
  const settings = new Map([["controller.listener.names", "CONTROLLER"], ...given]);
  const controllers = splitCommaList(settings.get("controller.listener.names") ?? "");
  const [controller = ""] = controllers;
  if (!given.has("listeners")) {
    if (isSingleNode && !given.has("advertised.listeners"))
      settings.set("advertised.listeners", "PLAINTEXT://localhost:9092");
    const open = settings.get("advertised.listeners")?.replaceAll(/:\/\/[^,]*:/g, "://:");
    if (open !== undefined) settings.set("listeners", open);
  }
  const findController = (): Listener | undefined =>
    parseListeners(settings.get("listeners")).find(({ name }) => name === controller.toUpperCase());
  // A voter on loopback would never be reached by the others.
  const mayAdd = voterIds(given).length <= 1 || !given.has("listeners");
  if (isSingleNode && mayAdd && findController() === undefined) addControllerListener(settings, controller, given);
  const own = findController();
  if (isSingleNode && own !== undefined && !namesQuorum(given))
    settings.set(bootstrapKey, `${locallyReachableHost(own.host)}:${own.port}`);
  const advertised = parseListeners(settings.get("advertised.listeners") ?? settings.get("listeners"));
  const names = advertised.map(({ name }) => name).filter((name) => !controllers.includes(name));
  const interBroker = ["PLAINTEXT", "INTERNAL", ...names].find((name) => names.includes(name)) ?? "PLAINTEXT";
  const isChosen = given.has("inter.broker.listener.name") || given.has("security.inter.broker.protocol");
  if (!isChosen && interBroker !== "PLAINTEXT") settings.set("inter.broker.listener.name", interBroker);
  return settings;
}

/** Other nodes can join on port 9093, unless the user's listeners or protocols leave no room for it. */
function addControllerListener(settings: Map<string, string>, name: string, given: Settings): void {
  const listeners = parseListeners(settings.get("listeners"));
  const protocols = given.get(protocolMapKey);
  const hasProtocol =
    protocols === undefined
      ? listeners.every((listener) => listener.name === "PLAINTEXT")
      : splitCommaList(protocols).some((entry) => entry.split(":")[0]?.trim().toUpperCase() === name);
  const isOpen = hasProtocol && !given.has("listeners") && listeners.every(({ port }) => port !== "9093");
  const append = (list: string | undefined, entry: string): string => [...splitCommaList(list ?? ""), entry].join();
  settings.set("listeners", append(settings.get("listeners"), `${name}://${isOpen ? ":9093" : "127.0.0.1:0"}`));
  if (!hasProtocol) settings.set(protocolMapKey, append(protocols ?? defaultProtocolMap, `${name}:PLAINTEXT`));
}

/** Returns the ids of `controller.quorum.voters`. */
export function voterIds(settings: Settings): number[] {
  return parseQuorumVoters(splitCommaList(settings.get(votersKey) ?? "")).flatMap((voter) => voter?.nodeId ?? []);
}
