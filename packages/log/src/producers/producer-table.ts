/**
 * The producers of a partition by id. A node keeps an entry for a day, and most of that time it is idle. So only the
 * producers in use are objects; the others are packed.
 *
 * Invariants: a producer is either active or idle; idle ones are ordered by the time at which they were packed, and
 * have no open transaction.
 */
import { packedIdleSinceMs, packedLastTimestamp, packProducer, unpackProducer } from "./packed-producer.ts";
import type { ProducerBudget } from "./producer-budget.ts";
import type { ProducerEntry } from "./producer-entry.ts";

/** After this many new producers, the unused ones are packed without waiting for the budget's timer. */
const addedBetweenPacksMax = 64;

/** Shared by all maps that are empty, as they are in most partitions. Never written to. */
const nothing = new Map<number, never>();

export class ProducerTable {
  readonly #budget: ProducerBudget | undefined;
  #active: Map<number, ProducerEntry> = nothing;
  #idle: Map<number, string> = nothing;
  #addedSincePack = 0;

  constructor(budget: ProducerBudget | undefined) {
    this.#budget = budget;
  }

  get size(): number {
    return this.#active.size + this.#idle.size;
  }

  has(producerId: number): boolean {
    return this.#active.has(producerId) || this.#idle.has(producerId);
  }

  /** Returns an entry that may be changed until the next call of `add` or `packUnused`. */
  use(producerId: number): ProducerEntry | undefined {
    const entry = this.#active.get(producerId) ?? this.#activate(producerId);
    if (entry !== undefined) entry.wasUsed = true;
    return entry;
  }

  /** Returns an entry for reading. */
  get(producerId: number): ProducerEntry | undefined {
    const packed = this.#idle.get(producerId);
    return packed === undefined ? this.#active.get(producerId) : unpackProducer(producerId, packed);
  }

  *ids(): IterableIterator<number> {
    yield* this.#idle.keys();
    yield* this.#active.keys();
  }

  /** The entries for reading, the longest idle first. */
  *values(): IterableIterator<ProducerEntry> {
    for (const [producerId, packed] of this.#idle) yield unpackProducer(producerId, packed);
    yield* this.#active.values();
  }

  /** Like `values`, for the entries whose last timestamp matches. The others are not unpacked. */
  *withTimestamp(matches: (timestamp: number) => boolean): IterableIterator<ProducerEntry> {
    for (const [producerId, packed] of this.#idle)
      if (matches(packedLastTimestamp(packed))) yield unpackProducer(producerId, packed);
    for (const entry of this.#active.values()) if (matches(Number(entry.lastTimestamp))) yield entry;
  }

  /** An entry that was not used, such as one of a snapshot, is packed at once. */
  add(entry: ProducerEntry): void {
    this.delete(entry.producerId);
    if (++this.#addedSincePack > addedBetweenPacksMax) {
      this.packUnused();
      this.#budget?.evictWhileLoading(this);
    }
    if (isPackable(entry)) this.#setIdle(entry);
    else this.#setActive(entry);
    this.#budget?.count(1);
  }

  delete(producerId: number): void {
    if (this.#active.delete(producerId) || this.#idle.delete(producerId)) this.#budget?.count(-1);
  }

  clear(): void {
    this.#budget?.count(-this.size);
    this.#active = nothing;
    this.#idle = nothing;
  }

  /** Packs the entries that were not used since the last call. */
  packUnused(): void {
    this.#addedSincePack = 0;
    for (const entry of this.#active.values()) {
      if (isPackable(entry)) {
        this.#setIdle(entry);
        this.#active.delete(entry.producerId);
      }
      entry.wasUsed = false;
    }
    if (this.#active.size === 0) this.#active = nothing;
  }

  /** Deletes up to `countMax` of the producers that have been idle since `sinceMs`. Returns their number. */
  evict(sinceMs: number, countMax: number): number {
    let count = 0;
    for (const [producerId, packed] of this.#idle) {
      if (count >= countMax || packedIdleSinceMs(packed) > sinceMs) break;
      this.delete(producerId);
      count++;
    }
    return count;
  }

  #activate(producerId: number): ProducerEntry | undefined {
    const packed = this.#idle.get(producerId);
    if (packed === undefined) return undefined;
    const entry = unpackProducer(producerId, packed);
    this.#idle.delete(producerId);
    this.#setActive(entry);
    return entry;
  }

  #setIdle(entry: ProducerEntry): void {
    if (this.#idle === nothing) this.#idle = new Map();
    this.#idle.set(entry.producerId, packProducer(entry, this.#budget?.idleSinceMs(entry) ?? 0));
  }

  #setActive(entry: ProducerEntry): void {
    if (this.#active === nothing) this.#active = new Map();
    this.#active.set(entry.producerId, entry);
  }
}

/** An entry with an open transaction is in use, and a timestamp beyond 2^53 would be rounded. */
function isPackable({ wasUsed, transactionFirstOffset, lastTimestamp }: ProducerEntry): boolean {
  return !wasUsed && transactionFirstOffset < 0 && typeof lastTimestamp === "number";
}
