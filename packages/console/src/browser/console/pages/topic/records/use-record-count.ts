/** The number of records in a topic, without transaction markers and aborted or compacted records if it is small. */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { TopicLog } from "../../../../../server/live/topic-log.ts";
import { formatRecordCount } from "../../../../look/format.ts";
import { callApi } from "../../../api.ts";
import { visibleRecordCount } from "../log/to-log-view-input.ts";

/** Counting reads the records, again after each change of the log. */
const countedMax = { offsets: 1000, partitions: 50 };

export function useRecordCount(topic: string, log: TopicLog): string {
  const offsets = visibleRecordCount(log);
  const partitions = log.partitions
    .filter(({ start, highWatermark }) => highWatermark > start)
    .map(({ partition, start: from, highWatermark: to }) => ({ topic, partition, from, to }));
  const isCounted = offsets > 0 && offsets <= countedMax.offsets && partitions.length <= countedMax.partitions;
  const { data } = useQuery({
    queryKey: ["record-count", partitions],
    async queryFn({ signal }) {
      const lags = await callApi("countLag", { partitions }, signal);
      const count = lags.reduce((rest, { withoutRecord }) => rest - withoutRecord, offsets);
      return { count, isExact: lags.every(({ isExact }) => isExact) };
    },
    enabled: isCounted,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const { count, isExact } = (isCounted ? data : undefined) ?? { count: offsets, isExact: offsets === 0 };
  return `${isExact ? "" : "up to "}${formatRecordCount(count)}`;
}
