/**
 * The two sides of an API: `Handler` is what the request loop sees of it, and `Exchange` is what its handler sees of a
 * request.
 *
 * A handler file declares its API with `defineHandler`. `handler-tables.ts` lists the handlers, and ApiVersions is
 * derived from it.
 *
 * Invariants: each exchange is finished exactly once: with a response, without one (Produce with `acks=0`), or by
 * closing its connection; `version` is one of the handler's.
 */

import assert from "node:assert";
import type { BufferOrFileRange, FileRange, SharedBuffer } from "@samsa/env";
import type { RequestContext } from "@samsa/metadata";
import {
  decodeMessage,
  type Encodable,
  encodeResponseFrame,
  frameEncodedResponse,
  type MessageCodec,
  ProtocolError,
  Reader,
  type RequestHeader,
} from "@samsa/protocol";
import { auditorOf, type ResponseRecorder } from "../audit/audited-requests.ts";
import { type AuthorizationError, authorizationErrors, type RequiredPermission } from "../authorization/authorizer.ts";
import { requestElementsMax } from "../limits.ts";
import type { ClientConnection } from "./client-connection.ts";
import type { NodeServices } from "./node-services.ts";

export interface RequestHandler {
  readonly apiKey: number;
  readonly name: string;
  readonly lowestVersion: number;
  readonly highestVersion: number;
  readonly response: MessageCodec<unknown>;
  /** The lowest version in ApiVersions; for Produce it is below the lowest version that is served. */
  readonly advertisedLowestVersion: number;
  /** Decodes the request and starts its handling; throws or rejects only because of a bug. */
  begin(slot: PipelinedRequest, services: NodeServices): void | Promise<void>;
}

export type HandlerDefinition<Q, R> = ServedApi<Q, R> & (AuthorizedAsAWhole<Q, R> | AuthorizedOtherwise);

interface ServedApi<Q, R> {
  /** Kafka's name of the API, as in the table of APIs. */
  readonly name: string;
  readonly request: MessageCodec<Q>;
  readonly response: MessageCodec<R>;
  readonly versions: { readonly lowest: number; readonly highest: number; readonly advertisedLowest?: number };
  /**
   * Whether parts of the request are kept in state that outlives its frame. The request is then decoded from a copy,
   * and `exchange.releaseFrame()` may be called at once.
   */
  readonly keepsRequest?: boolean;
  handle(exchange: RequestResponseExchange<Q, R>, services: NodeServices): void | Promise<void>;
}

interface AuthorizedAsAWhole<Q, R> {
  /**
   * The permissions that the client needs before `handle` is called; it needs all of them. `handle` checks single items
   * itself, with `connection.allows`.
   */
  authorize(exchange: RequestResponseExchange<Q, R>): readonly RequiredPermission[];
  /** The response if one of the permissions is missing. */
  refuse(exchange: RequestResponseExchange<Q, R>, refusal: AuthorizationError): Encodable<R>;
}

interface AuthorizedOtherwise {
  /**
   * "each item": `handle` checks the permission for each item and refuses items individually. "nothing": any connected
   * client may send the request.
   */
  readonly authorize: "each item" | "nothing";
}

export function defineHandler<Q, R>(definition: HandlerDefinition<Q, R>): RequestHandler {
  const { request, response, versions } = definition;
  const whole = "refuse" in definition ? definition : undefined;
  const auditor = auditorOf(definition.name);
  return {
    apiKey: request.apiKey,
    name: definition.name,
    response,
    lowestVersion: versions.lowest,
    highestVersion: versions.highest,
    advertisedLowestVersion: versions.advertisedLowest ?? versions.lowest,
    begin(slot, services) {
      const message = decodeRequest(slot, request, definition.keepsRequest);
      if (message === undefined) return;
      const record = auditor?.(message, slot.connection, services);
      const exchange =
        record === undefined
          ? new RequestResponseExchange(slot, message, response)
          : new AuditedExchange(slot, message, response, record);
      const refusal = whole === undefined ? undefined : refusalOf(slot.connection, whole.authorize(exchange));
      if (whole === undefined || refusal === undefined) return definition.handle(exchange, services);
      exchange.respond(whole.refuse(exchange, refusal));
    },
  };
}

/** The refusal for the first permission that is missing. */
function refusalOf(connection: ClientConnection, needs: readonly RequiredPermission[]): AuthorizationError | undefined {
  const unmet = needs.find((need) => !isMet(connection, need));
  return unmet === undefined ? undefined : authorizationErrors[unmet.resource.type];
}

function isMet(connection: ClientConnection, { operation, resource, or }: RequiredPermission): boolean {
  if (or === undefined) return connection.allows(operation, resource);
  return connection.allows(operation, resource, "choice") || isMet(connection, or);
}

/** Decodes the request of a frame. If that fails, closes the connection and returns undefined. */
export function decodeRequest<Q>(slot: PipelinedRequest, codec: MessageCodec<Q>, fromCopy = false): Q | undefined {
  try {
    return codec.decode(requestReader(slot, fromCopy), slot.header.apiVersion);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    slot.close(`an invalid ${codec.name} (${error.message})`);
    return undefined;
  }
}

function requestReader({ frame, header }: PipelinedRequest, fromCopy: boolean): Reader {
  const bytes = fromCopy ? Buffer.from(frame.bytes) : frame.bytes;
  return new Reader(bytes, header.bodyStart, bytes.length, requestElementsMax);
}

/** Called when a response has left, or never will. `error`: the connection closed while it was being sent. */
export type ResponseSentCallback = (error?: Error) => void;

/** One request's position in the order of its connection. */
export interface PipelinedRequest {
  readonly header: RequestHeader;
  readonly frame: SharedBuffer;
  readonly connection: ClientConnection;
  finish(response: readonly BufferOrFileRange[] | undefined, sent: ResponseSentCallback | undefined): void;
  close(reason: string): void;
  /** Reports a bug: logs one line and closes the connection. */
  fail(error: unknown): void;
  /**
   * The response no longer needs the frame, and waits for something other than the node's own work. From now on later
   * requests of the connection count as waiting for their own client.
   */
  releaseFrame(): void;
  readonly abandoned: boolean;
  onAbandoned: (() => void) | undefined;
  withInjectedErrors?<R>(response: R): R;
  /** Counts the errors in a response. Undefined, as the next three, if the request is not measured. */
  recordResponse?(response: unknown): void;
  /** The client was throttled for this time. */
  noteThrottle?(ms: number): void;
  /** From now on the request is counted under this name. */
  countAs?(api: string): void;
  /** From now on the request waits for something other than the node's own work. */
  waitsForOthers?(): void;
  /** Undefined if the request counts against no quota. */
  quota?: RequestQuota | undefined;
}

/** The quotas that one request counts against (KIP-13, KIP-124). */
export interface RequestQuota {
  /**
   * Counts the request and its response. Returns the throttle time, at least `throttleTimeMs`, which the response
   * contains; the connection is not read for that long.
   */
  count(responseBytes: number, throttleTimeMs: number): number;
  /** Counts work after the handler's first wait, which is not measured. */
  addWork(ms: number): void;
  /** The maximum size of a fetch response; 0 if the client is over its quota. */
  readonly fetchBytesMax: number;
}

export class RequestResponseExchange<Q, R> {
  readonly request: Q;
  readonly #slot: PipelinedRequest;
  readonly #codec: MessageCodec<R>;
  #finished = false;

  constructor(slot: PipelinedRequest, request: Q, codec: MessageCodec<R>) {
    this.#slot = slot;
    this.request = request;
    this.#codec = codec;
  }

  get version(): number {
    return this.#slot.header.apiVersion;
  }

  get correlationId(): number {
    return this.#slot.header.correlationId;
  }

  get clientId(): string | null {
    return this.#slot.header.clientId;
  }

  get connection(): ClientConnection {
    return this.#slot.connection;
  }

  /** For requests to the controller: on whose behalf they are made. */
  get context(): RequestContext {
    const { version: apiVersion, connection: client, clientId } = this;
    return { apiVersion, client, clientId, isForwarded: client.role === "broker" || client.isForwarded === true };
  }

  /** The bytes that views in `request` point into; released when the exchange is finished. */
  get frame(): SharedBuffer {
    return this.#slot.frame;
  }

  /** Whether the connection has closed: nobody reads the response, but the exchange still has to be finished. */
  get abandoned(): boolean {
    return this.#slot.abandoned;
  }

  /**
   * Calls `callback` if the connection closes before the response; the exchange still has to be finished. Undefined
   * removes the callback.
   */
  whenAbandoned(callback: (() => void) | undefined): void {
    this.#slot.onAbandoned = callback;
  }

  /** Counts the request under this name: fetches of consumers and of followers are distinguished. */
  countAs(api: string): void {
    this.#slot.countAs?.(api);
  }

  /**
   * The request waits for new records, other replicas or members of a group: from now on its time does not count as the
   * node's.
   */
  waitsForOthers(): void {
    this.#slot.waitsForOthers?.();
  }

  /** `sent` is called exactly once: when the response was sent, or when it never will be. */
  respond(response: Encodable<R> | Encodable<R, FileRange>, sent?: ResponseSentCallback): void {
    this.respondInVersion(this.version, this.#slot.withInjectedErrors?.(response) ?? response, sent);
  }

  /** Responds with a body that is shared with other requests of this version; `body` is called synchronously. */
  respondEncoded(body: () => Buffer): void {
    this.#finish();
    this.#slot.recordResponse?.(undefined);
    const { version, correlationId } = this;
    const codec = this.#codec;
    const parts = this.#unlessFailed(() => {
      const encoded = body();
      const frame = frameEncodedResponse(codec, version, correlationId, encoded);
      return this.#counted(frame, version, 0, () => decodeMessage(codec, version, encoded) as Encodable<R>);
    });
    if (parts !== undefined) this.#slot.finish(parts, undefined);
  }

  /** Only ApiVersions responds in another version than that of the request. */
  respondInVersion(
    version: number,
    response: Encodable<R> | Encodable<R, FileRange>,
    sent?: ResponseSentCallback,
  ): void {
    this.#finish();
    this.#slot.recordResponse?.(response);
    const parts = this.#unlessFailed(() => {
      const frame = this.#encode(version, response);
      return this.#counted(frame, version, throttleTimeOf(response), () => response);
    });
    if (parts === undefined) sent?.();
    else this.#slot.finish(parts, sent);
  }

  /** Counts the response, and returns its frame, encoded again if the throttle time has changed. */
  #counted(
    frame: BufferOrFileRange[],
    version: number,
    throttleTimeMs: number,
    response: () => Encodable<R> | Encodable<R, FileRange>,
  ): BufferOrFileRange[] {
    const { quota } = this.#slot;
    if (quota === undefined) return frame;
    const bytes = frame.reduce((sum, part) => sum + part.length, 0);
    const throttledMs = quota.count(bytes, throttleTimeMs);
    this.#slot.noteThrottle?.(throttledMs);
    if (throttledMs === throttleTimeMs) return frame;
    const message = { ...response(), throttleTimeMs: throttledMs };
    return this.#encode(version, message);
  }

  #encode(version: number, response: Encodable<R> | Encodable<R, FileRange>): BufferOrFileRange[] {
    return encodeResponseFrame<R, FileRange>(
      this.#codec,
      version,
      this.correlationId,
      response as Encodable<R, FileRange>,
    );
  }

  /**
   * Returns undefined if encoding fails, which is a bug. Throws nothing, since this is also called from inside the log.
   */
  #unlessFailed(encode: () => BufferOrFileRange[]): BufferOrFileRange[] | undefined {
    try {
      return encode();
    } catch (error) {
      this.#slot.fail(error);
      return undefined;
    }
  }

  finishWithoutResponse(): void {
    this.#finish();
    this.#slot.quota?.count(0, 0);
    this.#slot.finish(undefined, undefined);
  }

  /** Closes the connection and logs the reason. */
  close(reason: string): void {
    this.#finish();
    this.#slot.close(reason);
  }

  /** See `RequestQuota.addWork`. */
  addWork(ms: number): void {
    this.#slot.quota?.addWork(ms);
  }

  /** For requests of other nodes, which are never throttled. */
  countNothing(): void {
    this.#slot.quota = undefined;
  }

  /** The maximum size of a fetch response; 0 if the client is over its quota. */
  get fetchBytesMax(): number {
    return this.#slot.quota?.fetchBytesMax ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Releases the request's memory early. Only for a response that no longer needs it and waits for something other than
   * the node's own work, as a parked fetch does.
   */
  releaseFrame(): void {
    this.#slot.releaseFrame();
  }

  #finish(): void {
    assert(!this.#finished, "a request gets one response");
    this.#finished = true;
  }
}

/** Records an administrative request before its response leaves, also if the client has disconnected. */
class AuditedExchange<Q, R> extends RequestResponseExchange<Q, R> {
  readonly #record: ResponseRecorder;

  constructor(slot: PipelinedRequest, request: Q, codec: MessageCodec<R>, record: ResponseRecorder) {
    super(slot, request, codec);
    this.#record = record;
  }

  override respond(response: Encodable<R> | Encodable<R, FileRange>, sent?: ResponseSentCallback): void {
    this.#record(response);
    super.respond(response, sent);
  }
}

/** The throttle time that the controller has set in the response. */
function throttleTimeOf(response: unknown): number {
  if (typeof response !== "object" || response === null) return 0;
  return "throttleTimeMs" in response && typeof response.throttleTimeMs === "number" ? response.throttleTimeMs : 0;
}
