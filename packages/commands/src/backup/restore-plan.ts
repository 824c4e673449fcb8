/** Decides what a restore writes, and refuses it before the first write if the cluster or the backup does not allow it. */

import type { TopicToCreate } from "@samsa/client/internals";
import { formatCommaList } from "@samsa/env";
import { remappedProducerIdBase, unfinishedRestoreKey } from "@samsa/metadata/configuration";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { iterateStoredBatches, recordBatch } from "@samsa/protocol/records";
import { StartError } from "../calling/start-error.ts";
import { readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type BackupClient, type ExportedClusterMetadata, requireAllSucceeded } from "./backup-client.ts";
import type { BackupLocation } from "./backup-location.ts";
import { ConcurrentTransferRunner } from "./concurrent-transfer.ts";
import {
  type BackupManifest,
  backupSizeInBytes,
  type ConfigValues,
  type GroupBackup,
  type TopicBackup,
  type TopicMetadata,
} from "./manifest.ts";
import { markerTopicsOf } from "./restored-markers.ts";

export interface RestoreSelection {
  readonly topics?: readonly string[];
  /** The new name of the only topic. */
  readonly as?: string;
  readonly withoutSchemas?: true;
  readonly withoutGroups?: true;
  readonly withoutAcls?: true;
}

export interface TopicRestorePlan {
  readonly saved: TopicBackup;
  readonly creation: TopicToCreate & { readonly configs: ConfigValues };
}

export interface RestorePlan {
  readonly target: ExportedClusterMetadata;
  readonly topics: readonly TopicRestorePlan[];
  /** The schemas that are added to those that the cluster has. */
  readonly schemasToMerge: TopicBackup | undefined;
  readonly groups: readonly GroupBackup[];
  readonly warnings: readonly string[];
}

export const schemasTopic = "_schemas";
/** With other defaults, the new cluster would delete, refuse or change records. */
const pinnedKeys = [
  ...["cleanup.policy", "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms"],
  ...["max.message.bytes", "message.timestamp.type", "min.insync.replicas"],
  ...["message.timestamp.before.max.ms", "message.timestamp.after.max.ms", "max.compaction.lag.ms"],
  ...["compression.type", "compression.gzip.level", "compression.lz4.level", "compression.zstd.level"],
];
export const remoteStorageKey = /^(?:remote|local\.retention)\./;

export async function planRestore(
  client: BackupClient,
  manifest: BackupManifest,
  selection: RestoreSelection,
): Promise<RestorePlan> {
  if (selection.as === schemasTopic) throw new StartError(`--as cannot be ${schemasTopic}, the registry's own topic.`);
  const brokers = await client.supportingBrokers();
  const target = await client.exportMetadata(brokers[0] ?? -1);
  const existing = new Map(
    target.topics
      .filter(({ name }) => target.unfinishedRestores.get(name) !== manifest.id)
      .map(({ name, id }) => [name, id]),
  );
  const schemas = selection.withoutSchemas ? undefined : manifest.topics.find(({ name }) => name === schemasTopic);
  const savedEvents = `${target.auditTopic}-${Math.floor(manifest.timestamp)}`;
  const saved = selectTopicsToRestore(manifest, selection.topics)
    .map((topic) => (selection.as === undefined ? topic : renamed(topic, selection.as)))
    .map((topic) => (topic.name === target.auditTopic ? renamed(topic, savedEvents) : topic))
    .filter(({ name }) => name !== schemasTopic);
  if (schemas !== undefined && !existing.has(schemasTopic)) saved.unshift(schemas);
  refuseExisting(
    saved.map(({ name }) => name).filter((name) => existing.has(name)),
    selection,
  );
  const warnings: string[] = [];
  if (saved.some(({ name }) => name === savedEvents))
    warnings.push(`${target.auditTopic} is restored as ${savedEvents}, because it gets this cluster's audit events.`);
  const { excludedTopics = [] } = manifest;
  if (selection.topics === undefined && excludedTopics.length > 0)
    warnings.push(`The backup was taken without these topics: ${formatTruncatedList(excludedTopics)}.`);
  const nodeCount = new Set(brokers.map(nodeOfBroker)).size;
  const topics = saved.map((topic) => ({
    saved: topic,
    creation: creationOf(topic, manifest.topicDefaults, target, nodeCount, {
      [unfinishedRestoreKey]: manifest.id,
    }),
  }));
  const warnOf = (text: string, isAffected: (topic: TopicRestorePlan) => boolean): void => {
    const names = topics.filter(isAffected).map(({ creation }) => creation.name);
    if (names.length > 0) warnings.push(`${text}: ${formatTruncatedList(names)}.`);
  };
  warnOf(
    "The cluster has too few brokers, so these topics get fewer replicas",
    (topic) => topic.saved.replicationFactor > nodeCount,
  );
  const omitted = new Set(manifest.topics.map(({ name }) => name)).difference(new Set(saved.map(({ name }) => name)));
  warnOf(
    "Without their topics NAME.resolved or NAME.removed, these topics list their discarded and retried records again",
    (topic) => markerTopicsOf(topic.saved.name).some((name) => omitted.has(name)),
  );
  if (!target.hasRemoteStorage)
    warnOf(
      "The cluster has no remote storage, so these topics keep all records on its disks",
      (topic) => topic.saved.configs["remote.storage.enable"] === "true",
    );
  const fresh = topics.map(({ creation }) => creation).filter(({ name }) => !target.unfinishedRestores.has(name));
  for (const creations of splitIntoCreateTopicsRequests(fresh))
    requireAllSucceeded(
      await client.admin.topics.tryCreate(creations, { validateOnly: true, waitForQuota: "beyond-timeout" }),
    );
  const hasAcls = selection.topics === undefined && !selection.withoutAcls && manifest.acls.length > 0;
  if (hasAcls && (await client.acls()) === undefined)
    throw new StartError(
      "The backup has ACLs, but the cluster has no authorizer. Set authorizer.class.name, or restore with --without-acls.",
    );
  const groups =
    selection.withoutGroups || selection.as !== undefined ? [] : await groupsToRestore(client, manifest, saved);
  const schemasToMerge = existing.has(schemasTopic) ? schemas : undefined;
  return { target, topics, schemasToMerge, groups, warnings };
}

export function selectTopicsToRestore(
  { topics, number }: BackupManifest,
  names: readonly string[] | undefined,
): TopicBackup[] {
  const missing = names?.filter((name) => !topics.some((topic) => topic.name === name)) ?? [];
  if (missing.length > 0)
    throw new StartError(
      `Backup ${number} does not have ${formatTruncatedList(missing)}. --list --topics NAME shows the backups with a topic, and --backup NUMBER restores one.`,
    );
  return topics.filter(({ name }) => names?.includes(name) ?? true);
}

/** The table belongs to the topic with the old name. */
function renamed(topic: TopicBackup, name: string): TopicBackup {
  const configs = Object.entries(topic.configs).filter(([key]) => !key.startsWith("samsa.table."));
  return { ...topic, name, configs: Object.fromEntries(configs) };
}

function refuseExisting(names: readonly string[], selection: RestoreSelection): void {
  const [first] = names;
  if (first === undefined) return;
  if (selection.as !== undefined)
    throw new StartError(`Nothing is restored, because ${first} already exists. Choose another name with --as.`);
  const servers = names.some((name) => /^(?:connect-|_samsa-sql-)/.test(name))
    ? " Connect and SQL create their topics when they start, so start them only after the restore."
    : "";
  throw new StartError(
    `Nothing is restored, because these topics already exist: ${formatTruncatedList(names)}.\nRestore one under another name with --topics ${first} --as ${first}-restored, or choose others with --topics. Deleting them first would lose their records since the backup.${servers}`,
  );
}

/** `closing`: the settings that keep clients from writing to the topic. */
export function creationOf(
  { name, partitionCount, replicationFactor, configs: own }: Omit<TopicMetadata, "id" | "isCompacted">,
  topicDefaults: ConfigValues,
  target: ExportedClusterMetadata,
  brokerCount: number,
  closing: ConfigValues,
): TopicRestorePlan["creation"] {
  const replicas = Math.min(replicationFactor, brokerCount);
  const pinned = Object.entries(topicDefaults)
    .filter(([key, value]) => pinnedKeys.includes(key) && value !== target.topicDefaults[key])
    // With the automatic minimum, a default of 1 stands for 2 in a topic that has three replicas.
    .filter(([key, value]) => key !== "min.insync.replicas" || value !== "1" || replicas < 3);
  const kept = Object.entries(own).filter(([key]) => target.hasRemoteStorage || !remoteStorageKey.test(key));
  const configs = { ...Object.fromEntries([...pinned, ...kept]), ...closing };
  return { name, partitions: partitionCount, replicationFactor: replicas, configs };
}

/** The groups that have offsets in the topics, with only these offsets. */
export function groupsOfTopics({ groups }: BackupManifest, topics: readonly string[]): GroupBackup[] {
  const names = new Set(topics);
  return groups
    .map((group) => ({ ...group, offsets: group.offsets.filter(({ topic }) => names.has(topic)) }))
    .filter(({ offsets }) => offsets.length > 0);
}

async function groupsToRestore(
  { admin }: BackupClient,
  manifest: BackupManifest,
  topics: readonly TopicBackup[],
): Promise<GroupBackup[]> {
  const groups = groupsOfTopics(
    manifest,
    topics.map(({ name }) => name),
  );
  const ids = new Set(groups.map(({ groupId }) => groupId));
  const active = (await admin.groups.list()).filter(
    ({ groupId, state }) => ids.has(groupId) && !/^(?:empty|dead)$/i.test(state),
  );
  if (active.length === 0) return groups;
  const names = active.map(({ groupId }) => groupId);
  throw new StartError(
    [
      `Nothing is restored, because these groups have members: ${formatTruncatedList(names)}.`,
      "Stop them, or restore a topic under another name with --as, which changes no group.",
      ...names.slice(0, listedNamesMax).flatMap(stopAdviceOf),
      "With --without-groups they lose their positions: sinks write the records again, and queries count them twice.",
    ].join("\n"),
  );
}

function stopAdviceOf(groupId: string): string[] {
  const connector = /^connect-(.+)$/.exec(groupId)?.[1];
  if (connector !== undefined) return [`samsa connect stop ${connector} stops the sink, and resume starts it again.`];
  const query = /^_samsa-sql-.*?query_(.+)$/.exec(groupId)?.[1];
  return query === undefined ? [] : [`In SQL, PAUSE ${query}; stops the query, and RESUME starts it again.`];
}

export interface VerifiedBackupSummary {
  /** Above every producer id in the records, except those that an earlier restore has moved. */
  readonly producerIdCount: number;
  /** The time of the oldest batch, by topic. */
  readonly oldestTimestamps: ReadonlyMap<string, number>;
}

/** Reads every object of the topics. Rejects with `StartError` if one is missing or damaged. */
export async function verifyBackupRecords(
  terminal: Terminal,
  location: BackupLocation,
  topics: readonly TopicBackup[],
): Promise<VerifiedBackupSummary> {
  const total = ` of ${readableSize(backupSizeInBytes(topics))}`;
  const transfer = new ConcurrentTransferRunner(terminal, location.clock, "Checking", () => total);
  const objects = topics.flatMap(({ name, partitions }) =>
    partitions.flatMap((partition) => partition.objects.map((object) => ({ name, object }))),
  );
  let producerIdCount = 0;
  const oldestTimestamps = new Map<string, number>();
  await transfer.each(objects, async ({ name, object }) => {
    const batches = await location.readRecords(object, name);
    let oldest = oldestTimestamps.get(name) ?? Number.POSITIVE_INFINITY;
    for (const { bytes, isLegacy } of iterateStoredBatches(batches)) {
      oldest = Math.min(oldest, isLegacy ? 0 : Number(recordBatch.maxTimestamp(bytes, 0)));
      const producerId = isLegacy ? -1 : recordBatch.producerId(bytes, 0);
      if (producerId < remappedProducerIdBase) producerIdCount = Math.max(producerIdCount, producerId + 1);
    }
    oldestTimestamps.set(name, oldest);
    transfer.add(batches.length);
  });
  return { producerIdCount, oldestTimestamps };
}

/** Controllers write at most 10,000 records for a request: one for each topic, partition and setting. */
const recordsPerRequestMax = 5000;

export function splitIntoCreateTopicsRequests(
  creations: readonly TopicRestorePlan["creation"][],
): TopicRestorePlan["creation"][][] {
  const requests: TopicRestorePlan["creation"][][] = [];
  let recordsLeft = 0;
  for (const creation of creations) {
    const records = 1 + (creation.partitions ?? 1) + Object.keys(creation.configs).length;
    if (records > recordsLeft) {
      requests.push([]);
      recordsLeft = recordsPerRequestMax;
    }
    requests.at(-1)?.push(creation);
    recordsLeft -= records;
  }
  return requests;
}

const listedNamesMax = 10;

export function formatTruncatedList(names: readonly string[]): string {
  return formatCommaList(names, listedNamesMax);
}
