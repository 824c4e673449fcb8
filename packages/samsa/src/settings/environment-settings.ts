/**
 * Kafka's configuration from environment variables, as in Apache Kafka's Docker image: KAFKA_NUM_PARTITIONS is
 * num.partitions, two underscores stand for one, three for a dash.
 *
 * As in the image, variables override a settings file. Settings that are missing in both get the defaults of a single
 * node, unless `process.roles` is set: then Kafka's own defaults apply.
 */

import { parseProperties } from "@samsa/commands/properties";
import { replicationFactorOneSettings } from "./one-node-defaults.ts";
import { isSecretFileVariable } from "./secret-files.ts";

const prefix = "KAFKA_";
/** The prefix of configuration keys in Bitnami's image. */
const bitnamiPrefix = "KAFKA_CFG_";
/** The variable for the cluster id in Bitnami's image. */
const bitnamiClusterId = "KAFKA_KRAFT_CLUSTER_ID";
/** Variables that are not configuration keys: most are for the JVM and its logging, and have no effect here. */
const notKeys: ReadonlySet<string> = new Set([
  "KAFKA_VERSION",
  "KAFKA_HEAP_OPTS",
  "KAFKA_OPTS",
  "KAFKA_JMX_OPTS",
  "KAFKA_JMX_PORT",
  "KAFKA_JMX_HOSTNAME",
  "KAFKA_JVM_PERFORMANCE_OPTS",
  "KAFKA_GC_LOG_OPTS",
  "KAFKA_LOG4J_OPTS",
  "KAFKA_LOG4J_ROOT_LOGLEVEL",
  "KAFKA_LOG4J_LOGGERS",
  "KAFKA_TOOLS_LOG4J_LOGLEVEL",
  bitnamiClusterId,
]);

type Settings = ReadonlyMap<string, string>;
export type Environment = Readonly<Record<string, string | undefined>>;

export function clusterIdFromEnvironment(environment: Environment): string | undefined {
  return environment.CLUSTER_ID ?? environment[bitnamiClusterId];
}

/**
 * Kafka's image writes the variables to a .properties file, so backslashes in values are escape characters there, and
 * here too.
 */
export function convertVariablesToSettings(environment: Environment): Settings {
  const names = Object.entries(environment).filter(
    ([name]) => name.startsWith(prefix) && name !== prefix && !notKeys.has(name) && !isSecretFileVariable(name),
  );
  const isBitnami = ([name]: readonly [string, unknown]) => name.startsWith(bitnamiPrefix);
  // The last line of a key wins, so Kafka's own variable names take precedence over Bitnami's.
  const lines = [...names.filter(isBitnami), ...names.filter((each) => !isBitnami(each))].map(
    ([name, value]) => `${keyOf(name)}=${value}`,
  );
  return parseProperties(lines.join("\n"));
}

function keyOf(name: string): string {
  const dotted = name
    .slice((name.startsWith(bitnamiPrefix) ? bitnamiPrefix : prefix).length)
    .toLowerCase()
    .replaceAll("_", ".");
  return dotted.replaceAll("...", "-").replaceAll("..", "_");
}

/** Below the working directory, where the image mounts its volume; Kafka's own default is a temporary directory. */
const dataDirectory: Settings = new Map([["log.dirs", "data"]]);
const controllerListener = "CONTROLLER://:9093";
const oneNodeForOthers: Settings = new Map([
  ...dataDirectory,
  ["node.id", "1"],
  ["process.roles", "broker,controller"],
  ["controller.listener.names", "CONTROLLER"],
  ["controller.quorum.bootstrap.servers", "localhost:9093"],
  ...replicationFactorOneSettings,
]);

/** `file`: the settings of the configuration file, if there is one. */
export function settingsFromEnvironment(environment: Environment, file: Settings = new Map()): Settings {
  const given = new Map([...file, ...convertVariablesToSettings(environment)]);
  const isWhole = given.has("process.roles");
  const base = new Map(isWhole ? dataDirectory : oneNodeForOthers);
  if (given.has("log.dir")) base.delete("log.dirs");
  return new Map([...base, ...listenersFor(given, isWhole), ...given]);
}

/** If only `advertised.listeners` is set, the node listens on its ports, on all addresses. */
function listenersFor(given: Settings, isWhole: boolean): [string, string][] {
  if (given.has("listeners")) return [];
  const advertised = given.get("advertised.listeners");
  if (advertised !== undefined) {
    const open = advertised.replaceAll(/:\/\/[^,]*:/g, "://:");
    return [["listeners", isWhole ? open : `${open},${controllerListener}`]];
  }
  if (isWhole) return [];
  return [
    ["listeners", `PLAINTEXT://:9092,${controllerListener}`],
    ["advertised.listeners", "PLAINTEXT://localhost:9092"],
  ];
}
