/** The time of partitions that are read to their end and get no records. */
import { defaultMaxAheadMs, type WatermarkSettings } from "../graph/watermark-settings.ts";
import type { UnconfirmedTime } from "../records/topic-record.ts";
import { joinWriters } from "../records/writers-header.ts";
import { clockToleranceMs } from "./partition-time.ts";

export interface SourceTime {
  readonly watermarkMs: number;
  readonly isIdle: boolean;
  readonly unconfirmed?: UnconfirmedTime | undefined;
}

/**
 * Idle partitions follow the slowest of the others. If all are idle they follow the fastest, so that the result does
 * not depend on which one was read last. A jump that no record has refuted by then counts too, once the clock has
 * reached it. A program that closes its windows with records from the future says so by raising `maxAheadMs`.
 */
export function timeOfIdleSources(
  sources: readonly SourceTime[],
  { clockLagMs, maxAheadMs }: WatermarkSettings,
  nowMs: number,
): number {
  const active = sources.filter(({ isIdle }) => !isIdle);
  if (active.length > 0) return Math.min(...active.map(({ watermarkMs }) => watermarkMs));
  const latestMs = nowMs + (maxAheadMs > defaultMaxAheadMs ? maxAheadMs : clockToleranceMs);
  const jumps = sources
    .map(({ unconfirmed }) => (unconfirmed?.writers ? -1 : (unconfirmed?.highestMs ?? -1)))
    .filter((jumpMs) => jumpMs <= latestMs);
  return Math.max(Math.floor(nowMs - clockLagMs), ...jumps, ...sources.map(({ watermarkMs }) => watermarkMs));
}

/** How the partitions of one topic advance without confirming records of their own. */
export interface TopicAdvance<Source> {
  /** The watermark of its idle partitions. */
  readonly idleMs: number;
  /** Set if applications write the topic. These partitions advance when the writers have caught up. */
  readonly barrier?: { readonly writers: string; readonly targets: ReadonlyMap<Source, number> };
}

/** `idleTimeMs` is the result of `timeOfIdleSources`. */
export function advanceOfTopic<Source extends SourceTime>(
  partitions: readonly Source[],
  idleTimeMs: number,
  { maxPauseMs }: WatermarkSettings,
  nowMs: number,
): TopicAdvance<Source> {
  const written = partitions.flatMap(({ unconfirmed }) => (unconfirmed?.writers === undefined ? [] : [unconfirmed]));
  if (written.length === 0) return { idleMs: idleTimeMs };
  const writers = written.map((each) => each.writers as string).reduce(joinWriters);
  const highestMs = Math.min(Math.floor(nowMs), Math.max(...written.map((each) => each.highestMs)));
  const targets = new Map<Source, number>();
  for (const source of partitions) {
    if (!source.isIdle && source.unconfirmed?.writers === undefined) continue;
    const targetMs = Math.max(highestMs, source.isIdle ? idleTimeMs : -1);
    if (targetMs > source.watermarkMs) targets.set(source, targetMs);
  }
  // A writer that never catches up must not hold back the other topics for ever.
  return { idleMs: idleTimeMs - maxPauseMs, ...(targets.size > 0 && { barrier: { writers, targets } }) };
}
