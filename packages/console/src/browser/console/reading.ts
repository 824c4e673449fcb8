/**
 * Where pages get their data. A reading says whether its data is current, so no page decides that by itself.
 *
 * Invariant: data is only current if the last request for it has succeeded, and the next one is not overdue.
 */
import { keepPreviousData, skipToken, useQuery, useQueryClient } from "@tanstack/react-query";
import { createContext, use, useEffect, useState } from "react";
import type { ApiOperations } from "../../server/operations/index.ts";
import { type ApiInput, type ApiResult, callApi, RefusedError } from "./api.ts";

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

export type ApiReading<Name extends keyof ApiOperations> = Reading<ApiResult<Name>> & { refetch(): Promise<unknown> };

interface ApiOptions<Data> {
  /** The pause between requests; none by default. */
  readonly refreshMs?: number | false | ((data: Data | undefined) => number | false);
  /** Shows the result for the previous input until the new one arrives. Only for a filter or a page of the same list. */
  readonly keepsPrevious?: boolean;
}

/** A page that is opened later than this starts empty, and not with what was true during the last visit. */
const keptMs = 5000;

/** Calls an operation that reads. With `undefined` as input there is no request. */
export function useApi<Name extends keyof ApiOperations>(
  name: Name,
  input: ApiInput<Name> | undefined,
  { refreshMs = false, keepsPrevious = false }: ApiOptions<ApiResult<Name>> = {},
): ApiReading<Name> {
  const queryKey = [name, input, use(TopicId)];
  const { data, dataUpdatedAt, error, isFetching, isPlaceholderData, refetch } = useQuery<ApiResult<Name>>({
    queryKey,
    queryFn: input === undefined ? skipToken : ({ signal }) => callApi(name, input, signal),
    refetchInterval: ({ state }) => (typeof refreshMs === "function" ? refreshMs(state.data) : refreshMs),
    // A hidden tab sends no requests.
    refetchOnWindowFocus: refreshMs !== false,
    gcTime: keptMs,
    ...(keepsPrevious && { placeholderData: keepPreviousData }),
  });
  const key = JSON.stringify([queryKey, dataUpdatedAt]);
  const isOverdue = useIsOverdue(isFetching ? key : undefined);
  // A request without data forgets its error at each new attempt, which would let the message blink.
  const [failure, setFailure] = useState<{ readonly key: string; readonly error: Error }>();
  if (error !== null && error !== failure?.error) setFailure({ key, error });
  const reason = error ?? (failure?.key === key ? failure.error : isOverdue ? overdueError : null);
  return { ...readingOf(isPlaceholderData && reason !== null ? undefined : data, dataUpdatedAt, reason), refetch };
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

/** Returns a function that reads these operations again, for use after a change. */
export function useRefresh(): (...names: readonly (keyof ApiOperations)[]) => Promise<void> {
  const queries = useQueryClient();
  return (...names) =>
    queries.invalidateQueries({ predicate: ({ queryKey }) => names.some((name) => name === queryKey[0]) });
}
