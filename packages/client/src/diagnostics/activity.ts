/**
 * Counts the activity of one client and publishes it on diagnostics channels. Lost records are also logged, because
 * nobody may notice them otherwise.
 */
import type { Clock, Logger } from "@samsa/env";
import { type BrokerAddress, formatBrokerAddress } from "../connections/broker-address.ts";
import type { KafkaError } from "../kafka-error.ts";
import {
  type ClientConnectionEvent,
  type ClientRebalanceEvent,
  type ClientRequestEvent,
  type ClientRetryEvent,
  diagnosticsChannels,
} from "./channels.ts";
import { OutageLog } from "./outages.ts";

/** The minimum time between two log lines about lost records. */
const lossMsMin = 10_000;

export class ClientActivityRecorder {
  readonly clientId: string;
  readonly outages: OutageLog;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #onRequest: ((event: ClientRequestEvent) => void) | undefined;
  requests = 0;
  requestsFailed = 0;
  retries = 0;
  recordsSent = 0;
  recordsLost = 0;
  recordsReceived = 0;
  #loggedLost = 0;
  #loggedMs = Number.NEGATIVE_INFINITY;

  constructor(clientId: string, clock: Clock, logger: Logger, onRequest?: (event: ClientRequestEvent) => void) {
    this.#onRequest = onRequest ?? undefined;
    this.clientId = clientId;
    this.#clock = clock;
    this.#logger = logger;
    this.outages = new OutageLog(clock, logger);
  }

  /** `sentMs` is by the monotonic clock. */
  request(
    address: BrokerAddress,
    request: { readonly api: string; readonly version: number; readonly sentMs: number },
    error?: KafkaError,
    responseBytes = 0,
  ): void {
    this.requests++;
    if (error !== undefined) this.requestsFailed++;
    if (!diagnosticsChannels.request.hasSubscribers && this.#onRequest === undefined) return;
    const { clientId } = this;
    const durationMs = this.#clock.monotonicMs() - request.sentMs;
    const api = request.api.replace(/Request$/, "");
    const event: ClientRequestEvent = {
      clientId,
      broker: formatBrokerAddress(address),
      api,
      version: request.version,
      durationMs,
      responseBytes,
    };
    const published = error === undefined ? event : { ...event, error };
    diagnosticsChannels.request.publish(published);
    try {
      this.#onRequest?.(published);
    } catch (thrown) {
      // Otherwise a request that has succeeded would count as failed, and would be sent again.
      this.#logger.error("onRequest has thrown", { error: thrown });
    }
  }

  connection(broker: string, state: ClientConnectionEvent["state"], error?: KafkaError): void {
    if (!diagnosticsChannels.connection.hasSubscribers) return;
    const event: ClientConnectionEvent = { clientId: this.clientId, broker, state };
    diagnosticsChannels.connection.publish(error === undefined ? event : { ...event, error });
  }

  /** `what` is called only if the channel has subscribers. */
  retry(what: () => string, error: KafkaError): void {
    this.retries++;
    if (!diagnosticsChannels.retry.hasSubscribers) return;
    const event: ClientRetryEvent = { clientId: this.clientId, what: what(), error };
    diagnosticsChannels.retry.publish(event);
  }

  rebalance(change: Omit<ClientRebalanceEvent, "clientId">): void {
    if (!diagnosticsChannels.rebalance.hasSubscribers) return;
    const event: ClientRebalanceEvent = { clientId: this.clientId, ...change };
    diagnosticsChannels.rebalance.publish(event);
  }

  /** Counts records that could not be delivered. */
  lost(count: number, error: unknown): void {
    this.recordsLost += count;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#loggedMs >= lossMsMin) this.#logLosses(nowMs, error);
  }

  /** Logs the losses that are not logged yet. */
  close(): void {
    if (this.recordsLost > this.#loggedLost) this.#logLosses(this.#clock.monotonicMs(), undefined);
  }

  #logLosses(nowMs: number, error: unknown): void {
    const records = this.recordsLost - this.#loggedLost;
    this.#loggedLost = this.recordsLost;
    this.#loggedMs = nowMs;
    const reason = error === undefined ? {} : { error: String(error) };
    this.#logger.error("Records could not be delivered and are lost", { records, ...reason });
  }
}
