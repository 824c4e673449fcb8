/**
 * Envelope (key 58): a client's request forwarded by a broker, with the client's principal and address (KIP-590).
 * Version 0.
 *
 * The inner request is handled as if the client had sent it here. If this node is not the active controller, the
 * envelope itself gets the error, and the broker retries elsewhere.
 */
import type { ForwardedClient } from "@samsa/metadata";
import { hostAddressFromBytes } from "@samsa/metadata/acls";
import { apis, decodeRequestHeader, errorCode, ProtocolError, type RequestHeader } from "@samsa/protocol";
import { type EnvelopeRequest, envelopeRequest } from "@samsa/protocol/messages/envelope-request";
import { envelopeResponse } from "@samsa/protocol/messages/envelope-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { decodePrincipal } from "../../controller-channel/forwarded-client.ts";
import { defineHandler } from "../handler.ts";
import { EnvelopedRequest } from "./enveloped-request.ts";

const forwardable: ReadonlySet<number> = new Set(apis.filter((api) => api.forwardable).map(({ key }) => key));

export const envelopeHandler = defineHandler({
  name: "ENVELOPE",
  request: envelopeRequest,
  response: envelopeResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_exchange, { errorCode: error }) => ({ errorCode: error }),
  async handle(exchange, services) {
    const client = clientOf(exchange.request);
    const header = headerOf(exchange.request);
    const handler = header === undefined ? undefined : services.handlers.controller.get(header.apiKey);
    if (typeof client === "number") {
      exchange.respond({ errorCode: client });
    } else if (header !== undefined && !forwardable.has(header.apiKey)) {
      exchange.respond({ errorCode: errorCode.INVALID_REQUEST });
    } else if (header === undefined || handler === undefined || !isServed(handler, header)) {
      exchange.respond({ errorCode: errorCode.UNSUPPORTED_VERSION });
    } else {
      await new EnvelopedRequest({ exchange, header, client, handler, services }).handle();
    }
  },
});

/** Returns Kafka's error code if the client cannot be decoded. */
function clientOf({ requestPrincipal, clientHostAddress }: EnvelopeRequest): ForwardedClient | number {
  const remoteAddress = hostAddressFromBytes(clientHostAddress);
  try {
    const principal = decodePrincipal(requestPrincipal);
    return remoteAddress === undefined ? errorCode.INVALID_REQUEST : { principal, remoteAddress };
  } catch (error) {
    if (error instanceof ProtocolError) return errorCode.PRINCIPAL_DESERIALIZATION_FAILURE;
    throw error;
  }
}

function headerOf({ requestData }: EnvelopeRequest): RequestHeader | undefined {
  try {
    return decodeRequestHeader(requestData);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

function isServed(
  { lowestVersion, highestVersion }: { readonly lowestVersion: number; readonly highestVersion: number },
  { apiVersion }: RequestHeader,
): boolean {
  return apiVersion >= lowestVersion && apiVersion <= highestVersion;
}
