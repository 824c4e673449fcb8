/** Lists the settings of nodes, topics, groups and Connect's plugins, with their defaults. */
import {
  clientOverrideSettings,
  commonConnectorSettings,
  commonSinkSettings,
  commonSourceSettings,
} from "../../packages/connect/src/configuration/common-settings.ts";
import { isSettingRequired, toSettingDefinition } from "../../packages/connect/src/configuration/read-settings.ts";
import { builtInConnectors } from "../../packages/connect/src/connectors/built-in.ts";
import { builtInHeaderConverters } from "../../packages/connect/src/converters/index.ts";
import { builtInPredicates, builtInTransforms } from "../../packages/connect/src/transforms/index.ts";
import { balancerKeys } from "../../packages/metadata/src/configuration/keys/balancer-keys.ts";
import { samsaTopicKeyDefinitions } from "../../packages/metadata/src/configuration/keys/samsa-topic-keys.ts";
import { configKeys } from "../../packages/protocol/src/generated/config-keys.ts";
import { oneNodeSettings } from "../../packages/samsa/src/settings/one-node-defaults.ts";
import { renamedConfigKeys } from "../../packages/samsa/src/settings/renamed-keys.ts";
import { samsaNodeSettingKeys } from "../../packages/samsa/src/settings/samsa-keys.ts";
import { commonServerSettingKeys, serverDefinitions, settingKeysOfServer } from "../../packages/servers/src/index.ts";
import { loadConnector, type Plugin } from "../reference/connect-pages.ts";
import { input, type Report, required } from "./report.ts";

const defaultFact = (value: unknown): string =>
  value === undefined ? "no default" : `default ${JSON.stringify(value)}`;

export async function addSettings(report: Report): Promise<void> {
  const ofKafka = (["broker", "topic", "group", "client-metrics", "quota"] as const).flatMap(configKeys);
  for (const key of [...ofKafka, ...samsaTopicKeyDefinitions])
    report.add(`setting ${key.scope} ${key.name}`, key.type, defaultFact(key.default));
  const own = [...samsaNodeSettingKeys, ...commonServerSettingKeys, ...serverDefinitions.flatMap(settingKeysOfServer)];
  for (const { key, defaultValue } of own) report.add(`setting broker ${key}`, defaultFact(defaultValue));
  for (const [old, key] of renamedConfigKeys)
    report.add(`setting broker ${old}`, ...(report.items.get(`setting broker ${key}`) ?? []));
  for (const [key, value] of oneNodeSettings) report.add(`setting broker ${key}`, `without a file ${value}`);
  for (const { key, defaultValue } of balancerKeys) report.add(`setting cluster ${key}`, defaultFact(defaultValue));
  const plugins: Record<string, readonly Plugin[]> = {
    connector: [
      { names: ["(all)"], config: { ...commonConnectorSettings, ...clientOverrideSettings } },
      { names: ["(sources)"], config: commonSourceSettings },
      { names: ["(sinks)"], config: commonSinkSettings },
      ...(await Promise.all(builtInConnectors("").map(loadConnector))),
    ],
    converter: builtInHeaderConverters,
    transform: builtInTransforms,
    predicate: builtInPredicates,
  };
  for (const [kind, list] of Object.entries(plugins)) for (const plugin of list) addPlugin(report, kind, plugin);
}

function addPlugin(
  report: Report,
  kind: string,
  { names: [name, ...aliases], config, rules, defaults = {} }: Plugin,
): void {
  const path = `setting ${kind} ${name}`;
  report.add(path, input, ...aliases);
  for (const key of [...(rules?.ignored ?? []), ...Object.keys(rules?.refusedUnless ?? {})])
    report.add(`${path} ${key}`);
  for (const [key, value] of Object.entries(defaults)) report.add(`${path} ${key}`, `with the short name ${value}`);
  for (const [key, defined] of Object.entries(config)) {
    const setting = toSettingDefinition(defined);
    report.add(
      `${path} ${key}`,
      setting.type,
      isSettingRequired(setting) ? required : defaultFact(setting.default),
      ...(setting.values ?? []),
    );
  }
}
