/**
 * The offsets of all groups in one topic. Each step updates some groups, starting with those that were not updated for
 * longest.
 */
import { KafkaError } from "@samsa/client";
import { type Cluster, Deadline } from "@samsa/client/internals";
import type { ConsoleContext } from "../context.ts";
import type { GroupOffset } from "./committed-offsets.ts";
import {
  fetchOffsetsOfGroups,
  type GroupTopicIndex,
  getGroupTopicIndex,
  type IndexedGroup,
} from "./group-topic-index.ts";
import type { PartitionOffsetBounds } from "./partition-ends.ts";

/** Groups that one step updates. */
const groupsOfStepMax = 300;
const stepMsMax = 5000;
/** Groups that a page shows: those with members first, then those with the most lag. */
const groupsShownMax = 50;

export interface TopicConsumerGroup {
  readonly groupId: string;
  readonly state: string;
  /** The number of unread records in all partitions with a committed offset, without those that were deleted. */
  readonly lag: number;
  readonly cursors: readonly { readonly partition: number; readonly offset: number; readonly lag: number }[];
}

export interface TopicConsumerGroups {
  readonly groups: readonly TopicConsumerGroup[];
  /** The number of groups that are known to read the topic, including those that are not in `groups`. */
  readonly readers: number;
  /** Whether all groups of the cluster were checked. Until then there may be more readers. */
  readonly isWhole: boolean;
  /** Why there may be more readers, although all listed groups were checked. */
  readonly missing: string | undefined;
  readonly known: number;
  readonly total: number;
}

interface GroupEntry {
  readonly offsets: ReadonlyMap<number, GroupOffset>;
  readonly requestedMs: number;
}

export class TopicGroupOffsets {
  readonly #cluster: Cluster;
  readonly #survey: GroupTopicIndex;
  readonly #topic: string;
  readonly #entries = new Map<string, GroupEntry>();

  constructor(context: ConsoleContext, topic: string) {
    this.#cluster = context.kafka.cluster;
    this.#survey = getGroupTopicIndex(context);
    this.#topic = topic;
  }

  async step(partitions: readonly number[]): Promise<void> {
    await this.#survey.step();
    const deadline = new Deadline(this.#cluster.world.clock, stepMsMax);
    const readers = this.#survey.readersOf(this.#topic);
    const ids = new Set(readers.map(({ groupId }) => groupId));
    for (const id of this.#entries.keys()) if (!ids.has(id)) this.#entries.delete(id);
    const requestedMs = ({ groupId }: IndexedGroup): number => this.#entries.get(groupId)?.requestedMs ?? 0;
    const next = readers.toSorted((a, b) => requestedMs(a) - requestedMs(b)).slice(0, groupsOfStepMax);
    const byBroker = Map.groupBy(next, ({ broker }) => broker);
    await Promise.all(Array.from(byBroker, ([broker, groups]) => this.#fetch(broker, groups, partitions, deadline)));
  }

  async #fetch(
    broker: number,
    groups: readonly IndexedGroup[],
    partitions: readonly number[],
    deadline: Deadline,
  ): Promise<void> {
    const topic = this.#topic;
    try {
      const found = await fetchOffsetsOfGroups(this.#cluster, broker, groups, deadline, { topic, partitions });
      const requestedMs = this.#cluster.world.clock.monotonicMs();
      for (const [id, offsets] of found)
        this.#entries.set(id, { offsets: offsets.get(topic) ?? new Map(), requestedMs });
    } catch (error) {
      // The page keeps the known offsets, and the next step tries again.
      if (!KafkaError.is(error)) throw error;
    }
  }

  groupsAt(ends: readonly PartitionOffsetBounds[]): TopicConsumerGroups {
    const boundsOf = new Map(ends.map((bounds) => [bounds.partition, bounds]));
    const survey = this.#survey;
    const readers = survey.readersOf(this.#topic);
    const groups = readers.flatMap(({ groupId, state }): TopicConsumerGroup[] => {
      const entry = this.#entries.get(groupId);
      if (entry === undefined || entry.offsets.size === 0) return [];
      const cursors = Array.from(entry.offsets, ([partition, { offset, lag }]) => {
        const { start = 0, highWatermark = -1 } = boundsOf.get(partition) ?? {};
        return { partition, offset, lag: lag ?? Math.max(0, highWatermark - Math.max(start, offset)) };
      });
      return [{ groupId, state, cursors, lag: cursors.reduce((sum, { lag }) => sum + lag, 0) }];
    });
    const isIdle = ({ state }: TopicConsumerGroup): number => (state === "Empty" || state === "Dead" ? 1 : 0);
    const shown = groups.toSorted((a, b) => isIdle(a) - isIdle(b) || b.lag - a.lag).slice(0, groupsShownMax);
    return {
      groups: shown,
      readers: readers.length,
      isWhole: survey.isWhole,
      missing: survey.missing,
      known: survey.known,
      total: survey.total,
    };
  }
}
