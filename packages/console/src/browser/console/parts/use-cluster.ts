/** The description of the cluster that several views share, reloaded every few seconds. */
import type { ApiResult } from "../api.ts";
import { type Reading, useApi } from "../reading.ts";

const refreshMs = 5000;

export function useCluster(): Reading<ApiResult<"describeCluster">> {
  return useApi("describeCluster", {}, { refreshMs });
}
