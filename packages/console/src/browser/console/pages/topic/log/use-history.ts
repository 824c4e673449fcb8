/** The history of a topic, loaded once for all parts of its page. */

import { useQuery } from "@tanstack/react-query";
import { use } from "react";
import type { OffsetsAtTime } from "../../../../../server/operations/records/offsets-at-time.ts";
import { callApi } from "../../../api.ts";
import { TopicId } from "../../../reading.ts";
import { sampleTimestamps } from "./history.ts";

/** The history is reloaded at this interval, so that its end stays close to now. */
const refreshMs = 30_000;
const none: readonly OffsetsAtTime[] = [];

export function useOffsetHistory(topic: string, partitions: number, isRefreshed = false): readonly OffsetsAtTime[] {
  const { data = none } = useQuery({
    queryKey: ["history", topic, use(TopicId), partitions],
    refetchInterval: isRefreshed && refreshMs,
    staleTime: refreshMs,
    queryFn: async ({ signal }) => {
      const times = await callApi("topicTimes", { topic }, signal);
      // A topic without records has no history. JSON has no undefined, so the response is empty.
      if (!times) return none;
      return callApi("offsetsAtTime", { topic, times: sampleTimestamps(times.oldest, Date.now(), partitions) }, signal);
    },
  });
  return data;
}
