/** `samsa configs`: kafka-configs.sh, with its options. */
import type { Admin } from "@samsa/client";
import type { Command, Option } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { joinRepeatedList } from "../calling/unused-options.ts";
import { defineActions, option, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { formatEntityConfigs } from "../kafka-output/cluster.ts";
import { readProperties } from "../properties/read-properties.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  type ConfigEntities,
  parseEntityOptions,
  parseQuotaEntities,
  type QuotaEntityOptions,
} from "./configs-entities.ts";
import { alterQuotaEntity, describeQuotaEntity, plannedConfigChanges, quotaEntityTypes } from "./configs-users.ts";

type Resource = Parameters<Admin["configs"]["describe"]>[0][number];
type Type = Resource["type"];

interface ConfigsOptions extends ClusterOptions, QuotaEntityOptions, DryRunOptions {
  readonly entityType?: readonly string[];
  readonly entityName?: readonly string[];
  readonly entityDefault?: true;
  readonly topic?: string;
  readonly broker?: string;
  readonly brokerDefaults?: true;
  readonly brokerLogger?: string;
  readonly group?: string;
  readonly clientMetrics?: string;
  readonly all?: true;
  readonly addConfig?: string;
  readonly addConfigFile?: string;
  readonly deleteConfig?: string;
}

const types = ["topic", "broker", "group", "client-metrics", "broker-logger"] as const;
const entityOptions = (): Option[] => [
  option(
    "--entity-type <type>",
    "topics, brokers, groups, client-metrics, broker-loggers, users, clients or ips; may be repeated for users with clients",
    collectRepeatedOption,
  ),
  option("--entity-name <name>", "the name of the entity", collectRepeatedOption),
  option("--entity-default", "the default of all brokers, users, clients or ips"),
  option("--topic <name>", "same as --entity-type topics --entity-name <name>"),
  option("--broker <id>", "a broker"),
  option("--broker-defaults", "the default of all brokers"),
  option("--broker-logger <id>", "the log levels of a broker's loggers"),
  option("--group <name>", "a group"),
  option("--client-metrics <name>", "a client metrics subscription"),
  option("--user <name>", "a user; with --client: only with that client id"),
  option("--user-defaults", "the default of all users"),
  option("--client <name>", "a client id"),
  option("--client-defaults", "the default of all clients"),
  option("--ip <address>", "a client IP address"),
  option("--ip-defaults", "the default of all IP addresses"),
];

export function defineCommand(command: Command, terminal: Terminal): void {
  const entities = parseEntityOptions(command);
  const typeArgument = { "[type]": [...types, ...quotaEntityTypes].join(", ") };
  const describing = {
    options: [...entityOptions(), option("--all", "include default values")],
    run: (names: readonly string[], options: ConfigsOptions) =>
      run(terminal, { action: "describe", entities, names }, options),
  };
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<ConfigsOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: {
      ...describing,
      example: "samsa configs --topic orders",
      refuses: ["--add-config", "--add-config-file", "--delete-config"],
    },
    actions: {
      describe: {
        ...describing,
        description: "show settings, quotas and logins",
        arguments: { ...typeArgument, "[name]": "its name; by default all of the type" },
        example: "samsa configs describe topic orders --all",
      },
      alter: {
        description: "change or reset settings, quotas and logins",
        arguments: { ...typeArgument, "[name]": "its name", "[settings...]": "as key=value" },
        options: [
          ...entityOptions(),
          option("--add-config <list>", "key=value,key=[a,b]; may be repeated", joinRepeatedList),
          option("--add-config-file <file>", "a file with the settings to change", (path) =>
            resolveFromCallerDirectory(path),
          ),
          option("--delete-config <list>", "comma-separated keys to reset to their defaults", joinRepeatedList),
          dryRunOption(),
        ],
        example: "samsa configs alter topic orders retention.ms=86400000",
        changes: true,
        tolerates: ["--all"],
        run: (names, options) => run(terminal, { action: "alter", entities, names }, options),
      },
    },
  });
}

interface Call {
  readonly action: "describe" | "alter";
  readonly entities: ConfigEntities;
  readonly names: readonly string[];
}

async function run(terminal: Terminal, { action, entities, names }: Call, options: ConfigsOptions): Promise<void> {
  const checkSelection = (used: readonly NamedEntity[]): void => {
    const unused = findUnusedEntity(options, entities, used);
    if (unused === undefined) return;
    const problem = `${unused} has no effect, because the command takes one resource at a time.`;
    if (action === "alter") throw new StartError(`${problem}\nNothing was changed.`);
    terminal.writeMessage(`Warning: ${problem}`);
  };
  const { quotaEntities, rest: settings } = parseQuotaEntities(options, entities, names);
  if (quotaEntities.length > 0) {
    checkSelection(quotaEntities);
    if (action === "alter")
      return withAdmin(options, (admin) =>
        alterQuotaEntity(terminal, admin, quotaEntities, changesOf(options, settings), options),
      );
    refuseMore(settings);
    return withAdmin(options, (admin) => describeQuotaEntity(terminal, admin, quotaEntities, options));
  }
  const { resource, rest } = resourceOf(options, names);
  checkSelection([resource]);
  await withAdmin(options, async ({ configs, topics, cluster }) => {
    if (action === "alter") return alter(terminal, configs, { ...resource, rest }, options);
    refuseMore(rest);
    const all = async (): Promise<string[]> => {
      if (resource.type === "topic") return (await topics.list()).map(({ name }) => name);
      if (!resource.type.startsWith("broker")) return configs.list(resource.type);
      return (await cluster.describe()).brokers.map(({ id }) => String(id));
    };
    const chosen = resource.name === undefined ? await all() : [resource.name];
    await describe(
      terminal,
      configs,
      chosen.map((name) => ({ type: resource.type, name })),
      options,
    );
  });
}

interface NamedEntity {
  readonly type: string;
  readonly name: string | undefined;
}

/** Returns an option that names something else than the `used` entities. */
function findUnusedEntity(
  options: ConfigsOptions,
  entities: ConfigEntities,
  used: readonly NamedEntity[],
): string | undefined {
  const short = [
    ...types.map((type) => ({ type, name: options[camelCase(type)] })),
    ...quotaEntityTypes.map((type) => ({ type, name: options[type] })),
    { type: "broker", name: options.brokerDefaults && "" },
  ].find(({ type, name }) => name !== undefined && !used.some((each) => each.type === type && each.name === name));
  if (short !== undefined) return short.name === "" ? `--${short.type}-defaults` : `--${short.type} ${short.name}`;
  const type = entities.types.find((word) => !used.some((each) => [each.type, `${each.type}s`].includes(word)));
  if (type !== undefined) return `--entity-type ${type}`;
  const name = entities.names.find((word) => !used.some((each) => each.name === word));
  return name === "" ? "--entity-default" : name && `--entity-name ${name}`;
}

function refuseMore(rest: readonly string[]): void {
  if (rest.length > 0)
    throw new StartError(`Unexpected arguments: ${rest.join(" ")}. describe accepts only a type and a name.`);
}

interface Chosen {
  readonly type: Type;
  /** Undefined for all resources of the type. */
  readonly name: string | undefined;
}

/** Finds the resource from Kafka's options, or from arguments such as `topic orders`. */
function resourceOf(options: ConfigsOptions, words: readonly string[]): { resource: Chosen; rest: readonly string[] } {
  const short = types
    .map((type) => ({ type, name: options[camelCase(type)] }))
    .filter(({ name }) => name !== undefined);
  if (options.brokerDefaults === true) short.push({ type: "broker", name: "" });
  if (short.length > 1)
    throw new StartError("Specify only one resource: a topic, a broker, a group or a client metrics subscription.");
  if (short[0] !== undefined) return { resource: { type: short[0].type, name: short[0].name }, rest: words };
  if (options.entityType !== undefined) {
    const name = options.entityDefault === true ? "" : options.entityName?.at(-1);
    return { resource: { type: typeOf(options.entityType.at(-1) ?? ""), name }, rest: words };
  }
  const [type, name, ...rest] = words;
  return {
    resource: {
      type: typeOf(requireArgument(type, `samsa configs describe TYPE NAME, with a type of ${types.join(", ")}`)),
      name,
    },
    rest,
  };
}

const camelCase = (type: Type) =>
  ({
    topic: "topic",
    broker: "broker",
    group: "group",
    "client-metrics": "clientMetrics",
    "broker-logger": "brokerLogger",
  })[type] as "topic" | "broker" | "group" | "clientMetrics" | "brokerLogger";

function typeOf(word: string): Type {
  const type = types.find((each) => each === word || `${each}s` === word);
  if (type !== undefined) return type;
  const nearest = findMostSimilarName(word, types);
  throw new StartError(
    `Unknown type ${word}; ${nearest === undefined ? `expected one of: ${types.join(", ")}` : `did you mean ${nearest}?`}`,
  );
}

async function describe(
  terminal: Terminal,
  configs: Admin["configs"],
  resources: readonly Resource[],
  options: ConfigsOptions,
): Promise<void> {
  const outcomes = await configs.describe(resources);
  const rows = successfulOutcomes(terminal, outcomes).flatMap(({ type, name, configs: entries }) =>
    entries
      .filter(({ source }) => options.all === true || source === ownSource({ type, name }))
      .map((entry) => ({ type, resource: name, ...entry }))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  );
  const failed = outcomes.flatMap(({ type, name: resource, error }) =>
    error === undefined ? [] : [{ type, resource, error }],
  );
  printResult(
    terminal,
    options,
    [...rows, ...failed],
    () =>
      formatTable(rows, {
        TYPE: ({ type }) => type,
        NAME: ({ resource }) => (resource === "" ? "(all)" : resource),
        KEY: ({ name }) => name,
        VALUE: ({ value, isSensitive }) => (isSensitive ? "(hidden)" : (value ?? "")),
        SOURCE: ({ source }) => source,
      }),
    () =>
      resources
        .map(({ type, name }) => {
          const own = rows.filter((row) => row.type === type && row.resource === name);
          return formatEntityConfigs(name === "" ? `the default ${type}` : `${type} ${name}`, own, options);
        })
        .join(""),
  );
}

/** Returns the config source of the resource's own settings, as Kafka's tool names it. */
function ownSource({ type, name }: Resource): string {
  if (type === "broker" && name === "") return "DYNAMIC_DEFAULT_BROKER_CONFIG";
  return `DYNAMIC_${type.toUpperCase().replace("-", "_")}_CONFIG`;
}

/** Throws `StartError` if there are no changes. */
function changesOf(options: ConfigsOptions, settings: readonly string[]) {
  const set = new Map([
    ...(options.addConfigFile === undefined ? [] : readProperties(options.addConfigFile)),
    ...settingsOf(options.addConfig ?? ""),
    ...settings.flatMap(settingsOf),
  ]);
  const remove = (options.deleteConfig ?? "")
    .split(",")
    .map((key) => key.trim())
    .filter((key) => key !== "");
  if (set.size + remove.length === 0)
    throw new StartError("Nothing to change: use --add-config key=value or --delete-config key.");
  return { set, remove };
}

async function alter(
  terminal: Terminal,
  configs: Admin["configs"],
  { type, name, rest }: Chosen & { readonly rest: readonly string[] },
  options: ConfigsOptions,
): Promise<void> {
  const { set, remove } = changesOf(options, rest);
  if (name === undefined) throw new StartError(`Missing name of the ${type}.`);
  // Brokers silently ignore the removal of unknown keys.
  if (remove.length > 0) await refuseUnknownKeys(configs, { type, name }, remove);
  const outcomes = await configs.alter([{ type, name, set: Object.fromEntries(set), remove }], {
    validateOnly: options.dryRun === true,
  });
  const refusal = outcomes[0]?.error;
  // A description lacks Samsa's own keys until they are set, so it cannot overrule a broker that knows the key.
  if (refusal?.code === "INVALID_CONFIG" && !refusal.message.includes("Invalid value"))
    await refuseUnknownKeys(configs, { type, name }, [...set.keys()]);
  const altered = successfulOutcomes(terminal, outcomes);
  const isDone = altered.length > 0;
  const title = name === "" ? "all brokers" : `${type} ${name}`;
  if (options.dryRun)
    return printDryRun(terminal, options, outcomes, isDone ? plannedConfigChanges(title, set, remove) : []);
  printResult(
    terminal,
    options,
    outcomes,
    () => (isDone ? `Updated the configuration of ${title}.\n` : ""),
    () =>
      isDone
        ? `Completed updating ${name === "" ? `default config for ${type}s in the cluster` : `config for ${type} ${name}`}.\n`
        : "",
  );
}

/** Throws `StartError` for an unknown key, with a similar one if there is one. */
async function refuseUnknownKeys(
  configs: Admin["configs"],
  resource: Resource,
  keys: readonly string[],
): Promise<void> {
  const [described] = await configs.describe([resource]);
  const known = (described?.configs ?? []).map(({ name }) => name);
  for (const key of keys) {
    // Brokers report the settings of single listeners only if they are set.
    if (known.length === 0 || known.includes(key) || key.startsWith("listener.name.")) continue;
    const nearest = findMostSimilarName(key, known);
    throw new StartError(`Unknown setting ${key}${nearest === undefined ? "." : `; did you mean ${nearest}?`}`);
  }
}

/** Parses `a=1,b=[2,3]`; brackets protect the commas of a list. */
function settingsOf(text: string): [string, string][] {
  if (text.trim() === "") return [];
  return text.split(/,(?![^[\]]*\])/).map((pair) => {
    const equals = pair.indexOf("=");
    if (equals <= 0) throw new StartError(`${pair}: expected key=value`);
    return [
      pair.slice(0, equals).trim(),
      pair
        .slice(equals + 1)
        .trim()
        .replace(/^\[(.*)\]$/s, "$1"),
    ];
  });
}
