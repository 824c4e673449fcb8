/** A request type with its response type, and the versions that the client supports. */
import type { SharedBuffer } from "@samsa/env";
import type { Encodable, MessageCodec } from "@samsa/protocol";

export interface ApiDefinition<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  /** Set when the client does not support the newest version. */
  readonly highestVersion?: number;
  /** Set if older versions lack something that the client needs. */
  readonly lowestVersion?: number;
}

/** A response in pooled memory. The receiver must release the frame exactly once. */
export interface PooledResponse<Response> {
  readonly message: Response;
  readonly frame: SharedBuffer;
}

/** Builds the request for the version that the broker supports. */
export type RequestBuilder<Request> = (version: number) => Encodable<Request>;
