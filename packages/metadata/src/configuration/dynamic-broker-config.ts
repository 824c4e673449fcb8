/**
 * Which broker keys can be changed dynamically, at which level, and how a change is validated before the controller
 * records it.
 */
import { BrokerConfig, type BrokerConfigLayers, dynamicOnlyKeys } from "./broker-config.ts";
import { brokerConfigError } from "./broker-config-check.ts";
import { balancerValueError, isBalancerKey } from "./keys/balancer-keys.ts";
import { configKeysOfScope } from "./keys/config-definition.ts";
import { formatInvalidConfigValueError } from "./keys/config-value.ts";
import { waitForAllReplicasError, waitForAllReplicasKey } from "./keys/election-keys.ts";
import { minInSyncAutoError, minInSyncAutoKey } from "./keys/min-insync-keys.ts";
import { stripListenerPrefix } from "./synonyms.ts";
import { findUnsupportedFeatures } from "./unsupported-features.ts";

/** Listener keys that can also be set cluster-wide. */
const clusterWideListenerKeys = ["max.connections", "max.connection.creation.rate", "num.network.threads"];
/** Keys that can only be changed for a single listener (`listener.name.<listener>.<key>`). */
const listenerOnlyKeys: ReadonlySet<string> = new Set([
  "ssl.cipher.suites",
  "ssl.enabled.protocols",
  "ssl.endpoint.identification.algorithm",
  "ssl.engine.factory.class",
  "ssl.key.password",
  "ssl.keymanager.algorithm",
  "ssl.keystore.certificate.chain",
  "ssl.keystore.key",
  "ssl.keystore.location",
  "ssl.keystore.password",
  "ssl.keystore.type",
  "ssl.protocol",
  "ssl.provider",
  "ssl.secure.random.implementation",
  "ssl.trustmanager.algorithm",
  "ssl.truststore.certificates",
  "ssl.truststore.location",
  "ssl.truststore.password",
  "ssl.truststore.type",
]);
const threadKeys = [
  "num.io.threads",
  "num.network.threads",
  "num.replica.fetchers",
  "num.recovery.threads.per.data.dir",
  "background.threads",
];

export function isDynamicBrokerKey(name: string): boolean {
  return configKeysOfScope("broker").get(name)?.facts.update !== undefined;
}

/**
 * Validates all dynamic keys of a broker resource for IncrementalAlterConfigs. Returns the error message (for
 * INVALID_REQUEST), or undefined if they are valid. `current` is the broker's running configuration, `changed` the
 * resource's keys after the change.
 */
export function dynamicBrokerConfigError(
  changed: ReadonlyMap<string, string>,
  level: DynamicConfigScope,
  current: BrokerConfigLayers,
): string | undefined {
  const levelError = firstDynamicConfigKeyError(changed, level);
  if (levelError !== undefined) return levelError;
  const layers = level === "per-broker" ? { ...current, perBroker: changed } : { ...current, clusterWide: changed };
  const before = new BrokerConfig(current);
  const after = new BrokerConfig(layers);
  return brokerConfigError(after) ?? newlyUnsupported(before, after) ?? reconfigurationError(before, after);
}

export type DynamicConfigScope = "per-broker" | "cluster-wide";

/** Validates each key of a layer that is already in the metadata, and returns the errors by key. */
export function dynamicConfigErrorsByKey(
  layer: ReadonlyMap<string, string>,
  level: DynamicConfigScope,
): ReadonlyMap<string, string> {
  const errors = new Map<string, string>();
  for (const [name, text] of layer) {
    const error = firstDynamicConfigKeyError(new Map([[name, text]]), level);
    if (error !== undefined) errors.set(name, error);
  }
  return errors;
}

/**
 * A log from Apache Kafka may already contain unsupported keys. They have no effect here, and must not block other
 * changes.
 */
function newlyUnsupported(before: BrokerConfig, after: BrokerConfig): string | undefined {
  const known = new Set(findUnsupportedFeatures(before).map(({ key }) => `${key}=${before.texts.get(key)}`));
  return findUnsupportedFeatures(after).find(({ key }) => !known.has(`${key}=${after.texts.get(key)}`))?.reason;
}

/** Checks only names, levels and types, which the controller can do without the broker's own configuration. */
export function firstDynamicConfigKeyError(
  changed: ReadonlyMap<string, string>,
  level: DynamicConfigScope,
): string | undefined {
  const names = [...changed.keys()];
  const definition = configKeysOfScope("broker");
  const listed = (sentence: string, wrong: readonly string[]) =>
    wrong.length === 0 ? undefined : `${sentence}: [${wrong.join(", ")}]`;
  const fixed = names.filter((name) => definition.has(name) && !isDynamicBrokerKey(name));
  const error =
    listed("Cannot update these configs dynamically", fixed) ??
    listed(
      "These security configs can be dynamically updated only per-listener using the listener prefix",
      names.filter((name) => listenerOnlyKeys.has(name)),
    ) ??
    listed(
      "These configs apply to the whole cluster, not to one broker",
      level === "per-broker"
        ? names.filter((name) => isBalancerKey(name) || name === waitForAllReplicasKey || name === minInSyncAutoKey)
        : [],
    ) ??
    waitForAllReplicasError(changed) ??
    minInSyncAutoError(changed) ??
    Array.from(changed, ([name, text]) => balancerValueError(name, text)).find((each) => each !== undefined);
  if (error !== undefined) return error;
  for (const [name, text] of changed) {
    const key = definition.get(stripListenerPrefix(name) ?? name);
    if (key === undefined || !isDynamicBrokerKey(key.name)) continue;
    const valueError = key.parse(text).error;
    if (valueError !== undefined) return valueError;
  }
  if (level === "per-broker") return undefined;
  const ofOneBroker = (name: string) => {
    const base = stripListenerPrefix(name);
    if (base !== undefined) return !clusterWideListenerKeys.includes(base);
    return definition.get(name)?.facts.update === "per-broker" && !dynamicOnlyKeys.has(name);
  };
  return listed(
    "Cannot update these configs at default cluster level, broker id must be specified",
    names.filter(ofOneBroker),
  );
}

/** Kafka wraps the error of a component that rejects the new configuration in its message for invalid values. */
const error = (sentence: string) =>
  `Invalid value org.apache.kafka.common.config.ConfigException: ${sentence} for configuration Invalid dynamic configuration`;

function reconfigurationError(before: BrokerConfig, after: BrokerConfig): string | undefined {
  for (const name of ["listeners", "listener.security.protocol.map"])
    if (before.texts.get(name) !== after.texts.get(name))
      return error(`${name} can only be changed by a restart: changing it dynamically is not supported yet`);
  for (const name of threadKeys) {
    const [was, is] = [before.number(name), after.number(name)];
    if (is > was * 2 || is < Math.floor(was / 2))
      return error(
        `Dynamic thread count update validation failed for ${name}=${is}, value should ${
          is > was ? "not be greater than double" : "be at least half"
        } the current value ${was}`,
      );
  }
  return localRetentionError(after);
}

/** Local retention of a tiered log cannot exceed its total retention. */
function localRetentionError(config: BrokerConfig): string | undefined {
  const pairs = [
    ["log.local.retention.ms", "log.retention.ms", Number(config.topicDefault("retention.ms"))],
    ["log.local.retention.bytes", "log.retention.bytes", config.number("log.retention.bytes")],
  ] as const;
  for (const [localName, name, whole] of pairs) {
    const local = config.number(localName);
    if (whole <= -1 || local === -2) continue;
    if (local === -1)
      return error(
        formatInvalidConfigValueError(localName, "-1", `Value must not be -1 as ${name} value is set as ${whole}.`),
      );
    if (local > whole)
      return error(
        formatInvalidConfigValueError(
          localName,
          String(local),
          `Value must not be more than ${name} property value: ${whole}`,
        ),
      );
  }
  return undefined;
}
