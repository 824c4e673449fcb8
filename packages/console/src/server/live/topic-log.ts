/**
 * The log of a topic, updated once a second: the offsets and segments of its partitions, and the positions of groups.
 */
import { KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { Type } from "typebox";
import type { RemoteStorageInfo, SegmentInfo } from "../context.ts";
import { errorMessageOf } from "../failure.ts";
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
  /** Why there is no new data: no broker responds. The other fields are from the last update. */
  readonly trouble?: string | undefined;
  readonly partitions: readonly PartitionLog[];
  readonly groups: TopicConsumerGroups;
}

export const topicLog = defineLiveFeed({
  input: Type.Object({ topic: Type.String() }),
  async run({ admin, kafka, clock, inside }, { topic }, push: (state: TopicLog) => void, signal) {
    const { cluster } = kafka;
    const cursors = new TopicGroupOffsets(cluster, topic);
    let ends: readonly PartitionOffsetBounds[] = [];
    let segments: ReadonlyMap<number, readonly SegmentInfo[]> | undefined;
    let stored: ReadonlyMap<number, TieredOffsets & Partial<RemoteStorageInfo>> = new Map();
    const usesRemoteStorage = await isTieredTopic(admin, topic).catch(unlessResponded);
    const show = (trouble?: string): void => {
      const partitions = ends.map((each) => {
        const copies = stored.get(each.partition);
        return { ...each, segments: segments?.get(each.partition), ...(copies && { stored: copies }) };
      });
      push({ partitions, groups: cursors.groupsAt(ends), trouble });
    };
    await pollEverySecond(clock, signal, async () => {
      const response = await admin.topics.describe([topic], { timeoutMs: stepMsMax }).catch((error: unknown) => {
        // Without earlier data, the error ends the feed. Otherwise the next request may succeed.
        if (ends.length === 0 || !KafkaError.is(error)) throw error;
        show(errorMessageOf(error));
      });
      if (!response) return;
      const [described] = response;
      if (described?.partitions === undefined) throw described?.error;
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
      show();
      await finding;
      show();
    });
  },
});

/** The first step reports why no broker responds. */
function unlessResponded(error: unknown): boolean {
  if (!KafkaError.is(error)) throw error;
  return false;
}
