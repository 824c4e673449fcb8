/** A connector's whole configuration: from texts to what its tasks need, with all errors at once. */
import type { World } from "@samsa/env";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import type {
  SettingDefinitions,
  SettingError,
  SettingRules,
  Settings,
  SinkConnector,
  SourceConnector,
} from "../connector/index.ts";
import {
  builtInConverters,
  builtInHeaderConverters,
  type Converter,
  type ConverterPlugin,
  plainConverter,
  simpleHeaderConverter,
} from "../converters/index.ts";
import type { RegistrationQueue } from "../converters/registration-queue.ts";
import type { StringMap } from "../storage/configurations.ts";
import type { Transform } from "../transforms/index.ts";
import {
  clientOverrideSettings,
  commonConnectorSettings,
  commonSinkSettings,
  commonSourceSettings,
} from "./common-settings.ts";
import { createSecretMasker, type SecretMasker } from "./hidden-secrets.ts";
import { canIgnoreUnknownSetting, hasJavaClass, translateSettings } from "./java-classes/index.ts";
import { formatDidYouMeanHint } from "./nearest-name.ts";
import { parseTopicCreationSettings, type TopicCreation } from "./new-topics.ts";
import { type ConnectorPlugin, findPlugin, type PluginRegistry } from "./plugins.ts";
import { type RawSettings, readSettings } from "./read-settings.ts";
import { withSamsaDefaults } from "./samsa-defaults.ts";
import { resolveSecrets, type SecretProviders } from "./secrets.ts";
import { createTransformChain, type TransformChain } from "./transform-chain.ts";

const frameworkSettings = {
  ...commonConnectorSettings,
  ...commonSourceSettings,
  ...commonSinkSettings,
  ...clientOverrideSettings,
};
export type FrameworkSettings = Settings<typeof frameworkSettings>;

export interface RecordConverters {
  readonly key: Converter;
  readonly value: Converter;
  readonly header: Converter;
}

export interface ConnectorConfiguration {
  readonly plugin: ConnectorPlugin;
  readonly connector: SourceConnector | SinkConnector;
  readonly written: StringMap;
  /** Only valid, as everything below, if there are no errors. */
  readonly framework: FrameworkSettings;
  /** The connector's own settings. */
  readonly own: Settings<SettingDefinitions>;
  readonly converters: RecordConverters;
  /** The short name of the key converter, and whether it has schemas. */
  readonly keyFormat: string;
  readonly valueFormat: string;
  readonly transform: Transform;
  readonly hasCustomTransform: boolean;
  /** Returns the transforms that decide the key of a record, with their settings. */
  readonly keySteps: TransformChain["keySteps"];
  /** The settings of topics that a source creates. */
  readonly newTopicSettingsOf: TopicCreation["settingsOf"];
  readonly errors: readonly SettingError[];
  /** Settings that change nothing here, for the log. */
  readonly ignored: readonly string[];
  /** Replaces the secrets in a message. */
  readonly hide: SecretMasker;
  /** Everything that can be set, in the order in which it is shown. */
  readonly definitions: SettingDefinitions;
}

export interface ConnectorConfigContext {
  readonly plugins: PluginRegistry;
  readonly secrets: SecretProviders;
  /** `key.converter`, `value.converter` and theirs, for connectors that set none. */
  readonly defaults: StringMap;
  /** The settings of converters for the worker's own registry. They apply where `schema.registry.url` is not set. */
  readonly registry?: StringMap | undefined;
  readonly registrations?: RegistrationQueue | undefined;
  readonly world: World;
}

/** Rejects with ConnectError if there is no such connector. */
export async function readConnectorConfiguration(
  stored: StringMap,
  { plugins, secrets, defaults: defaultValue, registry, registrations, world }: ConnectorConfigContext,
): Promise<ConnectorConfiguration> {
  const { plugin, connector } = await loadConnector(plugins, stored["connector.class"] ?? "");
  const written = withSamsaDefaults(stored, plugin, connector.config);
  const defaults = connector.copiesBytes === true ? {} : defaultValue;
  const resolved = await resolveSecrets(written, secrets);
  const translation = translateSettings(resolved.texts, plugin, connector.config);
  const given: RawSettings = { written, texts: { ...resolved.texts, ...translation.settings } };
  const errors = [...resolved.errors, ...translation.errors];
  const ofType = plugin.type === "source" ? commonSourceSettings : commonSinkSettings;
  const framework = readSettings(frameworkSettings, given);
  const own = readSettings(connector.config, given);
  errors.push(...framework.errors, ...own.errors);
  if (plugin.type === "source") errors.push(...wrongNames("topic", own.values.topic));
  else if (!framework.errors.some(({ setting }) => setting === "topics.regex"))
    errors.push(...wrongTopics(framework.values));
  errors.push(...wrongNames(deadLetterTopic, framework.values[deadLetterTopic]));
  const chain = createTransformChain(framework.values, given, () => world.clock.nowMs(), plugins.transforms);
  errors.push(...chain.errors);
  const used: Record<string, SettingDefinitions[string]> = {};
  const rules: SettingRules[] = [connector.rules ?? {}, translation.rules ?? {}, commonRules(chain.definitions)];
  const hasCustomCode = !plugin.isBuiltIn || chain.hasCustomTransform;
  const converter = (setting: string, available: readonly ConverterPlugin[], defaultValue: Converter): Converter => {
    const found = converterIn(setting, available, given, { defaults, registry, registrations, world }, hasCustomCode);
    if (found === undefined) return defaultValue;
    for (const [name, definition] of Object.entries(found.definitions)) used[`${setting}.${name}`] = definition;
    rules.push(rulesBehind(`${setting}.`, found.rules));
    // Kafka ignores what is left of another converter, such as schemas.enable. A misspelt name is still refused.
    const ofOthers = available.flatMap(({ config }) => Object.keys(config));
    if (given.texts[setting] !== undefined) rules.push(rulesBehind(`${setting}.`, { ignored: ofOthers }));
    errors.push(...found.errors);
    return found.converter ?? defaultValue;
  };
  const made: RecordConverters = {
    key: converter("key.converter", builtInConverters, plainConverter),
    value: converter("value.converter", builtInConverters, plainConverter),
    header: converter(
      "header.converter",
      builtInHeaderConverters,
      connector.copiesBytes ? plainConverter : simpleHeaderConverter,
    ),
  };
  const newTopics = parseTopicCreationSettings(
    framework.values,
    plugin.type === "source" ? given : { written, texts: {} },
  );
  errors.push(...newTopics.errors);
  const definitions = {
    ...commonConnectorSettings,
    ...ofType,
    ...newTopics.definitions,
    ...connector.config,
    ...chain.definitions,
    ...used,
    ...clientOverrideSettings,
  };
  const others = otherSettings(written, definitions, rules, {
    translated: translation.translated,
    isLenient: hasJavaClass(written, plugin),
  });
  errors.push(...others.errors);
  const hide = createSecretMasker(given.texts, definitions, resolved.used);
  // The names of transforms, predicates and topic groups may come from a secret, and are a part of their settings' names.
  const named = { ...chain.definitions, ...newTopics.definitions };
  const shown = (setting: string): string =>
    Object.hasOwn(named, setting) && !Object.hasOwn(written, setting) ? hide(setting) : setting;
  return {
    plugin,
    connector,
    written,
    framework: framework.values,
    own: own.values,
    converters: made,
    keyFormat: formatOf(given.texts["key.converter"] ?? defaults["key.converter"], made.key),
    valueFormat: formatOf(given.texts["value.converter"] ?? defaults["value.converter"], made.value),
    transform: translation.transform === undefined ? chain.apply : compose(chain.apply, translation.transform),
    hasCustomTransform: chain.hasCustomTransform,
    keySteps: chain.keySteps,
    newTopicSettingsOf: newTopics.settingsOf,
    errors: onceEach(errors.map(({ setting, message }) => ({ setting: shown(setting), message: hide(message) }))),
    ignored: others.ignored,
    hide,
    definitions: Object.fromEntries(Object.entries(definitions).map(([setting, each]) => [shown(setting), each])),
  };
}

const compose =
  (first: Transform, second: Transform): Transform =>
  (record, report) => {
    const result = first(record, report);
    return result && second(result, report);
  };

function formatOf(written: string | undefined, { structs }: Converter): string {
  const name = findPlugin(builtInConverters, written ?? "plain")?.names[0];
  return structs?.hasSchema ? `${name} with schema` : String(name);
}

async function loadConnector(
  plugins: PluginRegistry,
  written: string,
): Promise<{ readonly plugin: ConnectorPlugin; readonly connector: SourceConnector | SinkConnector }> {
  const plugin = plugins.connector(written);
  if (plugin !== undefined) return { plugin, connector: await plugin.load() };
  throw new ConnectError(400, plugins.unknown(written));
}

interface FoundConverter {
  readonly converter: Converter | undefined;
  /** Those that this connector may set. */
  readonly definitions: SettingDefinitions;
  readonly rules?: SettingRules | undefined;
  readonly errors: readonly SettingError[];
}

/** The worker's converter, with its settings, applies only to connectors without their own. */
function converterIn(
  setting: string,
  available: readonly ConverterPlugin[],
  given: RawSettings,
  { defaults, registry, registrations, world }: Omit<ConnectorConfigContext, "plugins" | "secrets">,
  hasCustomCode: boolean,
): FoundConverter | undefined {
  const isOwn = given.texts[setting] !== undefined;
  const settings = isOwn ? given : { written: defaults, texts: defaults };
  const written = settings.texts[setting];
  if (written === undefined) return undefined;
  const plugin = findPlugin(available, written);
  if (plugin === undefined) {
    const names = available.map(({ names: [name] }) => name);
    const hint =
      formatDidYouMeanHint(
        written,
        available.flatMap((each) => each.names),
      ) || ` Valid names are ${names.join(", ")}.`;
    const message = `There is no converter ${written.slice(0, 200)}.${hint}`;
    return { converter: undefined, definitions: {}, errors: [{ setting, message }] };
  }
  const { values, errors } = readSettings(
    plugin.config,
    withRegistry(settings, `${setting}.`, registry),
    `${setting}.`,
  );
  const found = isOwn ? { definitions: plugin.config, rules: plugin.rules } : { definitions: {} };
  if (errors.length > 0) return { ...found, converter: undefined, errors };
  try {
    const converter = plugin.create(values, {
      isKey: setting === "key.converter",
      world,
      registrations,
      hasCustomCode,
    });
    return { ...found, converter, errors };
  } catch (error) {
    return { ...found, converter: undefined, errors: [{ setting, message: messageWithCauses(error) }] };
  }
}

/** The registry's address and its login only apply together, so the login is never sent to a user's address. */
function withRegistry(settings: RawSettings, prefix: string, registry: StringMap | undefined): RawSettings {
  if (registry === undefined || settings.written[`${prefix}schema.registry.url`] !== undefined) return settings;
  const added = Object.fromEntries(Object.entries(registry).map(([name, value]) => [prefix + name, value]));
  return { written: { ...settings.written, ...added }, texts: { ...settings.texts, ...added } };
}

/** Comments, since JSON has none, and the versions of plug-ins (KIP-891), of which a worker has only one. */
function commonRules(ofChain: SettingDefinitions): SettingRules {
  const steps = Object.keys(ofChain).flatMap((setting) => /^(.*)\.type$/s.exec(setting)?.[1] ?? []);
  const plugins = ["connector", "key.converter", "value.converter", "header.converter", ...steps];
  return { ignored: ["_*", "//*", "#*", ...plugins.map((plugin) => `${plugin}.plugin.version`)] };
}

function rulesBehind(prefix: string, { ignored = [], refused = {} }: SettingRules = {}): SettingRules {
  return {
    ignored: ignored.map((pattern) => prefix + pattern),
    refused: Object.fromEntries(Object.entries(refused).map(([pattern, reason]) => [prefix + pattern, reason])),
  };
}

function wrongTopics({ topics, "topics.regex": regex }: FrameworkSettings): SettingError[] {
  if (topics.length > 0 && regex !== "")
    return [{ setting: "topics.regex", message: "Only one of topics and topics.regex may be set." }];
  if (topics.length === 0 && regex === "")
    return [{ setting: "topics", message: "A value is required for either topics or topics.regex." }];
  return topics.flatMap((topic) => wrongNames("topics", topic));
}

const deadLetterTopic = "errors.deadletterqueue.topic.name";

/** `topic`: not a text if there is none. */
function wrongNames(setting: string, topic: unknown): SettingError[] {
  if (typeof topic !== "string" || topic === "" || /^(?!\.{1,2}$)[\w.-]{1,249}$/.test(topic)) return [];
  const message = `${topic.slice(0, 300)} is not a valid topic name: expected up to 249 letters, digits, dots, - and _.`;
  return [{ setting, message }];
}

/** Settings that nobody reads: each is an error, unless the connector takes it from the one that it replaces. */
function otherSettings(
  written: StringMap,
  definitions: SettingDefinitions,
  rules: readonly SettingRules[],
  { translated, isLenient }: { readonly translated: readonly string[]; readonly isLenient: boolean },
) {
  const ignored = rules.flatMap((each) => each.ignored ?? []);
  const refused = rules.flatMap((each) => Object.entries(each.refused ?? {}));
  const accepted = new Map(rules.flatMap((each) => Object.entries(each.refusedUnless ?? {})));
  const errors: SettingError[] = [];
  const passedOver: string[] = [];
  for (const setting of Object.keys(written)) {
    if (Object.hasOwn(definitions, setting) || translated.includes(setting)) continue;
    const [, reason] = refused.find(([pattern]) => isLike(setting, pattern)) ?? [];
    const [, converter] = /^((?:key|value|header)\.converter)\./.exec(setting) ?? [];
    const only = accepted.get(setting);
    if (only !== undefined && only.toLowerCase() === written[setting]?.trim().toLowerCase()) passedOver.push(setting);
    else if (reason !== undefined) errors.push({ setting, message: reason });
    else if (only !== undefined) errors.push({ setting, message: `Only the value "${only}" is supported.` });
    else if (ignored.some((pattern) => isLike(setting, pattern))) passedOver.push(setting);
    else if (converter !== undefined && written[converter] === undefined)
      // Kafka Connect passes over it, too: the worker's converter has settings of its own.
      passedOver.push(`${setting} (without ${converter})`);
    else if (isLenient && canIgnoreUnknownSetting(setting, definitions)) passedOver.push(setting);
    else {
      const hint = formatDidYouMeanHint(setting, [
        ...Object.keys(definitions),
        ...ignored.filter((each) => each.length > 3),
      ]);
      errors.push({ setting, message: `There is no such setting.${hint}` });
    }
  }
  return { errors, ignored: passedOver };
}

/** A pattern may end with `*`. */
function isLike(setting: string, pattern: string): boolean {
  return pattern.endsWith("*") ? setting.startsWith(pattern.slice(0, -1)) : setting === pattern;
}

function onceEach(errors: readonly SettingError[]): readonly SettingError[] {
  const seen = new Set<string>();
  return errors.filter(({ setting, message }) => {
    const key = `${setting} ${message}`;
    return !seen.has(key) && seen.add(key);
  });
}
