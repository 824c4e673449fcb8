/** `samsa topics`: kafka-topics.sh with its options. */

import type { Admin } from "@samsa/client";
import { findTopicsWithFixedKeys } from "@samsa/client/internals";
import type { Command, Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { listTopicsIncluding, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { keepPlacement } from "../reassignment/keep-placement.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type DescribeTopicsFilters, describeTopics, hasDescribeFilter } from "./topics-describe.ts";
import { refuseUnnamedLoss } from "./unnamed-loss.ts";
import {
  addUnsupportedTableHint,
  describeTableConfigs,
  type IcebergTableOptions,
  icebergTableOptions,
  tableConfigChanges,
  topicConfigsForTable,
  waitForIcebergTable,
} from "./with-table.ts";

interface TopicsOptions
  extends Omit<ClusterOptions, "commandConfig">,
    DescribeTopicsFilters,
    IcebergTableOptions,
    DryRunOptions {
  readonly topic?: readonly string[];
  readonly topicId?: string;
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly replicaAssignment?: string;
  readonly config?: readonly string[];
  readonly deleteConfig?: readonly string[];
  readonly ifExists?: true;
  readonly ifNotExists?: true;
  readonly excludeInternal?: true;
  readonly keepForever?: true;
  readonly moveKeys?: true;
}

/** Unlimited retention, with a day of it on the brokers. Hourly segments limit the data that is not uploaded yet. */
const keepForeverConfigs = {
  "remote.storage.enable": "true",
  "retention.ms": "-1",
  "retention.bytes": "-1",
  "local.retention.ms": "86400000",
  "segment.ms": "3600000",
};

const catalogFlags = ["--tables-url", "--user", "--password-file"];
const pageSizeFlag = "--partition-size-limit-per-response";
const topicArguments = { "[topics...]": "names or patterns" };

const topicOption = (): Option =>
  option("--topic <name>", "same as the argument; may be repeated", collectRepeatedOption);
const selectionOptions = (): Option[] => [
  topicOption(),
  option("--topic-id <id>", "the topic id"),
  option("--if-exists", "ignore missing topics"),
  option("--exclude-internal", "without internal topics"),
];
const layoutOptions = (): Option[] => [
  option("--partitions <number>", "the number of partitions", parseWholeNumber),
  option("--replica-assignment <list>", "the brokers of each partition, such as 1:2,2:3"),
  option("--keep-forever", "keep all records, those of the last day on the brokers and older ones in remote storage"),
];
const filterOptions = (): Option[] => [
  option("--topics-with-overrides", "only topics with configuration overrides"),
  option("--unavailable, --unavailable-partitions", "only partitions without a leader"),
  option("--under-replicated, --under-replicated-partitions", "only partitions with out-of-sync replicas"),
  option(
    "--under-min-isr, --under-min-isr-partitions",
    "only partitions with fewer in-sync replicas than min.insync.replicas",
  ),
  option("--at-min-isr, --at-min-isr-partitions", "only partitions with exactly min.insync.replicas in-sync replicas"),
  option("--exit-code", "with --under-replicated and similar filters: exit with code 1 if a partition matches"),
];

export function defineCommand(command: Command, terminal: Terminal): void {
  const onTopics =
    (work: typeof create) =>
    (names: readonly string[], options: TopicsOptions): Promise<void> => {
      if (options.deleteConfig !== undefined)
        throw new StartError(
          "--delete-config is not supported; use samsa configs alter topic NAME --delete-config KEY",
        );
      if (options.exitCode === true && !hasDescribeFilter(options))
        throw new StartError("--exit-code requires a filter, such as --under-replicated.");
      return withAdmin(options, (admin) => work(terminal, admin, [...(options.topic ?? []), ...names], options));
    };
  command.addOption(
    option("--delete-config <key>", "not supported: use `samsa configs`", collectRepeatedOption).hideHelp(),
  );
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<TopicsOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: {
      options: [...selectionOptions(), ...filterOptions()],
      example: "samsa topics --under-replicated",
      run: onTopics(show("overview")),
    },
    actions: {
      list: {
        description: "print the names of topics",
        arguments: topicArguments,
        options: selectionOptions(),
        example: "samsa topics list --exclude-internal",
        refuses: filterOptions().map(({ long = "" }) => long),
        run: onTopics(show("list")),
      },
      describe: {
        description: "show the partitions, replicas and settings of topics",
        arguments: topicArguments,
        options: [
          ...selectionOptions(),
          ...filterOptions(),
          option(`${pageSizeFlag} <number>`, "", parseWholeNumber).hideHelp(),
        ],
        example: "samsa topics describe orders",
        unused: [pageSizeFlag],
        run: onTopics(show("describe")),
      },
      create: {
        description: "create topics",
        arguments: { "[topics...]": "the names" },
        options: [
          topicOption(),
          ...layoutOptions(),
          option("--replication-factor <number>", "the number of replicas", parseWholeNumber),
          option("--config <key=value>", "a topic setting; may be repeated", collectRepeatedOption),
          option("--if-not-exists", "ignore existing topics"),
          ...icebergTableOptions(),
          dryRunOption(),
        ],
        example: "samsa topics create payments --partitions 3 --config retention.ms=86400000",
        changes: true,
        tolerates: [...catalogFlags, pageSizeFlag, "--exclude-internal", "--no-table"],
        unusedWithout: { "--table": catalogFlags },
        run: onTopics(create),
      },
      alter: {
        description: "add partitions to topics, keep them for ever, or make them tables",
        arguments: topicArguments,
        options: [
          ...selectionOptions(),
          ...layoutOptions(),
          ...icebergTableOptions(),
          option("--move-keys", "add partitions to a compacted topic too, although old and deleted rows can come back"),
          option("--no-table", "stop writing to the table; its files remain"),
          dryRunOption(),
        ],
        example: "samsa topics alter payments --partitions 6",
        changes: true,
        tolerates: [...catalogFlags, pageSizeFlag],
        hints: {
          "--config": "Use samsa configs alter topic NAME KEY=VALUE.",
          "--replication-factor": "Use samsa reassign --topics NAME --replication-factor NUMBER.",
        },
        unusedWith: {
          "--keep-forever": ["--table", "--no-table", "--latest", "--columns", "--table-name", "--replace-table"],
        },
        unusedWithout: { "--table": catalogFlags, "--partitions": ["--replica-assignment", "--move-keys"] },
        run: onTopics(alter),
      },
      delete: {
        description: "delete topics with all their records; a pattern deletes only empty topics",
        arguments: topicArguments,
        options: [...selectionOptions(), dryRunOption()],
        example: "samsa topics delete payments",
        changes: true,
        tolerates: [...catalogFlags, pageSizeFlag, "--replication-factor"],
        run: onTopics(remove),
      },
    },
  });
}

function show(action: "overview" | "list" | "describe"): typeof create {
  return async (terminal, admin, requested, options) => {
    const topics = await existing(admin, requested, options);
    if (action === "describe" || hasDescribeFilter(options) || options.topicsWithOverrides)
      return describeTopics(terminal, admin, topics, options);
    const rows = topics.map(({ name, isInternal, partitions }) => ({
      name,
      isInternal,
      partitions: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 0,
    }));
    // Scripts for Kafka's tool expect one name per line.
    const names = () => rows.map(({ name }) => `${name}\n`).join("");
    const overview = () =>
      formatTable(rows, {
        TOPIC: ({ name }) => name,
        PARTITIONS: ({ partitions }) => partitions,
        REPLICAS: ({ replicationFactor }) => replicationFactor,
      });
    printResult(terminal, options, rows, action === "list" ? names : overview);
  };
}

async function existing(
  admin: Admin,
  requested: readonly string[],
  { topicId, ifExists, excludeInternal }: TopicsOptions,
) {
  const all = (await listTopicsIncluding(admin, ifExists === true ? [] : requested)).filter(
    ({ isInternal }) => !(isInternal && excludeInternal === true),
  );
  if (topicId !== undefined) {
    const found = all.filter(({ id }) => id === topicId);
    if (found.length === 0 && ifExists !== true) throw new StartError(`No topic has the id ${topicId}.`);
    if (found.length > 0 && !requested.every((name) => exists(found, name)))
      throw new StartError(
        `--topic-id is that of ${found[0]?.name}, but other topics are named. Give only one of them.`,
      );
    return found;
  }
  const existing = ifExists === true ? requested.filter((name) => exists(all, name)) : requested;
  return requested.length > 0 && existing.length === 0 ? [] : selectRequestedTopics(all, existing);
}

function exists(all: Parameters<typeof selectRequestedTopics>[0], name: string): boolean {
  try {
    return selectRequestedTopics(all, [name]).length > 0;
  } catch (error) {
    if (error instanceof StartError) return false;
    throw error;
  }
}

async function create(
  terminal: Terminal,
  admin: Admin,
  names: readonly string[],
  options: TopicsOptions,
): Promise<void> {
  requireArgument(names[0], "samsa topics create NAME");
  const { partitions, replicationFactor, ifNotExists } = options;
  const assignments = assignmentsOf(options);
  const configs = {
    ...(options.keepForever === true ? keepForeverConfigs : {}),
    ...topicConfigsForTable(options, names),
    ...Object.fromEntries((options.config ?? []).map(keyAndValue)),
  };
  const outcomes = await admin.topics.tryCreate(
    names.map((name) => ({
      name,
      configs,
      ...(partitions === undefined ? {} : { partitions }),
      ...(replicationFactor === undefined ? {} : { replicationFactor }),
      ...(assignments === undefined ? {} : { assignments }),
    })),
    { validateOnly: options.dryRun === true, waitForQuota: "within-timeout" },
  );
  const counted = outcomes.filter(({ error }) => !(ifNotExists === true && error?.code === "TOPIC_ALREADY_EXISTS"));
  const created = successfulOutcomes(terminal, counted.map(addUnsupportedTableHint));
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      counted,
      created.map(({ name }) => `create topic ${name}`),
    );
  printResult(terminal, options, counted, () => created.map(({ name }) => `Created topic ${name}.\n`).join(""));
  if (assignments !== undefined) await keepPlacement(terminal, admin, created);
  if (options.table === true) for (const { name } of created) await addTable(terminal, admin, name, options);
}

async function alter(
  terminal: Terminal,
  admin: Admin,
  requested: readonly string[],
  options: TopicsOptions,
): Promise<void> {
  requireArgument(requested[0], "samsa topics alter NAME --partitions NUMBER");
  const { partitions } = options;
  if (options.keepForever === true) {
    if (partitions !== undefined) throw new StartError("--keep-forever and --partitions cannot be combined.");
    return keepForever(terminal, admin, requested, options);
  }
  if (options.table !== undefined) {
    if (partitions !== undefined) throw new StartError("--table and --partitions cannot be combined.");
    return alterTables(terminal, admin, requested, options);
  }
  topicConfigsForTable(options, requested);
  if (partitions === undefined) throw new StartError("Missing --partitions; use samsa configs to change settings.");
  const assignments = assignmentsOf(options);
  const topics = await existing(admin, requested, options);
  const growing = topics.filter((topic) => topic.partitions.length < partitions).map(({ name }) => name);
  const refusals = [...(await findTopicsWithFixedKeys(admin, options.moveKeys ? [] : growing)).values()];
  if (refusals.length > 0)
    throw new StartError(
      `${refusals.join("\n")}\nCopy the records to a new topic instead, or accept that with --move-keys.`,
    );
  const outcomes = await admin.topics.addPartitions(
    topics.map((topic) => ({
      name: topic.name,
      partitions,
      // The assignments of existing partitions are only repeated, so they are skipped.
      ...(assignments === undefined ? {} : { assignments: assignments.slice(topic.partitions.length) }),
    })),
    { validateOnly: options.dryRun === true, waitForQuota: "within-timeout" },
  );
  const altered = successfulOutcomes(terminal, outcomes);
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      outcomes,
      altered.map(({ name }) => `give topic ${name} ${partitions} partitions`),
    );
  printResult(terminal, options, outcomes, () =>
    altered.map(({ name }) => `Topic ${name} has ${partitions} partitions.\n`).join(""),
  );
  if (assignments !== undefined) await keepPlacement(terminal, admin, altered);
}

const resumeWarning =
  "Retention and compaction no longer wait for the table. A later --table continues it, and it warns if it has missed records.";

/** Changes whether the topics are tables. */
async function alterTables(
  terminal: Terminal,
  admin: Admin,
  requested: readonly string[],
  options: TopicsOptions,
): Promise<void> {
  const topics = await existing(admin, requested, options);
  const names = topics.map(({ name }) => name);
  const change = tableConfigChanges(options, names);
  const earlier = options.table === true && names[0] !== undefined ? await describeTableConfigs(admin, names[0]) : {};
  const outcomes = await admin.configs.alter(
    names.map((name) => ({ type: "topic" as const, name, ...change })),
    { validateOnly: options.dryRun === true },
  );
  const altered = successfulOutcomes(terminal, outcomes.map(addUnsupportedTableHint));
  const verb = options.replaceTable ? "replace" : options.table ? "write" : "stop writing";
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      outcomes,
      altered.map(({ name }) => `${verb} the table of topic ${name}`),
    );
  if (options.table === true) for (const { name } of altered) await addTable(terminal, admin, name, options, earlier);
  else
    printResult(terminal, options, outcomes, () =>
      altered
        .map(
          ({ name }) => `Topic ${name} is no longer written to a table. The table's files remain.\n${resumeWarning}\n`,
        )
        .join(""),
    );
}

async function addTable(
  terminal: Terminal,
  admin: Admin,
  topic: string,
  options: TopicsOptions,
  earlier: Readonly<Record<string, string>> = {},
): Promise<void> {
  const made = await waitForIcebergTable({ terminal, admin }, topic, options, earlier);
  if (made !== undefined && options.json !== true)
    printResult(terminal, options, made, () => `The table ${made.name} is at ${made.location}.\n`);
}

async function keepForever(
  terminal: Terminal,
  admin: Admin,
  requested: readonly string[],
  options: TopicsOptions,
): Promise<void> {
  const topics = await existing(admin, requested, options);
  const changes = topics.map(({ name }) => ({ type: "topic" as const, name, set: keepForeverConfigs }));
  const outcomes = await admin.configs.alter(changes, { validateOnly: options.dryRun === true });
  const altered = successfulOutcomes(terminal, outcomes);
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      outcomes,
      altered.map(({ name }) => `keep topic ${name} for ever`),
    );
  printResult(terminal, options, outcomes, () =>
    altered.map(({ name }) => `Topic ${name} is kept for ever.\n`).join(""),
  );
}

async function remove(
  terminal: Terminal,
  admin: Admin,
  requested: readonly string[],
  options: TopicsOptions,
): Promise<void> {
  requireArgument(requested[0], "samsa topics delete NAME");
  const topics = await existing(admin, requested, options);
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      topics.map(({ name }) => ({ name })),
      topics.map(({ name }) => `delete topic ${name}`),
    );
  if (topics.length === 0) return printResult(terminal, options, [], () => "");
  if (terminal.isForKafkaScripts !== true) await refuseUnnamedLoss(admin, topics, requested);
  const outcomes = await admin.topics.delete(
    topics.map(({ name }) => name),
    { waitForQuota: "within-timeout" },
  );
  const deleted = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () => deleted.map(({ name }) => `Deleted topic ${name}.\n`).join(""));
}

function assignmentsOf({ replicaAssignment }: TopicsOptions): number[][] | undefined {
  if (replicaAssignment === undefined) return undefined;
  if (!/^\d+(:\d+)*(,\d+(:\d+)*)*$/.test(replicaAssignment))
    throw new StartError(
      `--replica-assignment ${replicaAssignment}: expected brokers of each partition, such as 1:2,2:3`,
    );
  return replicaAssignment.split(",").map((brokers) => brokers.split(":").map(Number));
}

function keyAndValue(text: string): [string, string] {
  const equals = text.indexOf("=");
  if (equals <= 0) throw new StartError(`--config ${text}: expected key=value`);
  return [text.slice(0, equals).trim(), text.slice(equals + 1).trim()];
}
