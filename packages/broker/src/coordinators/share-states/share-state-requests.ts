/**
 * Reads and writes the state of share partitions at the coordinator of each, on this broker or by requests to another
 * one. Temporary errors are retried, as often and with the same delays as in Kafka.
 */
import {
  type CoordinatorOperation,
  type RequestContext,
  type ShareCoordinatorState,
  type SharePartitionKey,
  type ShareStateRecord,
  type ShareStateStore,
  type ShareStateSummary,
  type ShareStateUpdate,
  type StoredShareState,
  shareCoordinatorKey,
} from "@samsa/coordinator";
import { backoffMs, type Logger, type World } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode, type MessageCodec } from "@samsa/protocol";
import { sharePartitionsPerRequestMax } from "../../limits.ts";
import type { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import { PerBrokerRequestBatcher } from "../../other-nodes/per-broker-request-batcher.ts";
import type { CoordinatorTopic } from "../coordinator-topic.ts";
import {
  deleteShareStateApi,
  initializeShareStateApi,
  readShareStateApi,
  readShareStateSummaryApi,
  type ShareGroupStateRequest,
  type ShareGroupStateResponse,
  type SharePartitionStateRequest,
  type SharePartitionStateResponse,
  type ShareStateApi,
  writeShareStateApi,
} from "./share-state-apis.ts";

/** The pauses add up to 15 seconds. The first are short, because the coordinators of a new topic load within moments. */
const triesMax = 9;
const pauseMs = { min: 60, max: 30_000 };
/** The context of a request that this broker itself makes. */
const itself = { apiVersion: 0, clientId: "", clientHost: "" };

/** Errors that pass: the coordinator is moving, or could not be reached. */
const passing: ReadonlySet<number> = new Set([
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.NOT_COORDINATOR,
  errorCode.NETWORK_EXCEPTION,
  errorCode.REQUEST_TIMED_OUT,
]);

/** The result of an operation: an error code, or an object with one. */
type Outcome = number | { readonly errorCode: number };

export interface ShareStateClientOptions {
  readonly world: World;
  readonly nodeId: number;
  readonly logger: Logger;
  readonly image: () => MetadataImage;
  readonly topic: Pick<CoordinatorTopic, "ensure" | "leaderOf">;
  readonly brokers: InterBrokerClient;
  /** Runs an operation at a coordinator on this broker. */
  readonly run: <Request extends SharePartitionKey, Response>(
    operation: CoordinatorOperation<ShareCoordinatorState, ShareStateRecord, Request, Response>,
    request: Request,
    context: RequestContext,
  ) => Promise<Response>;
}

/** A request for one partition to another broker, through any of the APIs. */
interface PendingRequest {
  readonly request: MessageCodec<ShareGroupStateRequest<SharePartitionStateRequest>>;
  readonly response: MessageCodec<ShareGroupStateResponse<SharePartitionStateResponse>>;
  readonly key: SharePartitionKey;
  readonly requested: SharePartitionStateRequest;
  /** Gets an error code if there is no response. */
  readonly respond: (response: SharePartitionStateResponse | number) => void;
}

export class ShareStateClient implements ShareStateStore {
  readonly #options: ShareStateClientOptions;
  readonly #batches: PerBrokerRequestBatcher<PendingRequest>;
  /** End the pauses in progress. */
  readonly #wakers = new Set<() => void>();
  #isClosed = false;

  constructor(options: ShareStateClientOptions) {
    this.#options = options;
    this.#batches = new PerBrokerRequestBatcher({
      clock: options.world.clock,
      itemsMax: sharePartitionsPerRequestMax,
      send: (brokerId, requests) => this.#sendTo(brokerId, requests),
    });
  }

  initialize(key: SharePartitionKey, stateEpoch: number, startOffset: number): Promise<number> {
    return this.#request(initializeShareStateApi, { ...key, stateEpoch, startOffset });
  }

  read(key: SharePartitionKey, leaderEpoch: number): Promise<StoredShareState> {
    return this.#request(readShareStateApi, { ...key, leaderEpoch });
  }

  readSummary(key: SharePartitionKey, leaderEpoch: number): Promise<ShareStateSummary> {
    return this.#request(readShareStateSummaryApi, { ...key, leaderEpoch });
  }

  write(key: SharePartitionKey, update: ShareStateUpdate): Promise<number> {
    return this.#request(writeShareStateApi, { ...key, ...update });
  }

  delete(key: SharePartitionKey): Promise<number> {
    return this.#request(deleteShareStateApi, key);
  }

  /** Pending requests end with the last error that they got. */
  close(): void {
    this.#isClosed = true;
    for (const wake of this.#wakers) wake();
  }

  async #request<
    Request extends SharePartitionKey,
    Response extends Outcome,
    RequestItem extends SharePartitionStateRequest,
    ResponseItem extends SharePartitionStateResponse,
  >(api: ShareStateApi<Request, Response, RequestItem, ResponseItem>, request: Request): Promise<Response> {
    for (let tries = 1; ; tries++) {
      const response = await this.#requestOnce(api, request);
      const error = typeof response === "number" ? response : response.errorCode;
      if (tries === triesMax || this.#isClosed || !this.#mayPass(error, request)) return response;
      await this.#pause(tries);
    }
  }

  async #requestOnce<
    Request extends SharePartitionKey,
    Response extends Outcome,
    RequestItem extends SharePartitionStateRequest,
    ResponseItem extends SharePartitionStateResponse,
  >(api: ShareStateApi<Request, Response, RequestItem, ResponseItem>, request: Request): Promise<Response> {
    const { topic, nodeId, run } = this.#options;
    const { operation } = api;
    await topic.ensure();
    const coordinator = topic.leaderOf(shareCoordinatorKey(request));
    if (coordinator === nodeId) return run(operation, request, itself);
    if (coordinator === undefined || coordinator < 0)
      return operation.refuse(request, errorCode.COORDINATOR_NOT_AVAILABLE, itself);
    const response = await new Promise<SharePartitionStateResponse | number>((respond) => {
      const codecs = api as unknown as Pick<PendingRequest, "request" | "response">;
      const requested = api.toPartitionRequest(request) as SharePartitionStateRequest;
      this.#batches.add(coordinator, { ...codecs, key: request, requested, respond });
    });
    if (typeof response === "number") return operation.refuse(request, response, itself);
    return api.fromPartitionResponse(response as ResponseItem);
  }

  /** A coordinator may not have received the metadata of a new topic yet. */
  #mayPass(error: number, { topicId, partition }: SharePartitionKey): boolean {
    if (error !== errorCode.UNKNOWN_TOPIC_OR_PARTITION) return passing.has(error);
    return this.#options.image().topics.topicById(topicId)?.partitions.has(partition) === true;
  }

  /** Each pause is twice as long as the previous one. */
  async #pause(tries: number): Promise<void> {
    const { clock } = this.#options.world;
    const { promise, resolve: wake } = Promise.withResolvers<void>();
    this.#wakers.add(wake);
    const timer = clock.setTimer(backoffMs(pauseMs, tries - 1), wake, { background: true });
    await promise;
    timer.cancel();
    this.#wakers.delete(wake);
  }

  /** A request has one API and one group. */
  async #sendTo(brokerId: number, requests: readonly PendingRequest[]): Promise<void> {
    const groups = Map.groupBy(requests, ({ request, key }) => `${request.name} ${key.groupId}`);
    await Promise.all(Array.from(groups.values(), (group) => this.#sendGroup(brokerId, group)));
  }

  async #sendGroup(brokerId: number, requests: readonly PendingRequest[]): Promise<void> {
    const [first] = requests;
    if (first === undefined) return;
    const { request, response, key } = first;
    const topics = Array.from(
      Map.groupBy(requests, (pending) => pending.key.topicId),
      ([topicId, its]) => ({ topicId, partitions: its.map(({ requested }) => requested) }),
    );
    const responses = new Map<string, SharePartitionStateResponse>();
    let missing: number = errorCode.UNKNOWN_SERVER_ERROR;
    try {
      const message = { groupId: key.groupId, topics };
      const { results } = await this.#options.brokers.call(brokerId, "requests", { request, response }, message);
      for (const { topicId, partitions } of results)
        for (const response of partitions) responses.set(`${topicId}:${response.partition}`, response);
    } catch (error) {
      this.#options.logger.debug(`Broker ${brokerId} did not respond as share coordinator`, { error });
      missing = errorCode.NETWORK_EXCEPTION;
    }
    for (const pending of requests)
      pending.respond(responses.get(`${pending.key.topicId}:${pending.key.partition}`) ?? missing);
  }
}
