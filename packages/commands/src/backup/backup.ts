/** `samsa backup`: copies what is new in the cluster to a folder or a bucket. */
import { type Kafka, KafkaError } from "@samsa/client";
import { findQueueTopics } from "@samsa/client/internals";
import { lastBackupKey } from "@samsa/metadata/configuration";
import { randomUuid } from "@samsa/protocol";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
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
import { readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { BackupClient, type ExportedClusterMetadata } from "./backup-client.ts";
import { BackupLocation } from "./backup-location.ts";
import { addStoreOptions, collectNames, outagePolicyOf, type StoreOptions } from "./backup-options.ts";
import { ConcurrentTransferRunner } from "./concurrent-transfer.ts";
import { backUpPartition, type PartitionBackupContext } from "./copy-partition.ts";
import { traceFirstBackup } from "./first-backup.ts";
import { InterruptedBackups } from "./interrupted-backups.ts";
import { describeLastBackupWith, missingTopicNames } from "./list-backups.ts";
import { type BackupManifest, backupSizeInBytes, type PartitionBackup, type TopicBackup } from "./manifest.ts";
import { formatTruncatedList } from "./restore-plan.ts";
import { BackupRetentionHolds } from "./retention-holds.ts";
import { type ClusterSnapshot, takeClusterSnapshot } from "./snapshot.ts";
import { topicsWithUnsavedTableRows } from "./unsaved-tables.ts";

interface BackupOptions extends ClusterOptions, DryRunOptions, StoreOptions {
  readonly excludeTopics?: readonly string[];
  readonly keep?: number;
  readonly full?: true;
  readonly withoutTables?: true;
  readonly force?: true;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("<location>", "a folder, or s3://BUCKET/PREFIX")
    .option("--keep <count>", "afterwards delete all but this many backups (default: keep all)", parseWholeNumber)
    .option(
      "--exclude-topics <names>",
      "leave these comma-separated topics out; * stands for any characters",
      collectNames,
    )
    .option("--without-tables", "confirm that you save the files of Iceberg tables yourself")
    .option("--full", "copy all records again")
    .option("--force", "continue in a location that has the backups of another cluster");
  addStoreOptions(command);
  command.addOption(dryRunOption());
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, { example: "samsa backup ./backups --keep 7", changes: true });
  command.action((location: string, options: BackupOptions) => {
    if (options.keep !== undefined && options.keep < 1) throw new StartError("--keep must be at least 1.");
    const work = (kafka: Kafka): Promise<void> => {
      const client = new BackupClient(kafka, options);
      const run = () => backUp(terminal, client, location, options);
      return options.dryRun ? run() : traceFirstBackup(client, run);
    };
    return withKafka(options, work, { clientId: "samsa-backup" });
  });
}

async function backUp(terminal: Terminal, client: BackupClient, url: string, options: BackupOptions): Promise<void> {
  const { world } = client.cluster;
  const location = new BackupLocation(world, url, outagePolicyOf(terminal, world.clock, options));
  const warnings: string[] = [];
  const warn = (text: string): void => {
    warnings.push(text);
    terminal.writeMessage(text);
  };
  const previous = await previousBackup(client, location, options, warn);
  if (options.dryRun) {
    const backup = previous.number + 1;
    const expired = [...(await location.numbers()), backup].slice(0, -(options.keep ?? Number.MAX_SAFE_INTEGER));
    const changes = [`write backup ${backup} to ${location.url}`, ...expired.map((each) => `delete backup ${each}`)];
    return printDryRun(terminal, options, { backup, location: location.url, deletedBackups: expired.length }, changes);
  }
  location.createFolder();
  const backup = { number: previous.number + 1, id: randomUuid(world.random.bytes(16)) };
  const stored = await location.recordsObjects();
  const context = {
    client,
    location,
    backup,
    warn,
    stored,
    interrupted: new InterruptedBackups(options.full ? new Map() : stored, backup.number),
    leaders: new Set<number>(),
  };
  const holds = new BackupRetentionHolds(client, backup.id);
  const { excludeTopics: patterns = [] } = options;
  let manifest: BackupManifest;
  let copiedBytes: number;
  try {
    await holds.renew();
    const snapshot = await takeClusterSnapshot(client, holds, (name) => patterns.some((each) => matches(name, each)));
    void holds.keepRenewing();
    const { clusterId, nextProducerId, topicDefaults, settings, credentials, unfinishedRestores } = snapshot.metadata;
    for (const topic of unfinishedRestores.keys()) warn(`${topic} is left out, because its restore is not finished.`);
    const excludedTopics = excludedTopicNames(snapshot.metadata, patterns, warn);
    const access = { credentials, acls: (await client.acls()) ?? [], quotas: await client.admin.quotas.describe() };
    const left = () => `; ${holds.pendingTopics?.size} of ${snapshot.topics.length} topics are left`;
    const transfer = new ConcurrentTransferRunner(terminal, world.clock, "Copying", left);
    const topics = await copyTopics({ ...context, transfer }, holds, snapshot, options.full ? [] : previous.topics);
    const { timestamp, groups } = snapshot;
    manifest = {
      ...backup,
      clusterId,
      timestamp,
      nextProducerId,
      topicDefaults,
      settings,
      ...access,
      groups,
      topics,
      excludedTopics,
    };
    copiedBytes = transfer.bytes;
  } finally {
    await holds.release();
  }
  await location.writeManifest(manifest);
  const missing = missingTopicNames(previous.topics, manifest.topics);
  if (missing.length > 0 && options.keep !== 1) terminal.writeMessage(describeLastBackupWith(previous.number, missing));
  const unsavedTables = topicsWithUnsavedTableRows(manifest.topics);
  // The records are saved all the same. But this backup must not satisfy `samsa health`, or replace complete ones.
  if (unsavedTables.length > 0 && options.withoutTables !== true)
    throw new StartError(
      `Backup ${backup.number} in ${location.url} is incomplete. It has all topics, but the Iceberg tables of these topics can have rows that only their own files still hold: ${formatTruncatedList(unsavedTables)}. Copy the location of the tables too, and confirm that with --without-tables. No older backup was deleted.`,
    );
  const set = { [lastBackupKey]: String(Math.floor(manifest.timestamp)) };
  const [recorded] = await client.admin.configs.alter([{ type: "broker", name: "", set }]);
  if (recorded?.error !== undefined)
    warn(`The backup's time could not be recorded for samsa health: ${recorded.error.message}`);
  const deletedBackups = await location.prune(backup.number, options.keep ?? Number.MAX_SAFE_INTEGER).catch((error) => {
    terminal.writeError(`The backup is complete, but older objects were not deleted: ${error.message}`);
    return 0;
  });
  const result = {
    backup: backup.number,
    location: location.url,
    timestamp: manifest.timestamp,
    topics: manifest.topics.length,
    groups: manifest.groups.length,
    sizeInBytes: backupSizeInBytes(manifest.topics),
    copiedBytes,
    deletedBackups,
    warnings,
    unsavedTables,
    excludedTopics: manifest.excludedTopics ?? [],
  };
  printResult(terminal, options, result, () => {
    const deleted = deletedBackups === 0 ? "" : ` Older backups deleted: ${deletedBackups}.`;
    const excluded =
      result.excludedTopics.length === 0 ? "" : ` Excluded: ${formatTruncatedList(result.excludedTopics)}.`;
    const without = unsavedTables.length === 0 ? "" : `, without the tables of ${formatTruncatedList(unsavedTables)}`;
    const sizes = `${readableSize(result.sizeInBytes)}, of which ${readableSize(copiedBytes)} were copied`;
    return `Backup ${backup.number} in ${location.url} is complete${without}. Topics: ${result.topics}, groups: ${result.groups}, records: ${sizes}.${excluded}${deleted}\n`;
  });
}

function matches(topic: string, pattern: string): boolean {
  return new RegExp(`^${pattern.replaceAll(/[^\w*]/g, "\\$&").replaceAll(/\*+/g, ".*")}$`).test(topic);
}

function excludedTopicNames(
  { topics }: ExportedClusterMetadata,
  patterns: readonly string[],
  warn: (text: string) => void,
): string[] {
  const names = topics.map(({ name }) => name);
  for (const pattern of patterns)
    if (pattern !== "" && !names.some((name) => matches(name, pattern)))
      warn(`--exclude-topics ${pattern} matches no topic.`);
  return names.filter((name) => patterns.some((pattern) => matches(name, pattern)));
}

/** An empty cluster that replaces a lost one must not push the backups of that one out. */
async function previousBackup(
  client: BackupClient,
  location: BackupLocation,
  { force }: BackupOptions,
  warn: (text: string) => void,
): Promise<Pick<BackupManifest, "number" | "topics">> {
  const [broker = -1] = await client.supportingBrokers();
  const cluster = await client.exportMetadata(broker);
  const numbers = await location.numbers();
  const number = numbers.at(-1) ?? 0;
  for (const each of numbers.toReversed()) {
    const manifest = await location.readManifest(each);
    if (manifest === undefined) {
      warn(`${location.manifestUrl(each)} is damaged, so all records are copied again.`);
      continue;
    }
    if (force !== true) refuseOtherCluster(location, manifest, cluster);
    return each === number ? manifest : { number, topics: [] };
  }
  return { number, topics: [] };
}

/** The id is not enough: Helm charts and containers give a new cluster the id of the one that it replaces. */
function refuseOtherCluster({ url }: BackupLocation, last: BackupManifest, cluster: ExportedClusterMetadata): void {
  if (last.clusterId !== cluster.clusterId)
    throw new StartError(
      `${url} has the backups of cluster ${last.clusterId}, and this is cluster ${cluster.clusterId}. Use another location, or --force to back up to this one anyway.`,
    );
  const ids = new Set(cluster.topics.map(({ id }) => id));
  if (last.topics.length === 0 || last.topics.some(({ id }) => ids.has(id))) return;
  if (cluster.lastBackupTimestamp === String(Math.floor(last.timestamp))) return;
  throw new StartError(
    `This cluster has none of the topics of backup ${last.number} in ${url}, so it seems to be a new cluster with the same id. Restore the backup first. To back up this cluster as it is, use another location, or run once with --force.`,
  );
}

/**
 * Queues come first, because their users wait to delete jobs. Compacted topics follow, because only they depend on holds
 * that last: a fetch shows a deletion, but not a compaction.
 */
async function copyTopics(
  context: PartitionBackupContext,
  holds: BackupRetentionHolds,
  { topics, startOffsets }: ClusterSnapshot,
  previousTopics: readonly TopicBackup[],
): Promise<TopicBackup[]> {
  const { transfer, leaders } = context;
  const previousById = new Map(previousTopics.map((topic) => [topic.id, topic]));
  const ofQueues = findQueueTopics(new Map(topics.map(({ name, partitionCount }) => [name, partitionCount])));
  const pending = new Set(topics.map(({ name }) => name));
  holds.pendingTopics = pending;
  const deleted = new Set<string>();
  const copies = topics.map(({ endOffsets, ...topic }) => {
    const previous = previousById.get(topic.id);
    const partitions = new Map<number, PartitionBackup>();
    const sources = endOffsets.map((endOffset, partition) => ({
      topic,
      partition,
      endOffset,
      partitions,
      isOfQueue: ofQueues.has(topic.name),
      startOffset: startOffsets.get(topic.id)?.[partition] ?? 0,
      previous: previous?.isCompacted === topic.isCompacted ? previous.partitions[partition] : undefined,
    }));
    return { topic, partitions, sources };
  });
  const {
    queues = [],
    compacted = [],
    others = [],
  } = Object.groupBy(
    copies.flatMap(({ sources }) => sources),
    ({ topic, isOfQueue }) => (topic.isCompacted ? "compacted" : isOfQueue ? "queues" : "others"),
  );
  const copy = async (source: (typeof others)[number]): Promise<void> => {
    const { topic, partitions } = source;
    if (deleted.has(topic.name)) return;
    try {
      partitions.set(source.partition, await backUpPartition(context, source));
    } catch (error) {
      if (!KafkaError.is(error) || (await exists(holds, topic.id))) throw error;
      deleted.add(topic.name);
    }
    if (!topic.isCompacted && partitions.size === topic.partitionCount) pending.delete(topic.name);
  };
  await transfer.each(queues, copy);
  if (queues.length > 0) holds.renewInBackground();
  leaders.clear();
  await transfer.each(compacted, copy);
  await holds.confirm(leaders);
  for (const { topic } of compacted) pending.delete(topic.name);
  await transfer.each(others, copy);
  for (const name of deleted) context.warn(`${name} is left out, because it was deleted during the backup.`);
  return copies
    .filter(({ topic }) => !deleted.has(topic.name))
    .map(({ topic, partitions, sources }) => ({
      ...topic,
      partitions: sources.map(({ partition }) => partitions.get(partition) as PartitionBackup),
    }));
}

async function exists(holds: BackupRetentionHolds, topicId: string): Promise<boolean> {
  await holds.renew();
  return (await holds.exportMetadata()).topics.some(({ id }) => id === topicId);
}
