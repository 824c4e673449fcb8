/**
 * `samsa elect-leaders`: kafka-leader-election.sh. Makes the preferred replica the leader again or, with an unclean
 * election, another one if no replica is in sync.
 */
import type { Admin, TopicPartition } from "@samsa/client";
import { type Command, InvalidArgumentError, Option } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withAdmin } from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { readJsonList } from "../cluster-command/json-file.ts";
import { parseNumberList, resolvePartitionArguments } from "../cluster-command/partition-names.ts";
import { formatPartitionName } from "../reassignment/sizes.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface ElectOptions extends ClusterOptions, DryRunOptions {
  readonly electionType: "preferred" | "unclean";
  readonly topic?: string;
  readonly partition?: readonly number[];
  readonly allTopicPartitions?: true;
  readonly pathToJsonFile?: string;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("[places...]", "topics or partitions, such as orders or orders:0,2; by default all")
    .addOption(
      new Option(
        "--election-type <type>",
        "preferred: the first replica, if it is in sync; unclean: the most complete live replica if none is in sync, which can lose records",
      )
        .choices(["preferred", "unclean"])
        .default("preferred"),
    )
    .option("--topic <name>", "a topic")
    .option("--partition <number>", "with --topic: only these partitions, such as 0,2", numbers)
    .option("--all-topic-partitions", "all partitions; required for an unclean election without names")
    .option(
      "--path-to-json-file <file>",
      'the partitions in a JSON file: {"partitions": [{"topic": …, "partition": …}]}',
      (path) => resolveFromCallerDirectory(path),
    );
  command.addOption(dryRunOption());
  addClusterOptions(command, "--admin.config");
  addOutputOptions(command);
  setUsage(command, { example: "samsa elect-leaders orders", changes: true });
  command.action(async (args: readonly string[], options: ElectOptions) => {
    const { electionType: election } = options;
    await withAdmin(options, async (admin) => {
      const partitions = await chosen(admin, args, options);
      if (options.dryRun) return showElections(terminal, admin, partitions, options);
      const outcomes = await admin.partitions.electLeaders(partitions, { election });
      const settled = successfulOutcomes(terminal, outcomes);
      printResult(terminal, options, outcomes, () =>
        formatTable(settled, {
          TOPIC: ({ topic }) => topic,
          PARTITION: ({ partition }) => partition,
          LEADER: ({ isElected }) => (isElected ? "elected" : "already the leader"),
        }),
      );
      if (outcomes.length === 0) terminal.writeMessage("All partitions are already led by the right replica.");
    });
  });
}

async function showElections(
  terminal: Terminal,
  admin: Admin,
  chosen: readonly TopicPartition[] | null,
  options: ElectOptions,
): Promise<void> {
  const names = chosen && new Set(chosen.map(formatPartitionName));
  const needed = (await admin.topics.list()).flatMap(({ name: topic, partitions }) =>
    partitions
      .filter(({ leader, replicas }) => (options.electionType === "unclean" ? leader < 0 : leader !== replicas[0]))
      .map(({ partition }) => ({ topic, partition }))
      .filter((each) => names?.has(formatPartitionName(each)) ?? true),
  );
  printDryRun(
    terminal,
    options,
    needed,
    needed.map((each) => `request an election for ${formatPartitionName(each)}`),
  );
}

function numbers(text: string, previous: readonly number[] = []): readonly number[] {
  const found = parseNumberList(text);
  if (found === undefined) throw new InvalidArgumentError("Expected partition numbers such as 0,2.");
  return [...previous, ...found];
}

/** Returns null for all partitions. */
async function chosen(
  admin: Admin,
  args: readonly string[],
  options: ElectOptions,
): Promise<readonly TopicPartition[] | null> {
  const { topic, partition, pathToJsonFile: file, allTopicPartitions } = options;
  if (partition !== undefined && topic === undefined) throw new StartError("--partition requires --topic.");
  const ofTopic = partition === undefined ? "" : `:${partition.join()}`;
  const texts = [...args, ...(topic === undefined ? [] : [`${topic}${ofTopic}`])];
  const isNamed = texts.length > 0 || file !== undefined;
  if (isNamed && allTopicPartitions === true)
    throw new StartError("--all-topic-partitions cannot be combined with topic names.");
  if (!isNamed && allTopicPartitions !== true && options.electionType === "unclean")
    throw new StartError(
      "Specify partitions or --all-topic-partitions: an unclean election loses the records that the new leader does not have.",
    );
  if (!isNamed) return null;
  const ofFile =
    file === undefined
      ? []
      : readJsonList(file, { list: "partitions", isItem: isPartition, fields: "topic and partition" });
  return [
    ...ofFile.map((each) => ({ topic: each.topic, partition: each.partition })),
    ...(await resolvePartitionArguments(admin, texts)),
  ];
}

function isPartition(value: unknown): value is TopicPartition {
  if (typeof value !== "object" || value === null) return false;
  const { topic, partition } = value as Partial<TopicPartition>;
  return typeof topic === "string" && Number.isInteger(partition);
}
