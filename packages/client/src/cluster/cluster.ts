/**
 * The cluster as the client sees it: its brokers, the leaders of partitions and the coordinators of groups. It can send
 * a request to any of them.
 *
 * After a temporary error the client waits and tries again, and uses what the error indicates. It looks again for a
 * leader or coordinator that has moved, and tries another broker when one cannot be reached. When no known broker can
 * be reached, it starts again with the addresses from the options.
 *
 * Invariant: every call settles within its deadline.
 */
import { Backoff, type Logger, type World } from "@samsa/env";
import { errorByCode, errorCode } from "@samsa/protocol";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { type MetadataResponse, metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { watchFencedBrokers } from "#fenced-brokers";
import type { ApiDefinition, RequestBuilder } from "../connections/api.ts";
import { type BrokerAddress, brokerAddressViaGateway, formatBrokerAddress } from "../connections/broker-address.ts";
import type { BrokerConnection } from "../connections/broker-connection.ts";
import type { ConnectionPool, ConnectionPurpose } from "../connections/connections.ts";
import type { ClientActivityRecorder } from "../diagnostics/activity.ts";
import { KafkaError } from "../kafka-error.ts";
import {
  type ClusterMetadata,
  emptyClusterMetadata,
  mergeMetadataResponse,
  type TopicInfo,
} from "./cluster-metadata.ts";
import { CoordinatorLookups } from "./coordinator-lookups.ts";
import { Deadline } from "./deadline.ts";
import { defaultConnectionPurpose } from "./default-connection-purpose.ts";
import type { FencedBrokerWatch } from "./fenced-brokers.ts";
import { MetadataSource } from "./metadata-source.ts";
import { sendToFirstAvailableBroker } from "./send-to-first-available-broker.ts";

/** The broker that receives a request. */
export type RequestTarget =
  | { readonly broker: number }
  /** Any broker that responds. */
  | "any"
  | "controller"
  | { readonly group: string }
  | { readonly transactionalId: string };

export interface ClusterOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly activity: ClientActivityRecorder;
  readonly connections: ConnectionPool;
  readonly bootstrap: readonly BrokerAddress[];
  /** Returns the addresses that replace `bootstrap`. */
  readonly resolveBootstrap?: (() => Promise<readonly BrokerAddress[]>) | undefined;
  /** Kafka's `metadata.max.age.ms`. */
  readonly metadataAgeMsMax: number;
  readonly allowAutoTopicCreation: boolean;
}

export interface SendRequestOptions {
  readonly deadline: Deadline;
  /** By default the connection for all requests of this kind. */
  readonly purpose?: ConnectionPurpose;
  /** A longer timeout than the client's own, for requests that wait on the broker. */
  readonly requestTimeoutMs?: number;
}

const metadataApi = { request: metadataRequest, response: metadataResponse };
const metadataResponseMsMax = 30_000;
const retryBackoffMs = { min: 100, max: 1000 };
/** For a few milliseconds after each transaction a coordinator writes its markers, and cannot start the next one. */
const concurrentBackoffMs = { min: 20, max: 200 };
const coordinatorType = { group: 0, transaction: 1 } as const;
const severalKeysVersion = 4;
/** From this version on a request can forbid the creation of topics. */
const autoCreationVersion = 4;

export class Cluster {
  readonly world: World;
  readonly activity: ClientActivityRecorder;
  readonly #options: ClusterOptions;
  readonly #source: MetadataSource;
  /** Topics that brokers must not create with their defaults. The function is called if a record waits for a missing one. */
  readonly topicCreators: Map<string, () => void> = new Map();
  /** The topics that were declared with `keyed`. */
  readonly keyedTopics: Set<string> = new Set();
  /** The addresses for which a warning was already logged. */
  readonly #refused = new Set<string>();
  readonly #coordinators = new Map<string, BrokerAddress>();
  readonly #searches: CoordinatorLookups;
  readonly #fenced: FencedBrokerWatch | undefined;
  #bootstrap: readonly BrokerAddress[];

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.world = options.world;
    this.#bootstrap = options.bootstrap;
    this.#searches = new CoordinatorLookups(options.world.clock);
    this.activity = options.activity;
    const { world, metadataAgeMsMax } = options;
    const send = (topics: readonly string[] | null, mayCreate: boolean) => this.#requestMetadata(topics, mayCreate);
    this.#source = new MetadataSource({ world, metadataAgeMsMax, send });
    this.#fenced = watchFencedBrokers?.({
      clock: world.clock,
      connections: options.connections,
      listBrokers: async (deadline) => {
        const { brokers } = await this.send("any", metadataApi, () => ({ topics: [] }), { deadline });
        return brokers.map((each) => this.#reachable(each.nodeId, each));
      },
      refresh: () => this.#source.find().then(() => this.#brokerAddresses),
      coordinators: this.#coordinators,
    });
  }

  get #brokerAddresses(): BrokerAddress[] {
    return Array.from(this.metadata.brokers.values(), (broker) => this.#reachable(broker.id, broker));
  }

  /** The latest metadata, which may be out of date. */
  get metadata(): ClusterMetadata {
    return this.#source.metadata;
  }

  get isOld(): boolean {
    return this.#source.isOld;
  }

  /** Whether there may be new topics that `allTopics` would find. */
  get isListOld(): boolean {
    return this.#source.isListOld;
  }

  /**
   * Returns the topic, and requests its metadata if it is unknown. Rejects if the topic does not exist in time. With
   * `write`, a record waits for the topic, so the cluster may create it.
   */
  async topic(name: string, deadline: Deadline, how: "read" | "write" = "read"): Promise<TopicInfo> {
    const isUsed = this.#source.isUsed(name);
    // This also applies to topics that are known only from a request for all topics: from now on their metadata must be
    // kept current.
    this.trackTopic(name, how);
    const known = this.metadata.topics.get(name);
    if (known !== undefined) return known;
    try {
      return await this.persist(`requesting metadata of topic ${name}`, deadline, async () => {
        this.trackTopic(name, how);
        await deadline.within(this.#source.find(), this.#noResponse);
        const topic = this.metadata.topics.get(name);
        if (topic !== undefined) return topic;
        throw this.#topicError(name);
      });
    } catch (error) {
      if (!isUsed) this.#source.forget(name);
      throw error;
    }
  }

  /**
   * Includes the topic in later metadata requests. With `write`, a record waits for it, so the next request may create
   * it.
   */
  trackTopic(name: string, how: "read" | "write" = "read"): void {
    const create = how === "write" ? this.topicCreators.get(name) : undefined;
    this.#source.use(name, create === undefined ? how : "read");
    if (create !== undefined && this.metadata.errors.get(name) === errorCode.UNKNOWN_TOPIC_OR_PARTITION) create();
  }

  /** Must be called when the topic was deleted, so that no record is sent to partitions that a new one may not have. */
  removed(name: string): void {
    this.#source.remove(name);
  }

  /**
   * Refreshes the metadata after an error that shows it to be wrong. Resolves after the response to a request that was
   * sent after this call, or that was already in flight. Repeated calls wait longer each time. Rejects if no broker
   * responds.
   */
  refresh(deadline: Deadline): Promise<void> {
    return deadline.within(this.#source.refresh(), this.#noResponse);
  }

  /** Refreshes old metadata when there was no error. */
  refreshIfOld(deadline: Deadline): Promise<void> {
    return deadline.within(this.#source.beRecent(), this.#noResponse);
  }

  get #noResponse(): string {
    return `${this.#where} returned no metadata`;
  }

  #topicError(name: string): KafkaError {
    const code = this.metadata.errors.get(name) ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return KafkaError.ofCode(code, `topic ${name}`, null, {
        topic: "READ on the topic to consume, WRITE to produce, and CREATE if it is missing",
      });
    return new KafkaError(
      "UNKNOWN_TOPIC_OR_PARTITION",
      `topic ${name} does not exist in the cluster at ${this.#where}`,
    );
  }

  /** The addresses from the options. */
  get #where(): string {
    return this.#bootstrap.map(formatBrokerAddress).join(", ");
  }

  /** Returns metadata with all topics of the cluster. */
  async allTopics(deadline: Deadline): Promise<ClusterMetadata> {
    await this.persist("requesting metadata of all topics", deadline, () =>
      deadline.within(this.#source.findAll(), this.#noResponse),
    );
    return this.metadata;
  }

  /** Returns a broker's response to a request that is sent now. Null in `names` stands for all topics. */
  uncachedMetadata(names: readonly string[] | null, deadline: Deadline): Promise<ClusterMetadata> {
    return this.persist("requesting metadata", deadline, async () =>
      mergeMetadataResponse(
        emptyClusterMetadata,
        await deadline.within(this.#requestMetadata(names, false), this.#noResponse),
        true,
      ),
    );
  }

  /**
   * Sends a request once, and rejects with a KafkaError; `persist` retries. The caller must check the error codes in
   * the response.
   */
  async send<Request, Response>(
    target: RequestTarget,
    api: ApiDefinition<Request, Response>,
    messageOf: RequestBuilder<Request>,
    { deadline, purpose = defaultConnectionPurpose(api.request), requestTimeoutMs }: SendRequestOptions,
  ): Promise<Response> {
    const options = requestTimeoutMs === undefined ? {} : { timeoutMs: requestTimeoutMs };
    const name = api.request.name.replace(/Request$/, "");
    if (target === "any")
      return this.#sendToAny(deadline, purpose, `response to ${name}`, async (connection) =>
        connection.call(api, messageOf, options),
      );
    const connection = await this.connection(target, deadline, purpose);
    const responding = connection.call(api, messageOf, options);
    return deadline.within(responding, `${formatBrokerAddress(connection.address)} did not respond to ${name}`);
  }

  async connection(target: RequestTarget, deadline: Deadline, purpose?: ConnectionPurpose): Promise<BrokerConnection> {
    const { connections } = this.#options;
    if (target === "any") return this.#sendToAny(deadline, purpose, "connection", async (connection) => connection);
    const address = await this.addressOf(target, deadline);
    try {
      return await deadline.within(connections.to(address, purpose), `${formatBrokerAddress(address)} did not respond`);
    } catch (error) {
      this.#forgetCoordinator(target);
      throw error;
    }
  }

  /** Whether the client reaches its brokers through a gateway. */
  get isBehindGateway(): boolean {
    return this.#options.bootstrap[0]?.url !== undefined;
  }

  /** Ends the requests to this broker on the connection for the purpose. They must be such that may be repeated. */
  cut(broker: number, purpose: ConnectionPurpose): void {
    this.latestConnection(broker, purpose)?.cut();
  }

  latestConnection(broker: number, purpose: ConnectionPurpose): BrokerConnection | undefined {
    const known = this.metadata.brokers.get(broker);
    return known && this.#options.connections.latest(this.#reachable(broker, known), purpose);
  }

  /**
   * Retries until it succeeds, fails permanently, or the deadline has passed. After each error the metadata is updated
   * accordingly.
   */
  async persist<T>(what: string, deadline: Deadline, attempt: () => Promise<T>, target?: RequestTarget): Promise<T> {
    const backoff = new Backoff(this.world, retryBackoffMs);
    const concurrent = new Backoff(this.world, concurrentBackoffMs);
    let reason: KafkaError | undefined;
    for (;;) {
      deadline.check();
      try {
        return await attempt();
      } catch (error) {
        if (!KafkaError.is(error) || !error.retriable) throw error;
        // If the last try had no time left, the previous error is more helpful.
        if (reason === undefined || error.code !== "TIMED_OUT") reason = error;
        if (deadline.isOver) throw deadline.error(what, reason);
        this.#options.logger.debug(`${what} is retried`, { error: error.message });
        this.activity.retry(() => what, error);
        const isConcurrent = error.code === "CONCURRENT_TRANSACTIONS";
        if (!isConcurrent) this.#learnFrom(error, target);
        const pause = isConcurrent ? concurrent : backoff;
        pause.failed();
        await deadline.sleep(pause.leftMs);
      }
    }
  }

  /** The error may indicate that a leader or coordinator has moved. */
  #learnFrom(error: KafkaError, target: RequestTarget | undefined): void {
    if (target !== undefined) this.#forgetCoordinator(target);
    if (movedCodes.has(error.code)) this.#source.doubt();
    const subject = target !== undefined && error.code === "COORDINATOR_NOT_AVAILABLE" && coordinatorKey(target);
    if (subject) this.activity.outages.coordinatorUnavailable(subject);
  }

  #forgetCoordinator(target: RequestTarget): void {
    const key = coordinatorKey(target);
    if (key !== undefined) this.#coordinators.delete(key);
  }

  async addressOf(target: Exclude<RequestTarget, "any">, deadline: Deadline): Promise<BrokerAddress> {
    const key = coordinatorKey(target);
    if (key !== undefined)
      return (
        this.#coordinators.get(key) ?? this.#searches.find(key, () => this.#findCoordinator(key, target, deadline))
      );
    const known =
      typeof target === "object" && "broker" in target ? this.metadata.brokers.get(target.broker) : undefined;
    if (known !== undefined) {
      // This request may go to an unresponsive broker, so the caller does not wait for its response.
      if (this.isOld) this.refresh(deadline).catch(() => {});
      return this.#reachable(known.id, known);
    }
    if (this.metadata.brokers.size === 0 || this.isOld) await this.refresh(deadline);
    const id = target === "controller" ? this.metadata.controllerId : "broker" in target ? target.broker : -1;
    const broker = this.metadata.brokers.get(id);
    if (broker !== undefined) return this.#reachable(id, broker);
    this.#source.doubt();
    throw new KafkaError("BROKER_NOT_AVAILABLE", `broker ${id} is not online`, { retriable: true });
  }

  async #findCoordinator(key: string, target: RequestTarget, deadline: Deadline): Promise<BrokerAddress> {
    const isGroup = typeof target === "object" && "group" in target;
    const name = key.slice(key.indexOf(" ") + 1);
    const keyType = isGroup ? coordinatorType.group : coordinatorType.transaction;
    const api = { request: findCoordinatorRequest, response: findCoordinatorResponse };
    const messageOf = (version: number) =>
      version >= severalKeysVersion ? { keyType, coordinatorKeys: [name] } : { keyType, key: name };
    const response = await this.send("any", api, messageOf, { deadline });
    const found = response.coordinators[0] ?? response;
    const what = `finding the coordinator of ${isGroup ? "group" : "transactional id"} ${name}`;
    if (found.errorCode !== errorCode.NONE)
      throw KafkaError.ofCode(found.errorCode, what, found.errorMessage, {
        group: "READ on the group to consume, or DESCRIBE to inspect it",
        "transactional id": "WRITE on the transactional id",
      });
    const address = this.#reachable(found.nodeId, { host: found.host, port: found.port });
    this.#coordinators.set(key, address);
    this.#fenced?.add(found.nodeId, address);
    return address;
  }

  /** Null in `topics` stands for all topics. */
  async #requestMetadata(topics: readonly string[] | null, mayCreate: boolean): Promise<MetadataResponse> {
    const { allowAutoTopicCreation: isAllowed, connections } = this.#options;
    const deadline = new Deadline(this.world.clock, metadataResponseMsMax);
    const messageOf = (version: number) => ({
      topics: topics === null ? (version === 0 ? [] : null) : topics.map((name) => ({ name })),
      ...(version >= autoCreationVersion ? { allowAutoTopicCreation: mayCreate && isAllowed } : {}),
    });
    const response = await this.send("any", metadataApi, messageOf, { deadline }).catch((error: unknown) => {
      if (this.metadata.brokers.size > 0 && KafkaError.is(error) && error.code !== "CLOSED")
        this.activity.outages.metadataFailed(error);
      throw error;
    });
    this.activity.outages.metadataReceived();
    for (const each of response.brokers) this.#fenced?.add(each.nodeId, this.#reachable(each.nodeId, each));
    if (response.brokers.length > 0)
      connections.keepOnly([...response.brokers.map((each) => this.#reachable(each.nodeId, each)), ...this.#bootstrap]);
    return response;
  }

  /** A client behind a gateway cannot use the addresses that brokers have among themselves. */
  #reachable(id: number, address: BrokerAddress): BrokerAddress {
    const gateway = this.#options.bootstrap[0]?.url;
    return gateway === undefined ? address : brokerAddressViaGateway(gateway, id, address);
  }

  /**
   * Returns the addresses in the order in which they are tried: brokers with an open connection first, those with the
   * fewest waiting requests before others. Then come the other known brokers in random order, and then the addresses
   * from the options.
   */
  #candidates(): BrokerAddress[] {
    const { connections } = this.#options;
    const known = this.#brokerAddresses;
    const start = this.world.random.integer(Math.max(1, known.length));
    const drawn = [...known.slice(start), ...known.slice(0, start), ...this.#bootstrap];
    const addresses = new Map(drawn.map((address) => [formatBrokerAddress(address), address]));
    const load = (address: BrokerAddress) => connections.inFlight(address) ?? Number.MAX_SAFE_INTEGER;
    return [...addresses.values()].toSorted((a, b) => load(a) - load(b));
  }

  /** If other addresses are tried too, the caller never sees the error of this one, so it is logged. */
  async #reach(
    address: BrokerAddress,
    purpose: ConnectionPurpose | undefined,
    hasOthers: boolean,
  ): Promise<BrokerConnection> {
    try {
      return await this.#options.connections.to(address, purpose);
    } catch (error) {
      const where = formatBrokerAddress(address);
      if (
        hasOthers &&
        KafkaError.is(error) &&
        !error.retriable &&
        error.code !== "CLOSED" &&
        !this.#refused.has(where)
      ) {
        this.#refused.add(where);
        this.#options.logger.warn("A configured broker address does not work; trying the others", {
          error: error.message,
        });
      }
      throw error;
    }
  }

  /** Returns the first response of any broker. */
  #sendToAny<T>(
    deadline: Deadline,
    purpose: ConnectionPurpose | undefined,
    what: string,
    send: (connection: BrokerConnection) => Promise<T>,
  ): Promise<T> {
    const { resolveBootstrap, connections } = this.#options;
    if (resolveBootstrap === undefined || connections.openCount > 0)
      return this.#sendToCandidates(deadline, purpose, what, send);
    return deadline.within(resolveBootstrap(), "resolveBrokers did not return").then((addresses) => {
      this.#bootstrap = addresses;
      return this.#sendToCandidates(deadline, purpose, what, send);
    });
  }

  #sendToCandidates<T>(
    deadline: Deadline,
    purpose: ConnectionPurpose | undefined,
    what: string,
    send: (connection: BrokerConnection) => Promise<T>,
  ): Promise<T> {
    const addresses = this.#candidates();
    const where = addresses.map(formatBrokerAddress).join(", ");
    const responding = sendToFirstAvailableBroker({
      clock: this.world.clock,
      addresses,
      send: async (address) => send(await this.#reach(address, purpose, addresses.length > 1)),
      isFinal: (error) => !KafkaError.is(error) || error.code === "CLOSED" || error.code === "BAD_OPTION",
      isOver: () => deadline.isOver,
      failed: (errors) => noneReached(errors.filter(KafkaError.is), where),
    });
    return deadline.within(responding, `${where} sent no ${what}`);
  }
}

function noneReached(errors: readonly KafkaError[], where: string): KafkaError {
  // A timeout is less informative than a rejection, and a permanent rejection the most.
  const reason =
    errors.find(({ retriable }) => !retriable) ?? errors.find(({ code }) => code !== "TIMED_OUT") ?? errors[0];
  if (reason !== undefined && (errors.length === 1 || reason.code !== "CONNECTION_FAILED")) return reason;
  const options = { cause: reason, retriable: errors.some(({ retriable }) => retriable) };
  return new KafkaError("CONNECTION_FAILED", `no broker is reachable (${where}): ${reason?.message}`, options);
}

/** These errors mean that the client's metadata is out of date. */
const movedCodes: ReadonlySet<string> = new Set([
  errorByCode(errorCode.NOT_LEADER_OR_FOLLOWER).name,
  errorByCode(errorCode.LEADER_NOT_AVAILABLE).name,
  errorByCode(errorCode.UNKNOWN_TOPIC_OR_PARTITION).name,
  errorByCode(errorCode.UNKNOWN_TOPIC_ID).name,
  errorByCode(errorCode.FENCED_LEADER_EPOCH).name,
  errorByCode(errorCode.UNKNOWN_LEADER_EPOCH).name,
  errorByCode(errorCode.NOT_CONTROLLER).name,
  errorByCode(errorCode.KAFKA_STORAGE_ERROR).name,
  errorByCode(errorCode.REPLICA_NOT_AVAILABLE).name,
  "BROKER_NOT_AVAILABLE",
  "CONNECTION_FAILED",
]);

function coordinatorKey(target: RequestTarget): string | undefined {
  if (typeof target !== "object") return undefined;
  if ("group" in target) return `group ${target.group}`;
  return "transactionalId" in target ? `transaction ${target.transactionalId}` : undefined;
}
