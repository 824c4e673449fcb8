/**
 * The brokers that browser clients can reach: those of the cluster, by their ids. A browser client never names a host
 * or a port.
 *
 * Invariant: the cluster is queried at most once in `pauseMs`, whatever browser clients request.
 */
import type { Clock } from "@samsa/env";

export interface BrokerAddress {
  readonly host: string;
  readonly port: number;
}

/** The addresses of the running brokers by id. */
export type BrokerAddressLookup = () => Promise<ReadonlyMap<number, BrokerAddress>>;

const pauseMs = 1000;
/** Brokers rarely move, and one that cannot be reached is looked up again at once. */
const ageMsMax = 60_000;

export class KnownBrokers {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #find: BrokerAddressLookup;
  #addresses: ReadonlyMap<number, BrokerAddress> = new Map();
  #refreshedMs = Number.NEGATIVE_INFINITY;
  #pending: Promise<void> | undefined;
  #isOutdated = false;
  #turn = 0;

  constructor(clock: Pick<Clock, "monotonicMs">, find: BrokerAddressLookup) {
    this.#clock = clock;
    this.#find = find;
  }

  get ids(): readonly number[] {
    return [...this.#addresses.keys()].sort((a, b) => a - b);
  }

  /** Returns the broker's address; without an id those of all brokers, each time another one first. */
  async addressesOf(id: number | undefined): Promise<readonly BrokerAddress[]> {
    const isKnown = id === undefined ? this.#addresses.size > 0 : this.#addresses.has(id);
    const ageMs = this.#clock.monotonicMs() - this.#refreshedMs;
    if (ageMs >= ageMsMax || ((!isKnown || this.#isOutdated) && ageMs >= pauseMs)) this.#refresh();
    if (!isKnown) await this.#pending;
    if (id !== undefined) return [this.#addresses.get(id)].filter((address) => address !== undefined);
    const addresses = [...this.#addresses.values()];
    const first = addresses.length === 0 ? 0 : this.#turn++ % addresses.length;
    return [...addresses.slice(first), ...addresses.slice(0, first)];
  }

  /** A broker could not be reached, so it may have moved. */
  doubt(): void {
    this.#isOutdated = true;
  }

  #refresh(): void {
    this.#refreshedMs = this.#clock.monotonicMs();
    this.#pending ??= this.#find()
      .then((addresses) => {
        this.#addresses = addresses;
        this.#isOutdated = false;
      })
      // The known addresses may still be right.
      .catch(() => {})
      .finally(() => {
        this.#pending = undefined;
      });
  }
}
