/**
 * Parses and validates `server.properties` and `--override key=value`, each key and their combination, with Kafka's
 * messages. A setting that needs an unsupported feature is refused with the reason; an unknown key causes a warning,
 * because it may belong to a plug-in.
 *
 * Invariant: the returned configuration is valid and needs no unsupported feature.
 */

import type { CheckedSettings } from "@samsa/broker";
import { findMostSimilarName, StartError } from "@samsa/commands/calling";
import {
  allowedUrlKeys,
  authorizerConfigKeys,
  BrokerConfig,
  brokerConfigError,
  configKeysOfScope,
  dynamicOnlyKeys,
  findUnsupportedFeatures,
  stripListenerPrefix,
  waitForAllReplicasError,
} from "@samsa/metadata/configuration";
import { checkServerSettings } from "@samsa/servers";
import { replaceDeprecatedKeys } from "./renamed-keys.ts";
import { replicationFactorMaxOf, samsaKeyNames, scrubConfigOf, sendfileBytesMinOf } from "./samsa-keys.ts";

export interface ServerProperties {
  readonly config: BrokerConfig;
  readonly warnings: readonly string[];
}

/** Parses `--override key=value`. Throws `StartError`. */
export function parseOverrides(overrides: readonly string[]): [string, string][] {
  const entries = overrides.map((override): [string, string] => {
    const equals = override.indexOf("=");
    if (equals <= 0) throw new StartError(`--override ${override}: expected key=value`);
    return [override.slice(0, equals).trim(), override.slice(equals + 1)];
  });
  return replaceDeprecatedKeys(entries);
}

/** Throws `StartError` with the key, the invalid value and the allowed ones. */
export function validateServerProperties(
  written: ReadonlyMap<string, string>,
  options: { readonly unknownKeys?: "warned of" | "refused" } = {},
): ServerProperties {
  const settings = new Map(replaceDeprecatedKeys(written));
  const config = BrokerConfig.ofFile(settings);
  const error =
    config.firstError() ?? unbuilt(config) ?? brokerConfigError(config) ?? waitForAllReplicasError(settings);
  const unknown = unknownKeys(settings);
  // A typo in a required key is reported as a missing key, so the misspelled key is added to the message.
  if (error !== undefined)
    throw new StartError([error, ...unknown.filter(({ hint }) => hint !== "").map(stderr)].join("\n"));
  scrubConfigOf(settings);
  sendfileBytesMinOf(settings);
  replicationFactorMaxOf(settings);
  checkServerSettings(config);
  if (options.unknownKeys === "refused" && unknown.length > 0) throw new StartError(unknown.map(stderr).join("\n"));
  const ignored = unknown.map(({ name, hint }) => `${unknownKey(name)}: ignored${hint}`);
  return { config, warnings: [...ignored, ...unadvisable(config)] };
}

/**
 * Returns all reasons, one per line. Checked before the combination of keys, because a setting that is unsupported
 * anyway need not be corrected.
 */
function unbuilt(config: BrokerConfig): string | undefined {
  const reasons = findUnsupportedFeatures(config).map(({ reason }) => reason);
  return reasons.length === 0 ? undefined : reasons.join("\n");
}

/** The prefixes of keys that belong to plug-ins. */
const plugInPrefixes = ["rlmm.config.", "rsm.config.", "config.providers.", "metrics.jmx."];

const unknownKey = (name: string) => `${name} is not a configuration key of a Kafka 4.3 broker`;

interface UnknownKey {
  readonly name: string;
  /** Suggests a similar key, as the end of a sentence; empty if there is none. */
  readonly hint: string;
}

const stderr = ({ name, hint }: UnknownKey) => `${unknownKey(name)}${hint}`;

const keysOfNoTable = [
  ...samsaKeyNames,
  ...authorizerConfigKeys,
  ...allowedUrlKeys,
  // A setting of Kafka's clients, which its brokers do not have.
  "sasl.oauthbearer.header.urlencode",
];

function isUnknownKey(name: string): boolean {
  const key = stripListenerPrefix(name) ?? name;
  if (keysOfNoTable.includes(key) || plugInPrefixes.some((prefix) => name.startsWith(prefix))) return false;
  return !configKeysOfScope("broker").has(key) || dynamicOnlyKeys.has(name);
}

function unknownKeys(settings: ReadonlyMap<string, string>): UnknownKey[] {
  const known = configKeysOfScope("broker");
  return [...settings.keys()].filter(isUnknownKey).map((name) => {
    const suggestion = findMostSimilarName(name, [...known.keys(), ...keysOfNoTable]);
    return { name, hint: suggestion === undefined || suggestion === name ? "" : `; did you mean ${suggestion}?` };
  });
}

/** `isOwnDefault`: Samsa has added the setting, so it is no mistake if something else takes precedence. */
export function checkedSettingsOf(config: BrokerConfig, isOwnDefault: (key: string) => boolean): CheckedSettings {
  const { fixed } = config.layers;
  return {
    keys: [...fixed.keys()].filter((key) => !isOwnDefault(key)),
    unknownKeys: [...fixed.keys()].filter(isUnknownKey),
  };
}

function unadvisable(config: BrokerConfig): string[] {
  const heartbeatMs = config.number("broker.heartbeat.interval.ms");
  const sessionMs = config.number("broker.session.timeout.ms");
  if (heartbeatMs <= sessionMs / 2) return [];
  return [
    `broker.heartbeat.interval.ms=${heartbeatMs} is more than half of broker.session.timeout.ms=${sessionMs}: ` +
      "a broker is fenced if two heartbeats do not fit into a session",
  ];
}
