/**
 * Enforces the connection limits: `max.connections`, a listener's own `max.connections`, and `max.connections.per.ip`.
 *
 * All listeners of a broker share their counts, and so do those of a controller (`ConnectionCounts`). If there are
 * several, the inter-broker listener accepts connections even when `max.connections` is reached: the connection of
 * another listener that has been idle for the longest time is closed instead. Connections above a lowered limit are
 * closed as well.
 *
 * Invariants: each admitted connection leaves exactly once; when a connection leaves, waiting connections of any
 * listener may be admitted.
 */
import assert from "node:assert";

export interface ConnectionLimits {
  /** The limit for all listeners that share their counts. */
  readonly connectionsMax: number;
  /** The limit for this listener. */
  readonly listenerConnectionsMax: number;
  readonly connectionsPerAddressMax: number;
  /** Limits for single addresses, in place of `connectionsPerAddressMax`. */
  readonly connectionsPerAddressOverrides: ReadonlyMap<string, number>;
}

/** A listener from the view of the shared counts. */
interface CountedListener {
  /** `inter.broker.listener.name` */
  readonly isBetweenBrokers: boolean;
  /** Closes the connection that has been idle for the longest time. Returns false if there is none. */
  closeIdlest(): boolean;
  /** Admits waiting connections while the limits allow it. */
  admitWaiting(): void;
}

/** The counts that several listeners share. */
export class ConnectionCounts {
  readonly byAddress = new Map<string, number>();
  total = 0;
  /**
   * The limit for all listeners. It is shared, so that a listener that is updated last does not admit clients above a
   * lowered limit while the others are closing connections.
   */
  connectionsMax = Number.POSITIVE_INFINITY;
  readonly #listeners = new Set<CountedListener>();

  add(listener: CountedListener): void {
    this.#listeners.add(listener);
  }

  /** Returns whether the listener may exceed `max.connections`. */
  isProtected(listener: CountedListener): boolean {
    return listener.isBetweenBrokers && this.#listeners.size > 1;
  }

  closeExcess(): void {
    for (const listener of this.#listeners) {
      if (this.isProtected(listener)) continue;
      while (this.total > this.connectionsMax && listener.closeIdlest());
    }
  }

  offerSlots(): void {
    for (const listener of this.#listeners) listener.admitWaiting();
  }
}

const v4MappedPrefix = "::ffff:";

export class ConnectionLimiter {
  readonly #counts: ConnectionCounts;
  readonly #listener: CountedListener;
  #limits: ConnectionLimits;
  #taken = 0;

  constructor(counts: ConnectionCounts, limits: ConnectionLimits, listener: CountedListener) {
    this.#counts = counts;
    this.#limits = limits;
    this.#listener = listener;
    counts.connectionsMax = limits.connectionsMax;
    counts.add(listener);
  }

  /** Existing connections are closed only if they exceed `connectionsMax`. */
  setLimits(limits: ConnectionLimits): void {
    this.#limits = limits;
    this.#counts.connectionsMax = limits.connectionsMax;
    this.#counts.closeExcess();
    this.#counts.offerSlots();
  }

  /** Why no further connection can be admitted now; undefined if one can. */
  get fullness(): string | undefined {
    const counts = this.#counts;
    const limits = this.#limits;
    if (this.#taken >= limits.listenerConnectionsMax)
      return `the listener has reached its own max.connections of ${limits.listenerConnectionsMax}`;
    if (counts.total >= counts.connectionsMax && !counts.isProtected(this.#listener))
      return `max.connections of ${counts.connectionsMax} is reached`;
    return undefined;
  }

  /**
   * Counts a connection, or returns why its address may not have another one. Must only be called if `fullness` is
   * undefined.
   */
  admit(remoteAddress: string): string | undefined {
    const counts = this.#counts;
    const limits = this.#limits;
    const address = plainAddress(remoteAddress);
    const count = counts.byAddress.get(address) ?? 0;
    const perAddressMax = limits.connectionsPerAddressOverrides.get(address) ?? limits.connectionsPerAddressMax;
    if (count >= perAddressMax) return `the address has reached max.connections.per.ip of ${perAddressMax}`;
    this.#taken++;
    counts.total++;
    counts.byAddress.set(address, count + 1);
    counts.closeExcess();
    return undefined;
  }

  leave(remoteAddress: string): void {
    const counts = this.#counts;
    const address = plainAddress(remoteAddress);
    const count = counts.byAddress.get(address);
    assert(count !== undefined && count > 0, "cannot release a connection that was never admitted");
    this.#taken--;
    counts.total--;
    if (count === 1) counts.byAddress.delete(address);
    else counts.byAddress.set(address, count - 1);
    counts.offerSlots();
  }
}

function plainAddress(address: string): string {
  return address.startsWith(v4MappedPrefix) ? address.slice(v4MappedPrefix.length) : address;
}
