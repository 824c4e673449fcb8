/**
 * A request to the active controller in its two forms: a function call to this node's own, and a message to another
 * node's.
 */
import type { ConnectionPurpose } from "@samsa/client/connections";
import type { ControllerApi, ControllerOperation, ControllerRequestSender } from "@samsa/metadata";
import type { MessageCodec } from "@samsa/protocol";

export interface ForwardedApi<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  /** Creates the response to a request that reached no controller. */
  readonly refuse: ControllerOperation<Request, Response>["refuse"];
  /** Calls this node's own controller. */
  readonly own: ControllerRequestSender<Request, Response>;
  readonly purpose: ConnectionPurpose;
  /** Clients use a change as soon as they have the response, so this node must have its metadata before. */
  readonly isForClients: boolean;
}

export function defineForwardedApi<Request, Response>(
  { request, response, operation, use }: ControllerApi<Request, Response>,
  own: ControllerRequestSender<Request, Response>,
): ForwardedApi<Request, Response> {
  const isForClients = use === "clients";
  const purpose = use === "clients" || use === "brokers" ? "requests" : use;
  return { request, response, refuse: operation.refuse, own, purpose, isForClients };
}
