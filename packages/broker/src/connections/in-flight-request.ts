/**
 * One request in progress: its memory until that is released, and its response until that may be sent.
 *
 * Invariant: the frame's count is released exactly once.
 */
import type { BufferOrFileRange, SharedBuffer } from "@samsa/env";
import type { RequestHeader } from "@samsa/protocol";
import type { FrameConnection } from "@samsa/transport";
import type { RequestFaults } from "../faults/fault-injector.ts";
import type { PipelinedRequest, RequestHandler, ResponseSentCallback } from "../handlers/handler.ts";
import { type ApiCounters, RequestTimer } from "../metrics/request-counters.ts";
import type { ConnectionRequestLoop } from "./connection-requests.ts";
import type { QuotaTrackedRequest } from "./connection-throttle.ts";
import { type RequestEvent, requestDiagnosticsChannel } from "./diagnostics-channels.ts";

export class InFlightRequest implements PipelinedRequest {
  readonly header: RequestHeader;
  readonly connection: ConnectionRequestLoop;
  finished = false;
  /** Whether it waits for something other than the node's own work. */
  parked = false;
  abandoned = false;
  onAbandoned: (() => void) | undefined;
  readonly handler: RequestHandler;
  readonly requestBytes: number;
  faults: RequestFaults | undefined;
  quota: QuotaTrackedRequest | undefined;
  /** Undefined if the diagnostics channel had no subscribers. */
  readonly #begunMs: number | undefined;
  #counters: ApiCounters;
  /** Undefined if this request is not timed. */
  #timer: RequestTimer | undefined;
  #held: SharedBuffer | undefined;
  #response: readonly BufferOrFileRange[] | undefined;
  #sent: ResponseSentCallback | undefined;

  constructor(connection: ConnectionRequestLoop, handler: RequestHandler, header: RequestHeader, frame: SharedBuffer) {
    this.connection = connection;
    this.handler = handler;
    this.header = header;
    this.#held = frame;
    this.requestBytes = frame.bytes.length;
    this.#counters = connection.counters.of(handler.name);
    // Unauthenticated clients share a name, and must not throttle each other's logins.
    if (!connection.login?.isUnauthenticated)
      this.quota = connection.throttle.begin(connection.principal.name, header, this.requestBytes);
    this.#begunMs = requestDiagnosticsChannel.hasSubscribers ? connection.nowMs() : undefined;
  }

  begins(arrivedMs: number): void {
    if (this.#counters.begins()) this.#timer = new RequestTimer(arrivedMs, this.connection.nowMs());
  }

  withInjectedErrors<R>(response: R): R {
    return this.faults?.withInjectedErrors(response, (id) => this.connection.topicNameOf(id)) ?? response;
  }

  recordResponse(response: unknown): void {
    this.#counters.countErrors(response);
  }

  noteThrottle(ms: number): void {
    if (this.#timer !== undefined) this.#timer.throttleMs = ms;
  }

  countAs(api: string): void {
    this.#counters = this.connection.counters.of(api, this.#counters);
  }

  waitsForOthers(): void {
    this.#timer?.waits(this.connection.nowMs());
  }

  get frame(): SharedBuffer {
    if (this.#held === undefined) throw new Error("the request's frame was used after its buffer was released");
    return this.#held;
  }

  finish(response: readonly BufferOrFileRange[] | undefined, sent: ResponseSentCallback | undefined): void {
    this.releaseRequest();
    this.onAbandoned = undefined;
    this.finished = true;
    this.#timer?.responded(this.connection.nowMs());
    this.#response = response;
    this.#sent = sent;
    if (this.abandoned) this.#discardResponse();
    this.connection.sendFinished();
  }

  send(frames: FrameConnection): void {
    if (this.abandoned) return;
    const { header } = this;
    const response = this.#response;
    const begunMs = this.#begunMs;
    const sent = this.#timer === undefined ? this.#sent : this.#timedSending(this.#timer);
    this.#sent = undefined;
    this.#counters.responded(header.apiVersion);
    if (requestDiagnosticsChannel.hasSubscribers && begunMs !== undefined) this.#publish(begunMs);
    const isLost = this.faults?.disconnect !== undefined;
    if (response !== undefined && !isLost) frames.send(response, sent);
    else sent?.();
    if (isLost) this.connection.stop();
  }

  #timedSending(timer: RequestTimer): ResponseSentCallback {
    const { connection } = this;
    const sent = this.#sent;
    const counters = this.#counters;
    timer.sends(connection.nowMs());
    return (error) => {
      counters.timed(timer, connection.nowMs());
      sent?.(error);
    };
  }

  close(reason: string): void {
    this.releaseRequest();
    this.connection.refuse(reason);
  }

  fail(error: unknown): void {
    this.onAbandoned = undefined;
    this.connection.fail(this.handler, this, error);
  }

  /** The response can no longer be sent. Idempotent. */
  abandon(): void {
    if (this.abandoned) return;
    this.abandoned = true;
    if (this.finished) this.#discardResponse();
    else this.onAbandoned?.();
  }

  #discardResponse(): void {
    const sent = this.#sent;
    this.#sent = undefined;
    this.#response = undefined;
    sent?.();
  }

  releaseFrame(): void {
    this.parked = true;
    this.waitsForOthers();
    this.releaseRequest();
    this.connection.beginRequests();
  }

  releaseRequest(): void {
    if (this.#held === undefined) return;
    this.#held.release();
    this.#held = undefined;
    this.connection.released(this.requestBytes);
  }

  #publish(begunMs: number): void {
    const { connection, header } = this;
    const event: RequestEvent = {
      api: this.handler.name,
      version: header.apiVersion,
      listenerName: connection.listenerName,
      connectionId: connection.id,
      clientId: header.clientId,
      requestBytes: this.requestBytes,
      responseBytes: this.#response?.reduce((sum, part) => sum + part.length, 0) ?? 0,
      durationMs: connection.nowMs() - begunMs,
    };
    requestDiagnosticsChannel.publish(event);
  }
}
