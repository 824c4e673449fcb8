/**
 * The settings of a container. As in Apache Kafka's image, variables override a settings file. Without `process.roles`
 * they describe a single node, often for ZooKeeper, and what KRaft needs is derived from them.
 */
import { splitCommaList } from "@samsa/env";
import { replicationFactorOneSettings } from "../settings/one-node-defaults.ts";
import { namesQuorum, voterIds, withDerivedListeners, withOldAddressKeys } from "./derived-listeners.ts";
import { checkForeignVariables, removeZooKeeper, replaceForeignClasses } from "./foreign-settings.ts";
import { bitnamiPrefix, convertVariablesToSettings, type Environment, type Warn } from "./variables.ts";

type Settings = ReadonlyMap<string, string>;

/** Compose passes a variable that is not defined as an empty one. */
const keysUnsetIfEmpty = [
  "process.roles",
  "node.id",
  "broker.id",
  "listeners",
  "advertised.listeners",
  "controller.listener.names",
  "zookeeper.connect",
];

interface OtherSources {
  readonly ofFile?: Settings | undefined;
  /** `advertised.host.name`, `advertised.port` and `port` do not apply. */
  readonly ignoresOldAddress?: boolean;
  /** Without any listener, clients are sent to the container's name instead of localhost. */
  readonly advertisesName?: boolean;
  readonly warn?: Warn;
}

/** Throws `StartError`. */
export function settingsFromEnvironment(
  environment: Environment,
  { ofFile, ignoresOldAddress, advertisesName, warn = () => {} }: OtherSources = {},
): Settings {
  const written = new Map([...(ofFile ?? []), ...convertVariablesToSettings(environment)]);
  for (const key of keysUnsetIfEmpty) if (written.get(key)?.trim() === "") written.delete(key);
  const roles = written.get("process.roles");
  const defaultHost = advertisesName === true ? "" : "localhost";
  const given = new Map(roles === undefined && !ignoresOldAddress ? withOldAddressKeys(written, defaultHost) : written);
  checkForeignVariables(environment, given, warn);
  replaceForeignClasses(given, warn);
  // ZooKeeper would have generated an id.
  if (given.get("broker.id")?.trim() === "-1") given.delete("broker.id");
  // Below the working directory, where the image has its volume. Kafka's own default is a temporary directory.
  const defaults = new Map(given.has("log.dir") ? [] : [["log.dirs", "data"]]);
  if (roles === undefined) {
    removeZooKeeper(given, warn);
    for (const [key, value] of replicationFactorOneSettings) defaults.set(key, value);
    defaults.set("process.roles", "broker,controller");
  }
  const voters = voterIds(given);
  const isSingleNode = describesSingleNode(environment, given);
  if (isSingleNode) defaults.set("node.id", given.get("broker.id") ?? String(voters.length === 1 ? voters[0] : 1));
  return withDerivedListeners(new Map([...defaults, ...given]), isSingleNode, defaultHost);
}

/** Bitnami's image also has defaults for a node with both roles. */
export function describesSingleNode(environment: Environment, given: Settings): boolean {
  const roles = given.get("process.roles")?.trim();
  if (!roles) return true;
  const isBitnami = Object.keys(environment).some((name) => name.startsWith(bitnamiPrefix));
  return isBitnami && splitCommaList(roles).length === 2 && (voterIds(given).length === 1 || !namesQuorum(given));
}
