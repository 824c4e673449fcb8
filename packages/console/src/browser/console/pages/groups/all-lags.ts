/** The lag of every group, for a list that is sorted by it. It is loaded some hundred groups at a time. */
import { useEffect, useState } from "react";
import { type ApiResult, callApi } from "../../api.ts";

const groupsPerRequest = 500;

type Lag = ApiResult<"readGroupLags">[number];

interface AllLags {
  readonly lags: ReadonlyMap<string, Lag>;
  readonly isWhole: boolean;
}

const none: AllLags = { lags: new Map(), isWhole: false };

export function useAllGroupLags(groups: readonly { readonly name: string }[]): AllLags {
  const [all, setAll] = useState(none);
  useEffect(() => {
    const ending = new AbortController();
    const read = async (): Promise<void> => {
      const lags = new Map<string, Lag>();
      for (let from = 0; from < groups.length; from += groupsPerRequest) {
        const names = groups.slice(from, from + groupsPerRequest).map(({ name }) => name);
        for (const lag of await callApi("readGroupLags", { groups: names }, ending.signal)) lags.set(lag.name, lag);
        if (ending.signal.aborted) return;
        setAll({ lags: new Map(lags), isWhole: lags.size === groups.length });
      }
    };
    // Groups whose lag could not be loaded stay at the end, like those that are not loaded yet.
    read().catch(() => {});
    return () => ending.abort();
  }, [groups]);
  return all;
}
