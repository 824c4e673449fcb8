/** The number of records in a topic, without transaction markers and aborted or compacted records if it is small. */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { Count } from "../../../../../server/count.ts";
import type { TopicLog } from "../../../../../server/live/topic-log.ts";
import { callApi } from "../../../api.ts";
import { countOfKnownParts } from "../../../parts/count.tsx";
import { visibleRecordCount } from "../log/to-log-view-input.ts";
import { describeUnknownPartitions } from "../log/unknown-partitions.ts";

/** Counting reads the records, again after each change of the log. */
const countedMax = { offsets: 1000, partitions: 50 };

export function useRecordCount(topic: string, log: TopicLog): Count {
  const partitions = log.partitions
    .filter(({ start, highWatermark }) => highWatermark > start)
    .map(({ partition, start: from, highWatermark: to }) => ({ topic, partition, from, to }));
  const { count, isExact } = useCountInRanges(partitions, visibleRecordCount(log));
  const reason = log.trouble ?? describeUnknownPartitions(log.partitions);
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
  const { data } = useQuery({
    queryKey: ["record-count", partitions],
    async queryFn({ signal }) {
      const lags = await callApi("countLag", { partitions: [...partitions] }, signal);
      const count = lags.reduce((rest, { withoutRecord }) => rest - withoutRecord, offsets);
      return { count, isExact: lags.every(({ isExact }) => isExact) };
    },
    enabled: isCounted,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  return (isCounted ? data : undefined) ?? { count: offsets, isExact: offsets === 0 };
}
