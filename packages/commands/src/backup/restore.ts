/** `samsa restore`: brings a backup, or some of its topics, into a cluster. It also lists and checks backups. */

import { isDeepStrictEqual } from "node:util";
import { KafkaError } from "@samsa/client";
import { createRealWorld, messageOf, silentLogger } from "@samsa/env";
import { restoreRegistry } from "@samsa/registry/restore";
import { type Command, Option } from "commander";
import { isUserFacingError, StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withKafka,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { printResult } from "../terminal/output.ts";
import { formatTimestamp, readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { BackupClient } from "./backup-client.ts";
import { BackupLocation } from "./backup-location.ts";
import { addStoreOptions, collectNames, outagePolicyOf, type StoreOptions } from "./backup-options.ts";
import { ConcurrentTransferRunner } from "./concurrent-transfer.ts";
import { listBackups, summaryOf } from "./list-backups.ts";
import { type BackupManifest, backupSizeInBytes, type GroupBackup, type TopicBackup } from "./manifest.ts";
import {
  flushOffsetsAndSchemas,
  reserveProducerIds,
  restoreGroup,
  restoreGroupAgain,
  restoreSecurityMetadata,
  restoreSettings,
} from "./restore-metadata.ts";
import { checkRestoredPartition, type PartitionToRestore, restorePartition } from "./restore-partition.ts";
import {
  formatTruncatedList,
  groupsOfTopics,
  planRestore,
  type RestorePlan,
  type RestoreSelection,
  selectTopicsToRestore,
  verifyBackupRecords,
} from "./restore-plan.ts";
import {
  createTopicsForRestore,
  deleteUnfinishedTopics,
  openRestoredTopicsToClients,
  waitForOpenTopics,
} from "./restore-topics.ts";
import { renewMarkers } from "./restored-markers.ts";
import { readLatestBackupValuesByKey, readRunningConnectorNames } from "./saved-records.ts";
import { topicsWithUnsavedTableRows } from "./unsaved-tables.ts";

interface RestoreOptions extends ClusterOptions, DryRunOptions, StoreOptions, RestoreSelection {
  readonly backup?: number;
  readonly list?: true;
  readonly check?: true;
}

interface RestoreRun {
  readonly terminal: Terminal;
  readonly location: BackupLocation;
  readonly manifest: BackupManifest;
  readonly options: RestoreOptions;
}

/** The old cluster may have given out ids after the backup, to producers that are still running. */
const producerIdMargin = 1_000_000;

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("<location>", "a folder, or s3://BUCKET/PREFIX")
    .option(
      "--topics <names>",
      "restore only these comma-separated topics, with their groups and the schemas",
      collectNames,
    )
    .addOption(
      new Option("--as <name>", "restore the one topic of --topics under this name, and change no group").conflicts([
        "list",
        "check",
      ]),
    )
    .option("--backup <number>", "the backup to restore (default: the latest)", parseWholeNumber)
    .option("--list", "list the backups; needs no cluster")
    .addOption(new Option("--check", "read and check the backup; needs no cluster").conflicts("list"))
    .option("--without-schemas", "do not restore schemas")
    .option("--without-groups", "do not restore the offsets of groups")
    .option("--without-acls", "do not restore ACLs");
  addStoreOptions(command);
  command.addOption(dryRunOption());
  addClusterOptions(command);
  addOutputOptions(command);
  const omissions = ["--without-schemas", "--without-groups", "--without-acls"];
  setUsage(command, {
    example: "samsa restore ./backups --topics orders --as orders-restored",
    changes: ({ list, check }) => !list && !check,
    unusedWith: { "--list": ["--backup", ...omissions], "--check": omissions },
  });
  command.action(async (url: string, options: RestoreOptions) => {
    if (options.as !== undefined && options.topics?.length !== 1)
      throw new StartError("--as needs --topics with the name of one topic of the backup.");
    const world = options.world ?? createRealWorld({ logger: silentLogger });
    const location = new BackupLocation(world, url, outagePolicyOf(terminal, world.clock, options));
    if (options.list) return listBackups(terminal, location, options);
    const run = { terminal, location, options, manifest: await chosenManifest(location, options.backup) };
    if (options.check) return check(run);
    return withKafka(options, (kafka) => restore(new BackupClient(kafka, options), run), { clientId: "samsa-restore" });
  });
}

/** Rejects with `StartError`. */
export async function chosenManifest(location: BackupLocation, requested: number | undefined): Promise<BackupManifest> {
  const numbers = await location.numbers();
  const number = requested ?? numbers.at(-1) ?? 1;
  if (!numbers.includes(number)) {
    const hint =
      numbers.length === 0
        ? "The location is wrong, or its first backup has not finished."
        : "--list shows the backups.";
    throw new StartError(`${location.manifestUrl(number)} is missing. ${hint}`);
  }
  const manifest = await location.readManifest(number);
  if (manifest !== undefined) return manifest;
  throw new StartError(
    `The backup is damaged: ${location.manifestUrl(number)} has a wrong checksum.\n--backup NUMBER restores an older backup.`,
  );
}

async function check({ terminal, location, manifest, options }: RestoreRun): Promise<void> {
  const topics = selectTopicsToRestore(manifest, options.topics);
  await verifyBackupRecords(terminal, location, topics);
  const text = `Backup ${manifest.number} of ${formatTimestamp(manifest.timestamp)} is intact. Topics: ${topics.length}, records: ${readableSize(backupSizeInBytes(topics))}.\n`;
  printResult(terminal, options, summaryOf(manifest, topics), () => text);
}

async function restore(client: BackupClient, run: RestoreRun): Promise<void> {
  const { terminal, manifest, options } = run;
  if (options.dryRun) {
    const { topics: planned, schemasToMerge, groups } = await planRestore(client, manifest, options);
    const names = { topics: planned.map(({ saved }) => saved.name), groups: groups.map(({ groupId }) => groupId) };
    return printDryRun(terminal, options, { backup: manifest.number, ...names }, [
      ...names.topics.map((name) => `restore topic ${name}`),
      ...names.groups.map((name) => `restore the offsets of group ${name}`),
      ...(schemasToMerge ? ["add the saved schemas"] : []),
      ...(options.topics === undefined ? ["restore the cluster's settings and access"] : []),
    ]);
  }
  const { topics, result } = await writeBackup(client, run);
  const { groups, savedOffsets, pausedConnectors, pausedRetention } = result;
  printResult(terminal, options, result, () => {
    const restored = `Restored backup ${manifest.number} of ${formatTimestamp(manifest.timestamp)}. Topics: ${topics.length}, groups: ${groups.length}, records: ${readableSize(result.sizeInBytes)}.`;
    return `${[restored, ...savedOffsets.map(describeSavedOffsets), ...nextSteps(topics, pausedConnectors, pausedRetention)].join("\n")}\n`;
  });
}

/** Rejects with `StartError` or the client's error. */
export async function writeBackup(client: BackupClient, run: RestoreRun) {
  const { terminal, location, manifest, options } = run;
  const { topics: planned, schemasToMerge } = await planRestore(client, manifest, options);
  const checked = await verifyBackupRecords(terminal, location, [
    ...planned.map(({ saved }) => saved),
    ...(schemasToMerge ? [schemasToMerge] : []),
  ]);
  const connectors = new Map<string, string[]>();
  for (const { saved } of planned) connectors.set(saved.name, await readRunningConnectorNames(location, saved));
  // Again, because the check may have taken hours.
  const plan = await planRestore(client, manifest, options);
  const topics = plan.topics.map(({ saved }) => saved);
  const warnings: string[] = [];
  const warn = (text: string): void => {
    warnings.push(text);
    terminal.writeMessage(text);
  };
  for (const text of plan.warnings) warn(text);
  if (plan.schemasToMerge !== undefined) await mergeSchemas(client, run, plan.schemasToMerge, plan);
  const isWhole = options.topics === undefined;
  const total = ` of ${readableSize(backupSizeInBytes(topics))}`;
  const transfer = new ConcurrentTransferRunner(terminal, location.clock, "Restoring", () => total);
  let abortedTransactions = 0;
  let pausedRetention: string[];
  let isWritten = false;
  let ids: ReadonlyMap<string, string>;
  await deleteUnfinishedTopics(client, plan);
  try {
    ids = await createTopicsForRestore(client, plan);
    const usedProducerIds = await reserveProducerIds(
      client,
      Math.max(checked.producerIdCount, manifest.nextProducerId) + producerIdMargin,
    );
    const groupIds = new Set(plan.groups.map(({ groupId }) => groupId));
    const settings = manifest.settings.filter(({ type, name }) => isWhole || (type === "group" && groupIds.has(name)));
    await restoreSettings(client, settings, plan.target, warn);
    // Before the records, because a consumer that starts too early would block its group's offsets.
    await transfer.each(plan.groups, (group) => restoreGroup(client, group));
    let brokerEpochs = await flushOffsetsAndSchemas(client);
    const partitions = topics.flatMap(({ name: topic, partitions: saved }) =>
      saved.map((each, partition) => ({
        ...each,
        topic,
        partition,
        topicId: ids.get(topic) ?? "",
        connectorsToPause: connectors.get(topic) ?? [],
      })),
    );
    const endOffsets = new Map<PartitionToRestore, number>();
    await transfer.each(partitions, async (partition) => {
      const { endOffset, aborted } = await restorePartition({ client, location, transfer, usedProducerIds }, partition);
      abortedTransactions += aborted;
      endOffsets.set(partition, endOffset);
    });
    // Brokers may have lost power while later partitions were written.
    await transfer.each([...endOffsets], ([partition, endOffset]) =>
      checkRestoredPartition(client, partition, endOffset),
    );
    // A power failure before a flush may have removed offsets and merged schemas.
    for (;;) {
      await transfer.each(plan.groups, (group) => restoreGroupAgain(client, group));
      if (plan.schemasToMerge !== undefined) await mergeSchemas(client, run, plan.schemasToMerge, plan);
      const previousEpochs = brokerEpochs;
      brokerEpochs = await flushOffsetsAndSchemas(client);
      if (isDeepStrictEqual(brokerEpochs, previousEpochs)) break;
    }
    if (isWhole)
      await restoreSecurityMetadata(
        client,
        { ...manifest, acls: options.withoutAcls ? [] : manifest.acls },
        plan.target,
        warn,
      );
    isWritten = true;
    pausedRetention = await openRestoredTopicsToClients(client, plan, ids, checked.oldestTimestamps);
  } catch (error) {
    if (!isUserFacingError(error)) throw error;
    const advice =
      isWritten && KafkaError.is(error) && error.code === "TIMED_OUT"
        ? "Everything is written, and the topics may still open. If samsa health reports an unfinished restore, repeat it"
        : "The restore is not finished, and its topics stay closed to clients. Repeat it";
    throw new StartError(`${messageOf(error)}\n${advice} with --backup ${manifest.number}.`);
  }
  await waitForOpenTopics(client, plan, warn);
  const copies = topics.map(({ name, id }) => ({ name, id: ids.get(name) ?? "", formerId: id, completeMs: Infinity }));
  for (const text of await renewMarkers(client.kafka, copies)) warn(text);
  const pausedConnectors = [...connectors.values()].flat();
  const savedOffsets = options.as === undefined ? [] : groupsOfTopics(manifest, options.topics ?? []);
  const result = {
    ...summaryOf(manifest, topics),
    groups: plan.groups.map(({ groupId }) => groupId),
    savedOffsets,
    abortedTransactions,
    pausedConnectors,
    pausedRetention,
    warnings,
  };
  return { topics, result };
}

async function mergeSchemas(
  client: BackupClient,
  { location, options }: RestoreRun,
  schemas: TopicBackup,
  plan: RestorePlan,
): Promise<void> {
  // The registry that was backed up only lacks what was deleted on purpose, so it gets just these topics' subjects back.
  const isSameRegistry = plan.target.topics.some(({ id }) => id === schemas.id);
  const names = options.topics ?? plan.topics.map(({ saved }) => saved.name);
  const isNeeded = (key: string) => names.some((name) => key.includes(`"${name}-`) || key.includes(`:${name}-`));
  const all = Array.from(await readLatestBackupValuesByKey(location, schemas), ([key, value]) => ({ key, value }));
  const saved = isSameRegistry ? all.filter(({ key }) => isNeeded(key)) : all;
  if (saved.length === 0) return;
  const { conflict } = await restoreRegistry(client.kafka, saved);
  if (conflict !== undefined)
    throw new StartError(
      `No topic is restored, because its records might be decoded with wrong schemas: ${conflict}.\nRestore into a cluster without schemas, or with --without-schemas.`,
    );
}

function describeSavedOffsets({ groupId, offsets }: GroupBackup): string {
  const positions = offsets.map(({ partition, offset }) => `${partition}:${offset}`);
  return `Group ${groupId} is unchanged. In the backup it was at (partition:offset) ${formatTruncatedList(positions)}.`;
}

function nextSteps(
  topics: readonly TopicBackup[],
  connectors: readonly string[],
  pausedRetention: readonly string[],
): string[] {
  const namesOf = (isAffected: (topic: TopicBackup) => boolean) => topics.filter(isAffected).map(({ name }) => name);
  const steps: [readonly string[], string][] = [
    [
      pausedRetention,
      "Retention resumes within a day in these topics, and then deletes their expired records unless retention.ms is raised",
    ],
    [
      connectors,
      "These connectors are paused. Their other systems may be ahead of the backup; check that, then run samsa connect resume NAME. Afterwards, samsa connect rewrite corrects the sink of a view, and samsa connect verify --repair the sinks of a database",
    ],
    [
      namesOf(({ name }) => name.endsWith("-changelog")),
      "Before SQL or a streams application starts, delete its state directory. Without exactly-once processing it repeats some records, as after a crash. Changelogs",
    ],
    [
      topicsWithUnsavedTableRows(topics),
      "The backup lacks the older rows of the Iceberg tables of these topics, so keep or restore their files",
    ],
    [
      namesOf(({ configs }) => Boolean(configs["samsa.table.name"])),
      "Iceberg tables that still exist are not continued. samsa topics alter TOPIC --table --table-name NAME starts a second table for these topics",
    ],
  ];
  return steps.filter(([names]) => names.length > 0).map(([names, text]) => `${text}: ${formatTruncatedList(names)}.`);
}
