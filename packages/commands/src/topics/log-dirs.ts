/** `samsa log-dirs`: kafka-log-dirs.sh. Shows the log directories of brokers, their free space and their replicas. */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { joinRepeatedList } from "../calling/unused-options.ts";
import { defineActions, option } from "../cluster-command/actions.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withAdmin } from "../cluster-command/connection.ts";
import { listFencedBrokers } from "../cluster-command/fenced-brokers.ts";
import { parseNumberList } from "../cluster-command/partition-names.ts";
import { listTopicsIncluding, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { formatLogDirectories } from "../kafka-output/topics.ts";
import { type PartialResultError, printResult, successfulOutcomes } from "../terminal/output.ts";
import { readableSize } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface LogDirsOptions extends ClusterOptions {
  readonly brokerList?: string;
  readonly topicList?: string;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  const filters = [
    option("--broker-list <ids>", "only these brokers, such as 1,2", joinRepeatedList),
    option("--topic-list <names>", "only replicas of these topics, such as orders,paid", joinRepeatedList),
  ];
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<LogDirsOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: {
      options: filters,
      example: "samsa log-dirs",
      run: (names, options) => show(terminal, { names, isOverview: true }, options),
    },
    actions: {
      describe: {
        description: "show the size of each replica",
        arguments: { "[topics...]": "names or patterns; by default all" },
        options: filters,
        example: "samsa log-dirs describe orders",
        run: (names, options) => show(terminal, { names, isOverview: false }, options),
      },
    },
  });
}

async function show(
  terminal: Terminal,
  { names, isOverview }: { readonly names: readonly string[]; readonly isOverview: boolean },
  options: LogDirsOptions,
): Promise<void> {
  const topics = [...(options.topicList === undefined ? [] : [options.topicList]), ...names];
  await withAdmin(options, async (admin) => {
    const requested =
      topics.length === 0
        ? undefined
        : selectRequestedTopics(await listTopicsIncluding(admin, topics), topics).map(({ name }) => name);
    const brokers = await admin.logDirs.describe(brokersOf(options));
    const found = successfulOutcomes(terminal, brokers).flatMap(({ broker, directories: all }) =>
      all.map((directory) => ({ broker, ...directory })),
    );
    const failed = [...brokers, ...found].flatMap(({ error, ...location }) =>
      error === undefined ? [] : [{ ...location, error }],
    );
    const directories = successfulOutcomes(terminal, found).map((directory) => ({
      ...directory,
      replicas: directory.replicas.filter(({ topic }) => requested?.includes(topic) ?? true),
    }));
    if (terminal.isForKafkaScripts && options.json !== true)
      return terminal.write(
        formatLogDirectories(
          brokers.map(({ broker }) => broker),
          directories,
        ),
      );
    const fenced = options.brokerList === undefined ? await listFencedBrokers(admin) : [];
    for (const { id } of fenced) terminal.writeMessage(`Broker ${id} is down, so its log directories are missing.`);
    if (isOverview && requested === undefined) return showDirectories(terminal, directories, failed, options);
    const replicas = directories.flatMap(({ broker, path, replicas: all }) =>
      all.map((replica) => ({ broker, path, ...replica })),
    );
    showReplicas(terminal, replicas, failed, options);
  });
}

function brokersOf({ brokerList }: LogDirsOptions): number[] | undefined {
  if (brokerList === undefined) return undefined;
  const ids = parseNumberList(brokerList);
  if (ids === undefined) throw new StartError(`--broker-list ${brokerList}: expected ids such as 1,2`);
  return ids;
}

interface Directory {
  readonly broker: number;
  readonly path: string;
  readonly replicas: readonly { readonly sizeInBytes: number }[];
  readonly totalBytes: number;
  readonly usableBytes: number;
  readonly isCordoned: boolean;
}

function showDirectories(
  terminal: Terminal,
  directories: readonly Directory[],
  failed: readonly PartialResultError[],
  options: LogDirsOptions,
): void {
  const rows = directories.map(({ replicas, ...directory }) => ({
    ...directory,
    replicas: replicas.length,
    sizeInBytes: replicas.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0),
  }));
  printResult(terminal, options, [...rows, ...failed], () =>
    formatTable(rows, {
      BROKER: ({ broker }) => broker,
      DIRECTORY: ({ path }) => path,
      REPLICAS: ({ replicas }) => replicas,
      SIZE: ({ sizeInBytes }) => readableSize(sizeInBytes),
      FREE: ({ usableBytes }) => readableSize(usableBytes),
      VOLUME: ({ totalBytes }) => readableSize(totalBytes),
      CORDONED: ({ isCordoned }) => (isCordoned ? "yes" : "no"),
    }),
  );
}

interface Replica {
  readonly broker: number;
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
  readonly sizeInBytes: number;
  readonly offsetLag: number;
  readonly isFuture: boolean;
}

function showReplicas(
  terminal: Terminal,
  replicas: readonly Replica[],
  failed: readonly PartialResultError[],
  options: LogDirsOptions,
): void {
  const sorted = replicas.toSorted((a, b) => b.sizeInBytes - a.sizeInBytes);
  printResult(terminal, options, [...sorted, ...failed], () =>
    formatTable(sorted, {
      BROKER: ({ broker }) => broker,
      DIRECTORY: ({ path }) => path,
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      SIZE: ({ sizeInBytes }) => readableSize(sizeInBytes),
      LAG: ({ offsetLag }) => offsetLag,
      MOVING: ({ isFuture }) => (isFuture ? "here" : "no"),
    }),
  );
}
