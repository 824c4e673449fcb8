/** The connectors of the Connect worker, reloaded every few seconds. */
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { type ApiReading, useApi } from "../../reading.ts";

const refreshMs = 2000;

/** Without a worker, the list is empty. */
export function useConnectors(): ApiReading<"listConnectors"> {
  const address = useConsoleInfo().data?.connectAddress;
  const reading = useApi("listConnectors", address == null ? undefined : {}, { refreshMs });
  return address === null ? { ...reading, state: "current", data: [], error: null } : reading;
}
