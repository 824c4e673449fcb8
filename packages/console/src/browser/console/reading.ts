/**
 * Where pages get their data. A reading says whether its data is current, so no page decides that by itself.
 *
 * Invariants: data is only current if the last request for it has succeeded, and the next one is not overdue. A failed
 * request is repeated until it succeeds, unless a permission is missing.
 */
import { keepPreviousData, skipToken, useQuery, useQueryClient } from "@tanstack/react-query";
import { createContext, use, useCallback, useEffect, useEffectEvent, useState } from "react";
import type { ApiOperations } from "../../server/operations/index.ts";
import { type ApiInput, type ApiResult, type ReadApi, RefusedError, readApi } from "./api.ts";

export type Reading<Data> =
  | { readonly state: "loading"; readonly data: undefined; readonly error: null }
  | { readonly state: "current"; readonly data: Data; readonly error: null }
  /** The data was true at `readMs`. */
  | { readonly state: "outdated"; readonly data: Data; readonly error: Error; readonly readMs: number }
  | { readonly state: "unknown"; readonly data: undefined; readonly error: Error };

/** The server gives a node that is down five seconds, which does not make its answer late. */
export const overdueMs = 10_000;

export const overdueError = new Error(`There has been no response for over ${overdueMs / 1000} seconds.`);

export const isPermissionError = (error: Error | null): boolean =>
  error instanceof RefusedError && error.code.endsWith("AUTHORIZATION_FAILED");

const isMissingError = (error: Error): boolean =>
  error instanceof RefusedError && ["UNKNOWN_TOPIC_OR_PARTITION", "GROUP_ID_NOT_FOUND"].includes(error.code);

/** Earlier data is dropped if its subject no longer exists, or if the user may no longer see it. */
export function readingOf<Data>(data: Data | undefined, readMs: number, error: Error | null): Reading<Data> {
  if (error === null)
    return data === undefined ? { state: "loading", data: undefined, error } : { state: "current", data, error };
  if (data === undefined || isMissingError(error) || isPermissionError(error))
    return { state: "unknown", data: undefined, error };
  return { state: "outdated", data, error, readMs };
}

/** The id of the topic that the components below show. It is part of their cache keys, because a name can be used again. */
export const TopicId = createContext<string | null>(null);

type Refetchable<Data> = Reading<Data> & {
  /** Whether the data is still that of the previous input, with `keepsPrevious`. */
  readonly isPrevious: boolean;
  refetch(): Promise<unknown>;
};

export type ApiReading<Name extends keyof ApiOperations> = Refetchable<ApiResult<Name>>;

interface ReadingOptions<Data> {
  /** The pause between requests; five seconds by default. False is for data that cannot change, or that a form edits. */
  readonly refreshMs?: number | false | ((data: Data | undefined) => number | false);
  /** Shows the result for the previous input until the new one arrives. Only for a filter or a page of the same list. */
  readonly keepsPrevious?: boolean;
  /** Never begins with the data of an earlier visit, however recent that is. */
  readonly startsEmpty?: boolean;
  /** By default a hidden tab sends no requests. */
  readonly refreshesWhenHidden?: boolean;
}

export const defaultRefreshMs = 5000;
/** The pause after a failure. */
const retryMs = 2000;
/** A page that is opened later than this starts empty, and not with what was true during the last visit. */
const keptMs = 5000;

/** The brokers log each refused request as a denial. */
const isWorthRetrying = (error: Error | null | undefined): boolean => error != null && !isPermissionError(error);

/** Calls an operation that reads. With `undefined` as input there is no request. */
export function useApi<Name extends keyof ApiOperations>(
  name: Name,
  input: ApiInput<Name> | undefined,
  options?: ReadingOptions<ApiResult<Name>>,
): ApiReading<Name> {
  return useReading([name, input], input === undefined ? undefined : (read) => read(name, input), options);
}

/** Like `useApi`, for data that takes several requests. Another `identity` is other data. */
export function useReading<Data>(
  identity: readonly unknown[],
  load: ((read: ReadApi) => Promise<Data>) | undefined,
  options: ReadingOptions<Data> = {},
): Refetchable<Data> {
  const { refreshMs = defaultRefreshMs, keepsPrevious, startsEmpty, refreshesWhenHidden = false } = options;
  const pauseMsAfter = (last: Data | undefined) => (typeof refreshMs === "function" ? refreshMs(last) : refreshMs);
  const queryKey = [...identity, use(TopicId)];
  const { data, dataUpdatedAt, error, isFetching, isPlaceholderData, refetch } = useQuery<Data>({
    queryKey,
    queryFn: load === undefined ? skipToken : ({ signal }) => load((name, input) => readApi(name, input, signal)),
    refetchInterval: ({ state }) => (isWorthRetrying(state.error) ? retryMs : pauseMsAfter(state.data)),
    refetchIntervalInBackground: refreshesWhenHidden,
    refetchOnWindowFocus: ({ state }) => pauseMsAfter(state.data) !== false,
    gcTime: startsEmpty ? 0 : keptMs,
    ...(keepsPrevious && { placeholderData: keepPreviousData }),
  });
  const key = JSON.stringify([queryKey, dataUpdatedAt]);
  const isOverdue = useIsOverdue(isFetching ? key : undefined);
  // A request without data forgets its error at each new attempt, which would let the message blink.
  const [failure, setFailure] = useState<{ readonly key: string; readonly error: Error }>();
  if (error !== null && error !== failure?.error) setFailure({ key, error });
  const reason = error ?? (failure?.key === key ? failure.error : isOverdue ? overdueError : null);
  const reading = readingOf(isPlaceholderData && reason !== null ? undefined : data, dataUpdatedAt, reason);
  return { ...reading, isPrevious: isPlaceholderData, refetch };
}

/** Calls `retry` a moment after each failure, for work that continues where it has failed. */
export function useRetry(error: Error | undefined, retry: () => void): void {
  const onDue = useEffectEvent(retry);
  useEffect(() => {
    if (!isWorthRetrying(error)) return;
    const timer = setTimeout(() => onDue(), retryMs);
    return () => clearTimeout(timer);
  }, [error]);
}

/** Whether the same thing has been awaited for too long. `awaited` identifies it, and is undefined while nothing is. */
export function useIsOverdue(awaited: unknown): boolean {
  const [overdue, setOverdue] = useState<{ readonly awaited: unknown }>();
  useEffect(() => {
    if (awaited === undefined) return;
    const timer = setTimeout(() => setOverdue({ awaited }), overdueMs);
    return () => clearTimeout(timer);
  }, [awaited]);
  return overdue !== undefined && overdue.awaited === awaited;
}

/** Returns a function that reads these operations again, for use after a change. Without names it reads all. */
export function useRefresh(): (...names: readonly (keyof ApiOperations)[]) => Promise<void> {
  const queries = useQueryClient();
  return useCallback(
    (...names) =>
      queries.invalidateQueries({
        predicate: ({ queryKey }) => names.length === 0 || names.some((name) => name === queryKey[0]),
      }),
    [queries],
  );
}
