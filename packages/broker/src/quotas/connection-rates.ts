/**
 * The rate limits for new connections on the listeners of one role: for all together, for each listener
 * (`max.connection.creation.rate`), and for each address (`connection_creation_rate`, KIP-612).
 */
import type { Clock } from "@samsa/env";
import { normalizeHostAddress } from "@samsa/metadata/acls";
import { type BrokerConfig, listenerConnectionLimit } from "@samsa/metadata/configuration";
import { type ClientQuotasImage, ClientStateCache, emptyClientQuotasImage } from "@samsa/metadata/quotas";
import type { ConnectionRateLimit } from "@samsa/transport";
import { SampledRate } from "./sampled-rate.ts";

const key = "max.connection.creation.rate";
const throttleMsMax = 1000;
/** Kafka's default, which means no limit. */
const unlimited = 0x7fffffff;

class LimitedRate {
  limit = unlimited;
  readonly #rate = new SampledRate();

  /** Counts a connection; returns for how long the rate is exceeded. */
  record(nowMs: number): number {
    if (this.limit === unlimited) return 0;
    this.#rate.record(1, nowMs);
    return Math.min(throttleMsMax, this.#rate.overMs(this.limit, nowMs));
  }
}

export class ConnectionRateQuotas {
  readonly #clock: Clock;
  readonly #all = new LimitedRate();
  readonly #listeners = new Map<string, LimitedRate>();
  #image: ClientQuotasImage = emptyClientQuotasImage;
  #addresses: ReadonlyMap<string | null, number> = new Map();
  readonly #byAddress = new ClientStateCache<SampledRate>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  update(config: BrokerConfig, image: ClientQuotasImage): void {
    this.#all.limit = config.number(key);
    for (const [name, rate] of this.#listeners) rate.limit = listenerConnectionLimit(config, name, key) ?? unlimited;
    if (image === this.#image) return;
    this.#image = image;
    this.#addresses = addressLimits(image);
  }

  /** If there are several listeners, the inter-broker listener has only its own limit. */
  ofListener(name: string, isBetweenBrokers: boolean): ConnectionRateLimit {
    const own = new LimitedRate();
    this.#listeners.set(name, own);
    return {
      letIn: () => {
        const nowMs = this.#clock.monotonicMs();
        const isProtected = isBetweenBrokers && this.#listeners.size > 1;
        return Math.max(own.record(nowMs), isProtected ? 0 : this.#all.record(nowMs));
      },
      refusedMs: (remoteAddress) => this.#refusedMs(remoteAddress),
    };
  }

  #refusedMs(remoteAddress: string): number {
    if (this.#addresses.size === 0) return 0;
    const address = normalizeHostAddress(remoteAddress);
    const limit = this.#addresses.get(address) ?? this.#addresses.get(null);
    if (limit === undefined) return 0;
    const nowMs = this.#clock.monotonicMs();
    const rate = this.#byAddress.get(address, nowMs, () => new SampledRate());
    rate.record(1, nowMs);
    const overMs = rate.overMs(limit, nowMs);
    // A refused connection does not count.
    if (overMs > 0) rate.record(-1, nowMs);
    return Math.min(throttleMsMax, overMs);
  }
}

/** The limits by address; null stands for all other addresses. */
function addressLimits({ entities }: ClientQuotasImage): ReadonlyMap<string | null, number> {
  const limits = new Map<string | null, number>();
  for (const { entity, quotas } of entities.values()) {
    const limit = quotas.get("connection_creation_rate");
    const address = entity.find(({ entityType }) => entityType === "ip");
    if (limit === undefined || address === undefined) continue;
    limits.set(address.entityName === null ? null : normalizeHostAddress(address.entityName), limit);
  }
  return limits;
}
