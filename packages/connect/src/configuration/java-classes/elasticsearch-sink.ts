// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** Confluent's `ElasticsearchSinkConnector` as `opensearch`. */
import type { SettingRules } from "../../connector/index.ts";
import type { StringMap } from "../../storage/configurations.ts";
import type { Transform } from "../../transforms/index.ts";
import { type SettingsTranslation, withLogin } from "./translation.ts";

const translated = [
  ...["connection.url", "connection.username", "connection.password", "key.ignore", "topic.key.ignore"],
  ...["topic.index.map", "behavior.on.null.values", "behavior.on.malformed.documents"],
];

const rules: SettingRules = {
  refused: {
    "data.stream.*": "Data streams are not supported.",
    "proxy.*": "Proxies are not supported.",
    "external.*": "The index has the name of the topic, and the version is the record's offset.",
    "topic.to.external.resource.mapping": "The index has the name of the topic. Change it with RegexRouter.",
    "elastic.https.*": "Write the CA into ssl.truststore.certificates, as PEM.",
  },
  refusedUnless: { "write.method": "insert" },
};

export function translateElasticsearchSink(texts: StringMap): SettingsTranslation {
  const choice = (setting: string): string => texts[setting]?.trim().toLowerCase() ?? "";
  const list = (setting: string): string[] => (texts[setting] ?? "").split(",").flatMap((item) => item.trim() || []);
  const url = URL.parse(list("connection.url")[0] ?? "");
  const indexes = new Map(list("topic.index.map").map((pair) => pair.split(":") as [string, string]));
  const [ignoresKeys, withoutKeys] = [choice("key.ignore") === "true", new Set(list("topic.key.ignore"))];
  const deletes = choice("behavior.on.null.values") === "delete";
  const transform: Transform = (record) => {
    if (record.value.value === null && !deletes) return undefined;
    const key = ignoresKeys || withoutKeys.has(record.topic) ? { value: null } : record.key;
    return { ...record, key, topic: indexes.get(record.topic) ?? record.topic };
  };
  const skipsMalformed = ["ignore", "warn"].includes(choice("behavior.on.malformed.documents"));
  const message = "opensearch replaces this class. The value must have the form https://host:9200.";
  return {
    settings: {
      url:
        url === null ? "http://localhost" : withLogin(url, texts["connection.username"], texts["connection.password"]),
      "index.format": texts["index.format"] ?? "${topic}",
      ...(skipsMalformed ? { "errors.tolerance": "all" } : {}),
    },
    translated,
    errors: url === null ? [{ setting: "connection.url", message }] : [],
    rules,
    transform,
  };
}
