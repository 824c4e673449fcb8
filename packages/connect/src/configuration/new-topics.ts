/** `topic.creation.default.NAME` gives a setting to the topics that a source creates (KIP-158). */
import { configKeys } from "@samsa/protocol/config-keys";
import type { SettingDefinitions } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";

const prefix = "topic.creation.default.";
const topicKeys: ReadonlySet<string> = new Set(configKeys("topic").map(({ name }) => name));
const definition = {
  type: "string",
  optional: true,
  importance: "low",
  group: "Topic Creation",
  doc: "A setting of the topics that the connector creates.",
} as const;

/** The broker validates the values, and the names of Samsa's own settings. */
export function parseTopicCreationSettings(texts: StringMap): {
  readonly configs: StringMap;
  readonly definitions: SettingDefinitions;
} {
  const configs = Object.entries(texts)
    .filter(([setting]) => setting.startsWith(prefix))
    .map(([setting, value]) => [setting.slice(prefix.length), value] as const)
    .filter(([key]) => topicKeys.has(key) || key.startsWith("samsa."));
  return {
    configs: Object.fromEntries(configs),
    definitions: Object.fromEntries(configs.map(([key]) => [prefix + key, definition])),
  };
}
