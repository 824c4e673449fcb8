/** The live state of a group: its members, its offset in each partition, and its read rate. */

import { KafkaError, type TopicPartition } from "@samsa/client";
import {
  Deadline,
  explainGroupWaits,
  explainOffsetGaps,
  findOffsetGaps,
  subscriptionOf,
} from "@samsa/client/internals";
import { Type } from "typebox";
import type { ConsoleContext } from "../context.ts";
import { describeGroupOfAnyType, type GroupDescriptionOfAnyType } from "../groups/describe-any-group.ts";
import { fetchGroupPositions, fetchShareGroupPositions, type GroupPosition } from "../groups/group-positions.ts";
import { findQueueGroups, type QueueGroupRole } from "../groups/queue-groups.ts";
import { type ConsumeAndProduceRates, forecastLag, GroupOffsetTrends, type LagForecast } from "../groups/rates.ts";
import { RecordAgeCache } from "../groups/record-ages.ts";
import { fetchShareRecordCounts, type ShareRecordCounts } from "../groups/share-records.ts";
import { defineLiveFeed } from "../operation.ts";
import { pollEverySecond } from "./every-second.ts";

export interface PartitionProgress extends GroupPosition {
  /** How long the next record has been waiting; null if unknown. */
  readonly waitingMs: number | null;
  /** Null until there is enough data. */
  readonly rates: ConsumeAndProduceRates | null;
  readonly outlook: LagForecast | null;
  /** Null for groups that are no share groups, and where the cluster does not report it. */
  readonly shared: ShareRecordCounts | null;
}

export interface GroupProgress {
  readonly group: GroupDescriptionOfAnyType;
  /** The names and patterns that the members subscribe to. */
  readonly subscription: readonly string[];
  /** Why members get no records. */
  readonly waits: readonly string[];
  /** Null unless the group belongs to a queue, and its lag is no fault. */
  readonly queueRole: QueueGroupRole | null;
  /** What the lag does not show. */
  readonly gaps: readonly string[];
  readonly partitions: readonly PartitionProgress[];
  /** The rates over all partitions together; null until there is enough data. */
  readonly rates: ConsumeAndProduceRates | null;
  /** The outlook of the group as a whole. */
  readonly outlook: LagForecast | null;
}

const stateMsMax = 5000;

export const groupProgress = defineLiveFeed({
  input: Type.Object({ group: Type.String() }),
  async run(context, { group: name }, push: (state: GroupProgress) => void, signal) {
    const { admin, clock } = context;
    const rates = new GroupOffsetTrends();
    const waiting = new RecordAgeCache(admin, clock);
    const queueRole = (await findQueueGroups(admin, [name])).get(name) ?? null;
    const look = async (): Promise<GroupProgress> => {
      const group = await describeGroupOfAnyType(admin, name);
      const read = group.members.flatMap(({ partitions }) => partitions);
      const isShared = group.type === "share";
      const positions = await (isShared ? fetchShareGroupPositions : fetchGroupPositions)(admin, name, read);
      // Members of a share group finish records in any order, so its offset alone says little.
      const progress = positions.map(({ lag, endOffset, ...position }) => ({
        ...position,
        offset: lag === null || endOffset === null ? null : endOffset - lag,
        endOffset,
      }));
      rates.add(clock.monotonicMs(), progress);
      const [waitingMs, shared, waits, [found = []]] = await Promise.all([
        waiting.waitingMs(positions),
        isShared ? sharedRecords(context, name, positions) : undefined,
        explainGroupWaits(admin, group),
        isShared || queueRole !== null ? [] : findOffsetGaps(admin, [{ offsets: positions, assigned: read }]),
      ]);
      const names = new Set(read.map(partitionName));
      const partitions = positions.map((position, index): PartitionProgress => {
        const rest = partitionName(position);
        const ageMs = waitingMs[index] ?? null;
        const known = rates.of(position);
        return {
          ...position,
          waitingMs: ageMs,
          rates: known,
          outlook:
            position.lag === null || queueRole !== null
              ? null
              : outlookFor(names.has(rest), position.lag, ageMs, known),
          shared: shared?.get(rest) ?? null,
        };
      });
      const lag = partitions.reduce((sum, each) => sum + (each.lag ?? 0), 0);
      const longest = partitions.some((each) => each.waitingMs === null && each.lag !== null)
        ? null
        : Math.max(0, ...partitions.map((each) => each.waitingMs ?? 0));
      const outlook = outlookFor(group.members.length > 0, lag, longest, rates.whole);
      const subscription = subscriptionOf(group.members);
      const gaps = explainOffsetGaps(found);
      return { group, subscription, waits, gaps, partitions, rates: rates.whole, outlook, queueRole };
    };
    await pollEverySecond(clock, signal, async () => push(await look()));
  },
});

const partitionName = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

function outlookFor(
  isRead: boolean,
  lag: number,
  waitingMs: number | null,
  rates: ConsumeAndProduceRates | null,
): LagForecast | null {
  return isRead || lag === 0 ? forecastLag(lag, waitingMs, rates) : { kind: "unread" };
}

/** Returns undefined if the cluster does not report it, for example because the user may not request it. */
async function sharedRecords(
  { kafka, clock, inside }: ConsoleContext,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, ShareRecordCounts> | undefined> {
  const deadline = new Deadline(clock, stateMsMax);
  const stored = await fetchShareRecordCounts(kafka.cluster, group, partitions, deadline).catch((error: unknown) => {
    if (!KafkaError.is(error)) throw error;
    return undefined;
  });
  if (stored === undefined || inside === undefined) return stored;
  const whole = new Map(stored);
  for (const topic of new Set(partitions.map((each) => each.topic)))
    for (const [partition, acquired] of await inside.acquired(group, topic)) {
      const known = whole.get(partitionName({ topic, partition }));
      if (known !== undefined) whole.set(partitionName({ topic, partition }), { ...known, acquired });
    }
  return whole;
}
