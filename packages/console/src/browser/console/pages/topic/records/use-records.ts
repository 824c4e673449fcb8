/** The records of a topic as React state: what is loaded, and how the list moves. */

import { useCallback, useEffect, useMemo, useState, useSyncExternalStore } from "react";
import type { OffsetsAtTime } from "../../../../../server/operations/records/offsets-at-time.ts";
// biome-ignore lint/style/noRestrictedImports: the list merges pages itself, shows its error, and retries with `useRetry`
import { readApi } from "../../../api.ts";
import { useRetry } from "../../../reading.ts";
import { formatLogPosition } from "../address.ts";
import { positionsAtRecordCount } from "../log/history.ts";
import type { TopicUrlState } from "../use-topic-address.ts";
import { RecordListModel, type RecordListRows } from "./records-in-view.ts";
import type { PartitionOffsetRanges } from "./rows.ts";

export interface RecordListState {
  readonly rows: RecordListRows;
  /** Whether the list is scrolled to the end, where new records appear. */
  readonly isAtBottom: boolean;
  readonly setAtBottom: (isAtBottom: boolean) => void;
  readonly load: (direction: "older" | "newer") => void;
  readonly jumpToRow: (row: number) => void;
}

interface RecordsOptions {
  readonly topic: string;
  readonly bounds: PartitionOffsetRanges;
  readonly history: readonly OffsetsAtTime[];
  /** The list jumps to `at` whenever `navigations` changes. */
  readonly address: Pick<TopicUrlState, "at" | "navigations">;
  readonly isLive: boolean;
}

export function useRecords({ topic, bounds, history, address, isLive }: RecordsOptions): RecordListState {
  const view = useMemo(
    () =>
      new RecordListModel({
        read: (from, direction, limit) => readApi("readRecords", { topic, from: [...from], direction, limit }),
        find: (partitions, position) =>
          readApi("findPositions", { topic, partitions: [...partitions], at: position, ignoresOutliers: true }),
      }),
    [topic],
  );
  const rows = useSyncExternalStore(view.subscribe, view.rows);
  const [isAtBottom, setAtBottom] = useState(true);
  const partitions = [...bounds.keys()].join();
  const position = formatLogPosition(address.at);

  useEffect(() => view.grow(bounds), [view, bounds]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the names change with the position and the partitions
  useEffect(() => {
    if (partitions !== "") void view.jump(address.at);
  }, [view, partitions, position, address.navigations]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each change of the bounds may bring new records
  useEffect(() => {
    if (isLive && isAtBottom) void view.follow();
  }, [view, bounds, isLive, isAtBottom]);
  useRetry(rows.error, () => void view.retry());

  return {
    rows,
    isAtBottom,
    setAtBottom: useCallback(
      (isNowAtBottom) => {
        view.setAtBottom(isNowAtBottom);
        setAtBottom(isNowAtBottom);
      },
      [view],
    ),
    load: useCallback((direction) => void view.load(direction), [view]),
    jumpToRow: useCallback(
      (row) => void view.jumpToRow(row, async (count) => positionsAtRecordCount(history, bounds, count)),
      [view, history, bounds],
    ),
  };
}
