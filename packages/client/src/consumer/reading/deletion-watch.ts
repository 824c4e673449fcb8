/**
 * Finds out whether compaction may have removed a deletion before a reader has fetched it. The reader would keep that row.
 *
 * A removed record leaves a gap in the offsets, so a reader without gaps has missed nothing. Otherwise time decides: a
 * deletion stays for `delete.retention.ms` after compaction has removed the rows before it. That was after the reader
 * had last fetched the whole log, or had fetched its first row.
 */
import type { Logger, World } from "@samsa/env";
import { findEndOfLastOffsetGap, logPositionAfterBatches } from "./batches/batch-bounds.ts";

/** Compaction takes two passes to remove a deletion, so a reader that is less far behind needs no check. */
const behindMsMin = 1000;
/** Kafka's default, for the first read of a topic whose settings are unknown. */
const defaultRetentionMs = 86_400_000;

/**
 * `empty`: the reader has no row. `loading`: it has not reached the end yet, so gaps are usual. `following`: it has.
 * From `sinceMs` on, by the wall clock, the deletions that it lacks were kept for `delete.retention.ms`.
 */
export type ReaderPhase =
  { readonly name: "empty" } | { readonly name: "loading" | "following"; readonly sinceMs: number };

export interface DeletionWatchOptions {
  readonly topic: string;
  /** `of` resolves to undefined if the setting cannot be read. */
  readonly retentions: { readonly of: (topic: string) => Promise<number | undefined> };
  readonly logger: Pick<Logger, "warn">;
  /**
   * What counts as a loss for a reader that is following. The setting can have been lower for a while, so only `any gap`
   * is certain. It is cheap too, because compaction seldom passes a reader before it has cleaned a log's size.
   */
  readonly losesAt: "any gap" | "retention";
  /** The reader starts again after a loss. Its load is not repeated once more, because it might never be fast enough. */
  readonly isRepeated?: boolean | undefined;
}

export interface FetchedPart {
  readonly requestedMs: number;
  readonly arrivedMs: number;
  readonly nextOffset: number;
  readonly lastStableOffset: number;
  readonly hasGap: boolean;
}

export class DeletionWatch {
  phase: ReaderPhase;
  readonly #options: DeletionWatchOptions;
  /** An end of the log that the reader has not reached yet. */
  #goal: { readonly offset: number; readonly timeMs: number } | undefined;
  /** The worst gap since the last check. */
  #gap: { readonly phase: "loading" | "following"; readonly behindMs: number } | undefined;
  #hasWarned = false;

  constructor(options: DeletionWatchOptions, phase: ReaderPhase = { name: "empty" }) {
    this.#options = options;
    this.phase = phase;
  }

  /** Takes the records of a response, which can be empty, and the offset of its request. */
  noteResponse(
    records: Buffer,
    offset: number,
    lastStableOffset: number,
    requestedMs: number,
    { world }: { readonly world: World },
  ): void {
    const hasGap = findEndOfLastOffsetGap(records, offset) !== undefined;
    const nextOffset = logPositionAfterBatches(records, { offset, leaderEpoch: -1 }).offset;
    this.fetched({ requestedMs, arrivedMs: world.clock.nowMs(), nextOffset, lastStableOffset, hasGap });
  }

  /** The times are those of the request, because a paused process reads a response late. */
  fetched({ requestedMs, arrivedMs, nextOffset, lastStableOffset, hasGap }: FetchedPart): void {
    const { phase } = this;
    if (phase.name === "empty") this.phase = { name: "loading", sinceMs: requestedMs };
    else if (hasGap && arrivedMs - phase.sinceMs > (this.#gap?.behindMs ?? behindMsMin))
      this.#gap = { phase: phase.name, behindMs: arrivedMs - phase.sinceMs };
    if (nextOffset >= lastStableOffset || (phase.name === "following" && this.#goal === undefined))
      this.#goal = { offset: lastStableOffset, timeMs: requestedMs };
    if (this.#goal === undefined || nextOffset < this.#goal.offset) return;
    this.phase = { name: "following", sinceMs: this.#goal.timeMs };
    this.#goal = undefined;
  }

  /**
   * Must be called before fetched records are used. Returns undefined if they need no check. Resolves to whether the
   * reader must start again, and never rejects.
   */
  check(): Promise<boolean> | undefined {
    const gap = this.#gap;
    this.#gap = undefined;
    return gap === undefined || (gap.phase === "loading" && this.#hasWarned) ? undefined : this.#isLoss(gap);
  }

  async #isLoss({ phase, behindMs }: { readonly phase: string; readonly behindMs: number }): Promise<boolean> {
    const { topic, retentions, logger, losesAt, isRepeated } = this.#options;
    if (phase === "following") return losesAt === "any gap" || behindMs > ((await retentions.of(topic)) ?? 0);
    if (behindMs <= ((await retentions.of(topic)) ?? defaultRetentionMs)) return false;
    if (!isRepeated) return true;
    this.#hasWarned = true;
    logger.warn(
      `Reading ${topic} takes longer than its delete.retention.ms, so rows that are deleted meanwhile can remain. Raise that setting.`,
    );
    return false;
  }
}
