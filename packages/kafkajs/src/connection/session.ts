/**
 * The connections of one producer, consumer or admin client: a Samsa client from `connect` to `disconnect`. Calls that
 * need a broker connect by themselves.
 */
import { Kafka as Client, type ClientRequestEvent, KafkaError } from "@samsa/client";
import type { ApiDefinition, RequestBuilder } from "@samsa/client/connections";
import { type Cluster, Deadline, type RequestTarget } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { apiKey, errorCode } from "@samsa/protocol";
import { KafkaJSConnectionError } from "../api/errors.ts";
import { checkArgument, checkListArgument, parseIntegerOption } from "../common/arguments.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import { toSamsaLogger } from "../common/logger.ts";
import { type RetryPolicy, retryBudgetMs, runWithRetries } from "../common/retries.ts";
import { toKafkaJSError } from "../common/translated-errors.ts";
import type { ConnectionSettings } from "./connection-settings.ts";
import { toSamsaSaslOptions } from "./sasl.ts";
import { adaptSocketFactory } from "./sockets.ts";

export interface ClientSessionOptions {
  readonly retry: RetryPolicy;
  readonly events: Pick<InstrumentationEmitter, "emit">;
  readonly metadataMaxAge?: number | undefined;
  readonly allowAutoTopicCreation?: boolean | undefined;
}

export interface ClientSessionRequest<Request, Response> {
  readonly target: RequestTarget;
  readonly api: ApiDefinition<Request, Response>;
  readonly message: RequestBuilder<Request>;
  /** Returns the parts of the response that have error codes. */
  readonly statuses?: (response: Response) => readonly { readonly errorCode: number }[];
}

/** With these codes a broker reports that another one is responsible, or that it is not ready yet. */
const redirectCodes: ReadonlySet<number> = new Set([
  errorCode.NOT_CONTROLLER,
  errorCode.NOT_COORDINATOR,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
]);
/** The limit for calls that the client retries by itself, even if requests have no timeout. */
const callTimeoutMsMax = 120_000;

export class ClientSession {
  readonly settings: ConnectionSettings;
  readonly retry: RetryPolicy;
  readonly mayCreateTopics: boolean;
  /** The timeout of calls that the client retries by itself. */
  readonly timeoutMs: number;
  /** Undefined unless the session is connected. */
  client: Client | undefined;
  readonly #events: ClientSessionOptions["events"];
  readonly #metadataAgeMsMax: number;
  #connecting: { readonly done: Promise<Client>; readonly ending: AbortController } | undefined;
  #requests = 0;

  constructor(settings: ConnectionSettings, options: ClientSessionOptions) {
    this.settings = settings;
    this.retry = options.retry;
    this.mayCreateTopics = Boolean(options.allowAutoTopicCreation ?? true);
    this.timeoutMs = Math.min(settings.requestTimeoutMs, callTimeoutMsMax);
    this.#events = options.events;
    this.#metadataAgeMsMax = parseIntegerOption(options.metadataMaxAge, "metadataMaxAge", 300_000, 0);
  }

  connect(): Promise<Client> {
    if (this.#connecting === undefined) {
      const ending = new AbortController();
      const done = this.#openWithRetries(ending.signal);
      this.#connecting = { done, ending };
      done.catch(() => {
        if (this.#connecting?.done === done) this.#connecting = undefined;
      });
    }
    return this.#connecting.done;
  }

  /** Never rejects. Records that could not be delivered have already failed their own calls. */
  async disconnect(): Promise<void> {
    const connecting = this.#connecting;
    this.#connecting = undefined;
    this.client = undefined;
    connecting?.ending.abort();
    await connecting?.done.then((client) => client.close()).catch(() => {});
  }

  /** Runs work with the connected cluster, and converts its errors. */
  async call<Result>(work: (cluster: Cluster, deadline: Deadline) => Promise<Result>): Promise<Result> {
    const { cluster } = await this.connect();
    try {
      return await work(cluster, new Deadline(cluster.world.clock, this.timeoutMs));
    } catch (error) {
      throw toKafkaJSError(error, this.retry);
    }
  }

  /** Retries lost connections and redirects for as long as the backoffs of `retry` take together. */
  request<Request, Response>({
    target,
    api,
    message,
    statuses,
  }: ClientSessionRequest<Request, Response>): Promise<Response> {
    const what = api.request.name.replace(/Request$/, "");
    return this.call((cluster) => {
      const { clock } = cluster.world;
      const attempt = async (): Promise<Response> => {
        const deadline = new Deadline(clock, this.settings.requestTimeoutMs);
        const response = await cluster.send(target, api, message, { deadline });
        const redirect = statuses?.(response).find((status) => redirectCodes.has(status.errorCode));
        if (redirect !== undefined) throw KafkaError.ofCode(redirect.errorCode, what);
        return response;
      };
      return cluster.persist(what, new Deadline(clock, retryBudgetMs(this.retry)), attempt, target);
    });
  }

  async #openWithRetries(signal: AbortSignal): Promise<Client> {
    const firstResult = [await this.#brokers()];
    const open = async () => this.#open(firstResult.pop() ?? (await this.#brokers()), signal);
    return runWithRetries(this.settings.retry, open, signal);
  }

  async #open(brokers: readonly string[], signal: AbortSignal): Promise<Client> {
    let client: Client | undefined;
    try {
      client = this.#createClient(brokers);
      const deadline = new Deadline(client.cluster.world.clock, this.timeoutMs, signal);
      deadline.check();
      await client.cluster.refreshIfOld(deadline);
      deadline.check();
      this.client = client;
      return client;
    } catch (error) {
      await client?.close();
      if (!signal.aborted) this.settings.logger.namespace("Connection").error(`Connecting failed: ${messageOf(error)}`);
      throw toKafkaJSError(error, this.settings.retry);
    }
  }

  #createClient(brokers: readonly string[]): Client {
    const { config, logger, clientId, connectionTimeoutMs, authenticationTimeoutMs, requestTimeoutMs } = this.settings;
    const firstResult = [brokers];
    return new Client({
      brokers,
      ...(typeof config.brokers === "function" && { resolveBrokers: () => firstResult.pop() ?? this.#brokers() }),
      ...(config.sasl && { sasl: toSamsaSaslOptions(config.sasl, logger) }),
      clientId,
      createSocket: adaptSocketFactory(config, connectionTimeoutMs),
      connectTimeoutMs: connectionTimeoutMs + authenticationTimeoutMs,
      requestTimeoutMs,
      timeoutMs: this.timeoutMs,
      metadataAgeMsMax: this.#metadataAgeMsMax,
      allowAutoTopicCreation: this.mayCreateTopics,
      logger: toSamsaLogger(logger.namespace("Client")),
      onRequest: (event) => this.#report(event),
    });
  }

  async #brokers(): Promise<string[]> {
    const { brokers } = this.settings.config;
    let list: string[];
    try {
      list = typeof brokers === "function" ? await brokers() : brokers;
    } catch (error) {
      throw new KafkaJSConnectionError(`the brokers option's function has thrown: ${messageOf(error)}`);
    }
    checkListArgument(list, "brokers", { mayBeEmpty: false });
    checkArgument(
      list.every((each) => typeof each === "string" && each !== ""),
      "brokers must contain only host:port strings",
    );
    return list;
  }

  #report({ api, version, broker, clientId, durationMs, responseBytes, error }: ClientRequestEvent): void {
    const correlationId = this.#requests++;
    const duration = Math.round(durationMs);
    const request = () => {
      const sentAt = Date.now() - duration;
      const key = apiKey[api.replace(/\B(?=[A-Z])/g, "_").toUpperCase() as keyof typeof apiKey];
      const apiName = key === apiKey.FIND_COORDINATOR ? "GroupCoordinator" : api;
      const times = { createdAt: sentAt, sentAt, pendingDuration: 0 };
      return { broker, clientId, correlationId, ...times, apiName, apiKey: key, apiVersion: version };
    };
    if (error === undefined) this.#events.emit("REQUEST", () => ({ ...request(), duration, size: responseBytes }));
    else if (error.code === "TIMED_OUT") this.#events.emit("REQUEST_TIMEOUT", request);
  }
}
