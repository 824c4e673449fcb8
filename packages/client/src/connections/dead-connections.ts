/**
 * Finds connections that have died without a reset (docs/internals/dead-connections.md). All pools of one network share
 * a detector, because their connections die together.
 *
 * A connection whose response is overdue starts a check of its broker. The idle connections get an ApiVersions request,
 * and a new connection shows whether the broker responds at all. An older connection that responds is a witness: it
 * shows that the network has not dropped the broker's connections, so the broker is only slow.
 *
 * Invariants: a connection is replaced only if it was silent during a whole check in which a new one got a response.
 * There is one timer for all connections, and only while requests are in flight.
 */
import { backoffMs, type Clock, type Logger, type Network, type Timer, type World } from "@samsa/env";
import { type BrokerAddress, formatBrokerAddress } from "./broker-address.ts";
import type { BrokerConnection } from "./broker-connection.ts";
import type { RequestKind } from "./request-kinds.ts";

const tickMs = 500;
/** A response that is overdue for this long starts a check. */
const checkAfterMs = 1000;
const checkIntervalMs = 1000;
/** The pause after a replacement doubles, because new connections may add to what has made the broker silent. */
const replacementBackoffMs = { min: checkIntervalMs, max: 30_000 };
/** After so long without a replacement, the backoff starts again. */
const calmMs = 60_000;
/** A new connection is opened if an idle one takes longer to respond. */
const pingMs = 500;
/** Old connections get as long as the new one has taken, within these bounds. */
const graceMs = { min: 250, max: 2000 };
/** A broker that was paused reads a fetch only after the pause, and then waits for records. */
const fetchGraceMsMax = 1000;
/** A broker that is slow for every fetch still completes most of them. */
const replacementDespiteWitnessIntervalMs = 300_000;

const never = Number.POSITIVE_INFINITY;
/** How long a response may be overdue while no other connection is dead. */
const overdueMsMax: Readonly<Record<RequestKind, { readonly alone: number; readonly withWitness: number }>> = {
  prompt: { alone: checkAfterMs, withWitness: 10_000 },
  slow: { alone: 8000, withWitness: never },
  rebalance: { alone: never, withWitness: never },
  "not idempotent": { alone: never, withWitness: never },
};

/** The pool that a connection belongs to. */
export interface WatchedPool {
  readonly logger: Logger;
  /** Opens one more connection. Rejects if the broker does not respond within a few seconds. */
  readonly open: (address: BrokerAddress) => Promise<BrokerConnection>;
}

interface CheckedBroker {
  readonly address: BrokerAddress;
  /** Infinite during a check. */
  nextCheckMs: number;
  replacedDespiteWitnessMs: number;
  replacedMs: number;
  /** The replacements that followed the first one without a calm. */
  repetitions: number;
}

interface Check {
  readonly broker: CheckedBroker;
  readonly startedMs: number;
  /** The connections that were open at the start. */
  readonly connections: readonly BrokerConnection[];
  readonly pinged: readonly BrokerConnection[];
}

const detectors = new WeakMap<Network, DeadConnectionDetector>();

export class DeadConnectionDetector {
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #connections = new Map<BrokerConnection, WatchedPool>();
  readonly #brokers = new Map<string, CheckedBroker>();
  #timer: Timer | undefined;
  /** When a connection to any broker was last found dead. A NAT on this side forgets those to all brokers. */
  #foundDeadMs = -never;

  private constructor(clock: Clock) {
    this.#clock = clock;
  }

  static of({ network, clock }: World): DeadConnectionDetector {
    const detector = detectors.get(network) ?? new DeadConnectionDetector(clock);
    detectors.set(network, detector);
    return detector;
  }

  add(connection: BrokerConnection, pool: WatchedPool): void {
    this.#connections.set(connection, pool);
    void connection.over.then(() => this.#connections.delete(connection));
  }

  /** Called for each request. */
  watch(): void {
    this.#timer ??= this.#after(tickMs, () => this.#tick());
  }

  /** Timers fire before sockets are read. After a pause of this process, the responses that have arrived count first. */
  #after(ms: number, callback: () => void): Timer {
    const clock = this.#clock;
    return clock.setTimer(ms, () => clock.defer(callback), { background: true });
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#after(ms, resolve));
  }

  #tick(): void {
    this.#timer = undefined;
    for (const connection of this.#connections.keys()) {
      if (connection.inFlight === 0) continue;
      this.watch();
      if (connection.isRetired) continue;
      if (connection.overdueMs() >= checkAfterMs || this.#mayHaveDiedToo(connection))
        this.#checkSoon(connection.address);
    }
  }

  /** Whether it has been silent since another one was found dead. Then a fetch's long wait is no excuse. */
  #mayHaveDiedToo(connection: BrokerConnection): boolean {
    const silentMs = connection.overdueMs() + (connection.oldestRequest?.waitMs ?? 0);
    return silentMs >= checkAfterMs && connection.progressMs() < this.#foundDeadMs;
  }

  #checkSoon(address: BrokerAddress): void {
    const clock = this.#clock;
    const key = formatBrokerAddress(address);
    const broker = this.#brokers.get(key) ?? {
      address,
      nextCheckMs: -never,
      replacedDespiteWitnessMs: -never,
      replacedMs: -never,
      repetitions: 0,
    };
    if (clock.monotonicMs() < broker.nextCheckMs) return;
    this.#brokers.set(key, broker);
    broker.nextCheckMs = never;
    void this.#check(broker).then(() => {
      const afterBackoffMs = broker.replacedMs + backoffMs(replacementBackoffMs, broker.repetitions);
      broker.nextCheckMs = Math.max(clock.monotonicMs() + checkIntervalMs, afterBackoffMs);
      if (this.#connectionsTo(address).length === 0) this.#brokers.delete(key);
    });
  }

  #connectionsTo({ host, port, url }: BrokerAddress): BrokerConnection[] {
    return [...this.#connections.keys()].filter(
      ({ address, isRetired }) => !isRetired && address.host === host && address.port === port && address.url === url,
    );
  }

  /** Never rejects. */
  async #check(broker: CheckedBroker): Promise<void> {
    const clock = this.#clock;
    const connections = this.#connectionsTo(broker.address);
    const pinged = connections.filter(({ isIdle }) => isIdle);
    const check = { broker, startedMs: clock.monotonicMs(), connections, pinged };
    const pings = pinged.map((each) => each.ping());
    if (pings.length > 0) await Promise.race([Promise.allSettled(pings), this.#sleep(pingMs)]);
    else this.#checkAnotherBroker();
    const suspects = this.#findDead(check);
    const pool = suspects[0] && this.#connections.get(suspects[0]);
    if (pool === undefined) return;
    const probedMs = clock.monotonicMs();
    const fresh = await probe(pool, broker.address);
    if (fresh === undefined) return;
    await this.#sleep(Math.min(Math.max(clock.monotonicMs() - probedMs, graceMs.min), graceMs.max));
    const waitMs = Math.max(...suspects.map((each) => each.oldestRequest?.waitMs ?? 0));
    if (!pinged.some((each) => isSilent(each, check))) await this.#sleep(Math.min(waitMs, fetchGraceMsMax));
    const dead = this.#findDead(check).filter((each) => suspects.includes(each));
    if (dead.length > 0) this.#replace(check, dead, pool.logger);
    // Otherwise it stays, as the witness of the next check.
    if (this.#connectionsTo(broker.address).some((each) => each !== fresh && each.isIdle)) fresh.close();
  }

  /** The oldest idle connection is the most likely to be dead too. */
  #checkAnotherBroker(): void {
    const idle = [...this.#connections.keys()].find(({ isIdle, isRetired }) => isIdle && !isRetired);
    if (idle !== undefined) this.#checkSoon(idle.address);
  }

  /** Returns the connections that count as dead, provided that the broker responds on a new one. */
  #findDead(check: Check): BrokerConnection[] {
    const { broker, connections, pinged, startedMs } = check;
    const mayOverruleWitness = startedMs - broker.replacedDespiteWitnessMs >= replacementDespiteWitnessIntervalMs;
    const silent = connections.filter((each) => !each.isRetired && isSilent(each, check));
    const dead = silent.filter((each) => {
      if (pinged.includes(each)) return true;
      if (each.oldestRequest === undefined) return false;
      const { alone, withWitness } = overdueMsMax[each.oldestRequest.kind];
      if (hasWitness(each, check)) return mayOverruleWitness && each.overdueMs() >= withWitness;
      return each.overdueMs() >= alone || this.#mayHaveDiedToo(each);
    });
    // The connections to one host die together.
    return dead.length === 0 ? dead : silent.filter((each) => dead.includes(each) || !hasWitness(each, check));
  }

  #replace(check: Check, dead: readonly BrokerConnection[], logger: Logger): void {
    const { broker, pinged, startedMs } = check;
    broker.repetitions = startedMs - broker.replacedMs < calmMs ? broker.repetitions + 1 : 0;
    broker.replacedMs = this.#clock.monotonicMs();
    if (dead.some((each) => !pinged.includes(each) && hasWitness(each, check)))
      broker.replacedDespiteWitnessMs = startedMs;
    logger.warn("Replacing silent connections, because the broker responds on a new one", {
      broker: formatBrokerAddress(broker.address),
      connections: dead.length,
    });
    for (const connection of dead) connection.abandon();
    if (dead.some((each) => !hasWitness(each, check))) this.#foundDeadMs = startedMs;
    for (const { address } of this.#connections.keys()) this.#checkSoon(address);
  }
}

/**
 * Returns a new connection on which the broker responds. The login does not show that, because Apache Kafka handles it
 * outside its request queue. The ping has the usual timeout, so a stalled broker gets one probe and not a series.
 */
async function probe(pool: WatchedPool, address: BrokerAddress): Promise<BrokerConnection | undefined> {
  try {
    const connection = await pool.open(address);
    await connection.ping();
    return connection;
  } catch {
    return undefined;
  }
}

function isSilent(connection: BrokerConnection, { startedMs }: Check): boolean {
  return connection.progressMs() < startedMs;
}

/** A witness was open when the connection last worked, and works now. */
function hasWitness(connection: BrokerConnection, check: Check): boolean {
  const workedMs = connection.progressMs();
  return check.connections.some((other) => other.openedMs <= workedMs && !isSilent(other, check));
}
