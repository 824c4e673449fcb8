/** How a request of another controller, or of a broker that follows the metadata log, has arrived. */
import type { QuorumRequestContext } from "@samsa/raft";
import type { RequestResponseExchange } from "../handler.ts";

export function quorumRequestContext({
  connection,
  version,
}: Pick<RequestResponseExchange<unknown, unknown>, "connection" | "version">): QuorumRequestContext {
  return { listenerName: connection.listenerName, version };
}
