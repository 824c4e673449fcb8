/**
 * The request loop of one connection: frames in, handlers begun one at a time, responses out in the order of the
 * requests.
 *
 * As in Kafka, the next request begins when the one before it has its response, so that a client sees its requests take
 * effect in their order. Only Produce requests overlap, since the log keeps the order of their appends. Whether the
 * connection is read at all is decided in `waiting-requests.ts`.
 *
 * Requests that have arrived are handled although their client has disconnected, in order and within its quotas. Clients
 * do not wait for their last commit, their LeaveGroup, or records with `acks=0`.
 *
 * Invariants: each frame's count is released exactly once, at the latest when its request is finished; responses leave
 * in request order; after the connection has closed nothing is started or sent.
 */

import assert from "node:assert";
import type { SharedBuffer } from "@samsa/env";
import { normalizeHostAddress } from "@samsa/metadata/acls";
import { decodeRequestHeader, ProtocolError, type RequestHeader } from "@samsa/protocol";
import { type AclOperation, unknownHost } from "@samsa/protocol/acl-codes";
import type { FrameConnection, FrameHandler } from "@samsa/transport";
import {
  type AuthorizedResource,
  anonymousPrincipal,
  type PermissionCheckPurpose,
  type Principal,
} from "../authorization/authorizer.ts";
import type { ClientConnection, ListenerRole } from "../handlers/client-connection.ts";
import type { RequestHandler } from "../handlers/handler.ts";
import { rawSaslFrameHandler, rawSaslFrameHeader } from "../handlers/logins/raw-sasl-frame-handler.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import { concurrentProduceBytesMax, concurrentProducesMax, connectionResponseBytesUnsentMax } from "../limits.ts";
import { ConnectionLogin } from "../logins/connection-login.ts";
import type { RequestCounters } from "../metrics/request-counters.ts";
import { UnknownSubjectError } from "../tls/principals/certificate-principal.ts";
import { ConnectionThrottle } from "./connection-throttle.ts";
import { InFlightRequest } from "./in-flight-request.ts";
import type { ListenerContext } from "./listener-context.ts";
import { unsupportedRequestReason } from "./refused-request.ts";
import { isProduceApi, removeFirstElement, WaitingRequestQueue } from "./waiting-requests.ts";

export class ConnectionRequestLoop implements FrameHandler, ClientConnection {
  readonly client: ClientConnection["client"] = { name: "unknown", version: "unknown" };
  readonly login: ConnectionLogin | undefined;
  readonly throttle: ConnectionThrottle;
  readonly #context: ListenerContext;
  readonly #frames: FrameConnection;
  readonly #frameAddress: string;
  readonly #endings: (() => void)[];
  readonly #waiting: WaitingRequestQueue;
  /** Requests in progress whose responses are not sent yet, oldest first. */
  #slots: InFlightRequest[] = [];
  /** The principal of the client's certificate, set when the first frame arrives. */
  #certified: Principal | undefined;
  /** Of the last request. */
  #clientId: string | null = null;
  #isBeginning = false;
  /** `stopping`: the node starts no more requests. `disconnected`: the client has closed, and requests remain. */
  #state: "open" | "stopping" | "disconnected" | "closed" = "open";

  /** `forget` is called once, when the connection has closed. */
  constructor(context: ListenerContext, frames: FrameConnection, forget: () => void) {
    this.#context = context;
    this.#frames = frames;
    // A connection that the client has reset has no address, but its requests can still arrive.
    this.#frameAddress = normalizeHostAddress(frames.remoteAddress || unknownHost);
    this.#endings = [forget];
    const { logins, clock } = context;
    this.throttle = new ConnectionThrottle(clock, context.quotas, () => {
      this.beginRequests();
      this.#waiting.pauseOrResume();
    });
    this.#waiting = new WaitingRequestQueue(frames, context, {
      isOldestParked: () => this.#slots[0]?.parked === true,
      isThrottled: () => this.throttle.isOn,
    });
    if (logins === undefined) return;
    const { frameBytesMax } = logins;
    this.login = new ConnectionLogin({
      clock,
      counts: context.loginCounts,
      connection: frames,
      frameBytesMax,
      isOpen: () => context.open,
      end: () => this.stop(),
    });
  }

  get id(): number {
    return this.#frames.id;
  }

  /** The client's address. For a user of a sidecar server it is the user's address, not the server's. */
  get remoteAddress(): string {
    return this.login?.address ?? this.client.address ?? this.#frameAddress;
  }

  get remotePort(): number {
    return this.#frames.remotePort;
  }

  get sendsRanges(): boolean {
    return this.#frames.sendsRanges === true;
  }

  get listenerName(): string {
    return this.#context.name;
  }

  get role(): ListenerRole {
    return this.#context.role;
  }

  get principal(): Principal {
    return this.login?.principal ?? this.#certified ?? anonymousPrincipal;
  }

  /** Only Produce requests are handled concurrently, so the last one's name is right for all of them. */
  get requestName(): string | undefined {
    return this.#slots.at(-1)?.handler.name;
  }

  allows(operation: AclOperation, resource: AuthorizedResource, purpose?: PermissionCheckPurpose): boolean {
    if (this.#slots.at(-1)?.faults?.denies(resource, purpose)) return false;
    return this.#services.authorizer.allows(this, operation, resource, purpose);
  }

  topicNameOf(id: string): string | undefined {
    return this.#services.partitions.visible.topics.byId.get(id)?.name;
  }

  /** Undefined stands for every client. */
  destroyIfOfClient(clientId: string | undefined): void {
    if (clientId === undefined || clientId === this.#clientId) this.#frames.destroy();
  }

  get busy(): boolean {
    return this.#slots.length > 0 || !this.#waiting.isEmpty;
  }

  frame(frame: SharedBuffer): void {
    if (this.#context.isSuspended === true) this.stop();
    if (this.#certified === undefined && this.#context.identify !== undefined && !this.#isIdentified()) {
      frame.release();
      return;
    }
    if (this.login?.isUnauthenticated) this.#context.logins?.partialFrames.forget(this);
    if (this.#state !== "open") {
      frame.release();
      return;
    }
    this.#waiting.add(frame);
    this.beginRequests();
    this.#waiting.pauseOrResume();
  }

  #isIdentified(): boolean {
    try {
      this.#certified = this.#context.identify?.(this.#frames.peerCertificate);
      this.#context.loginCounts.successful++;
      return true;
    } catch (error) {
      if (!(error instanceof UnknownSubjectError)) throw error;
      this.#context.loginCounts.failed++;
      this.refuse(error.message);
      return false;
    }
  }

  growing(head: Buffer, frameBytes: number, heldBytes: number): string | undefined {
    if (this.login?.isUnauthenticated) return this.#context.logins?.partialFrames.grow(this, heldBytes);
    return this.#waiting.grow(head, frameBytes, heldBytes);
  }

  drained(): void {
    this.beginRequests();
  }

  disconnected(): void {
    // The clients of a starting node time out and retry, so their requests would accumulate.
    if (this.#waiting.isEmpty || !this.#context.open) {
      this.#frames.end();
      return;
    }
    this.#state = "disconnected";
    for (const slot of [...this.#slots]) slot.abandon();
    this.sendFinished();
  }

  closed(): void {
    this.#state = "closed";
    this.throttle.close();
    this.login?.close();
    this.#context.logins?.partialFrames.forget(this);
    this.#waiting.close();
    for (const slot of this.#slots) slot.abandon();
    this.#slots = [];
    for (const end of this.#endings) end();
  }

  whenOver(callback: () => void): void {
    this.#endings.push(callback);
  }

  /** Starts no more requests; closes the connection when those in progress have their responses. */
  stop(): void {
    const awaitsResponses = this.#state !== "disconnected" && this.#slots.length > 0;
    if (this.#state === "open") this.#state = "stopping";
    this.#waiting.drop();
    if (!awaitsResponses) this.#frames.end();
  }

  /** Sends finished responses in order, then starts the next requests. Called by a slot when it is finished. */
  sendFinished(): void {
    let mayWait = true;
    while (this.#state !== "closed") {
      const oldest = this.#slots[0];
      if (oldest === undefined || !oldest.finished) break;
      removeFirstElement(this.#slots);
      oldest.send(this.#frames);
      mayWait &&= isProduceApi(oldest.header.apiKey);
    }
    if (this.#state === "closed") return;
    // Only Produce responses are sent together. A consumer gets new records before their producer gets its response,
    // and whoever is sent to first may get the idle core.
    if (!mayWait) this.#frames.flush();
    if (this.#state !== "open" && !this.busy) this.#frames.end();
    else this.beginRequests();
  }

  refuse(reason: string): void {
    this.#frames.refuse(reason);
  }

  get counters(): RequestCounters {
    return this.#context.counters;
  }

  nowMs(): number {
    return this.#context.clock.monotonicMs();
  }

  /** A handler threw because of a bug. */
  fail(handler: RequestHandler, slot: InFlightRequest, error: unknown): void {
    slot.releaseRequest();
    this.#context.logger.error(`${handler.name} request failed`, {
      error,
      client: this.client,
      remoteAddress: this.remoteAddress,
    });
    this.#frames.destroy();
  }

  /** The memory of a request was released. */
  released(bytes: number): void {
    this.#context.budget.release(bytes);
  }

  /** Starts the requests that may start, and counts those that must still wait. Called by a slot when it is parked. */
  beginRequests(): void {
    if (this.#isBeginning) return;
    this.#isBeginning = true;
    while (this.#state !== "closed" && this.#context.open && this.#mayBegin()) this.#begin(this.#waiting.take());
    this.#isBeginning = false;
    this.#waiting.update();
  }

  #mayBegin(): boolean {
    if (this.throttle.isOn) return false;
    if (this.#waiting.isEmpty || this.#frames.unsentBytes > connectionResponseBytesUnsentMax) return false;
    if (this.#slots.length === 0) return true;
    if (this.#slots.length >= concurrentProducesMax || !this.#waiting.isNextProduce) return false;
    let bytes = 0;
    for (const slot of this.#slots) {
      if (!slot.finished && !isProduceApi(slot.header.apiKey)) return false;
      // No request overtakes one with an injected fault, which so stays the last one.
      if (slot.faults !== undefined) return false;
      bytes += slot.requestBytes;
    }
    return bytes < concurrentProduceBytesMax;
  }

  #begin(frame: SharedBuffer): void {
    const { login } = this;
    const context = this.#context;
    if (login?.isNextBare) {
      this.#beginSlot(rawSaslFrameHandler, rawSaslFrameHeader, frame);
      return;
    }
    let header: RequestHeader;
    try {
      header = decodeRequestHeader(frame.bytes);
    } catch (error) {
      this.#release(frame);
      if (!(error instanceof ProtocolError)) throw error;
      this.refuse(`an invalid request header (${error.message})`);
      return;
    }
    const handler = context.handlers.get(header.apiKey);
    const reason = login?.refusal(header.apiKey) ?? unsupportedRequestReason(handler, header, context.name);
    if (handler === undefined || reason !== undefined) {
      this.#release(frame);
      this.refuse(reason ?? "an unknown API");
      return;
    }
    this.#beginSlot(handler, header, frame);
  }

  #beginSlot(handler: RequestHandler, header: RequestHeader, frame: SharedBuffer): void {
    const slot = new InFlightRequest(this, handler, header, frame);
    slot.begins(this.#waiting.takenArrivedMs);
    this.#slots.push(slot);
    if (this.#state === "disconnected") slot.abandon();
    this.#clientId = header.clientId;
    slot.faults = this.#context.faults?.match(handler.name, header.clientId);
    if (slot.faults?.disconnect === "before") slot.finish(undefined, undefined);
    else if (slot.faults?.released === undefined) this.#run(handler, slot);
    else void slot.faults.released.then(() => this.#run(handler, slot));
  }

  get #services(): NodeServices {
    const services = this.#context.services.current;
    assert(services !== undefined, "requests are only handled after the node has joined");
    return services;
  }

  #run(handler: RequestHandler, slot: InFlightRequest): void {
    try {
      const handled = handler.begin(slot, this.#services);
      slot.quota?.waits();
      if (handled !== undefined) handled.catch((error: unknown) => this.fail(handler, slot, error));
    } catch (error) {
      this.fail(handler, slot, error);
    }
  }

  #release(frame: SharedBuffer): void {
    this.#context.budget.release(frame.bytes.length);
    frame.release();
  }
}
