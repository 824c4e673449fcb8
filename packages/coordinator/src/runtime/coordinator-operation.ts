/**
 * An operation of a coordinator: takes the state and a request, returns records and a response. As in the controller,
 * `handle` does not change recorded state itself; replaying the records does. The response is sent when they and all
 * earlier ones are committed.
 */
import type { ProducerIdAndEpoch } from "./coordinator-state.ts";

export interface CoordinatorResult<Record, Response> {
  /** Appended as one atomic batch. */
  readonly records: readonly Record[];
  /** A promise if the response depends on others: members that must join first, or the leader's assignment. */
  readonly response: Response | Promise<Response>;
  /** The producer whose open transaction the records belong to. */
  readonly producer?: ProducerIdAndEpoch;
  /** The records may be split over several batches, because each is valid without the others. */
  readonly isDivisible?: boolean;
  /** Called as soon as the records are appended, to update state that is not in the log. */
  readonly appended?: () => void;
  /**
   * Called with the error code if the log refuses the records. Nothing has changed, and the request fails with the same
   * error.
   */
  readonly refused?: (error: number) => void;
  /** Called when the records are committed; not called if the leadership ends first. */
  readonly committed?: () => void;
}

/** A request's context: its version and client. */
export interface RequestContext {
  readonly apiVersion: number;
  readonly clientId: string;
  /** The client's address in Kafka's format: `/127.0.0.1`. */
  readonly clientHost: string;
  /** Whether the client may describe a topic. If omitted, it may describe all. */
  readonly mayDescribe?: (topic: string) => boolean;
}

export interface CoordinatorOperation<State, Record, Request, Response> {
  /** The operation only reads. It gets its response even while the newest records are not committed. */
  readonly isReport?: true;
  /** The operation may create its group, so it is refused for an unknown one if the node has too many. */
  readonly createsGroup?: true;
  handle(state: State, request: Request, context: RequestContext): CoordinatorResult<Record, Response>;
  /** The response if the whole request is refused. */
  refuse(request: Request, error: number, context: RequestContext): Response;
}
