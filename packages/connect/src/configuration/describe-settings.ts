/** Settings as Kafka Connect's REST API describes them, for forms. */
import type { SettingDefinitions, SettingError } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import { commonConnectorSettings, commonSinkSettings, commonSourceSettings } from "./common-settings.ts";
import type { ConnectorConfiguration } from "./connector-configuration.ts";
import { withoutSecrets } from "./hidden-secrets.ts";
import { newConnectorDefaults } from "./new-connectors.ts";
import type { PluginRegistry } from "./plugins.ts";
import { isSettingRequired, toSettingDefinition } from "./read-settings.ts";
import { samsaConnectorDefaults } from "./samsa-defaults.ts";

export interface DescribedSetting {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly importance: string;
  readonly documentation: string;
  readonly group: string | null;
  readonly order_in_group: number;
  readonly width: string;
  readonly display_name: string;
  readonly dependents: readonly string[];
}

function describeSettings(definitions: SettingDefinitions): DescribedSetting[] {
  const orders = new Map<string, number>();
  return Object.entries(definitions).map(([name, defined]) => {
    const definition = toSettingDefinition(defined);
    const { type, default: defaultValue, importance = "high", doc = "", group } = definition;
    const order = (orders.get(group ?? "") ?? 0) + 1;
    orders.set(group ?? "", order);
    return {
      name,
      type: type.toUpperCase(),
      required: isSettingRequired(definition),
      default_value: defaultValue === undefined ? null : String(defaultValue),
      importance: importance.toUpperCase(),
      documentation: doc,
      group: group ?? null,
      order_in_group: group === undefined ? -1 : order,
      width: group === undefined ? "NONE" : "MEDIUM",
      display_name: name,
      dependents: [],
    };
  });
}

/** Returns undefined if there is no such connector, converter, transform or predicate. */
export async function describePlugin(
  plugins: PluginRegistry,
  written: string,
): Promise<DescribedSetting[] | undefined> {
  const plugin = plugins.connector(written);
  if (plugin === undefined) {
    const other = plugins.other(written);
    return other && describeSettings(other.config);
  }
  const { config } = await plugin.load();
  const described = describeSettings({
    ...commonConnectorSettings,
    ...(plugin.type === "source" ? commonSourceSettings : commonSinkSettings),
    ...config,
  });
  const defaults =
    written === plugin.name
      ? { ...samsaConnectorDefaults(plugin, config, "NAME"), ...newConnectorDefaults(written) }
      : {};
  return described.map((setting) => ({ ...setting, default_value: defaults[setting.name] ?? setting.default_value }));
}

export interface ConfigValidationResult {
  readonly name: string;
  readonly error_count: number;
  readonly groups: readonly string[];
  readonly configs: readonly {
    readonly definition: DescribedSetting;
    readonly value: {
      readonly name: string;
      readonly value: string | null;
      readonly recommended_values: readonly string[];
      readonly errors: readonly string[];
      readonly visible: boolean;
    };
  }[];
}

/** `errors`: those of the configuration, and what the connector's own check has found. */
export function buildConfigValidationResult(
  { plugin, definitions, written }: ConnectorConfiguration,
  errors: readonly SettingError[],
): ConfigValidationResult {
  const unknown = errors.map(({ setting }) => setting).filter((setting) => !Object.hasOwn(definitions, setting));
  const all: SettingDefinitions = {
    ...definitions,
    ...Object.fromEntries(unknown.map((setting) => [setting, { type: "string", optional: true, importance: "low" }])),
  };
  const groups = Object.values(all).flatMap((definition) => toSettingDefinition(definition).group ?? []);
  const shown = withoutSecrets(written, definitions);
  return {
    name: plugin.name,
    error_count: errors.length,
    groups: [...new Set(groups)],
    configs: describeSettings(all).map((definition) => ({
      definition,
      value: valueOfSetting(definition.name, all, shown, errors),
    })),
  };
}

function valueOfSetting(
  name: string,
  definitions: SettingDefinitions,
  written: StringMap,
  errors: readonly SettingError[],
) {
  const { default: defaultValue, values = [] } = toSettingDefinition(definitions[name] ?? "string");
  return {
    name,
    value: written[name] ?? (defaultValue === undefined ? null : String(defaultValue)),
    recommended_values: values,
    errors: errors.filter(({ setting }) => setting === name).map(formatSettingError),
    visible: true,
  };
}

export function formatSettingError({ setting, message }: SettingError): string {
  return `The '${setting}' value is invalid: ${message}`;
}

/** An error in an entry of a list. It does not count if the stored connector has that entry, whose table may have been dropped since. */
export interface EntryError extends SettingError {
  readonly entry: string;
}
