/** The connectors of the Connect worker, reloaded every few seconds. */
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import { callApi } from "../../api.ts";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import type { Connector } from "./format-connector.ts";

const refreshMs = 2000;

/** Without a worker, the list is empty. */
export function useConnectors(): UseQueryResult<readonly Connector[]> {
  const { data: shown } = useConsoleInfo();
  return useQuery({
    queryKey: ["connectors", shown?.connectAddress],
    queryFn: async () => (shown?.connectAddress === null ? [] : callApi("listConnectors", {})),
    enabled: shown !== undefined,
    refetchInterval: refreshMs,
  });
}
