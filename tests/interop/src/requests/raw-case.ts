/**
 * A row of the comparison by raw frames (raw-frames.interop.test.ts): an API, and the requests that both brokers get in each
 * version.
 */
import type { Encodable, MessageCodec } from "@samsa/protocol";
import type { BrokerKind, NodeSetup, RunningBroker } from "../targets.ts";
import type { RawConnection } from "./raw-connection.ts";

export interface BrokerUnderTest {
  readonly kind: BrokerKind;
  readonly setup: NodeSetup;
  readonly broker: RunningBroker;
  connection: RawConnection;
  controller: RawConnection;
  topicId: string;
  /** Group → the id of its latest member. */
  readonly memberIds: Map<string, string>;
  /** Transactional id → its latest producer. */
  readonly producers: Map<string, Producer>;
}

export interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface Case<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  readonly listener?: "controller";
  /** Sorts elements that brokers may return in any order. */
  readonly arrange?: (response: Response) => void;
  /** Whether the broker was not ready for this request yet. It is sent again then. */
  readonly isEarly?: (response: Response, name: string) => boolean;
  /** The named requests of a version. Called again for each request, so that one can use the previous response. */
  messages(version: number, side: BrokerUnderTest): Record<string, Encodable<Request>>;
}

export function define<Request, Response>(row: Case<Request, Response>): Case<unknown, unknown> {
  return row as unknown as Case<unknown, unknown>;
}
