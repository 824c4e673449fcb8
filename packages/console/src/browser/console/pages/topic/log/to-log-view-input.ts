/** Converts a topic's partitions and groups to the input of the log view. */
import type { PartitionLog, TopicLog } from "../../../../../server/live/topic-log.ts";
import type { TopicConsumerGroup } from "../../../../../server/topic-log/topic-group-offsets.ts";
import type { PartitionLogViewModel } from "../../../../log-view/shown-log.ts";
import { formatCount, formatRecordCount } from "../../../../look/format.ts";

/** The number of distinguishable colours. */
const kinds = 6;

export interface GroupWithColor extends TopicConsumerGroup {
  readonly kind: number;
}

/** Sorted by name, so that groups keep their position and colour while their lag changes. */
export function assignGroupColors(groups: readonly TopicConsumerGroup[]): GroupWithColor[] {
  return groups
    .toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1))
    .map((group, at) => ({ ...group, kind: (at % kinds) + 1 }));
}

export function toLogViewModels(
  partitions: readonly PartitionLog[],
  groups: readonly GroupWithColor[],
  moment: ReadonlyMap<number, number> | undefined,
): PartitionLogViewModel[] {
  const cursors = new Map<number, { group: GroupWithColor; offset: number; lag: number }[]>();
  for (const group of groups) {
    for (const { partition, offset, lag } of group.cursors) {
      const known = cursors.get(partition);
      if (known === undefined) cursors.set(partition, [{ group, offset, lag }]);
      else known.push({ group, offset, lag });
    }
  }
  return partitions.map((log) => {
    const here = cursors.get(log.partition) ?? [];
    return {
      id: String(log.partition),
      name: String(log.partition),
      start: Math.max(0, log.start),
      end: Math.max(0, log.end),
      highWatermark: Math.max(0, log.highWatermark),
      segments: log.segments?.map(({ baseOffset }) => baseOffset) ?? [],
      stored: log.stored,
      cursors: here.map(({ group, offset, lag }) => ({
        id: group.groupId,
        name: group.groupId,
        offset,
        kind: group.kind,
        note: lag === 0 ? "at the end" : `${formatCount(lag)} behind`,
      })),
      moment: moment?.get(log.partition),
      facts: factsOf(log),
      trouble: log.trouble,
      sentence: sentenceOf(log, here),
    };
  });
}

function factsOf({ start, highWatermark, trouble }: PartitionLog): string[] {
  if (trouble !== undefined) return ["not known"];
  return [formatRecordCount(highWatermark - start), `${formatCount(start)} – ${formatCount(highWatermark)}`];
}

function sentenceOf(
  log: PartitionLog,
  cursors: readonly { group: TopicConsumerGroup; offset: number; lag: number }[],
): string {
  const { partition, start, highWatermark, end, trouble } = log;
  if (trouble !== undefined) return `Partition ${partition}: ${trouble}`;
  const behind = end - highWatermark;
  return [
    `Partition ${partition}: ${formatRecordCount(highWatermark - start)}, from offset ${start} to high watermark ${highWatermark}.`,
    ...formatCopies(log),
    ...(behind > 0 ? [`${formatRecordCount(behind)} more, up to ${end}, are not fully replicated yet.`] : []),
    ...cursors.map(({ group, offset, lag }) => `${group.groupId} is at ${offset}, ${formatCount(lag)} behind.`),
  ].join(" ");
}

function formatCopies({ start, highWatermark, stored }: PartitionLog): string[] {
  if (stored === undefined) return [];
  const { localStart, end } = stored;
  return [
    ...(localStart > start ? [`${formatRecordCount(localStart - start)} are only in remote storage.`] : []),
    `${formatRecordCount(highWatermark - Math.max(start, end))} are not copied there yet.`,
  ];
}

/** The number of records that consumers can see. */
export function visibleRecordCount({ partitions }: Pick<TopicLog, "partitions">): number {
  return partitions.reduce((sum, { start, highWatermark }) => sum + Math.max(0, highWatermark - start), 0);
}
