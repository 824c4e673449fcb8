/**
 * A client's request forwarded to the controller (Envelope, KIP-590): the whole request with its header, and the
 * client's identity.
 */
import type { ForwardedClient } from "@samsa/metadata";
import { decodeResponseHeader, type Encodable, encodeRequestFrame, type MessageCodec, Reader } from "@samsa/protocol";
import type { EnvelopeRequest } from "@samsa/protocol/messages/envelope-request";
import { encodeClientAddress, encodePrincipal } from "./forwarded-client.ts";

const lengthBytes = 4;
/** Each envelope has a single request. */
const correlationId = 0;

export function wrapInEnvelope<Request>(
  codec: MessageCodec<Request>,
  version: number,
  request: Encodable<Request>,
  { principal, remoteAddress }: ForwardedClient,
  clientId: string | null = null,
): Encodable<EnvelopeRequest> {
  const frame = Buffer.concat(encodeRequestFrame(codec, version, correlationId, clientId, request));
  return {
    requestData: frame.subarray(lengthBytes),
    requestPrincipal: encodePrincipal(principal),
    clientHostAddress: encodeClientAddress(remoteAddress),
  };
}

/** Decodes the response to the inner request. Throws ProtocolError. */
export function unwrapEnvelopeResponse<Response>(
  codec: MessageCodec<Response>,
  version: number,
  bytes: Buffer,
): Response {
  const { bodyStart } = decodeResponseHeader(codec, version, bytes);
  return codec.decode(new Reader(bytes, bodyStart), version);
}
