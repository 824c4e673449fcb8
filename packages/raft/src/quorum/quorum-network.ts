/**
 * How replicas of the metadata log reach each other. The node provides the implementation; the messages are Kafka's.
 */
import type { Encodable, MessageCodec } from "@samsa/protocol";
import type { Endpoint } from "../raft-client.ts";

export interface QuorumApi<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
}

export interface QuorumNetwork {
  /**
   * Rejects if no response arrives before the network's timeout. A fetch waits for records and would delay the requests
   * behind it on the same connection: requests with the same `purpose` may share one.
   */
  call<Request, Response>(
    to: Pick<Endpoint, "host" | "port">,
    purpose: "fetches" | "votes",
    api: QuorumApi<Request, Response>,
    message: Encodable<Request>,
  ): Promise<Response>;
  /** Whether `call` has rejected because the port refused the connection. */
  isRefusal?(error: unknown): boolean;
}

/** For a replica without peers. */
export const noPeersNetwork: QuorumNetwork = {
  call: () => Promise.reject(new Error("this replica has no network")),
};
