/** What a configuration for Kafka Connect means here. */
import { editDistance } from "@samsa/client/edit-distance";
import type { SettingDefinitions } from "../../connector/index.ts";
import type { StringMap } from "../../storage/configurations.ts";
import type { ConnectorPlugin } from "../plugins.ts";
import { translateDebeziumNames } from "./debezium-names.ts";
import { translateElasticsearchSink } from "./elasticsearch-sink.ts";
import { translateJdbcSink } from "./jdbc-sink.ts";
import type { SettingsTranslation } from "./translation.ts";

export const hasJavaClass = (config: StringMap, { name, isBuiltIn }: ConnectorPlugin): boolean =>
  isBuiltIn === true && (config["connector.class"] !== name || name.includes("."));

export function translateSettings(
  texts: StringMap,
  plugin: ConnectorPlugin,
  definitions: SettingDefinitions,
): SettingsTranslation {
  const own = translateConnectorSettings(texts, plugin, definitions);
  const [settings, translated] = [{ ...own.settings }, [...own.translated]];
  // ReplaceField had these names before Kafka 4.
  for (const [setting, text] of Object.entries(texts)) {
    const [, step, colour] = /^(transforms\..+\.)(white|black)list$/.exec(setting) ?? [];
    if (step === undefined || !texts[`${step}type`]?.includes(".ReplaceField$")) continue;
    const current = step + (colour === "white" ? "include" : "exclude");
    settings[current] = texts[current] || text;
    translated.push(setting);
  }
  return { ...own, settings, translated };
}

function translateConnectorSettings(
  texts: StringMap,
  plugin: ConnectorPlugin,
  definitions: SettingDefinitions,
): SettingsTranslation {
  if (plugin.isBuiltIn === true && Object.hasOwn(definitions, "snapshot.mode"))
    return translateDebeziumNames(texts, definitions);
  const replacement = hasJavaClass(texts, plugin) ? plugin.name : undefined;
  if (replacement === "postgresql-sink")
    return translateJdbcSink(texts, texts["connector.class"]?.startsWith("io.debezium.") ? "debezium" : "confluent");
  if (replacement === "opensearch") return translateElasticsearchSink(texts);
  return { settings: {}, translated: [], errors: [] };
}

/** The history of schemas is not needed, and these reports are not written. */
const leftover = /^(?:(?:schema|database)\.history|openlineage)\.|^include\.schema\./;
/** Settings that secure or direct a connection. Debezium passes `database.*` on to the driver. */
const ofConnection =
  /ssl|tls|sasl|kerberos|gss|encrypt|\bsse\b|certificate|(?:key|trust)store|channelbinding|authentication|credential|\brole|proxy|endpoint|factory|override|\.options$|\.initial\.statements$|^(?:driver|offsets\.storage)\./i;
/** Settings that select, hide, rename or convert data. */
const ofData =
  /mask|truncate|(?:in|ex)clude|(?:white|black)list|filter|handling\.mode|strategy|sanitize|struct\.|precision|decimal|\.fields\b|affix|default_schema|^(?:snapshot|columns?|fields?|topic\.creation|(?:key|value|header)\.converter)\./i;
const typingErrorsMax = 2;

/** Kafka Connect ignores all unknown settings. Here that is limited to those that cannot expose or change data. */
export function canIgnoreUnknownSetting(setting: string, definitions: SettingDefinitions): boolean {
  if (leftover.test(setting)) return true;
  // The settings of a transform or predicate have no effect unless it is in use.
  const [step] = /^(?:transforms|predicates)\.[^.]+\./.exec(setting) ?? [];
  const known = Object.keys(definitions);
  if (step !== undefined) return !known.some((name) => name.startsWith(step));
  const isMisspelt = known.some(
    (name) =>
      Math.abs(name.length - setting.length) <= typingErrorsMax &&
      editDistance(setting.toLowerCase(), name.toLowerCase()) <= typingErrorsMax,
  );
  return !isMisspelt && !ofConnection.test(setting) && !ofData.test(setting);
}
