/**
 * The query parameters of the URL. The router's own hook decodes them before it splits them, and so confuses a literal
 * "a%20b" with "a b".
 */
import { useCallback, useMemo } from "react";
import { useLocationProperty } from "wouter/use-browser-location";

type ChangeSearchParams = (change: (next: URLSearchParams) => void, entry?: BrowserHistoryUpdate) => void;

export interface BrowserHistoryUpdate {
  readonly isNew: boolean;
  readonly state: unknown;
}

/** By default a change replaces the current entry of the browser's history. */
export function useSearchParams(): [URLSearchParams, ChangeSearchParams] {
  const search = useLocationProperty(() => location.search);
  const params = useMemo(() => new URLSearchParams(search), [search]);
  const change = useCallback<ChangeSearchParams>((apply, { isNew, state } = { isNew: false, state: null }) => {
    const next = new URLSearchParams(location.search);
    apply(next);
    const address = `${location.pathname}${next.size === 0 ? "" : `?${next}`}`;
    if (isNew) history.pushState(state, "", address);
    else history.replaceState(state, "", address);
  }, []);
  return [params, change];
}
