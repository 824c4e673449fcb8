/** `samsa remote-storage`: how much of each tiered partition is in remote storage, and how far that is behind; and the journal of a diskless node. */
import type { Admin, Kafka, KafkaError, TopicPartition } from "@samsa/client";
import { readableSize } from "@samsa/env";
import { Argument, type Command, type Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { option } from "../cluster-command/actions.ts";
import { addClusterOptions, addOutputOptions, withAdmin } from "../cluster-command/connection.ts";
import { listTopicsIncluding, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { describeServers } from "../servers/cluster-servers.ts";
import { printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable, unknownCellText } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { buildDisklessJournalReport, formatDisklessJournalReport } from "./remote-storage-journal.ts";
import { type RecoverTopicsOptions, recoverTopics } from "./remote-storage-recover.ts";

const tieredKey = "remote.storage.enable";

export interface RestoreResult {
  readonly directory: string;
  readonly files: number;
  readonly sizeInBytes: number;
  readonly lastObject: number;
}

type Restore = (store: string, directory: string) => Promise<RestoreResult>;

interface RemoteStorageOptions extends RecoverTopicsOptions {
  readonly journal?: true;
}

/** `restore` comes from the package that can open stores. */
export function defineCommand(command: Command, terminal: Terminal, restore?: Restore): void {
  const recoverOptions = (): Option[] => [
    option("--all", "all topics"),
    option("--without-schemas", "do not restore the saved schemas"),
  ];
  const recoverFlags = recoverOptions().map(({ long = "" }) => long);
  const words = new Argument("[topics...]", "the topics; by default all that use remote storage");
  words.argChoices = ["recover", "restore"];
  setUsage(command, { example: "samsa remote-storage", unused: recoverFlags, refuses: recoverFlags })
    .addArgument(words)
    .option("--journal", "show only the journal of a diskless node")
    .action((names: readonly string[], options: RemoteStorageOptions) => show(terminal, names, options));
  const recover = setUsage(command.command("recover"), {
    example: "samsa remote-storage recover",
    changes: ({ all }, names) => all === true || names.length > 0,
  })
    .description("bring topics back from remote storage when their cluster is lost")
    .argument("[topics...]", "without topics and --all, it lists what can be recovered")
    .action((names: readonly string[]) => recoverTopics(terminal, names, command.opts()));
  for (const each of recoverOptions()) recover.addOption(each);
  // They may also stand before the action.
  for (const each of recoverOptions()) command.addOption(each.hideHelp());
  if (restore !== undefined)
    setUsage(command.command("restore"), {
      example: "samsa remote-storage restore ./store ./restored",
      refuses: recoverFlags,
    })
      .description("make an ordinary log directory from the journal of a diskless node, which may be running")
      .argument("[store]", "a folder, or s3://BUCKET/PREFIX")
      .argument("[directory]", "the new log directory")
      .action((store: string | undefined, directory: string | undefined) =>
        // Alone, the word is the name of a topic.
        store === undefined
          ? show(terminal, ["restore"], command.opts())
          : runRestore(terminal, restore, [store, directory], command.opts()),
      );
  for (const each of [command, ...command.commands]) {
    addClusterOptions(each);
    addOutputOptions(each);
  }
}

async function show(terminal: Terminal, names: readonly string[], options: RemoteStorageOptions): Promise<void> {
  if (options.journal && names.length > 0)
    terminal.writeMessage("Warning: names of topics have no effect with --journal.");
  await withAdmin(options, async (admin, kafka) => {
    const status = (await describeServers(kafka, "any")).ofBroker?.journal;
    const journal = status && buildDisklessJournalReport(status);
    if (options.journal === true) {
      if (journal === undefined)
        throw new StartError(
          "No journal can be shown: the node is not diskless, or this user may not describe the cluster.",
        );
      return printResult(terminal, options, journal, () => formatDisklessJournalReport(journal));
    }
    if (journal !== undefined && options.json !== true) terminal.write(`${formatDisklessJournalReport(journal)}\n`);
    const partitions = await tieredPartitions(terminal, admin, names);
    const rows = await stateOf(kafka, admin, partitions);
    printErrors(terminal, rows);
    printResult(terminal, options, rows, () =>
      rows.length === 0
        ? "No topic uses remote storage. `samsa topics create NAME --keep-forever` creates one.\n"
        : shown(rows),
    );
  });
}

async function runRestore(
  terminal: Terminal,
  restore: Restore,
  [store, directory]: readonly [string, string | undefined],
  options: RecoverTopicsOptions,
): Promise<void> {
  if (directory === undefined)
    throw new StartError(
      "Expected a store and a directory. Usage: samsa remote-storage restore <folder or s3://BUCKET/PREFIX> <directory>",
    );
  const result = await restore(store, directory);
  const what = `${result.files} files (${readableSize(result.sizeInBytes)}), up to journal object ${result.lastObject}`;
  printResult(terminal, options, result, () => `Restored ${what}, to ${result.directory}.\n`);
}

async function tieredPartitions(terminal: Terminal, admin: Admin, names: readonly string[]): Promise<TopicPartition[]> {
  const topics = selectRequestedTopics(await listTopicsIncluding(admin, names), names);
  const described = await admin.configs.describe(
    topics.map(({ name }) => ({ type: "topic", name })),
    { keys: [tieredKey] },
  );
  const tiered = new Set(
    successfulOutcomes(terminal, described)
      .filter(({ configs }) => configs.some(({ name, value }) => name === tieredKey && value === "true"))
      .map(({ name }) => name),
  );
  return topics
    .filter(({ name }) => tiered.has(name))
    .flatMap(({ name: topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
}

interface PartitionState extends TopicPartition {
  readonly earliest: number | null;
  /** The first offset on the broker. */
  readonly local: number | null;
  /** The last offset in remote storage; -1 if there is none. */
  readonly remote: number | null;
  /** The records that are on the broker alone. */
  readonly lag: number | null;
  /** The age of the oldest of them. */
  readonly lagMs: number | null;
  readonly error?: KafkaError | undefined;
}

async function stateOf(kafka: Kafka, admin: Admin, partitions: readonly TopicPartition[]): Promise<PartitionState[]> {
  if (partitions.length === 0) return [];
  const [earliest, local, remote, latest] = await Promise.all(
    (["earliest", "earliest-local", "latest-tiered", "latest"] as const).map((at) =>
      admin.records.offsets(partitions, at),
    ),
  );
  const rows = partitions.map(({ topic, partition }, index) => {
    const found = [earliest, local, remote, latest].map((offsets) => offsets?.[index]);
    const error = found.find((each) => each?.error !== undefined)?.error;
    const [first = null, onBroker = null, copied = null, end = null] = found.map((each) => each?.offset ?? null);
    if (error !== undefined || first === null || copied === null || end === null)
      return { topic, partition, earliest: null, local: null, remote: null, lag: null, lagMs: null, error };
    const lag = end - Math.max(first, copied + 1);
    return { topic, partition, earliest: first, local: onBroker, remote: copied, lag, lagMs: lag === 0 ? 0 : null };
  });
  const ages = await agesOfUncopied(kafka, rows);
  return rows.map((row) => ({ ...row, lagMs: ages.get(`${row.topic}-${row.partition}`) ?? row.lagMs }));
}

/** Reads the first record of each partition that is not in remote storage. */
async function agesOfUncopied(kafka: Kafka, rows: readonly PartitionState[]): Promise<Map<string, number>> {
  const ages = new Map<string, number>();
  const behind = rows.flatMap(({ topic, partition, earliest, remote, lag }) =>
    lag === null || lag <= 0 ? [] : [{ topic, partition, offset: Math.max(earliest ?? 0, (remote ?? -1) + 1) }],
  );
  if (behind.length === 0) return ages;
  const consumer = kafka.consumer({ partitions: behind, isolation: "read_uncommitted", fetchPartitionBytesMax: 1 });
  for await (const { topic, partition, timestamp } of consumer) {
    const name = `${topic}-${partition}`;
    if (!ages.has(name)) ages.set(name, Math.max(0, Date.now() - timestamp));
    if (ages.size === behind.length) break;
  }
  return ages;
}

function shown(rows: readonly PartitionState[]): string {
  return formatTable(rows, {
    TOPIC: ({ topic }) => topic,
    PARTITION: ({ partition }) => partition,
    EARLIEST: ({ earliest }) => earliest ?? unknownCellText,
    "ON BROKER FROM": ({ local }) => local ?? unknownCellText,
    "COPIED UP TO": ({ remote }) => (remote === -1 ? "-" : (remote ?? unknownCellText)),
    "LAG (RECORDS)": ({ lag }) => lag ?? unknownCellText,
    "LAG (TIME)": ({ lagMs }) => (lagMs === null ? unknownCellText : durationText(lagMs)),
  });
}

const units = [
  [86_400_000, "d"],
  [3_600_000, "h"],
  [60_000, "min"],
  [1000, "s"],
] as const;

function durationText(ms: number): string {
  const [unitMs, unit] = units.find(([each]) => ms >= each) ?? [1000, "s"];
  return `${Math.floor(ms / unitMs)} ${unit}`;
}
