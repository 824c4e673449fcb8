/**
 * Keys that enable a feature that Samsa does not support yet. They stop the node from starting, with the reason. Keys
 * that only tune something that works differently here are accepted without effect. docs/reference/limits.md lists
 * both.
 */
import { splitCommaList } from "@samsa/env";
import { standardAuthorizerClassName } from "./authorizer-settings.ts";
import type { BrokerConfig } from "./broker-config.ts";
import { tokenValidatorClassNames } from "./logins/token-check.ts";
import { tokenLoginHandlerClassNames } from "./logins/token-source.ts";
import { stripListenerPrefix } from "./synonyms.ts";

/** Aiven's plug-in, whose layout of the object store and whose settings Samsa has. */
export const remoteStorageManagerClassName = "io.aiven.kafka.tieredstorage.RemoteStorageManager";

export interface UnsupportedFeature {
  readonly key: string;
  /** A complete sentence with the key, its value and the missing feature. */
  readonly reason: string;
}

interface Refusal {
  /**
   * The keys that enable the feature, also for a single listener. A key that ends with ".*" matches every key with that
   * prefix.
   */
  readonly keys: readonly string[];
  /** Whether this value enables the feature. By default, any value other than the key's default does. */
  readonly enables?: (text: string, config: BrokerConfig, key: string) => boolean;
  readonly missing: string;
}

const isTrue = (text: string) => text.trim().toLowerCase() === "true";
const notEmpty = (text: string) => text.trim() !== "";

/** All unsupported features, in the order in which they are reported at startup. */
export const unsupportedFeatures: readonly Refusal[] = [
  {
    keys: ["authorizer.class.name"],
    enables: (text) => !["", standardAuthorizerClassName].includes(text.trim()),
    missing: `Java plug-in classes cannot be loaded; ${standardAuthorizerClassName} is the name that passes`,
  },
  {
    keys: [
      "principal.builder.class",
      "security.providers",
      "ssl.engine.factory.class",
      "sasl.client.callback.handler.class",
      "sasl.login.class",
    ],
    enables: notEmpty,
    missing: "Java plug-in classes cannot be loaded",
  },
  {
    keys: ["sasl.server.callback.handler.class", "sasl.login.callback.handler.class"],
    enables: (text) => !["", ...tokenValidatorClassNames, ...tokenLoginHandlerClassNames].includes(text.trim()),
    missing: "Java plug-in classes cannot be loaded; only the names of Kafka's OAUTHBEARER classes are accepted",
  },
  {
    keys: ["remote.log.storage.manager.class.name"],
    enables: (text) => !["", remoteStorageManagerClassName].includes(text.trim()),
    missing: `Java plug-in classes cannot be loaded; ${remoteStorageManagerClassName} is the name that passes`,
  },
  {
    keys: [
      "alter.config.policy.class.name",
      "create.topic.policy.class.name",
      "client.quota.callback.class",
      "kafka.metrics.reporters",
      "group.share.dlq.manager.class.name",
      "group.share.persister.class.name",
      "group.streams.topology.description.plugin.class",
      "remote.log.metadata.manager.class.name",
    ],
    enables: notEmpty,
    missing: "Java plug-in classes cannot be loaded",
  },
  {
    keys: ["config.providers"],
    enables: (text, config, key) => text !== config.layers.fixed.get(key),
    missing: "config providers are only supported in server.properties, not in dynamic changes",
  },
  {
    keys: ["replica.selector.class"],
    enables: (text) => !["", "org.apache.kafka.common.replica.RackAwareReplicaSelector"].includes(text.trim()),
    missing:
      "Java plug-in classes cannot be loaded; org.apache.kafka.common.replica.RackAwareReplicaSelector is the name that passes",
  },
  {
    keys: ["metric.reporters"],
    enables: (text) => splitCommaList(text).some((entry) => entry !== "org.apache.kafka.common.metrics.JmxReporter"),
    missing: "Java plug-in classes cannot be loaded",
  },
  {
    keys: ["group.consumer.assignors"],
    enables: (text) => splitCommaList(text).some((entry) => entry !== "uniform" && entry !== "range"),
    missing: "Java plug-in classes cannot be loaded; uniform and range are the names that pass",
  },
  {
    keys: ["group.share.assignors"],
    enables: (text) => splitCommaList(text).some((entry) => entry !== "simple"),
    missing: "Java plug-in classes cannot be loaded; simple is the name that passes",
  },
  {
    keys: ["group.streams.assignors"],
    enables: (text) => splitCommaList(text).some((entry) => entry !== "sticky"),
    missing: "Java plug-in classes cannot be loaded; sticky is the name that passes",
  },
  {
    keys: ["transaction.two.phase.commit.enable"],
    enables: isTrue,
    missing: "two-phase commit of transactions (KIP-939) is not built yet",
  },
  {
    keys: ["unstable.api.versions.enable", "unstable.feature.versions.enable"],
    enables: isTrue,
    missing: "unstable versions are not available",
  },
];

/**
 * Returns every key of the configuration that enables an unsupported feature. The keys must already be validated
 * (`BrokerConfig.firstError`).
 */
export function findUnsupportedFeatures(config: BrokerConfig): UnsupportedFeature[] {
  return unsupportedFeatures.flatMap(({ keys, enables, missing }) =>
    keys
      .flatMap((pattern) => matching(pattern, config))
      .filter((key) => {
        const value = config.texts.get(key);
        if (value === undefined || config.isDefault(key)) return false;
        return enables === undefined || enables(value, config, key);
      })
      .map((key) => {
        return { key, reason: `${key}=${config.shown(key)} is not supported: ${missing}.` };
      }),
  );
}

/** The keys that are set and match the pattern, for all listeners or for a single one. */
function matching(pattern: string, config: BrokerConfig): string[] {
  const isMeant = (key: string) => (pattern.endsWith("*") ? key.startsWith(pattern.slice(0, -1)) : key === pattern);
  return [...config.texts.keys()].filter((name) => isMeant(stripListenerPrefix(name) ?? name));
}
