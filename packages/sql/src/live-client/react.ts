/** The React hook for live queries. */
import { useCallback, useState, useSyncExternalStore } from "react";
import type { LiveQuery } from "./live-query.ts";
import type { LiveSnapshot } from "./shared-queries.ts";

/** The options of `useLiveQuery`. */
export interface UseLiveQueryOptions<Row> {
  /** The rows until the first live ones arrive, as read for rendering on a server. There are none by default. */
  readonly initialRows?: readonly Row[] | undefined;
}

const withoutQuery: LiveSnapshot<never> = { rows: [], status: "loading", error: undefined, warning: undefined };

/**
 * Returns the current state of a query. While its status is `loading`, it has the rows of the last input, or
 * `initialRows`. Without a query it stays `loading`, and has no rows.
 * @example
 * const app = connectLive({ url: "/api/live" });
 * const { rows, status } = useLiveQuery(app.query("orders"));
 */
export function useLiveQuery<Row>(
  query: LiveQuery<Row> | null | undefined,
  options: UseLiveQueryOptions<NoInfer<Row>> = {},
): LiveSnapshot<Row> {
  const snapshot = useSnapshot(query);
  const [loaded, setLoaded] = useState<LiveQuery<Row> | null>();
  const [own, last] = [query?.encoded, loaded?.encoded];
  const hasSameName = own?.client === last?.client && own?.name === last?.name;
  const isLoading = snapshot.status === "loading";
  // The last query stays subscribed, so a logout or a lost permission also takes its rows.
  const previous = useSnapshot(isLoading && hasSameName ? loaded : undefined);
  if (!isLoading && !(hasSameName && own?.key === last?.key)) setLoaded(query);
  else if (!query && loaded) setLoaded(null);
  if (!isLoading || !query) return snapshot;
  return { ...snapshot, rows: (loaded === undefined && options.initialRows) || previous.rows };
}

/** A query is a new object in each render. */
function useSnapshot<Row>(query: LiveQuery<Row> | null | undefined): LiveSnapshot<Row> {
  // biome-ignore lint/correctness/useExhaustiveDependencies: queries with the same client and key are equal
  const subscribe = useCallback(
    (onChange: () => void) => query?.subscribe(onChange) ?? (() => {}),
    [query?.encoded.client, query?.encoded.key],
  );
  return useSyncExternalStore(
    subscribe,
    () => query?.getSnapshot() ?? withoutQuery,
    () => withoutQuery,
  );
}
