/** Loads details of the visible rows, and reloads them every few seconds, one request at a time. */
import { useCallback, useEffect, useRef, useState } from "react";

const freshMs = 5000;
const pauseMs = 150;

interface Named {
  readonly name: string;
}

interface Details<Detail> {
  readonly details: ReadonlyMap<string, Detail>;
  /** Sets the rows that are visible. */
  readonly onShown: (rows: readonly Named[]) => void;
}

/** `callApi` must be a stable function. Rows that are missing in its result are requested again later. */
export function useRowDetails<Detail extends Named>(
  callApi: (names: string[], signal: AbortSignal) => Promise<readonly Detail[]>,
): Details<Detail> {
  const [details, setDetails] = useState<ReadonlyMap<string, Detail>>(new Map());
  // A ref, because scrolling changes it many times a second and should not render anything.
  const shown = useRef<readonly Named[]>([]);
  const onShown = useCallback((rows: readonly Named[]): void => {
    shown.current = rows;
  }, []);
  useEffect(() => {
    const ending = new AbortController();
    const requestedAtMs = new Map<string, number>();
    const look = async (): Promise<void> => {
      const nowMs = performance.now();
      const names = shown.current.map(({ name }) => name);
      const old = names.filter((name) => nowMs - (requestedAtMs.get(name) ?? -freshMs) >= freshMs);
      if (old.length === 0 || document.hidden) return;
      const responses = await callApi(old, ending.signal).catch((): Detail[] => []);
      for (const name of old) requestedAtMs.set(name, performance.now());
      if (!ending.signal.aborted)
        setDetails((before) => new Map([...before, ...responses.map((detail) => [detail.name, detail] as const)]));
    };
    const again = (): void => {
      if (!ending.signal.aborted) void look().finally(() => setTimeout(again, pauseMs));
    };
    again();
    return () => ending.abort();
  }, [callApi]);
  return { details, onShown };
}
