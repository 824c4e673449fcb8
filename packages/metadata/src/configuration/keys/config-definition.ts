/**
 * The configuration keys of brokers, topics, groups and other resources, with types, defaults and valid values, from
 * the generated facts table of Kafka 4.4.
 *
 * Invariant: every default in the table is valid for its key (a test checks all of them).
 */
import assert from "node:assert";
import { type ConfigKeyFacts, configKeys } from "@samsa/protocol/config-keys";
import { type ConfigParseResult, type ConfigType, type ConfigValue, parseConfigText } from "./config-value.ts";
import { type ConfigValidator, createConfigValidator, isDeduplicatedListKey } from "./constraint.ts";
import { samsaTopicKeyDefinitions } from "./samsa-topic-keys.ts";

export type ConfigScope = ConfigKeyFacts["scope"];

const types: readonly ConfigType[] = [
  "BOOLEAN",
  "STRING",
  "INT",
  "SHORT",
  "LONG",
  "DOUBLE",
  "LIST",
  "CLASS",
  "PASSWORD",
];

function typeOf(facts: ConfigKeyFacts): ConfigType {
  const type = types.find((each) => each === facts.type);
  assert(type !== undefined, `${facts.name}: unknown type ${facts.type}`);
  return type;
}

export class ConfigKey {
  readonly type: ConfigType;
  readonly facts: ConfigKeyFacts;
  readonly #constraint: ConfigValidator;
  #defaultValue: ConfigValue | undefined;

  constructor(facts: ConfigKeyFacts) {
    this.facts = facts;
    this.type = typeOf(facts);
    this.#constraint = createConfigValidator(facts, this.type);
  }

  get name(): string {
    return this.facts.name;
  }

  get sensitive(): boolean {
    return this.type === "PASSWORD";
  }

  /** An internal key is accepted, but neither documented nor listed. */
  get internal(): boolean {
    return this.facts.internal === true;
  }

  /** The default as Kafka writes it; null if there is none. */
  get defaultText(): string | null {
    return this.facts.default ?? null;
  }

  get defaultValue(): ConfigValue {
    if (this.#defaultValue === undefined) {
      const text = this.defaultText;
      const parsed: ConfigParseResult = text === null ? { value: null } : parseConfigText(this, text);
      assert(parsed.error === undefined, String(parsed.error));
      this.#defaultValue = parsed.value;
    }
    return this.#defaultValue;
  }

  /** Returns the typed value, or Kafka's message if the text is invalid. */
  parse(text: string): ConfigParseResult {
    const parsed = parseConfigText(this, text);
    if (parsed.error !== undefined || parsed.value === null) return parsed;
    const value =
      typeof parsed.value === "object" && isDeduplicatedListKey(this.facts) ? [...new Set(parsed.value)] : parsed.value;
    const error = this.#constraint(this.name, value);
    return error === undefined ? { value } : { error };
  }
}

const definitions = new Map<ConfigScope, ReadonlyMap<string, ConfigKey>>();

/** All keys of a scope by name; created on first use. */
export function configKeysOfScope(scope: ConfigScope): ReadonlyMap<string, ConfigKey> {
  let definition = definitions.get(scope);
  if (definition === undefined) {
    const facts = scope === "topic" ? [...configKeys(scope), ...samsaTopicKeyDefinitions] : configKeys(scope);
    definition = new Map(facts.map((each) => [each.name, new ConfigKey(each)]));
    definitions.set(scope, definition);
  }
  return definition;
}
