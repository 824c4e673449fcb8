/**
 * Sends requests to the active controller, wherever it is: as a function call if it is this node's own, else to the
 * leader's controller listener.
 *
 * A client's request is sent in an envelope with the client's principal and address; the node's own requests are sent
 * without one. If there is no leader, if the node no longer leads or if the connection fails, the request is retried
 * until its timeout, as Kafka's brokers do. The lost response may have been a success: a client that creates a topic
 * may then get the error that it exists.
 *
 * Invariants: every request gets a response: REQUEST_TIMED_OUT after its timeout, NOT_CONTROLLER after `close`; this
 * node has the metadata of a client's change when the client gets the response, unless this node is too far behind.
 */
import { type BrokerConnection, type ConnectionPurpose, KafkaError } from "@samsa/client/connections";
import type { Timer, World } from "@samsa/env";
import {
  type Controller,
  type ControllerApi,
  type ControllerApiName,
  type ControllerRequestSender,
  type ControllerRequests,
  createControllerRequests,
  type RequestContext,
} from "@samsa/metadata";
import { type Encodable, errorCode } from "@samsa/protocol";
import { envelopeRequest } from "@samsa/protocol/messages/envelope-request";
import { envelopeResponse } from "@samsa/protocol/messages/envelope-response";
import type { Endpoint } from "../configuration/node-config.ts";
import { type ConnectionSecurity, interNodeConnectionOptions } from "../other-nodes/connection-options.ts";
import { requestQuorumHighWatermark } from "./committed-offset.ts";
import { unwrapEnvelopeResponse, wrapInEnvelope } from "./envelope.ts";
import { defineForwardedApi, type ForwardedApi } from "./forwarded-api.ts";
import { QuorumLeaderConnections } from "./leader-connections.ts";
import { isNotControllerResponse } from "./not-controller.ts";
import { forwardedQuorumApis, type QuorumAdministration } from "./quorum-administration.ts";

/** The delay between retries, unless there is a new leader before. */
const retryMs = 100;
const connectTimeoutMs = 10_000;
const envelopeApi = { request: envelopeRequest, response: envelopeResponse };

const timedOut = { code: errorCode.REQUEST_TIMED_OUT, message: "No active controller responded in time." };
const closed = { code: errorCode.NOT_CONTROLLER, message: "This node is stopping and knows of no active controller." };
/** Kafka's error if an envelope was refused. */
const refusedEnvelope = { code: errorCode.UNKNOWN_SERVER_ERROR, message: null };

export interface ControllerChannelOptions {
  readonly nodeId: number;
  /** This node's own controller. */
  readonly controller: Pick<Controller, "requests" | "isActive">;
  /** This node's own replica of the metadata log. */
  readonly quorum: QuorumAdministration;
  /** The controller listener of the leader, as far as this node knows. */
  readonly leaderEndpoint: () => Endpoint | undefined;
  /** Resolves when this node has all metadata before the offset, or after `waitMsMax`. */
  readonly knows: (endOffset: number, waitMsMax: number) => Promise<void>;
  readonly requestTimeoutMs: number;
  readonly heartbeatTimeoutMs: number;
  readonly security?: ConnectionSecurity;
}

interface PendingRequest<Request, Response> {
  readonly api: ForwardedApi<Request, Response>;
  readonly request: Request;
  readonly context: RequestContext;
  readonly deadlineMs: number;
}

export class ControllerChannel {
  /** Requests to the active controller. */
  readonly controller: ControllerRequests = createControllerRequests(
    <Request extends object, Response>(api: ControllerApi<Request, Response>, name: ControllerApiName) => {
      // The function with that name has the types of its table row.
      const own = () =>
        this.#options.controller.requests[name] as unknown as ControllerRequestSender<Request, Response>;
      return this.#sender(defineForwardedApi(api, (request, context) => own()(request, context)));
    },
  );
  /** Requests about the quorum, which its leader handles. */
  readonly quorum: QuorumAdministration;
  readonly #world: World;
  readonly #options: ControllerChannelOptions;
  readonly #connections: QuorumLeaderConnections;
  readonly #pauses = new Set<() => void>();
  #isClosed = false;

  constructor(world: World, options: ControllerChannelOptions) {
    this.#world = world;
    this.#options = options;
    const { nodeId, requestTimeoutMs, security = {} } = options;
    const settings = interNodeConnectionOptions(`node-${nodeId}`, { connectTimeoutMs, requestTimeoutMs }, security);
    this.#connections = new QuorumLeaderConnections(world, settings);
    const { describeQuorum, addRaftVoter, removeRaftVoter } = forwardedQuorumApis(options.quorum);
    this.quorum = {
      describeQuorum: this.#sender(describeQuorum),
      addRaftVoter: this.#sender(addRaftVoter),
      removeRaftVoter: this.#sender(removeRaftVoter),
    };
  }

  /** Another node leads, or this node's own controller has become active or inactive. */
  leaderChanged(): void {
    const leader = this.#options.leaderEndpoint();
    if (leader !== undefined && !this.#isClosed && !this.#options.controller.isActive) this.#connections.of(leader);
    this.#wake();
  }

  /** Stops all retries. Resolves when the connections are closed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#wake();
    await this.#connections.close();
  }

  #sender<Request extends object, Response>(api: ForwardedApi<Request, Response>) {
    return (request: Request, context: RequestContext): Promise<Response> =>
      this.#request({ api, request, context, deadlineMs: this.#deadlineMs(api.purpose, request) });
  }

  #deadlineMs(purpose: ConnectionPurpose, request: object): number {
    const requestedMs = "timeoutMs" in request && typeof request.timeoutMs === "number" ? request.timeoutMs : 0;
    const timeoutMs = this.#timeoutMs(purpose);
    return this.#world.clock.monotonicMs() + (requestedMs > 0 ? Math.min(requestedMs, timeoutMs) : timeoutMs);
  }

  #timeoutMs(purpose: ConnectionPurpose): number {
    return purpose === "heartbeats" ? this.#options.heartbeatTimeoutMs : this.#options.requestTimeoutMs;
  }

  async #request<Request, Response>(requested: PendingRequest<Request, Response>): Promise<Response> {
    const { api, request } = requested;
    for (;;) {
      const response = await this.#requestOnce(requested);
      if (response !== undefined && !isNotControllerResponse(response)) return response;
      if (this.#isClosed) return api.refuse(request, closed);
      const leftMs = this.#leftMs(requested.deadlineMs);
      if (leftMs === 0) return api.refuse(request, timedOut);
      await this.#pause(Math.min(retryMs, leftMs));
    }
  }

  #leftMs(deadlineMs: number): number {
    return Math.max(0, deadlineMs - this.#world.clock.monotonicMs());
  }

  /** Returns undefined if there is no known leader, or no response. */
  async #requestOnce<Request, Response>(requested: PendingRequest<Request, Response>): Promise<Response | undefined> {
    const { api, request, context, deadlineMs } = requested;
    const { controller, leaderEndpoint } = this.#options;
    if (controller.isActive) return api.own(request, context);
    const leader = leaderEndpoint();
    if (leader === undefined || this.#isClosed) return undefined;
    try {
      const connection = await this.#inTime(this.#connections.of(leader).to(leader, api.purpose), deadlineMs);
      if (connection === undefined) return undefined;
      const response = await this.#inTime(this.#send(connection, requested), deadlineMs);
      if (api.isForClients && response !== undefined) await this.#catchUp(connection, deadlineMs);
      return response;
    } catch (error) {
      if (!KafkaError.is(error)) throw error;
      if (error.code === "UNSUPPORTED_VERSION")
        return api.refuse(request, { code: errorCode.UNSUPPORTED_VERSION, message: error.message });
      this.#world.logger.debug(`The controller at ${leader.host}:${leader.port} did not respond`, { error });
      return undefined;
    }
  }

  /**
   * Resolves with the result of `work`, or with undefined after the deadline. The connection stays open then, since
   * other requests are pending there too.
   */
  async #inTime<T>(work: Promise<T>, deadlineMs: number): Promise<T | undefined> {
    const timeUp = Promise.withResolvers<undefined>();
    const timer = this.#world.clock.setTimer(this.#leftMs(deadlineMs), () => timeUp.resolve(undefined));
    try {
      return await Promise.race([work, timeUp.promise]);
    } finally {
      timer.cancel();
    }
  }

  async #send<Request, Response>(
    connection: BrokerConnection,
    { api, request, context: { apiVersion, client, clientId } }: PendingRequest<Request, Response>,
  ): Promise<Response | undefined> {
    // The compiler cannot see for a generic message that it is encodable.
    const message = request as Encodable<Request>;
    const timeoutMs = this.#timeoutMs(api.purpose);
    const inVersion = { ...api, highestVersion: apiVersion, lowestVersion: apiVersion };
    if (client === undefined) return connection.call(inVersion, () => message, { timeoutMs });
    connection.versionOf(inVersion);
    const envelope = wrapInEnvelope(api.request, apiVersion, message, client, clientId);
    const { responseData, errorCode: code } = await connection.call(envelopeApi, () => envelope, { timeoutMs });
    if (code === errorCode.NOT_CONTROLLER) return undefined;
    if (code !== errorCode.NONE || responseData === null) return api.refuse(request, refusedEnvelope);
    return unwrapEnvelopeResponse(api.response, apiVersion, responseData);
  }

  /** Waits for the metadata of the change, so that a client can use a new topic as soon as it gets the response. */
  async #catchUp(connection: BrokerConnection, deadlineMs: number): Promise<void> {
    const endOffset = await requestQuorumHighWatermark(connection).catch(() => undefined);
    if (endOffset !== undefined) await this.#options.knows(endOffset, this.#leftMs(deadlineMs));
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      let timer: Timer | undefined;
      const end = () => {
        timer?.cancel();
        this.#pauses.delete(end);
        resolve();
      };
      this.#pauses.add(end);
      timer = this.#world.clock.setTimer(delayMs, end);
    });
  }

  #wake(): void {
    for (const end of [...this.#pauses]) end();
  }
}
