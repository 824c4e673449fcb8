/**
 * Kafka's configuration from environment variables, as in Apache Kafka's Docker image: KAFKA_NUM_PARTITIONS is
 * num.partitions, two underscores stand for one, three for a dash.
 */

import { parseProperties } from "@samsa/commands/properties";
import { splitCommaList } from "@samsa/env";
import { configKeysOfScope } from "@samsa/metadata/configuration";
import { isSecretFileVariable } from "./secret-files.ts";

const prefix = "KAFKA_";
/** The prefix of configuration keys in Bitnami's image. */
export const bitnamiPrefix = "KAFKA_CFG_";
/** Variables that are not configuration keys. Those for the JVM and its logging have no effect here. */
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
  "KAFKA_HOME",
  "KAFKA_ENABLE_KRAFT",
  "KAFKA_KRAFT_CLUSTER_ID",
  "KAFKA_CREATE_TOPICS",
  "KAFKA_CREATE_TOPICS_SEPARATOR",
  "KAFKA_CLIENT_USERS",
  "KAFKA_CLIENT_PASSWORDS",
  "KAFKA_INTER_BROKER_USER",
  "KAFKA_INTER_BROKER_PASSWORD",
  "KAFKA_CONTROLLER_USER",
  "KAFKA_CONTROLLER_PASSWORD",
]);

/** The variables without `bitnamiPrefix` that only Bitnami's image knows, and that need no listener. */
const bitnamiNames: readonly string[] = ["ALLOW_PLAINTEXT_LISTENER", "KAFKA_ENABLE_KRAFT", "KAFKA_KRAFT_CLUSTER_ID"];

type Settings = ReadonlyMap<string, string>;
export type Environment = Readonly<Record<string, string | undefined>>;
export type Warn = (message: string) => void;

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
  const settings = parseProperties(lines.join("\n"));
  // Lists in compose files often have one entry in each line, and a comma after the last one too.
  for (const [key, value] of settings)
    if (isList(key) && /^\s*,|,\s*(?:,|$)/.test(value)) settings.set(key, splitCommaList(value).join());
  return settings;
}

export function isForBitnami(environment: Environment): boolean {
  return Object.keys(environment).some((name) => name.startsWith(bitnamiPrefix) || bitnamiNames.includes(name));
}

function isList(key: string): boolean {
  return key === "listener.security.protocol.map" || configKeysOfScope("broker").get(key)?.type === "LIST";
}

function keyOf(name: string): string {
  const dotted = name
    .slice((name.startsWith(bitnamiPrefix) ? bitnamiPrefix : prefix).length)
    .toLowerCase()
    .replaceAll("_", ".");
  return dotted.replaceAll("...", "-").replaceAll("..", "_");
}
