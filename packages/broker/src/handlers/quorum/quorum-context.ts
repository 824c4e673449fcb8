/** How a request of another controller, or of a broker that follows the metadata log, has arrived. */
import type { QuorumRequestContext } from "@samsa/raft";
import type { Exchange } from "../handler.ts";

export function quorumContextOf({
  connection,
  version,
}: Pick<Exchange<unknown, unknown>, "connection" | "version">): QuorumRequestContext {
  return { listenerName: connection.listenerName, version };
}
