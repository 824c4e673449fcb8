/** The reference of Connect: the settings of all connectors, converters, transforms and predicates. */
import {
  clientOverrideSettings,
  commonConnectorSettings,
  commonSinkSettings,
  commonSourceSettings,
} from "../../packages/connect/src/configuration/common-settings.ts";
import { newConnectorDefaults } from "../../packages/connect/src/configuration/new-connectors.ts";
import type { ConnectorPlugin } from "../../packages/connect/src/configuration/plugins.ts";
import { isSettingRequired, toSettingDefinition } from "../../packages/connect/src/configuration/read-settings.ts";
import { samsaConnectorDefaults } from "../../packages/connect/src/configuration/samsa-defaults.ts";
import type { SettingDefinitions, SettingRules } from "../../packages/connect/src/connector/settings.ts";
import { builtInConnectors } from "../../packages/connect/src/connectors/built-in.ts";
import { builtInHeaderConverters } from "../../packages/connect/src/converters/index.ts";
import { builtInPredicates, builtInTransforms } from "../../packages/connect/src/transforms/index.ts";
import { code, codeList, description, page, table } from "./markdown.ts";

export interface Plugin {
  /** The short name, and the Java classes that it replaces. */
  readonly names: readonly string[];
  readonly doc?: string;
  readonly config: SettingDefinitions;
  readonly rules?: SettingRules;
  /** The defaults that apply with the short name only. */
  readonly defaults?: Readonly<Record<string, string>>;
  readonly note?: string;
}

function settingTable({ config, defaults = {}, names }: Plugin): string {
  const rows = Object.entries(config).map(([name, defined]) => {
    const definition = toSettingDefinition(defined);
    const { type, values, min, max, doc } = definition;
    const range = `${min === undefined ? "" : ` from ${min}`}${max === undefined ? "" : ` up to ${max}`}`;
    const declared = definition.default === undefined ? "" : code(definition.default);
    const own = defaults[name];
    const ofNewClass = newConnectorDefaults(names[1])[name];
    const java = ofNewClass === undefined ? declared : code(ofNewClass);
    const ofClass = names.length > 1 && own !== undefined && code(own) !== java;
    const shown = `${own === undefined ? declared : code(own)}${ofClass ? `; Java class: ${java || "none"}` : ""}`;
    return [
      code(name),
      values === undefined ? type + range : codeList(values),
      isSettingRequired(definition) && own === undefined ? "required" : shown,
      description(name, doc),
    ];
  });
  return table(["setting", "type or values", "default", "meaning"], rows);
}

function ruleBlocks({ ignored = [], refused = {}, refusedUnless = {} }: SettingRules = {}): string[] {
  const fixed = Object.entries(refusedUnless).map(([name, value]) => `${name}=${value}`);
  const byReason = Map.groupBy(Object.keys(refused), (name) => refused[name]);
  return [
    ignored.length === 0 ? "" : `Accepted without effect: ${codeList(ignored)}.`,
    fixed.length === 0 ? "" : `Accepted with this value only: ${codeList(fixed)}.`,
    table(
      ["refused setting", "reason"],
      Array.from(byReason, ([reason, names]) => [codeList(names), description(names.join(), reason)]),
    ),
  ];
}

const titleOf = ({ names: [name = ""] }: Plugin) => name.slice(name.lastIndexOf(".") + 1);

function overview(plugins: readonly Plugin[]): string {
  const link = (title: string) => `[${code(title)}](#${title.toLowerCase()})`;
  return table(
    ["name", "what it does"],
    plugins.map((plugin) => [link(titleOf(plugin)), description(titleOf(plugin), plugin.doc)]),
  );
}

function section(plugin: Plugin): string[] {
  const classes = plugin.names.filter((name) => name.includes("."));
  const sentences = [
    description(titleOf(plugin), plugin.doc),
    plugin.note ?? "",
    classes.length === 0 ? "" : `Java class: ${codeList(classes)}.`,
  ];
  const introduction = sentences.filter((sentence) => sentence !== "").join(" ");
  return [`## ${code(titleOf(plugin))}`, introduction, settingTable(plugin), ...ruleBlocks(plugin.rules)];
}

export async function loadConnector(plugin: ConnectorPlugin): Promise<Plugin> {
  const connector = await plugin.load();
  return {
    ...connector,
    names: [plugin.name, ...plugin.replaces],
    defaults: { ...samsaConnectorDefaults(plugin, connector.config, "NAME"), ...newConnectorDefaults(plugin.name) },
    note: `It is a ${plugin.type}.`,
  };
}

export async function connectorsPage(): Promise<string> {
  const connectors = await Promise.all(builtInConnectors("").map(loadConnector));
  const common = (config: SettingDefinitions) => settingTable({ names: [], config });
  return page("Connectors", [
    "The settings of all connectors, as in `npx samsa connect add NAME CONNECTOR key=value`. Each also has [the common settings](#common-settings). The guides are [Connect](../develop/connect.md), [Databases](../develop/postgresql.md) and [Copying a cluster](../operate/mirroring.md). See also [converters](converters.md) and [transforms](transforms.md).",
    "Some defaults differ if `connector.class` is the Java class that the connector replaces. In a default, `samsa_name` stands for `samsa_` and the connector's name.",
    overview(connectors),
    "## Common settings",
    common(commonConnectorSettings),
    "### Sources",
    common(commonSourceSettings),
    "### Sinks",
    common(commonSinkSettings),
    "### Client overrides",
    "All other overrides are refused.",
    common(clientOverrideSettings),
    ...connectors.flatMap(section),
  ]);
}

export function convertersPage(): string {
  return page("Converters", [
    "A converter is [the format](../develop/connect.md#records) of a connector's keys, values or headers. `key.converter`, `value.converter` and `header.converter` select one. Its settings have that prefix: `value.converter=json value.converter.schemas.enable=false`.",
    overview(builtInHeaderConverters),
    ...builtInHeaderConverters.flatMap(section),
  ]);
}

export function transformsPage(): string {
  const plugins: Plugin[] = [
    ...builtInTransforms.map((each) => ({
      ...each,
      note: each.hasSides ? "It has the variants `$Key` and `$Value`." : "",
    })),
    ...builtInPredicates.map((each) => ({ ...each, note: "It is a predicate." })),
  ];
  return page("Transforms and predicates", [
    "`transforms=ALIAS transforms.ALIAS.type=NAME` adds a transform to a connector, and its settings have the prefix `transforms.ALIAS.`. Predicates have the prefix `predicates.ALIAS.`; a transform names one in its setting `predicate`, and `negate=true` inverts it. [Connect](../develop/connect.md#transforms) has an example and the differences from Kafka.",
    overview(plugins),
    ...plugins.flatMap(section),
  ]);
}
