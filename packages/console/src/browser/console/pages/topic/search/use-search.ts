/**
 * A search as React state: the matches so far, what was searched, and what is left. It runs in parts. A part ends when
 * it has found enough, is stopped or fails, and the next one continues at its last positions.
 */
import { useEffect, useState } from "react";
import type { PartitionPosition, RecordDto } from "../../../../../server/records/to-record-dto.ts";
import type { ApiInput } from "../../../api.ts";
import { subscribeToJobFeed } from "../../../live.ts";
import { useApi, useRetry } from "../../../reading.ts";
import type { LogPosition } from "../records/records-in-view.ts";
import { type RecordSearch, toSearchRequest } from "./search-query.ts";

export interface SearchProgress {
  readonly found: readonly RecordDto[];
  /** The number of offsets that were searched, and of all offsets in the range. */
  readonly searched: number;
  readonly total: number;
  /** The time back to which everything was searched. */
  readonly time: number | null;
  /** Where the search has begun. Later records are not searched. */
  readonly ends: readonly PartitionPosition[];
  readonly next: readonly PartitionPosition[];
  readonly lacksSchemas: boolean;
}

export interface TopicSearch {
  /** A search that has failed goes on by itself. A paused one was stopped, or has found enough. */
  readonly state: "running" | "failed" | "paused" | "complete";
  /** Undefined until the server has searched something. */
  readonly progress: SearchProgress | undefined;
  /** The oldest positions that are searched. */
  readonly start: readonly PartitionPosition[];
  readonly error: Error | undefined;
  stop(): void;
  goOn(): void;
}

interface SearchOptions {
  readonly topic: string;
  readonly search: RecordSearch;
  /** Only newer records are searched. */
  readonly at: LogPosition;
  readonly partitions: readonly number[];
}

/** For one search: another one needs a component with another key. */
export function useSearch({ topic, search, at, partitions }: SearchOptions): TopicSearch {
  const input = searchStartInput(topic, at, partitions);
  const { data: start, error: startError } = useApi("findPositions", input, { refreshMs: false, startsEmpty: true });
  const [progress, setProgress] = useState<SearchProgress>();
  /** The running part, with the progress at its start. */
  const [part, setPart] = useState<{ readonly before: SearchProgress | undefined } | undefined>({ before: undefined });
  const [partError, setPartError] = useState<Error>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: nothing else changes during a search
  useEffect(() => {
    if (part === undefined || start === undefined) return;
    const { before } = part;
    const searchedBefore = before?.searched ?? 0;
    const range = { topic, from: [...start], ...(before && { until: [...before.next] }) };
    return subscribeToJobFeed(
      "search",
      { ...range, ...toSearchRequest(search, at) },
      ({ found, searched, total, time, ends, next, lacksSchemas, isDone }) => {
        setPartError(undefined);
        setProgress((last) => ({
          found: last !== undefined && found.length === 0 ? last.found : [...(last?.found ?? []), ...found],
          searched: searchedBefore + searched,
          total: searchedBefore + total,
          time,
          ends: last?.ends ?? ends,
          next,
          lacksSchemas: lacksSchemas || last?.lacksSchemas === true,
        }));
        if (isDone) setPart(undefined);
      },
      setPartError,
    ).close;
  }, [part, start]);
  const goOn = (): void => setPart({ before: progress });
  const error = part === undefined ? undefined : (startError ?? partError);
  useRetry(part && partError, goOn);
  const isComplete = progress !== undefined && progress.searched === progress.total;
  const state = part === undefined ? (isComplete ? "complete" : "paused") : error === undefined ? "running" : "failed";
  return { state, progress, start: start ?? [], error, stop: () => setPart(undefined), goOn };
}

/** Asks for the positions at which a search starts, and a file or a copy with it. A link to a record is no limit. */
export function searchStartInput(
  topic: string,
  at: LogPosition,
  partitions: readonly number[],
): ApiInput<"findPositions"> {
  return { topic, partitions: [...partitions], at: typeof at === "object" && !("partition" in at) ? at : "start" };
}
