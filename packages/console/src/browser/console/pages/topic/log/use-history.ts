/** The history of a topic, loaded once for all parts of its page. */

import type { OffsetsAtTime } from "../../../../../server/operations/records/offsets-at-time.ts";
import type { ReadApi } from "../../../api.ts";
import { useReading } from "../../../reading.ts";
import { sampleTimestamps } from "./history.ts";

/** The history is reloaded at this interval, so that its end stays close to now. */
const refreshMs = 30_000;
const none: readonly OffsetsAtTime[] = [];

export function useOffsetHistory(topic: string, partitions: number, isRefreshed = false): readonly OffsetsAtTime[] {
  const load = async (read: ReadApi): Promise<readonly OffsetsAtTime[]> => {
    const times = await read("topicTimes", { topic });
    // A topic without records has no history. JSON has no undefined, so the response is empty.
    if (!times) return none;
    return read("offsetsAtTime", { topic, times: sampleTimestamps(times.oldest, Date.now(), partitions) });
  };
  return useReading(["history", topic, partitions], load, { refreshMs: isRefreshed && refreshMs }).data ?? none;
}
