/** The description of the cluster that several views share, reloaded every few seconds. */
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import { type ApiResult, callApi } from "../api.ts";

const refreshMs = 5000;

export function useCluster(): UseQueryResult<ApiResult<"describeCluster">> {
  return useQuery({ queryKey: ["cluster"], queryFn: () => callApi("describeCluster", {}), refetchInterval: refreshMs });
}
