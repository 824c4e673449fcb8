/**
 * The usage of clients at this broker, and their throttle times: bytes produced and fetched, and time of the event
 * loop. Each broker counts individually. Without a quota of a kind nothing is counted.
 *
 * Has no clock: callers pass the time.
 */
import {
  type ClientQuotasImage,
  ClientStateCache,
  type EffectiveQuota,
  effectiveQuota,
  emptyClientQuotasImage,
  hasQuota,
  type QuotaClient,
  type QuotaKey,
} from "@samsa/metadata/quotas";
import { quotaBurstSeconds, SampledRate } from "./sampled-rate.ts";

/** The maximum throttle time for using too much of the event loop. */
const timeThrottleMsMax = 1000;

export class ClientQuotas {
  #image: ClientQuotasImage = emptyClientQuotasImage;
  #produced: Limits | undefined;
  #fetched: Limits | undefined;
  #worked: Limits | undefined;

  update(image: ClientQuotasImage): void {
    if (image === this.#image) return;
    this.#image = image;
    this.#produced = limitsOf(image, "producer_byte_rate", this.#produced);
    this.#fetched = limitsOf(image, "consumer_byte_rate", this.#fetched);
    this.#worked = limitsOf(image, "request_percentage", this.#worked);
  }

  /** Whether there are any quotas, including those that the controller enforces. */
  get isUsed(): boolean {
    return this.#image.entities.size > 0;
  }

  /** These methods record usage and return the throttle time. */
  produce(client: QuotaClient, bytes: number, nowMs: number): number {
    return this.#produced?.record(client, bytes, nowMs) ?? 0;
  }

  fetch(client: QuotaClient, bytes: number, nowMs: number): number {
    return this.#fetched?.record(client, bytes, nowMs) ?? 0;
  }

  work(client: QuotaClient, workedMs: number, nowMs: number): number {
    const percent = workedMs / 10;
    return Math.min(timeThrottleMsMax, this.#worked?.record(client, percent, nowMs) ?? 0);
  }

  /** The recently active clients of each quota. */
  held(nowMs: number): ClientQuotaUsage[] {
    const all = { Produce: this.#produced, Fetch: this.#fetched, Request: this.#worked } as const;
    return (["Produce", "Fetch", "Request"] as const).flatMap((resource) =>
      (all[resource]?.clients(nowMs) ?? []).map((client) => ({ resource, ...client })),
    );
  }

  /** The maximum size of a fetch response; 0 if the client is over its quota. */
  fetchBytesMax(client: QuotaClient, nowMs: number): number {
    return this.#fetched?.amountMax(client, nowMs) ?? Number.POSITIVE_INFINITY;
  }
}

/** A client's usage of one of its quotas. */
export interface ClientQuotaUsage {
  /** Kafka's name in metrics. */
  readonly resource: "Produce" | "Fetch" | "Request";
  /** Undefined if the quota applies to the client id of any user. */
  readonly user: string | undefined;
  /** Undefined if all clients of the user share the quota. */
  readonly clientId: string | undefined;
  readonly perSecond: number;
  /** The remaining throttle time. */
  readonly throttleMs: number;
}

/** Drops the measured rates when the quota is removed. */
function limitsOf(image: ClientQuotasImage, key: QuotaKey, before: Limits | undefined): Limits | undefined {
  return hasQuota(image, key) ? new Limits(image, key, before?.rates) : undefined;
}

class LimitedRate extends SampledRate {
  /** The limit at the last use. */
  limit = Number.POSITIVE_INFINITY;
}

/** The quotas of one kind, until one of them changes. */
class Limits {
  /** One rate for all clients that share a quota. */
  readonly rates: ClientStateCache<LimitedRate>;
  readonly #image: ClientQuotasImage;
  readonly #key: QuotaKey;
  readonly #held = new ClientStateCache<EffectiveQuota>();

  constructor(image: ClientQuotasImage, key: QuotaKey, rates = new ClientStateCache<LimitedRate>()) {
    this.#image = image;
    this.#key = key;
    this.rates = rates;
  }

  record(client: QuotaClient, amount: number, nowMs: number): number {
    const held = this.#heldBy(client, nowMs);
    if (held === unlimited) return 0;
    const rate = this.#rateOf(held, nowMs);
    rate.record(amount, nowMs);
    return rate.overMs(held.limit, nowMs);
  }

  amountMax(client: QuotaClient, nowMs: number): number {
    const held = this.#heldBy(client, nowMs);
    if (held === unlimited) return held.limit;
    return this.#rateOf(held, nowMs).overMs(held.limit, nowMs) > 0 ? 0 : held.limit * quotaBurstSeconds;
  }

  clients(nowMs: number): Omit<ClientQuotaUsage, "resource">[] {
    return Array.from(this.rates.all(), ([sharedBy, rate]) => {
      const [user, clientId]: (string | null)[] = JSON.parse(sharedBy);
      const throttleMs = rate.overMs(rate.limit, nowMs);
      return { user: user ?? undefined, clientId: clientId ?? undefined, perSecond: rate.perSecond(nowMs), throttleMs };
    });
  }

  #heldBy(client: QuotaClient, nowMs: number): EffectiveQuota {
    const { user, clientId } = client;
    const name = `${user.length} ${user}${clientId}`;
    return this.#held.get(name, nowMs, () => effectiveQuota(this.#image, this.#key, client) ?? unlimited);
  }

  #rateOf({ sharedBy, limit }: EffectiveQuota, nowMs: number): SampledRate {
    const rate = this.rates.get(sharedBy, nowMs, newRate);
    rate.limit = limit;
    return rate;
  }
}

const unlimited: EffectiveQuota = { limit: Number.POSITIVE_INFINITY, sharedBy: "" };
const newRate = () => new LimitedRate();
