/**
 * `samsa offsets`: kafka-get-offsets.sh. Shows the first and last offsets of partitions, or the offset for a timestamp.
 */
import type { Admin, TopicPartition } from "@samsa/client";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withAdmin } from "../cluster-command/connection.ts";
import { findMatchingPartitions, parsePartitionNumbers } from "../cluster-command/partition-names.ts";
import { listTopicsIncluding, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { formatPartitionOffsets } from "../kafka-output/topics.ts";
import { printErrors, printResult } from "../terminal/output.ts";
import { formatTable, unknownCellText } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface OffsetsOptions extends ClusterOptions {
  readonly topic?: string;
  readonly partitions?: string;
  readonly topicPartitions?: string;
  readonly time?: string;
  readonly excludeInternalTopics?: true;
}

type At = Parameters<Admin["records"]["offsets"]>[1];

/** Includes the numbers that Kafka's tool accepts. */
const namedTimes: Readonly<Record<string, At>> = {
  latest: "latest",
  "-1": "latest",
  earliest: "earliest",
  "-2": "earliest",
  "max-timestamp": "max-timestamp",
  "-3": "max-timestamp",
  "earliest-local": "earliest-local",
  "-4": "earliest-local",
  "latest-tiered": "latest-tiered",
  "-5": "latest-tiered",
  "earliest-pending-upload": "earliest-pending-upload",
  "-6": "earliest-pending-upload",
};

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("[topics...]", "the topics; by default all")
    .option("--topic <pattern>", "same as the argument")
    .option("--partitions <list>", "only these partitions, such as 0,2")
    .option("--topic-partitions <list>", "patterns such as orders:0-3,paid:1; the end of a range is exclusive")
    .option(
      "--time <time>",
      "the first record since this timestamp in milliseconds, or earliest, latest, max-timestamp …",
    )
    .option("--exclude-internal-topics", "without internal topics");
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, {
    example: "samsa offsets orders --time earliest",
    unusedWith: { "--topic-partitions": ["--topic", "--partitions"] },
  });
  command.action(async (names: readonly string[], options: OffsetsOptions) => {
    if (options.topicPartitions !== undefined && names.length > 0)
      terminal.writeMessage("Warning: names of topics have no effect with --topic-partitions.");
    const at = options.time === undefined ? undefined : parseTime(options.time);
    await withAdmin(options, async (admin) => {
      const partitions = await chosen(admin, names, options);
      await (at === undefined
        ? showEnds(terminal, admin, partitions, options)
        : showOffsets(terminal, admin, partitions, at, options));
    });
  });
}

function parseTime(text: string): At {
  const at = namedTimes[text.toLowerCase()] ?? (/^\d+$/.test(text) ? Number(text) : undefined);
  if (at === undefined)
    throw new StartError(`--time ${text}: expected milliseconds, or one of ${Object.keys(namedTimes).join(", ")}`);
  return at;
}

async function chosen(admin: Admin, names: readonly string[], options: OffsetsOptions): Promise<TopicPartition[]> {
  const all = (await listTopicsIncluding(admin, [...names, options.topic ?? ""])).filter(
    ({ isInternal }) => !(isInternal && options.excludeInternalTopics === true),
  );
  if (options.topicPartitions !== undefined) return findMatchingPartitions(all, options.topicPartitions);
  const requested = options.partitions === undefined ? undefined : parsePartitionNumbers(options.partitions);
  const topics = selectRequestedTopics(all, [...names, ...(options.topic === undefined ? [] : [options.topic])]);
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions
      .filter(({ partition }) => requested?.includes(partition) ?? true)
      .map(({ partition }) => ({ topic, partition })),
  );
}

async function showEnds(
  terminal: Terminal,
  admin: Admin,
  partitions: readonly TopicPartition[],
  options: OffsetsOptions,
): Promise<void> {
  const [first, last] = await Promise.all([
    admin.records.offsets(partitions, "earliest"),
    admin.records.offsets(partitions, "latest"),
  ]);
  const rows = last.map((end, index) => {
    const start = first[index];
    const { topic, partition } = end;
    if (end.error !== undefined || start === undefined || start.error !== undefined)
      return { topic, partition, earliest: null, latest: null, records: null, error: end.error ?? start?.error };
    return { topic, partition, earliest: start.offset, latest: end.offset, records: end.offset - start.offset };
  });
  printErrors(terminal, rows);
  printResult(
    terminal,
    options,
    rows,
    () =>
      formatTable(rows, {
        TOPIC: ({ topic }) => topic,
        PARTITION: ({ partition }) => partition,
        EARLIEST: ({ earliest }) => earliest ?? unknownCellText,
        LATEST: ({ latest }) => latest ?? unknownCellText,
        RECORDS: ({ records }) => records ?? unknownCellText,
      }),
    () => formatPartitionOffsets(rows.map(({ topic, partition, latest: offset }) => ({ topic, partition, offset }))),
  );
}

async function showOffsets(
  terminal: Terminal,
  admin: Admin,
  partitions: readonly TopicPartition[],
  at: At,
  options: OffsetsOptions,
): Promise<void> {
  const found = await admin.records.offsets(partitions, at);
  printErrors(terminal, found);
  // Partitions without such a record are omitted, as in Kafka's tool.
  const rows = found
    .filter(({ offset }) => offset === undefined || offset >= 0)
    .map(({ topic, partition, offset, error }) =>
      error === undefined ? { topic, partition, offset } : { topic, partition, offset: null, error },
    );
  printResult(
    terminal,
    options,
    rows,
    () =>
      formatTable(rows, {
        TOPIC: ({ topic }) => topic,
        PARTITION: ({ partition }) => partition,
        OFFSET: ({ offset }) => offset ?? unknownCellText,
      }),
    () => formatPartitionOffsets(rows),
  );
}
