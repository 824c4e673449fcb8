/**
 * A broker's effective configuration from three layers: the configuration file, the cluster-wide dynamic values, and
 * the dynamic values of this broker. Later layers win, and a key also overrides its synonyms in other units in the
 * layers below.
 *
 * Invariants: values are typed and valid once `firstError` has returned undefined; layers are never modified.
 */
import assert from "node:assert";
import { type ConfigKey, configKeysOfScope } from "./keys/config-definition.ts";
import { type ConfigValue, formatConfigValue } from "./keys/config-value.ts";
import { stripListenerPrefix, timeUnitSynonyms, topicConfigSynonyms } from "./synonyms.ts";

export interface BrokerConfigLayers {
  /** From the configuration file and the command line, as written. */
  readonly fixed: ReadonlyMap<string, string>;
  /** ConfigRecords of the broker resource "", which apply to every broker. */
  readonly clusterWide: ReadonlyMap<string, string>;
  /** ConfigRecords of this broker's resource. */
  readonly perBroker: ReadonlyMap<string, string>;
}

/** Keys that exist only as dynamic configuration; they have no effect in a file. */
export const dynamicOnlyKeys: ReadonlySet<string> = new Set([
  "leader.replication.throttled.rate",
  "follower.replication.throttled.rate",
  "replica.alter.log.dirs.io.max.bytes.per.second",
]);

/** Sets both node.id and its older name broker.id if only one is given. */
export function withNodeIdAndBrokerId(fixed: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const nodeId = fixed.get("node.id");
  const brokerId = fixed.get("broker.id");
  if (nodeId !== undefined && brokerId === undefined) return new Map(fixed).set("broker.id", nodeId);
  if (brokerId !== undefined && nodeId === undefined) return new Map(fixed).set("node.id", brokerId);
  return fixed;
}

function effectiveTexts(layers: BrokerConfigLayers): Map<string, string> {
  const texts = new Map(withNodeIdAndBrokerId(layers.fixed));
  for (const layer of [layers.clusterWide, layers.perBroker]) {
    for (const [name, text] of layer) {
      for (const synonym of timeUnitSynonyms(name)) texts.delete(synonym);
      texts.set(name, text);
    }
  }
  return texts;
}

export class BrokerConfig {
  readonly layers: BrokerConfigLayers;
  /** All keys that are set, with their values as written. */
  readonly texts: ReadonlyMap<string, string>;
  readonly #values = new Map<string, ConfigValue>();

  constructor(layers: BrokerConfigLayers) {
    this.layers = layers;
    this.texts = effectiveTexts(layers);
  }

  /** The configuration from the file alone, before any metadata is available. */
  static ofFile(fixed: ReadonlyMap<string, string>): BrokerConfig {
    return new BrokerConfig({ fixed, clusterWide: new Map(), perBroker: new Map() });
  }

  /** Returns Kafka's message for the first invalid value or missing required key, or undefined if there is none. */
  firstError(): string | undefined {
    for (const key of configKeysOfScope("broker").values()) {
      if (dynamicOnlyKeys.has(key.name)) continue;
      const text = this.texts.get(key.name);
      if (text === undefined) {
        if (key.facts.required === true)
          return `Missing required configuration "${key.name}" which has no default value.`;
        continue;
      }
      const { error } = key.parse(text);
      if (error !== undefined) return error;
    }
    return undefined;
  }

  isSet(name: string): boolean {
    return this.texts.has(name);
  }

  /**
   * Whether the key is set explicitly to its default; for a single listener's key, to the default of the key that it
   * overrides.
   */
  isDefault(name: string): boolean {
    const key = configKeysOfScope("broker").get(stripListenerPrefix(name) ?? name);
    const text = this.texts.get(name);
    if (key === undefined || text === undefined || key.defaultText === null) return false;
    const parsed = key.parse(text);
    return parsed.error === undefined && formatConfigValue(key.type, parsed.value) === key.defaultText;
  }

  /** The value as it may be shown to users. Passwords are hidden, and so are unknown keys, which may hold one. */
  shown(name: string): string {
    const key = configKeysOfScope("broker").get(stripListenerPrefix(name) ?? name);
    return key === undefined || key.sensitive ? "[hidden]" : (this.texts.get(name) ?? "");
  }

  value(name: string): ConfigValue {
    const known = this.#values.get(name);
    if (known !== undefined) return known;
    const key = brokerKey(name);
    const text = this.texts.get(name);
    const parsed = text === undefined ? { value: key.defaultValue } : key.parse(text);
    assert(parsed.error === undefined, String(parsed.error));
    this.#values.set(name, parsed.value);
    return parsed.value;
  }

  /** Returns the value of an INT, SHORT, DOUBLE or LONG key; a LONG is rounded to the nearest number. */
  number(name: string): number {
    const value = this.numberOrNull(name);
    assert(value !== null, `${name} has no value`);
    return value;
  }

  numberOrNull(name: string): number | null {
    const value = this.value(name);
    if (value === null || typeof value === "number") return value;
    assert(typeof value === "bigint", `${name} is not a number`);
    return Number(value);
  }

  boolean(name: string): boolean {
    const value = this.value(name);
    assert(typeof value === "boolean", `${name} is not a BOOLEAN`);
    return value;
  }

  string(name: string): string {
    const value = this.stringOrNull(name);
    assert(value !== null, `${name} has no value`);
    return value;
  }

  stringOrNull(name: string): string | null {
    const value = this.value(name);
    assert(value === null || typeof value === "string", `${name} is not a STRING`);
    return value;
  }

  list(name: string): readonly string[] {
    const value = this.value(name) ?? [];
    assert(typeof value === "object", `${name} is not a LIST`);
    return value;
  }

  /** The default that this broker's configuration gives a topic key; undefined if no broker key corresponds to it. */
  topicDefault(topicKey: string): ConfigValue | undefined {
    const synonyms = topicConfigSynonyms.get(topicKey);
    if (synonyms === undefined) return undefined;
    for (const { name, multiplier } of synonyms) {
      const value = this.value(name);
      if (value === null) continue;
      const scaled = typeof value === "number" ? value * multiplier : value;
      return topicKey === "retention.ms" && typeof scaled === "number" && scaled < 0 ? -1 : scaled;
    }
    return undefined;
  }
}

function brokerKey(name: string): ConfigKey {
  const key = configKeysOfScope("broker").get(name);
  assert(key !== undefined, `${name} is not a broker key`);
  return key;
}
