/** Periodically loads how many offsets without a record are in the lag of the visible partitions. */
import { useCallback, useRef } from "react";
import type { ApiResult, ReadApi } from "../../api.ts";
import { useRowDetails } from "../../parts/details.ts";
import type { GroupProgress } from "./format-group.tsx";

export type ExactLag = ApiResult<"countLag">[number];
type Partition = GroupProgress["partitions"][number];

export const formatTopicPartition = ({ topic, partition }: Pick<Partition, "topic" | "partition">): string =>
  `${topic}-${partition}`;

interface TrueLags {
  readonly details: ReadonlyMap<string, ExactLag>;
  readonly onShown: (rows: readonly Partition[]) => void;
}

export function useExactLags(partitions: readonly Partition[]): TrueLags {
  const newest = useRef(partitions);
  newest.current = partitions;
  const count = useCallback((names: string[], read: ReadApi) => {
    const requested = new Set(names);
    const behind = newest.current.flatMap(({ topic, partition, offset, endOffset, lag }) =>
      requested.has(formatTopicPartition({ topic, partition })) && lag !== null && lag > 0
        ? [{ topic, partition, from: offset ?? 0, to: endOffset ?? 0 }]
        : [],
    );
    return behind.length === 0 ? Promise.resolve([]) : read("countLag", { partitions: behind });
  }, []);
  const { details, onShown: onNamesShown } = useRowDetails(count);
  const onShown = useCallback(
    (rows: readonly Partition[]) => onNamesShown(rows.map((row) => ({ name: formatTopicPartition(row) }))),
    [onNamesShown],
  );
  return { details, onShown };
}
