/**
 * Applies stored batches to a partition's producers, in memory that does not grow with the number of batches.
 *
 * Invariant: open transactions and producers that have not expired are kept. So are the newest expired ones, because a
 * producer of records with old timestamps counts as expired while it is still retrying.
 */
import { recordBatch } from "@samsa/protocol/records";
import { hasProducerId } from "../batches/batch-header.ts";
import type { AbortedTransactionEntry } from "../segments/transaction-index.ts";
import type { StorageContext } from "../storage-context.ts";
import { type ProducerState, readProducerStateUpdate } from "./producer-state.ts";

/** The fewest new producers between two checks for expired ones. */
const newProducersMin = 1024;

export class ProducerReplay {
  readonly #context: StorageContext;
  readonly #producers: ProducerState;
  readonly #highWatermark: number;
  #checkAtSize = newProducersMin;
  #checkedAtOffset = 0;

  constructor(context: StorageContext, producers: ProducerState, highWatermark: number) {
    this.#context = context;
    this.#producers = producers;
    this.#highWatermark = highWatermark;
  }

  /** Returns the transaction that the batch has aborted. */
  apply(b: Buffer, at: number): AbortedTransactionEntry | undefined {
    if (!hasProducerId(b, at)) return undefined;
    const offset = recordBatch.baseOffset(b, at);
    const change = readProducerStateUpdate(b, at, offset);
    if (change === undefined) return undefined;
    const producers = this.#producers;
    const aborted = producers.commit(change);
    if (change.kind === "marker" && offset < this.#highWatermark) producers.replicatedUpTo(this.#highWatermark);
    if (producers.size >= this.#checkAtSize) this.#removeExpired(offset);
    return aborted;
  }

  #removeExpired(offset: number): void {
    const { world, producerIdExpirationMs } = this.#context;
    const expired = this.#producers.removeExpired(world.clock.nowMs(), producerIdExpirationMs, this.#checkedAtOffset);
    const { size } = this.#producers;
    // A check visits all producers, so it waits for as many new ones as are alive.
    this.#checkAtSize = size + Math.max(newProducersMin, size - expired);
    this.#checkedAtOffset = offset;
  }
}
