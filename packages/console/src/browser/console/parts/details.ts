/** Loads details of the visible rows, and reloads them every few seconds, one request at a time. */
import { useCallback, useEffect, useRef, useState } from "react";
import { type ReadApi, readApi } from "../api.ts";
import { defaultRefreshMs, overdueError, overdueMs } from "../reading.ts";

const rowsPerRequestMax = 500;
const pauseMs = 150;

interface Named {
  readonly name: string;
}

interface Details<Detail> {
  /** A row loses its details when a request for them fails. */
  readonly details: ReadonlyMap<string, Detail>;
  /** Why the last request has failed. */
  readonly error: Error | null;
  /** Sets the rows that are visible. */
  readonly onShown: (rows: readonly Named[]) => void;
}

/** `load` must be a stable function. Rows that are missing in its result are requested again later. */
export function useRowDetails<Detail extends Named>(
  load: (names: string[], read: ReadApi) => Promise<readonly Detail[]>,
  refreshMs = defaultRefreshMs,
): Details<Detail> {
  const [loaded, setLoaded] = useState<Omit<Details<Detail>, "onShown">>({ details: new Map(), error: null });
  // A ref, because scrolling changes it many times a second and should not render anything.
  const shown = useRef<readonly Named[]>([]);
  const onShown = useCallback((rows: readonly Named[]): void => {
    shown.current = rows;
  }, []);
  useEffect(() => {
    const ending = new AbortController();
    const requestedAtMs = new Map<string, number>();
    const replace = (names: readonly string[], responses: readonly Detail[], error: Error | null): void => {
      if (ending.signal.aborted) return;
      setLoaded((before) => {
        const details = new Map(before.details);
        for (const name of names) details.delete(name);
        for (const detail of responses) details.set(detail.name, detail);
        return { details, error };
      });
    };
    const look = async (): Promise<void> => {
      const nowMs = performance.now();
      const ageMsOf = (name: string): number => nowMs - (requestedAtMs.get(name) ?? -refreshMs);
      const old = shown.current
        .map(({ name }) => name)
        .filter((name) => ageMsOf(name) >= refreshMs)
        .sort((one, other) => ageMsOf(other) - ageMsOf(one))
        .slice(0, rowsPerRequestMax);
      if (old.length === 0 || document.hidden) return;
      const overdue = setTimeout(() => replace(old, [], overdueError), overdueMs);
      await load(old, (name, input) => readApi(name, input, ending.signal)).then(
        (responses) => replace(old, responses, null),
        (error: Error) => replace(old, [], error),
      );
      clearTimeout(overdue);
      for (const name of old) requestedAtMs.set(name, performance.now());
    };
    const again = (): void => {
      if (!ending.signal.aborted) void look().finally(() => setTimeout(again, pauseMs));
    };
    again();
    return () => ending.abort();
  }, [load, refreshMs]);
  return { ...loaded, onShown };
}
