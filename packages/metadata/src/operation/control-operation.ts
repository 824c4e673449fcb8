/**
 * An operation of the controller: takes the state and a request, returns records and a response. It changes no state
 * itself; replaying the records does. The response is sent when they are committed.
 */
import type { Random } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { BrokerHeartbeatTracker } from "../brokers/broker-heartbeats.ts";
import type { MetadataImage } from "../image/metadata-image.ts";
import type { ReplicaLogReports } from "../partitions/replica-log-reports.ts";
import type { ControllerMutationQuotas } from "../quotas/mutation-quotas.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import type { ControllerConfig } from "./controller-config.ts";

/** An error code with its message; code 0 means no error. */
export interface ApiError {
  readonly code: number;
  readonly message: string | null;
}

export function invalidRequestError(message: string): ApiError {
  return { code: errorCode.INVALID_REQUEST, message };
}

export interface ControllerResult<Response> {
  /** Appended as one atomic batch, unless `isDivisible`. */
  readonly records: readonly MetadataRecord[];
  /** The records may be split over several batches, because each is valid without the others. */
  readonly isDivisible?: boolean;
  readonly response: Response;
  /**
   * Called with the offset of the last record when the records have been appended, to update state that is not in the
   * log.
   */
  readonly appended?: (lastOffset: number) => void;
}

/** The state that an operation can read. */
export interface ControllerState {
  /** Includes everything appended so far, committed or not. */
  readonly image: MetadataImage;
  readonly config: ControllerConfig;
  readonly random: Random;
  /** The offset that the operation's first record will get. */
  readonly nextOffset: number;
  /** `Clock.monotonicMs` */
  readonly nowMs: number;
  /** `Clock.nowMs`, for timestamps in responses and records. */
  readonly wallClockMs: number;
  /** The level of kraft.version, which raft stores itself. */
  readonly kraftVersion: number;
  readonly heartbeats: BrokerHeartbeatTracker;
  readonly mutationQuotas: ControllerMutationQuotas;
  readonly replicaLogs: ReplicaLogReports;
}

export interface RequestContext {
  readonly apiVersion: number;
  /**
   * Whether a broker forwarded the request, after the checks that only a broker can make. By default the request came
   * to the controller's own listener.
   */
  readonly isForwarded?: boolean;
  /** The client that sent the request to the broker; undefined if the node itself did. */
  readonly client?: ForwardedClient;
  /** The client id from the request header. */
  readonly clientId?: string | null;
}

/** A client as ACLs identify it. */
export interface ForwardedClient {
  readonly principal: {
    readonly type: string;
    readonly name: string;
    /** Whether the client logged in with a delegation token; such a client cannot create another token. */
    readonly isTokenAuthenticated?: boolean;
    readonly groups?: ReadonlySet<string>;
  };
  readonly remoteAddress: string;
}

export interface ControllerOperation<Request, Response> {
  handle(state: ControllerState, request: Request, context: RequestContext): ControllerResult<Response>;
  /** The response if the whole request is refused. */
  refuse(request: Request, error: ApiError): Response;
}

/** The most records that one request may write, and the most partitions it may create. */
export const recordsPerRequestMax = 10_000;

/** The records are too many or too large for one batch. */
export const recordsTooLargeError: ApiError = {
  code: errorCode.POLICY_VIOLATION,
  message: "Unable to perform excessively large batch operation.",
};
