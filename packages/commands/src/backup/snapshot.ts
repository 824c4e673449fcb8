/**
 * The moment that a backup saves: the offsets of groups, the metadata and the end offset of each partition.
 *
 * No transaction commits meanwhile, so each is either committed in all its partitions and groups, or open. For writers
 * without transactions the order counts: positions come before the records that they describe, and records before
 * their schemas. After a restore such writers repeat some records, as after a crash, and skip none.
 */
import { isDeepStrictEqual } from "node:util";
import { KafkaError, type TopicPartition } from "@samsa/client";
import { schedulerTopicOf } from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import { type BackupClient, type ExportedClusterMetadata, requireAllSucceeded } from "./backup-client.ts";
import type { GroupBackup, TopicMetadata } from "./manifest.ts";
import { mayHaveMarkers } from "./restored-markers.ts";
import type { BackupRetentionHolds } from "./retention-holds.ts";

export interface ClusterSnapshot {
  readonly timestamp: number;
  readonly metadata: ExportedClusterMetadata;
  readonly groups: readonly GroupBackup[];
  /** Without the topics that are being restored or excluded. */
  readonly topics: readonly (TopicMetadata & { readonly endOffsets: readonly number[] })[];
  /** By topic id. They are read first, so that the backup notices each later deletion. A newer partition starts at 0. */
  readonly startOffsets: ReadonlyMap<string, readonly number[]>;
}

export type TopicFilter = (name: string) => boolean;

const attemptsMax = 3;
/** The offsets of source connectors, SQL statements, which name topics, and the markers of records that were sent again. */
const hasPositions = ({ name, isCompacted }: TopicMetadata) =>
  (isCompacted && /offset/i.test(name)) || /^_samsa-sql-.*-statements$/.test(name) || mayHaveMarkers(name);
/** The end of a job is a position too, and comes after its dead copy. But a marker comes after the job that is added again. */
const hasJobEvents = ({ name }: TopicMetadata) => name.endsWith(schedulerTopicOf(""));
const hasSchemas = ({ name, isCompacted }: TopicMetadata) => isCompacted && /schema/i.test(name);

export async function takeClusterSnapshot(
  client: BackupClient,
  holds: BackupRetentionHolds,
  isExcluded: TopicFilter,
): Promise<ClusterSnapshot> {
  for (let attempt = 1; ; attempt++) {
    const before = await holds.exportMetadata();
    // This also finds missing permissions and offline partitions before any commit has to wait.
    const startOffsets = await listOffsetsByTopicId(client, usableTopics(before, isExcluded), "earliest");
    const epochs = await coordinatorEpochs(client, before);
    const snapshot = await holds.whileCommitsPause(() => read(client, holds, before, isExcluded));
    if (snapshot !== undefined && isDeepStrictEqual(await coordinatorEpochs(client, snapshot.metadata), epochs))
      return { ...snapshot, startOffsets };
    if (attempt === attemptsMax)
      throw new StartError(
        "The brokers are too slow or are restarting, so no consistent snapshot could be taken. Repeat the backup.",
      );
  }
}

/**
 * Rejects if a partition of the coordinators has no leader. Brokers report only on the partitions that they lead, so
 * one that is offline or moves would hide its groups and its unfinished commits, without an error.
 */
async function coordinatorEpochs(
  client: BackupClient,
  { coordinatorTopics }: ExportedClusterMetadata,
): Promise<Map<string, number>> {
  const found = await listOffsets(client, coordinatorTopics, "latest");
  return new Map(found.map(({ topic, partition, leaderEpoch }) => [`${topic}-${partition}`, leaderEpoch]));
}

async function listOffsets(
  { kafka, timeoutMs }: BackupClient,
  topics: readonly Pick<TopicMetadata, "name" | "partitionCount">[],
  at: "earliest" | "latest",
) {
  const partitions = topics.flatMap(({ name: topic, partitionCount }) =>
    Array.from({ length: partitionCount }, (_, partition): TopicPartition => ({ topic, partition })),
  );
  // The retries end before the timeout, so that the error names the partition that has no leader.
  const admin = kafka.admin({ brokerTimeoutMs: timeoutMs / 2 });
  return partitions.length === 0 ? [] : requireAllSucceeded(await admin.records.offsets(partitions, at));
}

async function read(
  client: BackupClient,
  holds: BackupRetentionHolds,
  before: ExportedClusterMetadata,
  isExcluded: TopicFilter,
): Promise<Omit<ClusterSnapshot, "startOffsets">> {
  const timestamp = client.cluster.world.clock.nowMs();
  const groups = await readGroups(client, usableTopics(before, isExcluded).length < before.topics.length);
  const early = await listOffsetsByTopicId(client, usableTopics(before, isExcluded).filter(hasPositions), "latest");
  const metadata = await holds.exportMetadata();
  const topics = usableTopics(metadata, isExcluded);
  const late = topics.filter(({ id, partitionCount }) => early.get(id)?.length !== partitionCount);
  const ends = new Map([
    ...early,
    ...(await listOffsetsByTopicId(client, late.filter(hasJobEvents), "latest")),
    ...(await listOffsetsByTopicId(
      client,
      late.filter((topic) => !hasJobEvents(topic) && !hasSchemas(topic)),
      "latest",
    )),
    ...(await listOffsetsByTopicId(client, late.filter(hasSchemas), "latest")),
  ]);
  return {
    timestamp,
    metadata,
    groups,
    topics: topics.map((topic) => ({ ...topic, endOffsets: ends.get(topic.id) ?? [] })),
  };
}

function usableTopics(
  { topics, unfinishedRestores }: ExportedClusterMetadata,
  isExcluded: TopicFilter,
): TopicMetadata[] {
  return topics.filter(({ name }) => !unfinishedRestores.has(name) && !isExcluded(name));
}

/** Resolves with the offsets of each topic's partitions, by topic id. */
async function listOffsetsByTopicId(
  client: BackupClient,
  topics: readonly TopicMetadata[],
  at: "earliest" | "latest",
): Promise<Map<string, number[]>> {
  const byTopic = Map.groupBy(await listOffsets(client, topics, at), ({ topic }) => topic);
  return new Map(topics.map(({ id, name }) => [id, (byTopic.get(name) ?? []).map(({ offset }) => offset)]));
}

async function readGroups({ kafka }: BackupClient, skipsTopics: boolean): Promise<GroupBackup[]> {
  // The admin client also reads the lag, and would wait for an offline or closed topic until the pause is over.
  const admin = kafka.admin(skipsTopics ? { brokerTimeoutMs: 1000 } : {});
  const listed = await admin.groups.list();
  const idsOf = (isShare: boolean) =>
    listed.filter(({ type }) => (type.toLowerCase() === "share") === isShare).map(({ groupId }) => groupId);
  const committed = requireAllSucceeded(await admin.groups.offsetsOf(idsOf(false))).map(({ groupId, offsets }) => ({
    groupId,
    isShareGroup: false,
    // An error here is about the lag alone.
    offsets: offsets.map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata })),
  }));
  const shared = idsOf(true).map(async (groupId) => {
    const offsets = await admin.shareGroups.offsets(groupId).catch((error: unknown) => {
      if (KafkaError.is(error) && error.code === "GROUP_ID_NOT_FOUND") return [];
      throw error;
    });
    return {
      groupId,
      isShareGroup: true,
      offsets: requireAllSucceeded(offsets).flatMap(({ topic, partition, startOffset: offset }) =>
        offset === null ? [] : [{ topic, partition, offset, metadata: "" }],
      ),
    };
  });
  return [...committed, ...(await Promise.all(shared))].filter(({ offsets }) => offsets.length > 0);
}
