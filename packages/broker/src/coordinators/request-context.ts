/** The context of a request that is passed to a coordinator. */
import type { RequestContext } from "@samsa/coordinator";
import type { RequestResponseExchange } from "../handlers/handler.ts";

export function coordinatorRequestContext({
  version,
  clientId,
  connection,
}: RequestResponseExchange<unknown, unknown>): RequestContext {
  return { apiVersion: version, clientId: clientId ?? "", clientHost: `/${connection.remoteAddress}` };
}
