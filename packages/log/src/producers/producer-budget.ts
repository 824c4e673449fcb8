/**
 * Counts the producer entries of a node, and evicts the longest idle ones near their limit. An evicted producer may
 * continue at any sequence number, so a late retry could be stored twice.
 *
 * Invariant: a producer with an open transaction, or one that has written within `idleMsMin`, is never evicted.
 */
import { type Clock, TimeSlice } from "@samsa/env";
import type { ProducerEntry } from "./producer-entry.ts";
import type { ProducerTable } from "./producer-table.ts";

/** The measured size of an idle entry in the heap: 70 to 120 bytes, by its batches and the load of its map. */
const entryBytes = 100;
/** Longer than the default `delivery.timeout.ms` of Kafka's producers. */
const idleMsMin = 300_000;
/** The idle times from which producers are evicted, one after the other: from 43 hours down to `idleMsMin`. */
const idleMsSteps = Array.from({ length: 10 }, (_, step) => idleMsMin * 2 ** step).reverse();
/** Eviction starts and ends at these shares of the limit, so that new producers need not be refused. */
const evictionStartShare = 0.95;
const evictionEndShare = 0.9;
/** The most evictions between two checks of the time slice. */
const evictionsPerStepMax = 10_000;
/** The share of a partition's producers that one eviction takes while the logs load. */
const loadEvictionShare = 0.1;

export const producerSweepIntervalMs = 1000;
const sweepsPerPack = 10;

export class ProducerBudget {
  readonly #limitBytes: number;
  readonly #clock: Clock;
  #entries = 0;
  #evicted = 0;
  #sweeps = 0;
  #isLoading = true;

  constructor(clock: Clock, limitBytes: number) {
    this.#clock = clock;
    this.#limitBytes = limitBytes;
  }

  get entries(): number {
    return this.#entries;
  }

  /** An estimate. */
  get heapBytes(): number {
    return this.#entries * entryBytes;
  }

  /** The number of evicted entries since the start. */
  get evicted(): number {
    return this.#evicted;
  }

  count(added: number): void {
    this.#entries += added;
  }

  /** Called when the node's logs are loaded. */
  loaded(): void {
    this.#isLoading = false;
  }

  /** Clients choose the timestamps of records, so they only count where no other time is known. */
  idleSinceMs({ lastTimestamp }: ProducerEntry): number {
    const nowMs = this.#clock.nowMs();
    return this.#isLoading ? Math.min(Number(lastTimestamp), nowMs) : nowMs;
  }

  /** A log can have more producers than the heap holds: evictions are not recorded, and the heap may have shrunk. */
  evictWhileLoading(table: ProducerTable): void {
    if (!this.#isLoading || this.heapBytes < this.#limitBytes) return;
    this.#evicted += table.evict(this.#clock.nowMs() - idleMsMin, table.size * loadEvictionShare);
  }

  /** Call it every `producerSweepIntervalMs`, with the tables of all partitions. */
  async sweep(tables: readonly ProducerTable[]): Promise<void> {
    // Tables of deleted partitions are not cleared.
    this.#entries = tables.reduce((sum, { size }) => sum + size, 0);
    const slice = new TimeSlice(this.#clock);
    const used = tables.filter(({ size }) => size > 0);
    if (++this.#sweeps % sweepsPerPack === 0) {
      for (const table of used) {
        table.packUnused();
        if (slice.isOver) await slice.pause();
      }
    }
    if (this.heapBytes <= this.#limitBytes * evictionStartShare) return;
    for (const idleMs of idleMsSteps) for (const table of used) await this.#evict(table, idleMs, slice);
  }

  async #evict(table: ProducerTable, idleMs: number, slice: TimeSlice): Promise<void> {
    for (let count = evictionsPerStepMax; count === evictionsPerStepMax;) {
      const excess = this.#entries - (this.#limitBytes * evictionEndShare) / entryBytes;
      count = table.evict(this.#clock.nowMs() - idleMs, Math.min(excess, evictionsPerStepMax));
      this.#evicted += count;
      if (slice.isOver) await slice.pause();
    }
  }
}
