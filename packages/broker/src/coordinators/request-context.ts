/** The context of a request that is passed to a coordinator. */
import type { RequestContext } from "@samsa/coordinator";
import type { Exchange } from "../handlers/handler.ts";

export function requestContextOf({ version, clientId, connection }: Exchange<unknown, unknown>): RequestContext {
  return { apiVersion: version, clientId: clientId ?? "", clientHost: `/${connection.remoteAddress}` };
}
