/**
 * Ends the wait for a broker that is silent and has left the metadata, as when its machine has lost power. Such a broker
 * closes no connection, and without an error nothing would request new metadata.
 *
 * Invariants: requests fail early only if their broker was listed before, is silent, and is missing in two responses.
 * Requests that are not idempotent keep their timeouts. There is a timer only while requests are in flight.
 */
import type { Clock } from "@samsa/env";
import { type BrokerAddress, formatBrokerAddress } from "../connections/broker-address.ts";
import type { ConnectionPool } from "../connections/connections.ts";
import { Deadline } from "./deadline.ts";

const tickMs = 500;
const brokerListMsMax = 5000;
const silentMsMin = 1000;
/** The interval grows with the silence, because a rebalance can take minutes. */
const checkInterval = { minMs: 500, maxMs: 10_000, shareOfSilence: 0.05 };

export interface FencedBrokerWatchOptions {
  readonly clock: Clock;
  readonly connections: ConnectionPool;
  /** Requests the brokers without any topic, which is cheap also for a cluster that is overloaded. */
  readonly listBrokers: (deadline: Deadline) => Promise<readonly BrokerAddress[]>;
  /** Refreshes the client's metadata, and returns its brokers. */
  readonly refresh: () => Promise<readonly BrokerAddress[]>;
  /** The known coordinators. A fenced broker is removed from them. */
  readonly coordinators: Map<string, BrokerAddress>;
}

/** Undefined in web pages. */
export const watchFencedBrokers: ((options: FencedBrokerWatchOptions) => FencedBrokerWatch) | undefined = (options) =>
  new FencedBrokerWatch(options);

export class FencedBrokerWatch {
  readonly #options: FencedBrokerWatchOptions;
  /** The last address of each broker, by its id. The address of a load balancer is never among them. */
  readonly #addresses = new Map<number, string>();
  #isWatching = false;
  #checkedMs = Number.NEGATIVE_INFINITY;

  constructor(options: FencedBrokerWatchOptions) {
    this.#options = options;
    options.connections.onWait = () => this.#watch();
  }

  /** Called for each broker that a response names. */
  add(id: number, address: BrokerAddress): void {
    this.#addresses.set(id, formatBrokerAddress(address));
  }

  #watch(): void {
    if (this.#isWatching || this.#addresses.size < 2) return;
    this.#isWatching = true;
    const { clock } = this.#options;
    const tick = async (): Promise<void> => {
      // Without metadata, the timeouts apply.
      await this.#check().catch(() => {});
      this.#isWatching = false;
      if (this.#silenceMs().size > 0) this.#watch();
    };
    // After a pause of this process, the responses that have arrived count first.
    clock.setTimer(tickMs, () => clock.defer(tick), { background: true });
  }

  async #check(): Promise<void> {
    const { clock, listBrokers, refresh, coordinators } = this.#options;
    const silent = this.#silentBrokers([]);
    if (silent.size === 0) return;
    const { minMs, maxMs, shareOfSilence } = checkInterval;
    const intervalMs = Math.min(maxMs, Math.max(minMs, shareOfSilence * Math.min(...silent.values())));
    if (clock.monotonicMs() - this.#checkedMs < intervalMs) return;
    this.#checkedMs = clock.monotonicMs();
    if (this.#silentBrokers(await listBrokers(new Deadline(clock, brokerListMsMax))).size === 0) return;
    // The new leaders must be known first, or the retries would go to the same broker.
    const unlisted = new Set(this.#silentBrokers([]).keys());
    for (const address of await refresh()) unlisted.delete(formatBrokerAddress(address));
    for (const address of unlisted) {
      for (const [key, each] of coordinators) if (formatBrokerAddress(each) === address) coordinators.delete(key);
      this.#abandon(address);
    }
  }

  /** Fails the idempotent requests to this address, and the connections to it that are being opened. */
  #abandon(address: string): void {
    const { open, entries } = this.#options.connections.contents;
    for (const connection of open)
      if (formatBrokerAddress(connection.address) === address && connection.isIdempotent) connection.abandon();
    for (const entry of entries) if (formatBrokerAddress(entry.address) === address) entry.ending?.abort();
  }

  /** Returns, by address, for how long a new connection or the response to an idempotent request has been overdue. */
  #silenceMs(): Map<string, number> {
    const { clock, connections } = this.#options;
    const { open, entries } = connections.contents;
    const silence = new Map<string, number>();
    const add = (address: BrokerAddress, ms: number): void => {
      const key = formatBrokerAddress(address);
      silence.set(key, Math.max(ms, silence.get(key) ?? ms));
    };
    for (const connection of open)
      if (connection.inFlight > 0 && connection.isIdempotent) add(connection.address, connection.overdueMs());
    for (const { address, ending, openingSinceMs } of entries)
      if (ending !== undefined) add(address, clock.monotonicMs() - openingSinceMs);
    return silence;
  }

  /** Returns for how long each one has been silent, by its address. */
  #silentBrokers(except: readonly BrokerAddress[]): Map<string, number> {
    const brokers = new Set(this.#addresses.values());
    for (const address of except) brokers.delete(formatBrokerAddress(address));
    const all = [...this.#silenceMs()];
    return new Map(all.filter(([address, silentMs]) => silentMs >= silentMsMin && brokers.has(address)));
  }
}
