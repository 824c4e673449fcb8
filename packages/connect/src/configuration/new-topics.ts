/** `topic.creation.GROUP.NAME` gives a setting to the topics that a source creates (KIP-158). */
import { configKeys } from "@samsa/protocol/config-keys";
import type { SettingDefinitions, SettingError } from "../connector/index.ts";
import type { NewTopicSettings } from "../tasks/topics.ts";
import { compileRegex, regexSyntaxError } from "../transforms/patterns.ts";
import type { FrameworkSettings } from "./connector-configuration.ts";
import { type RawSettings, readSettings } from "./read-settings.ts";

const topicKeys: ReadonlySet<string> = new Set(configKeys("topic").map(({ name }) => name));
const common = { optional: true, importance: "low", group: "Topic Creation" } as const;
const configDefinition = {
  ...common,
  type: "string",
  doc: "A setting of the topics that the connector creates.",
} as const;
const patterns = {
  ...common,
  type: "list",
  check: (list: readonly string[]) => list.map(regexSyntaxError).find((error) => error !== undefined),
} as const;
const groupSettings = {
  include: { ...patterns, doc: "Regular expressions for the topics of the group." },
  exclude: { ...patterns, doc: "Regular expressions for topics that do not belong to the group." },
  partitions: { ...common, type: "int", doc: "The partitions of the group's topics." },
  "replication.factor": { ...common, type: "int", doc: "The replication factor of the group's topics." },
} as const;

export interface TopicCreation {
  /** The first group that matches counts. It inherits the settings of the group `default`. */
  readonly settingsOf: (topic: string) => NewTopicSettings;
  readonly definitions: SettingDefinitions;
  readonly errors: readonly SettingError[];
}

/** The broker validates the values, and the names of Samsa's own settings. */
export function parseTopicCreationSettings(framework: FrameworkSettings, given: RawSettings): TopicCreation {
  const definitions: Record<string, SettingDefinitions[string]> = {};
  const configsBehind = (prefix: string): Record<string, string> => {
    const configs = Object.entries(given.texts)
      .filter(([setting]) => setting.startsWith(prefix))
      .map(([setting, value]) => [setting.slice(prefix.length), value] as const)
      .filter(([key]) => topicKeys.has(key) || key.startsWith("samsa."));
    for (const [key] of configs) definitions[prefix + key] = configDefinition;
    return Object.fromEntries(configs);
  };
  const defaults = configsBehind("topic.creation.default.");
  const groups = framework["topic.creation.groups"]
    .filter((name) => name !== "default")
    .map((name) => {
      const prefix = `topic.creation.${name}.`;
      for (const [setting, definition] of Object.entries(groupSettings)) definitions[prefix + setting] = definition;
      return { ...readSettings(groupSettings, given, prefix), configs: configsBehind(prefix) };
    });
  const settingsOf = (topic: string): NewTopicSettings => {
    const matches = (list: readonly string[] = []): boolean => list.some((each) => compileRegex(each).matches(topic));
    const group = groups.find(({ values }) => matches(values.include) && !matches(values.exclude));
    return {
      partitions: group?.values.partitions ?? framework["topic.creation.default.partitions"],
      replicationFactor: group?.values["replication.factor"] ?? framework["topic.creation.default.replication.factor"],
      configs: { ...defaults, ...group?.configs },
    };
  };
  return { settingsOf, definitions, errors: groups.flatMap(({ errors }) => errors) };
}
