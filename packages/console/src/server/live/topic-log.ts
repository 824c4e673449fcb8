/**
 * The log of a topic, updated once a second: the offsets and segments of its partitions, and the positions of groups.
 */
import { KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { Type } from "typebox";
import type { RemoteStorageInfo, SegmentInfo } from "../context.ts";
import { defineLiveFeed } from "../operation.ts";
import { fetchPartitionOffsetBounds, type PartitionOffsetBounds } from "../topic-log/partition-ends.ts";
import { fetchTieredOffsets, isTieredTopic, type TieredOffsets } from "../topic-log/tiered-offsets.ts";
import { type TopicConsumerGroups, TopicGroupOffsets } from "../topic-log/topic-group-offsets.ts";
import { pollEverySecond } from "./every-second.ts";

/** A slower response would be outdated for a live view. */
const stepMsMax = 5000;

export interface PartitionLog extends PartitionOffsetBounds {
  /** Only available if a Samsa node serves the page itself. */
  readonly segments?: readonly SegmentInfo[] | undefined;
  /** Undefined unless the topic uses remote storage. Sizes and times are available like the segments. */
  readonly stored?: (TieredOffsets & Partial<RemoteStorageInfo>) | undefined;
}

export interface TopicLog {
  /** It changes when the topic is deleted and created again. */
  readonly topicId: string;
  readonly partitions: readonly PartitionLog[];
  readonly groups: TopicConsumerGroups;
}

export const topicLog = defineLiveFeed({
  input: Type.Object({ topic: Type.String() }),
  async run(context, { topic }, push: (state: TopicLog) => void, signal) {
    const { admin, kafka, clock, inside } = context;
    const { cluster } = kafka;
    let topicId: string | undefined;
    let cursors = new TopicGroupOffsets(context, topic);
    let ends: readonly PartitionOffsetBounds[] = [];
    let segments: ReadonlyMap<number, readonly SegmentInfo[]> | undefined;
    let stored: ReadonlyMap<number, TieredOffsets & Partial<RemoteStorageInfo>> = new Map();
    const usesRemoteStorage = await isTieredTopic(admin, topic).catch(unlessResponded);
    const show = (id: string): void => {
      const partitions = ends.map((each) => {
        const copies = stored.get(each.partition);
        return { ...each, segments: segments?.get(each.partition), ...(copies && { stored: copies }) };
      });
      push({ topicId: id, partitions, groups: cursors.groupsAt(ends) });
    };
    await pollEverySecond(clock, signal, async () => {
      const [described] = await admin.topics.describe([topic], { timeoutMs: stepMsMax });
      if (described?.partitions === undefined) throw described?.error;
      if (described.id !== (topicId ?? described.id)) cursors = new TopicGroupOffsets(context, topic);
      topicId = described.id;
      const numbers = described.partitions.map(({ partition }) => partition);
      // The log is sent before the groups, which take longer if there are many.
      const finding = cursors.step(numbers);
      const deadline = new Deadline(clock, stepMsMax, signal);
      const [copies, insides] = usesRemoteStorage
        ? await Promise.all([fetchTieredOffsets(cluster, topic, described.partitions, deadline), inside?.stored(topic)])
        : [];
      stored = new Map(Array.from(copies ?? [], ([at, found]) => [at, { ...found, ...insides?.get(at) }]));
      // Requested last, because the end of a log is never below that of its copies.
      [ends, segments] = await Promise.all([
        fetchPartitionOffsetBounds(cluster, topic, described.partitions, deadline),
        inside?.segments(topic),
      ]);
      show(described.id);
      await finding;
      show(described.id);
    });
  },
});

/** The first step reports why no broker responds. */
function unlessResponded(error: unknown): boolean {
  if (!KafkaError.is(error)) throw error;
  return false;
}
