/** The time of partitions that are read to their end and get no records. */
import type { WatermarkSettings } from "../graph/watermark-settings.ts";

export interface SourceTime {
  readonly watermarkMs: number;
  readonly isIdle: boolean;
}

/**
 * Idle partitions follow the slowest of the others. If all are idle they follow the fastest, so that the result does
 * not depend on which one was read last.
 */
export function timeOfIdleSources(
  sources: readonly SourceTime[],
  { clockLagMs }: WatermarkSettings,
  nowMs: number,
): number {
  const active = sources.filter(({ isIdle }) => !isIdle);
  if (active.length > 0) return Math.min(...active.map(({ watermarkMs }) => watermarkMs));
  return Math.max(Math.floor(nowMs - clockLagMs), ...sources.map(({ watermarkMs }) => watermarkMs));
}
