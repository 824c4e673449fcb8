/**
 * The expected content of a partition on the simulated disk, batch by batch: acknowledged batches, batches that may
 * exist (they failed or were not acknowledged, so only the next start decides), and the offset up to which everything
 * is durable.
 */
import type { InvariantChecks, InvariantName } from "./disk-invariants.ts";

export interface ModelBatch {
  /** Unique; the values of its records start with it. */
  readonly id: number;
  /** -1 if it has no sequence numbers. */
  readonly producerId: number;
  readonly first: number;
  readonly count: number;
  readonly timestamp: number;
  readonly bytes: Buffer;
}

interface StoredBatch {
  readonly batch: ModelBatch;
  readonly baseOffset: number;
}

/** How the last process ended. */
export type ShutdownKind = "clean stop" | "kill" | "power cut";

const lossOf: Record<ShutdownKind, InvariantName> = {
  "clean stop": "clean stop loses nothing",
  kill: "kill loses nothing",
  "power cut": "power cut keeps what was flushed",
};

export class DiskModel {
  readonly name: string;
  readonly #checks: InvariantChecks;
  #stored: StoredBatch[] = [];
  /** Batches that were appended and are not known to be in the log. */
  readonly #perhaps = new Map<number, ModelBatch>();
  endOffset = 0;
  flushedTo = 0;
  /** The recovery point when the process ended. */
  recoveryPoint = 0;

  constructor(name: string, checks: InvariantChecks) {
    this.name = name;
    this.#checks = checks;
  }

  get stored(): readonly StoredBatch[] {
    return this.#stored;
  }

  handedIn(batch: ModelBatch): void {
    this.#perhaps.set(batch.id, batch);
  }

  acknowledged(batch: ModelBatch, baseOffset: number): void {
    const known = this.#stored.find((stored) => stored.batch.id === batch.id);
    if (known !== undefined) {
      this.#holds(
        "repeated batch",
        known.baseOffset === baseOffset,
        () => `${batch.id}: ${baseOffset}, not ${known.baseOffset}`,
      );
      return;
    }
    this.#holds(
      "acknowledged in order",
      baseOffset === this.endOffset,
      () => `${batch.id}: ${baseOffset}, not ${this.endOffset}`,
    );
    this.#store(batch, baseOffset);
  }

  #store(batch: ModelBatch, baseOffset: number): void {
    this.#stored.push({ batch, baseOffset });
    this.#perhaps.delete(batch.id);
    this.endOffset = baseOffset + batch.count;
  }

  /** A power failure has removed the last batches of a segment, but not the next segment. */
  get hasGaps(): boolean {
    return this.#stored.some(({ baseOffset }, index) => {
      const before = this.#stored[index - 1];
      return before !== undefined && before.baseOffset + before.batch.count < baseOffset;
    });
  }

  /** The last batch of a producer in the log. */
  lastOf(producerId: number): StoredBatch | undefined {
    return this.#stored.findLast(({ batch }) => batch.producerId === producerId);
  }

  /** The index of the batch that contains the offset. */
  indexAt(offset: number): number {
    return this.#stored.findIndex(({ batch, baseOffset }) => offset < baseOffset + batch.count);
  }

  /** The first offset from `start` on whose record has at least this timestamp; -1 if there is none. */
  offsetForTimestamp(timestamp: number, start: number): number {
    for (const { batch, baseOffset } of this.#stored) {
      for (let index = 0; index < batch.count; index++) {
        if (baseOffset + index >= start && batch.timestamp + index >= timestamp) return baseOffset + index;
      }
    }
    return -1;
  }

  /**
   * Updates the model with the log found after a start: batch ids with their offsets, from the batch at
   * `logStartOffset` on.
   */
  started(
    ending: ShutdownKind,
    found: readonly { readonly id: number; readonly baseOffset: number }[],
    end: number,
  ): void {
    const before = this.#stored;
    const kept = ending === "power cut" ? this.flushedTo : this.endOffset;
    this.#holds(lossOf[ending], end >= kept, () => `the log ends at ${end}, before ${kept} of ${this.endOffset}`);
    if (ending === "power cut")
      this.#holds(
        "recovery point is durable",
        end >= this.recoveryPoint,
        () => `the log ends at ${end}, before ${this.recoveryPoint}`,
      );
    const start = found[0]?.baseOffset ?? end;
    const foundIds = new Set(found.map(({ id }) => id));
    const missing = before.find(
      ({ batch, baseOffset }) => baseOffset >= start && baseOffset + batch.count <= kept && !foundIds.has(batch.id),
    );
    this.#holds(lossOf[ending], missing === undefined, () => `batch ${missing?.batch.id} of ${kept} offsets is gone`);
    // The bytes of a failed write may still exist, and a power failure can restore them in place of unflushed data that
    // was written over them.
    if (ending === "power cut") for (const { batch } of before) this.#perhaps.set(batch.id, batch);
    const known = new Map(before.map((stored) => [stored.baseOffset, stored.batch]));
    const knownEnd = this.endOffset;
    this.#stored = [];
    for (const { id, baseOffset } of found) {
      const isKnown = known.get(baseOffset)?.id === id;
      const batch = isKnown ? known.get(baseOffset) : this.#perhaps.get(id);
      const isValid = batch !== undefined && (isKnown || baseOffset >= knownEnd || ending === "power cut");
      this.#holds("nothing invented", isValid, () => `batch ${id} at ${baseOffset} after a ${ending}`);
      if (batch !== undefined) this.#store(batch, baseOffset);
    }
    const isPrefix = found.length === 0 || this.endOffset === end;
    this.#holds("nothing invented", isPrefix, () => `batches up to ${this.endOffset}, the log ends at ${end}`);
    this.endOffset = end;
    // Batches lost in a power failure are gone for good. Batches of failed writes may still appear at a later start.
    for (const { batch } of before)
      if (!this.#stored.some((stored) => stored.batch === batch)) this.#perhaps.set(batch.id, batch);
    this.flushedTo = Math.min(this.flushedTo, end);
    this.#sequencesAreRuns();
  }

  #sequencesAreRuns(): void {
    const last = new Map<number, ModelBatch>();
    let nextOffset = -1;
    for (const { batch, baseOffset } of this.#stored) {
      if (baseOffset > nextOffset) last.clear();
      nextOffset = baseOffset + batch.count;
      if (batch.producerId < 0) continue;
      const before = last.get(batch.producerId);
      const isNext = before === undefined || batch.first === before.first + before.count;
      this.#holds(
        "sequences go on",
        isNext,
        () => `producer ${batch.producerId}: ${batch.first} behind ${before?.first}`,
      );
      last.set(batch.producerId, batch);
    }
  }

  #holds(invariant: InvariantName, condition: boolean, detail: () => string): void {
    this.#checks.holds(invariant, condition, () => `${this.name}: ${detail()}`);
  }
}
