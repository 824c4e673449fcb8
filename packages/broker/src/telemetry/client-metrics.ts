/**
 * The metrics that clients push to this broker (KIP-714): the latest of each client, until it has been silent for some
 * time.
 *
 * A push is decoded when it arrives, so that its client gets an error if it is invalid. The size, the number of samples
 * and the rate of pushes are bounded, and so is the total over all clients.
 */
import type { Clock, Random } from "@samsa/env";
import type { ConfigurationsImage } from "@samsa/metadata/image";
import { errorCode, ProtocolError, randomUuid, zeroUuid } from "@samsa/protocol";
import type { PushTelemetryRequest } from "@samsa/protocol/messages/push-telemetry-request";
import { compression, DecompressedSizeError, decompress } from "@samsa/protocol/records";
import { telemetryClientsMax, telemetrySamplesPerClientMax, telemetrySamplesTotalMax } from "../limits.ts";
import {
  findMetricSubscription,
  type MetricSubscription,
  type TelemetryClientProperties,
} from "./metric-subscriptions.ts";
import { type ClientMetricSample, decodeMetricSamples, TooManySamplesError } from "./read-samples.ts";

export interface ClientMetricsOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly configurations: () => ConfigurationsImage;
  readonly bytesMax: () => number;
}

/** A client that pushes metrics. */
export interface TelemetryClient {
  readonly properties: TelemetryClientProperties;
  samples: readonly ClientMetricSample[];
}

interface Client extends TelemetryClient {
  subscription: MetricSubscription;
  /** The configuration from which the subscription was derived. */
  configurations: ConfigurationsImage;
  requestedMs: number;
  pushedMs: number;
  seenMs: number;
  /** The client must request its subscription again, and may do so early. */
  needsSubscription: boolean;
  isLeaving: boolean;
}

/** A client is removed when it has missed three pushes. */
const pushesMissedMax = 3;
const silentMsMin = 60_000;

export class ClientMetrics {
  readonly #options: ClientMetricsOptions;
  /** By instance id, the client that was silent for longest first. */
  readonly #clients = new Map<string, Client>();
  #samples = 0;

  constructor(options: ClientMetricsOptions) {
    this.#options = options;
  }

  /** The clients whose metrics are known. */
  pushing(): TelemetryClient[] {
    this.#forgetSilent();
    return [...this.#clients.values()].filter(({ samples }) => samples.length > 0);
  }

  /** Returns the subscription and the id of the client, or an error code. */
  subscribe(
    instanceId: string,
    properties: TelemetryClientProperties,
  ): { readonly id: string; readonly subscription: MetricSubscription } | number {
    const id = instanceId === zeroUuid ? randomUuid(this.#options.random.bytes(16)) : instanceId;
    const client = this.#clientOf(id, properties);
    const nowMs = this.#options.clock.monotonicMs();
    const isEarly = nowMs - Math.max(client.requestedMs, client.pushedMs) < client.subscription.intervalMs;
    if (isEarly && !client.needsSubscription) return errorCode.THROTTLING_QUOTA_EXCEEDED;
    client.requestedMs = nowMs;
    client.needsSubscription = false;
    return { id, subscription: client.subscription };
  }

  /** Returns an error code. */
  push(request: PushTelemetryRequest, properties: TelemetryClientProperties): number {
    if (request.clientInstanceId === zeroUuid) return errorCode.INVALID_REQUEST;
    const client = this.#clientOf(request.clientInstanceId, properties);
    if (client.isLeaving) return errorCode.INVALID_REQUEST;
    client.isLeaving = request.terminating;
    const nowMs = this.#options.clock.monotonicMs();
    // The first push after a subscription request may come at any time: clients use random delays.
    const isEarly = client.requestedMs <= client.pushedMs && nowMs - client.pushedMs < client.subscription.intervalMs;
    if (isEarly && !request.terminating) return errorCode.THROTTLING_QUOTA_EXCEEDED;
    client.pushedMs = nowMs;
    const error = this.#take(request, client);
    client.needsSubscription =
      error === errorCode.UNKNOWN_SUBSCRIPTION_ID || error === errorCode.UNSUPPORTED_COMPRESSION_TYPE;
    return error;
  }

  #take({ subscriptionId, compressionType, metrics }: PushTelemetryRequest, client: Client): number {
    if (subscriptionId !== client.subscription.id) return errorCode.UNKNOWN_SUBSCRIPTION_ID;
    const codec = Object.values(compression).find((known) => known === compressionType);
    if (codec === undefined) return errorCode.UNSUPPORTED_COMPRESSION_TYPE;
    const bytesMax = this.#options.bytesMax();
    if (metrics.length > bytesMax) return errorCode.TELEMETRY_TOO_LARGE;
    if (metrics.length === 0) return errorCode.NONE;
    const samplesMax = Math.min(
      telemetrySamplesPerClientMax,
      telemetrySamplesTotalMax - this.#samples + client.samples.length,
    );
    try {
      const message = decompress(codec, metrics, { bytesMax });
      this.#replace(client, decodeMetricSamples(message, samplesMax));
      return errorCode.NONE;
    } catch (error) {
      if (error instanceof TooManySamplesError || error instanceof DecompressedSizeError)
        return errorCode.TELEMETRY_TOO_LARGE;
      if (error instanceof ProtocolError) return errorCode.INVALID_RECORD;
      throw error;
    }
  }

  #replace(client: Client, samples: readonly ClientMetricSample[]): void {
    this.#samples += samples.length - client.samples.length;
    client.samples = samples;
  }

  #clientOf(id: string, properties: TelemetryClientProperties): Client {
    this.#forgetSilent();
    const nowMs = this.#options.clock.monotonicMs();
    const configurations = this.#options.configurations();
    const known = this.#clients.get(id);
    const named = known?.properties ?? new Map([["client_instance_id", id], ...properties]);
    const client: Client = known ?? {
      properties: named,
      samples: [],
      subscription: findMetricSubscription(named, configurations),
      configurations,
      requestedMs: Number.NEGATIVE_INFINITY,
      pushedMs: Number.NEGATIVE_INFINITY,
      seenMs: nowMs,
      needsSubscription: false,
      isLeaving: false,
    };
    if (client.configurations !== configurations) {
      const subscription = findMetricSubscription(named, configurations);
      // A client may request a new subscription early.
      client.needsSubscription ||= subscription.id !== client.subscription.id;
      client.subscription = subscription;
      client.configurations = configurations;
    }
    client.seenMs = nowMs;
    this.#clients.delete(id);
    this.#clients.set(id, client);
    return client;
  }

  #forgetSilent(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [id, client] of this.#clients) {
      const silentMsMax = Math.max(silentMsMin, pushesMissedMax * client.subscription.intervalMs);
      if (this.#clients.size < telemetryClientsMax && nowMs - client.seenMs < silentMsMax) return;
      this.#replace(client, []);
      this.#clients.delete(id);
    }
  }
}
