/**
 * The settings of a container. As in Apache Kafka's image, variables override a settings file. Without `process.roles`
 * they describe a single node, often for ZooKeeper, and what KRaft needs is derived from them.
 */
import { splitCommaList } from "@samsa/env";
import { replicationFactorOneSettings } from "../settings/one-node-defaults.ts";
import { namesQuorum, voterIds, withDerivedListeners, withOldAddressKeys } from "./derived-listeners.ts";
import { checkForeignVariables, removeZooKeeper, replaceForeignClasses } from "./foreign-settings.ts";
import { bitnamiPrefix, convertVariablesToSettings, type Environment, isForBitnami, type Warn } from "./variables.ts";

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
  readonly warn?: Warn;
}

/** Throws `StartError`. */
export function settingsFromEnvironment(
  environment: Environment,
  { ofFile, ignoresOldAddress, warn = () => {} }: OtherSources = {},
): Settings {
  const written = new Map([...(ofFile ?? []), ...convertVariablesToSettings(environment)]);
  for (const key of keysUnsetIfEmpty) if (written.get(key)?.trim() === "") written.delete(key);
  const roles = written.get("process.roles");
  const given = new Map(roles === undefined && !ignoresOldAddress ? withOldAddressKeys(written) : written);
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
  // Bitnami's image also has defaults for a node with both roles.
  const isBitnami = Object.keys(environment).some((name) => name.startsWith(bitnamiPrefix));
  const voters = voterIds(given);
  const isOwnQuorum = voters.length === 1 || !namesQuorum(given);
  const isSingleNode = roles === undefined || (isBitnami && splitCommaList(roles).length === 2 && isOwnQuorum);
  if (isSingleNode) defaults.set("node.id", given.get("broker.id") ?? String(voters.length === 1 ? voters[0] : 1));
  if (isSingleNode && isForBitnami(environment) && !given.has("listeners") && !given.has("advertised.listeners"))
    warn(
      "Clients are sent to localhost, and not to the container's name as in Bitnami's image. For clients in other containers, set KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://SERVICE:9092",
    );
  return withDerivedListeners(new Map([...defaults, ...given]), isSingleNode);
}
