/** The description of the cluster that several views share, reloaded every few seconds. */
import type { ApiResult } from "../api.ts";
import { type ApiReading, useApi } from "../reading.ts";

const refreshMs = 5000;

interface ClusterOptions {
  /** By default the reloading never ends. */
  readonly reloadsWhile?: (last: ApiResult<"describeCluster">) => boolean;
}

export function useCluster({ reloadsWhile = () => true }: ClusterOptions = {}): ApiReading<"describeCluster"> {
  return useApi(
    "describeCluster",
    {},
    { refreshMs: (last) => (last === undefined || reloadsWhile(last)) && refreshMs },
  );
}
