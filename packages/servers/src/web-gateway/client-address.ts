/**
 * Adds the address of a browser client to its first request, with the proof of a node. The brokers then apply ACLs for
 * single
 * hosts to the browser client, and the audit log has its address.
 *
 * Clients begin with ApiVersions. Any other beginning is refused, because the browser client would have the gateway's
 * address.
 */
import { apiVersionsCodec } from "@samsa/client/connections";
import { decodeRequestHeader, encodeRequestFrame, ProtocolError, Reader } from "@samsa/protocol";

const bytesMax = 1024;
const lengthBytes = 4;

export class ClientAddressInjector {
  readonly #forwardedFor: string;
  #received = Buffer.alloc(0);

  /** `forwardedFor`: the address with its proof. */
  constructor(forwardedFor: string) {
    this.#forwardedFor = forwardedFor;
  }

  /** Returns what the broker gets instead, or undefined until the request is complete. Throws ProtocolError. */
  take(parts: readonly Buffer[]): readonly Buffer[] | undefined {
    this.#received = Buffer.concat([this.#received, ...parts]);
    if (this.#received.length < lengthBytes) return undefined;
    const end = lengthBytes + this.#received.readInt32BE(0);
    if (end <= lengthBytes || end > bytesMax) throw notVersions();
    if (this.#received.length < end) return undefined;
    const frame = this.#received.subarray(lengthBytes, end);
    const { apiKey, apiVersion, correlationId, clientId, bodyStart } = decodeRequestHeader(frame);
    const { flexibleFrom, highestVersion } = apiVersionsCodec;
    if (apiKey !== apiVersionsCodec.apiKey || apiVersion < flexibleFrom || apiVersion > highestVersion)
      throw notVersions();
    const message = apiVersionsCodec.decode(new Reader(frame, bodyStart), apiVersion);
    const introduced = { ...message, forwardedFor: this.#forwardedFor };
    return [
      ...encodeRequestFrame(apiVersionsCodec, apiVersion, correlationId, clientId, introduced),
      this.#received.subarray(end),
    ];
  }
}

function notVersions(): ProtocolError {
  const { flexibleFrom, highestVersion } = apiVersionsCodec;
  return new ProtocolError("", `the first request is not ApiVersions in versions ${flexibleFrom} to ${highestVersion}`);
}
