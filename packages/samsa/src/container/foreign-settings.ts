/** The settings and variables of other images that cannot apply as written. Each change is reported. */
import { StartError } from "@samsa/commands/calling";
import { splitCommaList } from "@samsa/env";
import { standardAuthorizerClassName } from "@samsa/metadata/configuration";
import { replicationFactorOneSettings } from "../settings/one-node-defaults.ts";
import { namesQuorum } from "./derived-listeners.ts";
import type { Environment, Warn } from "./variables.ts";

const zooKeeperAuthorizers = ["kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer"];
const replicaCountKeys = [...replicationFactorOneSettings.keys(), "default.replication.factor", "min.insync.replicas"];

export function replaceForeignClasses(settings: Map<string, string>, warn: Warn): void {
  const reporters = splitCommaList(settings.get("metric.reporters") ?? "");
  const ofConfluent = reporters.filter((name) => name.startsWith("io.confluent."));
  if (ofConfluent.length > 0) {
    settings.set("metric.reporters", reporters.filter((name) => !ofConfluent.includes(name)).join());
    warn(`metric.reporters: ${ofConfluent.join(", ")} is ignored. The metrics are at /metrics on the console's port`);
  }
  const authorizer = settings.get("authorizer.class.name")?.trim() ?? "";
  if (zooKeeperAuthorizers.includes(authorizer)) {
    settings.set("authorizer.class.name", standardAuthorizerClassName);
    warn(`${standardAuthorizerClassName} replaces ${authorizer}. ACLs in ZooKeeper do not apply: add them again`);
  }
}

/** For a configuration without `process.roles`. */
export function removeZooKeeper(settings: Map<string, string>, warn: Warn): void {
  const address = settings.get("zookeeper.connect");
  if (address === undefined || namesQuorum(settings)) return;
  for (const key of settings.keys()) if (key.startsWith("zookeeper.")) settings.delete(key);
  warn(
    `ZooKeeper (${address}) is not used, so this broker is alone: other brokers that name it are separate clusters. ` +
      "For one cluster, set KAFKA_PROCESS_ROLES and KAFKA_CONTROLLER_QUORUM_VOTERS (docs/start/docker.md#clusters)",
  );
  const lowered = replicaCountKeys.filter((key) => Number(settings.get(key)) > 1);
  for (const key of lowered) settings.set(key, "1");
  if (lowered.length > 0) warn(`A broker that is alone has one replica, so 1 applies to ${lowered.join(", ")}`);
}

/** The shell commands of wurstmeister's image, and the variables that take their results. */
const commandVariables: Readonly<Record<string, string>> = {
  HOSTNAME_COMMAND: "KAFKA_ADVERTISED_LISTENERS",
  PORT_COMMAND: "KAFKA_ADVERTISED_LISTENERS",
  BROKER_ID_COMMAND: "KAFKA_BROKER_ID",
  RACK_COMMAND: "KAFKA_BROKER_RACK",
};

const useServer = (name: string): string =>
  `Remove that service, and add ${name} to the broker's KAFKA_SAMSA_SERVERS, as in deploy/compose.yaml`;

/** Only variables that a service itself requires, because its clients have some with the same prefix. */
const otherServices: readonly (readonly [variable: RegExp, service: string, remedy: string])[] = [
  [/^SCHEMA_REGISTRY_(KAFKASTORE_|HOST_NAME$|KAFKA_BROKERS$)/, "a schema registry", useServer("registry")],
  [/^(CONNECT_BOOTSTRAP_SERVERS|CONFIG_STORAGE_TOPIC)$/, "Kafka Connect", useServer("connect")],
  [/^KSQL_BOOTSTRAP_SERVERS$/, "ksqlDB", useServer("sql")],
  [/^KAFKA_REST_(BOOTSTRAP_SERVERS|HOST_NAME)$/, "Confluent's REST proxy", "Keep that service's own image"],
  [
    /^(KAFKA_CLUSTERS_0_|KAFKA_BROKERCONNECT$|AKHQ_CONFIGURATION$|CONTROL_CENTER_BOOTSTRAP_SERVERS$)/,
    "a web interface",
    "Keep that service's own image, or use the broker's console on port 9080",
  ],
  [/^(ZOOKEEPER_CLIENT_PORT|ZOO_MY_ID|ALLOW_ANONYMOUS_LOGIN)$/, "ZooKeeper", "Samsa needs none: remove that service"],
];

/** Other services' variables cause no error, because services often share an `env_file`. Throws `StartError`. */
export function checkForeignVariables(environment: Environment, settings: Map<string, string>, warn: Warn): void {
  for (const [name, replacement] of Object.entries(commandVariables)) {
    const message = `${name} is not run. Write its result into ${replacement}`;
    if (settings.get("advertised.listeners")?.includes(`_{${name}}`)) throw new StartError(`${message}.`);
    if (environment[name]) warn(message);
  }
  for (const [variable, service, remedy] of otherServices) {
    const name = Object.keys(environment).find((each) => variable.test(each));
    if (name !== undefined) warn(`${name} is for ${service} and is ignored: this container is a broker. ${remedy}`);
  }
}
