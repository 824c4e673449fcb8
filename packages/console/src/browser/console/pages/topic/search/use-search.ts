/** A search as React state: the matches so far, what was searched, and what is left. */
import { useCallback, useEffect, useRef, useState } from "react";
import type { PartitionPosition, RecordDto } from "../../../../../server/records/to-record-dto.ts";
import { callApi } from "../../../api.ts";
import { subscribeToJobFeed } from "../../../live.ts";
import type { LogPosition } from "../records/records-in-view.ts";
import type { PartitionOffsetRanges } from "../records/rows.ts";
import { type RecordSearch, toSearchRequest } from "./search-query.ts";

export interface SearchProgress {
  readonly searched: number;
  readonly total: number;
  /** The time back to which everything was searched. */
  readonly time: number | null;
  readonly isRunning: boolean;
  /** Continues a search that has found enough or was stopped; undefined if nothing is left. */
  readonly goOn: (() => void) | undefined;
  readonly stop: () => void;
}

interface SearchOptions {
  readonly topic: string;
  readonly search: RecordSearch;
  /** Only newer records are searched. */
  readonly at: LogPosition;
  readonly bounds: PartitionOffsetRanges;
}

interface Part {
  /** The positions up to which this part searches. */
  readonly until: readonly PartitionPosition[] | undefined;
  readonly searchedBefore: number;
}

const wholeTopic: Part = { until: undefined, searchedBefore: 0 };

/** For one search: another one needs a component with another key. */
export function useSearch({ topic, search, at, bounds }: SearchOptions) {
  const [found, setFound] = useState<readonly RecordDto[]>([]);
  const [state, setState] = useState({ searched: 0, total: 0, time: null as number | null });
  const [part, setPart] = useState(wholeTopic);
  const [next, setNext] = useState<readonly PartitionPosition[]>();
  const [start, setStart] = useState<readonly PartitionPosition[]>([]);
  const [error, setError] = useState<Error>();
  const [isRunning, setRunning] = useState(true);
  const [lacksSchemas, setLacksSchemas] = useState(false);
  const end = useRef<() => void>(undefined);
  // biome-ignore lint/correctness/useExhaustiveDependencies: nothing else changes during a search but the ends of the log
  useEffect(() => {
    let isOver = false;
    setError(undefined);
    setRunning(true);
    const fail = (failure: Error): void => {
      if (isOver) return;
      setError(failure);
      setRunning(false);
    };
    const begin = (from: readonly PartitionPosition[]): void => {
      if (isOver) return;
      setStart(from);
      const range = { topic, from: [...from], ...(part.until && { until: [...part.until] }) };
      end.current = subscribeToJobFeed(
        "search",
        { ...range, ...toSearchRequest(search) },
        (progress) => {
          if (progress.found.length > 0) setFound((before) => [...before, ...progress.found]);
          const searched = part.searchedBefore + progress.searched;
          setState({ searched, total: part.searchedBefore + progress.total, time: progress.time });
          setNext(progress.next);
          if (progress.lacksSchemas) setLacksSchemas(true);
          if (progress.isDone) setRunning(false);
        },
        fail,
      ).close;
    };
    searchStartPositions(topic, at, [...bounds.keys()]).then(begin, fail);
    return () => {
      isOver = true;
      end.current?.();
    };
  }, [part]);
  const stop = useCallback(() => {
    end.current?.();
    setRunning(false);
  }, []);
  const isLeft = !isRunning && state.searched < state.total;
  const goOn = isLeft ? () => setPart({ until: next, searchedBefore: state.searched }) : undefined;
  return { found, start, error, lacksSchemas, progress: { ...state, isRunning, goOn, stop } satisfies SearchProgress };
}

/** The positions at which a search starts, and a file or a copy with it. A link to a record is no limit. */
export async function searchStartPositions(
  topic: string,
  at: LogPosition,
  partitions: readonly number[],
): Promise<readonly PartitionPosition[]> {
  const from = typeof at === "object" && !("partition" in at) ? at : "start";
  return callApi("findPositions", { topic, partitions: [...partitions], at: from });
}
