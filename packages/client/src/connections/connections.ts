/**
 * The connections to the brokers of a cluster, one for each broker and purpose. A connection is opened when it is first
 * needed, and again after it was closed or found dead.
 *
 * Invariants: all callers that request a connection while it is being opened get the same one; after each failure the
 * backoff grows.
 */
import { Backoff, type Timer, type World } from "@samsa/env";
import { KafkaError } from "../kafka-error.ts";
import { type BrokerAddress, formatBrokerAddress } from "./broker-address.ts";
import { BrokerConnection, type SharedConnectionState } from "./broker-connection.ts";
import type { ConnectionSettings } from "./connection-settings.ts";
import { DeadConnectionDetector } from "./dead-connections.ts";

/**
 * The purpose of a connection. A waiting request delays everything that is sent after it on the same connection, so
 * "requests" are only those that a broker responds to immediately, and all others have their own connections. Records,
 * commits and transactions wait for followers, a fetch waits for records, and a join waits for other members. Each
 * producer and consumer has its own connections for them; otherwise two members of one group could wait for each other
 * forever. The heartbeats and in-sync sets of a broker must not wait for what the controller does for its clients.
 * Replication between brokers has its own connection, and so do transaction markers.
 */
export type ConnectionPurpose =
  | "requests"
  | "administration"
  | "quorum"
  | "commits"
  | "heartbeats"
  | "in-sync sets"
  | "replication"
  | "metadata log"
  | "markers"
  | "fenced records"
  | "transactions"
  | `${"" | "waiting "}key reads`
  | `${"" | "repeated "}key appends`
  | `records of ${ConnectionOwner}`
  | `${"fetches" | "group"} of ${ConnectionOwner}`;

/** The producer or consumer whose connections are closed with it. */
export type ConnectionOwner = `${"consumer" | "producer"} ${number}`;

interface PoolEntry {
  readonly address: BrokerAddress;
  readonly backoff: Backoff;
  opening: Promise<BrokerConnection> | undefined;
  /** Aborts the opening of the connection. */
  ending: AbortController | undefined;
  /** When `ending` was set, by the monotonic clock. */
  openingSinceMs: number;
  connection: BrokerConnection | undefined;
}

/** How often idle connections are checked within the maximum idle time. */
const looksPerIdleTime = 6;
const reconnectBackoffMs = { min: 50, max: 1000 };
/** Thousands of pages may wait for one gateway, and must not all come back at the same time. */
const gatewayBackoffMs = { min: 200, max: 30_000, jitterShare: 0.5 };

/** A broker that takes longer to accept a connection says nothing about the older ones. */
const probeTimeoutMs = 5000;

export class ConnectionPool {
  /** Called for each request that expects a response, and for each new connection. */
  onWait: (() => void) | undefined;
  readonly #world: World;
  readonly #settings: ConnectionSettings;
  readonly #entries = new Map<string, PoolEntry>();
  /** Includes replaced connections with requests in flight. */
  readonly #open = new Set<BrokerConnection>();
  readonly #state: SharedConnectionState = {
    hasResponse: false,
    onRequest: () => {
      this.#detector.watch();
      this.onWait?.();
    },
  };
  readonly #detector: DeadConnectionDetector;
  #probes = 0;
  #isClosed = false;
  /** The timer that checks for idle connections; undefined without connections. */
  #idleTimer: Timer | undefined;
  /** True once any broker has accepted this client. */
  #wasLetIn = false;
  /** All connections through a gateway wait together while it cannot be reached. */
  readonly #gatewayBackoff: Backoff;
  #unwatch: (() => void) | undefined;

  constructor(world: World, settings: ConnectionSettings) {
    this.#world = world;
    this.#settings = settings;
    this.#gatewayBackoff = new Backoff(world, gatewayBackoffMs);
    this.#detector = DeadConnectionDetector.of(world);
  }

  /** Rejects with a KafkaError if the broker cannot be reached. */
  to(address: BrokerAddress, purpose: ConnectionPurpose = "requests"): Promise<BrokerConnection> {
    if (this.#isClosed) return Promise.reject(new KafkaError("CLOSED", "the client is closed"));
    const key = `${purpose} ${formatBrokerAddress(address)}`;
    const entry = this.#entries.get(key) ?? this.#addEntry(key, address);
    const { connection } = entry;
    if (connection !== undefined && !connection.isRetired) return Promise.resolve(connection);
    entry.opening ??= this.#connect(entry, address);
    return entry.opening;
  }

  #addEntry(key: string, address: BrokerAddress): PoolEntry {
    const backoff = new Backoff(this.#world, address.url === undefined ? reconnectBackoffMs : gatewayBackoffMs);
    const entry = { address, backoff, opening: undefined, ending: undefined, openingSinceMs: 0, connection: undefined };
    this.#entries.set(key, entry);
    return entry;
  }

  /** Opens a connection that no caller gets. Its entry lets it end like the others. */
  #probe(address: BrokerAddress): Promise<BrokerConnection> {
    const key = `probe ${++this.#probes} ${formatBrokerAddress(address)}`;
    const entry = this.#addEntry(key, address);
    const connectTimeoutMs = Math.min(this.#settings.connectTimeoutMs, probeTimeoutMs);
    entry.opening = this.#connect(entry, address, { ...this.#settings, connectTimeoutMs });
    const remove = (): void => void this.#entries.delete(key);
    entry.opening.then(({ over }) => over).then(remove, remove);
    return entry.opening;
  }

  /** Returns the latest connection for the purpose, which may be closed. It opens none. */
  latest(address: BrokerAddress, purpose: ConnectionPurpose): BrokerConnection | undefined {
    return this.#entries.get(`${purpose} ${formatBrokerAddress(address)}`)?.connection;
  }

  /**
   * Somebody is there again, after the device was asleep or has changed its network. Whatever has ended without notice
   * is replaced, and nobody waits any longer for the next attempt.
   */
  #doubt(): void {
    this.#gatewayBackoff.expedite();
    for (const [key, { backoff, connection }] of this.#entries) {
      backoff.expedite();
      connection?.doubt(key.startsWith("fetches of "));
    }
  }

  /** The number of requests in flight to this broker; undefined without a connection. */
  inFlight(address: BrokerAddress): number | undefined {
    const connection = this.#entries.get(`requests ${formatBrokerAddress(address)}`)?.connection;
    return connection?.isOver === false ? connection.inFlight : undefined;
  }

  get openCount(): number {
    return this.#open.size;
  }

  /**
   * Closes the connections to all other brokers. A broker without power never closes its connections itself, so callers
   * would wait for its responses.
   */
  keepOnly(addresses: readonly BrokerAddress[]): void {
    const kept = new Set(addresses.map(formatBrokerAddress));
    this.#end((key, { opening }) => opening === undefined && !kept.has(key.slice(key.lastIndexOf(" ") + 1)));
  }

  /** The open connections, and the entries, of which those with an `ending` are being opened. */
  get contents(): { readonly open: Iterable<BrokerConnection>; readonly entries: Iterable<Readonly<PoolEntry>> } {
    return { open: this.#open, entries: this.#entries.values() };
  }

  /** Closes the connections of a producer or consumer that is closed. */
  endOf(owner: ConnectionOwner): void {
    this.#end((key) => key.includes(`of ${owner} `));
  }

  #end(isOver: (key: string, entry: PoolEntry) => boolean): void {
    for (const [key, entry] of this.#entries) {
      if (!isOver(key, entry)) continue;
      entry.ending?.abort();
      entry.connection?.close();
      this.#entries.delete(key);
    }
  }

  /**
   * Closes idle connections. A firewall may drop them without notifying either side, and the next request would then
   * time out.
   */
  #watchIdle(): void {
    const { idleMsMax } = this.#settings;
    if (idleMsMax === undefined || this.#idleTimer !== undefined) return;
    const { clock } = this.#world;
    const look = (): void => {
      this.#idleTimer = undefined;
      const idleSinceMs = clock.monotonicMs() - idleMsMax * (1 - 1 / looksPerIdleTime);
      // A slot whose last attempts have failed remembers its backoff.
      this.#end(
        (_, { backoff, connection, opening }) =>
          opening === undefined && backoff.leftMs === 0 && (connection?.idleSinceMs ?? idleSinceMs) <= idleSinceMs,
      );
      if (this.#entries.size > 0) this.#watchIdle();
    };
    this.#idleTimer = clock.setTimer(idleMsMax / looksPerIdleTime, look, { background: true });
  }

  /** Resolves when all connections are closed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#idleTimer?.cancel();
    this.#unwatch?.();
    for (const { ending } of this.#entries.values()) ending?.abort();
    const open = [...this.#open];
    for (const connection of open) connection.close();
    await Promise.all(open.map(({ over }) => over));
  }

  async #connect(entry: PoolEntry, address: BrokerAddress, settings = this.#settings): Promise<BrokerConnection> {
    const { activity } = settings;
    const broker = formatBrokerAddress(address);
    const attemptedMs = this.#world.clock.monotonicMs();
    try {
      this.#unwatch ??= this.#world.network.watch?.(() => this.#doubt());
      await entry.backoff.pause();
      if (address.url !== undefined) await this.#gatewayBackoff.pause();
      this.#checkOpen();
      const ending = new AbortController();
      entry.ending = ending;
      entry.openingSinceMs = this.#world.clock.monotonicMs();
      this.onWait?.();
      const opening = { settings, ending, client: this.#state };
      const connection = await BrokerConnection.open(this.#world, address, opening);
      entry.connection = connection;
      this.#open.add(connection);
      this.#detector.add(connection, { logger: settings.logger ?? this.#world.logger, open: (to) => this.#probe(to) });
      entry.backoff.succeeded();
      this.#gatewayBackoff.succeeded();
      activity?.outages.connected(broker);
      activity?.connection(broker, "opened");
      void connection.over.then(() => {
        this.#open.delete(connection);
        activity?.connection(broker, "closed");
      });
      this.#watchIdle();
      this.#wasLetIn = true;
      return connection;
    } catch (error) {
      this.#checkOpen();
      if (isNotOpened(error)) this.#gatewayBackoff.failed();
      else entry.backoff.failed();
      const failure = this.#wasLetIn ? passing(error) : error;
      if (!KafkaError.is(failure)) throw failure;
      // The entry is removed if its producer or consumer has closed, which says nothing about the broker.
      if ([...this.#entries.values()].includes(entry)) activity?.outages.connectFailed(broker, failure, attemptedMs);
      activity?.connection(broker, "failed", failure);
      throw failure;
    } finally {
      entry.opening = undefined;
      entry.ending = undefined;
    }
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new KafkaError("CLOSED", "the client is closed");
  }
}

/** Whether the gateway itself cannot be reached, and not only the broker behind it. */
function isNotOpened(error: unknown): boolean {
  const cause = KafkaError.is(error) ? error.cause : undefined;
  return typeof cause === "object" && cause !== null && "code" in cause && cause.code === "ERR_WEB_SOCKET_NOT_OPENED";
}

/**
 * Once a broker has accepted the client, the credentials, certificates and addresses are valid. A later rejection is
 * then a temporary problem, and a retry may succeed.
 */
function passing(error: unknown): unknown {
  if (!KafkaError.is(error) || error.retriable || error.code === "BAD_OPTION") return error;
  return new KafkaError(error.code, error.message, { cause: error.cause, retriable: true });
}
