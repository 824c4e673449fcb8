/**
 * Recovers one topic: writes what the store has of it to `__remote_log_metadata`, then creates the topic with its old
 * id. The leaders of its partitions continue after the copied segments.
 *
 * Invariants: the records come before the topic, so that no leader begins an empty log; until the topic exists, its
 * manifest indicates that it is being recovered, so that nobody takes its segments for those of a deleted topic. An
 * interrupted recovery is repeated.
 */
import { type Clock, mapConcurrently } from "@samsa/env";
import { segmentMetadataRecord } from "../copying/partition-maintenance.ts";
import type { SegmentMetadata } from "../layout/manifest.ts";
import { segmentObjectKeys, type TieredPartition } from "../layout/object-names.ts";
import type { RemoteLogRecord } from "../metadata/remote-log-record.ts";
import { recoveredSegmentBrokerId, remoteSegmentState } from "../metadata/remote-segment.ts";
import {
  concurrentReadsMax,
  type ObjectStoreLocation,
  type RemoteTopicState,
  readSegmentMetadata,
} from "./stored-topic-state.ts";
import type { RemotePartitionListing } from "./stored-topics.ts";
import { writeTopicManifest } from "./topic-manifest.ts";

export interface TopicToCreate {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: number;
  readonly leaderEpoch: number;
  readonly settings: Readonly<Record<string, string>>;
}

export interface TopicRecoveryContext extends ObjectStoreLocation {
  readonly clock: Clock;
  readonly clusterId: string;
  /** Resolves to the controller's reason if it refuses the topic. */
  readonly create: (topic: TopicToCreate, options: { readonly validateOnly: boolean }) => Promise<string | undefined>;
  /** Resolves when the record is in `__remote_log_metadata` and was replayed. */
  readonly write: (partition: TieredPartition, record: RemoteLogRecord) => Promise<void>;
  /** Resolves to `TransactionsOpenAtSegmentEnd.unknown` at the end of the partition's written segments. */
  readonly unknownTransactions: (partition: TieredPartition) => Promise<readonly number[]>;
}

export interface TopicRecoveryProgress {
  segmentsRead: number;
  /** Segments without a valid manifest. */
  segmentsDamaged: number;
  /** Transactions that are aborted because their outcome is not in the store. */
  readonly unknownTransactions: { readonly partition: number; readonly firstOffset: number }[];
}

/**
 * Without a topic manifest, the topic's settings are unknown, and no retention may delete what has just been recovered.
 */
const settingsWithoutManifest = { "remote.storage.enable": "true", "retention.ms": "-1", "retention.bytes": "-1" };

/**
 * Resolves to a sentence if the controller refuses the topic. Rejects with `ObjectStoreError`, or with the error of
 * `write`.
 */
export async function recoverTopic(
  tools: TopicRecoveryContext,
  { stored, manifest }: RemoteTopicState,
  progress: TopicRecoveryProgress,
): Promise<string | undefined> {
  const { topic, topicId } = stored;
  const partitions = Math.max(manifest?.partitions ?? 1, (stored.partitions.at(-1)?.partition ?? 0) + 1);
  const settings = manifest?.settings ?? settingsWithoutManifest;
  const requested = { topic, topicId, partitions, settings, leaderEpoch: 0 };
  const refusal = await tools.create(requested, { validateOnly: true });
  if (refusal !== undefined) return refusal;
  const claim = {
    topic,
    topicId,
    partitions,
    settings,
    schemasTopicId: manifest?.schemasTopicId,
    clusterId: tools.clusterId,
  };
  await writeTopicManifest(tools.store, tools.prefix, { ...claim, isBeingRecovered: true });
  let latestEpoch = 0;
  for (const partition of stored.partitions) {
    const segments = await readSegments(tools, partition, progress);
    for (const segment of segments) {
      latestEpoch = Math.max(latestEpoch, ...segment.epochs.map(({ epoch }) => epoch));
      await tools.write(segment.partition, segmentMetadataRecord({ ...segment, brokerId: recoveredSegmentBrokerId }));
      await tools.write(segment.partition, copiedRecord(segment));
    }
    const identity = { topic, topicId, partition: partition.partition };
    for (const firstOffset of await tools.unknownTransactions(identity))
      progress.unknownTransactions.push({ partition: partition.partition, firstOffset });
  }
  const leaderEpoch = Math.max(latestEpoch + 1, epochAt(tools.clock.nowMs()));
  const problem = await tools.create({ ...requested, leaderEpoch }, { validateOnly: false });
  if (problem !== undefined) return problem;
  await writeTopicManifest(tools.store, tools.prefix, { ...claim, isBeingRecovered: false });
  return undefined;
}

/**
 * The lost records may have had later leader epochs than the copied ones, and tables and consumers remember those. They
 * only notice the truncation if the new epochs are later still. The seconds since 2020 are, also after an earlier recovery,
 * because elections are rarer.
 */
function epochAt(nowMs: number): number {
  const year2020Ms = 1_577_836_800_000;
  return Math.floor((nowMs - year2020Ms) / 1000);
}

/** Returns the segments in the order in which they were copied, and removes what interrupted copies have left. */
async function readSegments(
  tools: TopicRecoveryContext,
  partition: RemotePartitionListing,
  progress: TopicRecoveryProgress,
): Promise<SegmentMetadata[]> {
  const segments: SegmentMetadata[] = [];
  await mapConcurrently(partition.segments, concurrentReadsMax, async (segment) => {
    if (segment.isComplete) {
      const described = await readSegmentMetadata(tools, partition, segment);
      if (described === undefined) progress.segmentsDamaged++;
      else segments.push(described);
    } else {
      const { log, indexes } = segmentObjectKeys(tools.prefix, partition, segment);
      await tools.store.delete([indexes, log]);
    }
    progress.segmentsRead++;
  });
  return segments.sort((one, other) => one.createdMs - other.createdMs || one.startOffset - other.startOffset);
}

function copiedRecord({ partition, id, createdMs }: SegmentMetadata): RemoteLogRecord {
  const { topic: name, topicId, partition: index } = partition;
  return {
    type: "update",
    message: {
      remoteLogSegmentId: { topicIdPartition: { name, id: topicId, partition: index }, id },
      brokerId: recoveredSegmentBrokerId,
      eventTimestampMs: createdMs,
      customMetadata: null,
      remoteLogSegmentState: remoteSegmentState.copied,
    },
  };
}
