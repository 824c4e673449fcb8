/** The option `watermarks` of a builder. */
import { checkOptionNames } from "../checks/option-names.ts";
import { checkWholeNumbers } from "../checks/whole-numbers.ts";

/** How event time advances in an application with watermarks. */
export interface WatermarkOptions {
  /**
   * A partition that is read to its end and gets no record for this long no longer holds final results back; 5
   * seconds by default.
   */
  readonly idleMs?: number;
  /**
   * Windows and joins that emit updates still accept the records of an idle partition, until the others are this far
   * ahead in event time; a day by default. That limits the state that a silent partition keeps.
   */
  readonly maxPauseMs?: number;
  /**
   * While all partitions are idle, time follows the clock at this distance, so that the last windows close. By default
   * it waits for the next record.
   */
  readonly clockLagMs?: number;
  /**
   * A time from the `timestamp` function that is further ahead of the record's own timestamp closes no windows, and
   * neither does any time that is further ahead of the clock; 10 minutes by default.
   */
  readonly maxAheadMs?: number;
  /**
   * A task waits once it is this many records ahead of the time of a partition with a backlog; 100,000 by default. That
   * limits the open windows of a replay.
   */
  readonly maxLeadRecords?: number;
}

export type WatermarkSettings = Required<WatermarkOptions>;

export const defaultMaxAheadMs = 600_000;

export function resolveWatermarkSettings(options: boolean | WatermarkOptions): WatermarkSettings | undefined {
  if (options === false) return undefined;
  if (options !== true)
    checkOptionNames("watermarks", options, ["idleMs", "maxPauseMs", "clockLagMs", "maxAheadMs", "maxLeadRecords"]);
  const {
    idleMs = 5000,
    maxPauseMs = 24 * 60 * 60 * 1000,
    clockLagMs = Number.MAX_SAFE_INTEGER,
    maxAheadMs = defaultMaxAheadMs,
    maxLeadRecords = 100_000,
  } = options === true ? {} : options;
  checkWholeNumbers({ idleMs, maxPauseMs, clockLagMs, maxAheadMs }, 0);
  checkWholeNumbers({ maxLeadRecords }, 1);
  return { idleMs, maxPauseMs, clockLagMs, maxAheadMs, maxLeadRecords };
}
