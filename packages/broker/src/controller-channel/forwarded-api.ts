/**
 * A request to the active controller in its two forms: a function call to this node's own, and a message to another
 * node's.
 */
import type { ConnectionPurpose } from "@samsa/client/connections";
import type { ControllerApi, ControlOperation, SendRequest } from "@samsa/metadata";
import type { MessageCodec } from "@samsa/protocol";

export interface ForwardedApi<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  /** Creates the response to a request that reached no controller. */
  readonly refuse: ControlOperation<Request, Response>["refuse"];
  /** Calls this node's own controller. */
  readonly own: SendRequest<Request, Response>;
  readonly purpose: ConnectionPurpose;
  /** Clients use a change as soon as they have the response, so this node must have its metadata before. */
  readonly isForClients: boolean;
}

export function forwardedApi<Request, Response>(
  { request, response, operation, use }: ControllerApi<Request, Response>,
  own: SendRequest<Request, Response>,
): ForwardedApi<Request, Response> {
  const isForClients = use === "clients";
  const purpose = use === "clients" || use === "brokers" ? "requests" : use;
  return { request, response, refuse: operation.refuse, own, purpose, isForClients };
}
