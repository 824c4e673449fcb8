/** The number of records in a topic, without transaction markers and aborted or compacted records if it is small. */

import type { Count } from "../../../../../server/count.ts";
import type { TopicLog } from "../../../../../server/live/topic-log.ts";
import { countOfKnownParts } from "../../../parts/count.tsx";
import { useApi } from "../../../reading.ts";
import { visibleRecordCount } from "../log/to-log-view-input.ts";
import { describeUnknownPartitions } from "../log/unknown-partitions.ts";

/** Counting reads the records, again after each change of the log. */
const countedMax = { offsets: 1000, partitions: 50 };

export function useRecordCount(topic: string, log: TopicLog): Count {
  const partitions = log.partitions
    .filter(({ start, highWatermark }) => highWatermark > start)
    .map(({ partition, start: from, highWatermark: to }) => ({ topic, partition, from, to }));
  const { count, isExact } = useCountInRanges(partitions, visibleRecordCount(log));
  const reason = describeUnknownPartitions(log.partitions);
  if (isExact) return countOfKnownParts(count, reason);
  // The upper bound of some partitions is no bound of the topic in either direction.
  return reason === undefined ? { kind: "atMost", value: count } : { kind: "unknown", reason };
}

export interface OffsetRange {
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/** `offsets`: how many the ranges have. That is the result if they are too large to be counted. */
export function useCountInRanges(
  partitions: readonly OffsetRange[],
  offsets: number,
): { readonly count: number; readonly isExact: boolean } {
  const isCounted = offsets > 0 && offsets <= countedMax.offsets && partitions.length <= countedMax.partitions;
  const { state, data } = useApi("countLag", isCounted ? { partitions: [...partitions] } : undefined, {
    refreshMs: false,
    keepsPrevious: true,
  });
  if (!isCounted || state !== "current") return { count: offsets, isExact: offsets === 0 };
  // The previous result can be that of records that are deleted by now.
  const count = Math.max(
    0,
    data.reduce((rest, { withoutRecord }) => rest - withoutRecord, offsets),
  );
  return { count, isExact: data.every(({ isExact }) => isExact) };
}
