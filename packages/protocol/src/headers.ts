/**
 * Request and response headers, and whole frames with header and body.
 *
 * Invariants: frames passed to decoding do not contain their 4-byte length; encoded frames start with it. The header's
 * version depends on the API and its version: requests have 1 or 2, responses 0 or 1 (flexible). The response to
 * ApiVersions always has header 0, so that a client can read it before it knows which versions the broker supports
 * (KIP-511).
 */
import assert from "node:assert";
import type { MessageCodec } from "./codec.ts";
import type { Encodable } from "./encodable.ts";
import { apiKey, apis } from "./generated/api-keys.ts";
import { ProtocolError } from "./protocol-error.ts";
import { Reader } from "./reader.ts";
import { Writer } from "./writer.ts";

export interface RequestHeader {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** The position of the body in the frame. */
  readonly bodyStart: number;
}

const lengthBytes = 4;
/** Clients send none, and parsing millions of them would block other requests. */
const headerTaggedFieldsMax = 1000;

/** Indexed by API key. Filled by the first request, because clients never decode one. */
const requestFlexibleFrom: number[] = [];

/** Returns undefined if there is no such API. */
function flexibleFromOf(key: number): number | undefined {
  if (requestFlexibleFrom.length === 0)
    for (const { key: each, requestFlexibleFrom: from } of apis) requestFlexibleFrom[each] = from;
  return requestFlexibleFrom[key];
}

/**
 * Decodes the header of a request. For an unknown API only the fixed part is decoded (`clientId` null, `bodyStart` 8),
 * because the version of its header is unknown. Throws ProtocolError.
 */
export function decodeRequestHeader(frame: Buffer): RequestHeader {
  const reader = new Reader(frame, 0, frame.length, headerTaggedFieldsMax);
  try {
    const key = reader.int16("requestApiKey");
    const apiVersion = reader.int16("requestApiVersion");
    const correlationId = reader.int32("correlationId");
    const flexibleFrom = flexibleFromOf(key);
    if (flexibleFrom === undefined) {
      return { apiKey: key, apiVersion, correlationId, clientId: null, bodyStart: reader.position };
    }
    const clientId = reader.nullableString("clientId");
    if (apiVersion >= flexibleFrom) reader.skipTaggedFields();
    return { apiKey: key, apiVersion, correlationId, clientId, bodyStart: reader.position };
  } catch (error) {
    throw error instanceof ProtocolError ? error.within("RequestHeader") : error;
  }
}

/**
 * Decodes the header of a response. The caller must know its API, from the order of the requests or from the
 * correlation id in the first 4 bytes.
 */
export function decodeResponseHeader(
  codec: HeaderFacts,
  version: number,
  frame: Buffer,
): { readonly correlationId: number; readonly bodyStart: number } {
  const reader = new Reader(frame);
  try {
    const correlationId = reader.int32("correlationId");
    if (hasFlexibleResponseHeader(codec, version)) reader.skipTaggedFields();
    return { correlationId, bodyStart: reader.position };
  } catch (error) {
    throw error instanceof ProtocolError ? error.within("ResponseHeader") : error;
  }
}

type HeaderFacts = Pick<MessageCodec<unknown>, "apiKey" | "flexibleFrom">;

function hasFlexibleResponseHeader(codec: HeaderFacts, version: number): boolean {
  return version >= codec.flexibleFrom && codec.apiKey !== apiKey.API_VERSIONS;
}

/**
 * Returns length, header and body of a response as parts to be sent one after another. External bytes are parts of
 * their own. Throws ProtocolError.
 */
export function encodeResponseFrame<T, External extends { readonly length: number } = never>(
  codec: MessageCodec<T>,
  version: number,
  correlationId: number,
  message: NoInfer<Encodable<T, External>>,
): (Buffer | NoInfer<External>)[] {
  assert(codec.type === "response");
  const writer = beginResponse(codec, version, correlationId);
  // The writer only uses the length of a part that is not a buffer.
  codec.encode(writer, version, message as Encodable<T>);
  return frameParts(writer);
}

/** Writes the header and leaves room for the length, which is set at the end. */
function beginResponse(codec: HeaderFacts, version: number, correlationId: number): Writer {
  const writer = new Writer();
  writer.int32(0);
  writer.int32(correlationId);
  if (hasFlexibleResponseHeader(codec, version)) writer.uvarint(0);
  return writer;
}

/** Like `encodeResponseFrame`, for a body that is already encoded (`encodeMessage`). */
export function frameEncodedResponse(
  codec: HeaderFacts,
  version: number,
  correlationId: number,
  body: Buffer,
): Buffer[] {
  const writer = beginResponse(codec, version, correlationId);
  writer.raw(body);
  return frameParts(writer);
}

/** Returns length, header and body of a request as parts to be sent one after another. Throws ProtocolError. */
export function encodeRequestFrame<T>(
  codec: MessageCodec<T>,
  version: number,
  correlationId: number,
  clientId: string | null,
  message: Encodable<T>,
): Buffer[] {
  assert(codec.type === "request");
  const writer = new Writer();
  writer.int32(0);
  writer.int16(codec.apiKey);
  writer.int16(version);
  writer.int32(correlationId);
  writer.nullableString(clientId, "clientId");
  if (version >= codec.flexibleFrom) writer.uvarint(0);
  codec.encode(writer, version, message);
  return frameParts(writer);
}

function frameParts(writer: Writer): Buffer[] {
  const parts = writer.parts();
  const [first] = parts;
  assert(first !== undefined && first.length >= lengthBytes);
  first.writeInt32BE(writer.sizeInBytes - lengthBytes, 0);
  return parts;
}
