/** The tumbling or hopping windows of a time. They are counted from 1970-01-01, in UTC or in a time zone. */

import {
  parseTimeZone,
  utcOffsetOfLocalTime,
  utcOffsetSecondsAt,
} from "../../../common/values/time-patterns/time-zones.ts";
import { memoizeLast } from "../../functions/collections/memoize-last.ts";
import { floorTo, quarterHourMs } from "../expressions/times.ts";

export type TimeWindow = readonly [startMs: number, endMs: number];

/** Throws if the zone does not exist. */
export function timeWindows(
  slideMs: number,
  sizeMs: number,
  zoneName: string | undefined,
): (timeMs: number) => TimeWindow[] {
  const windowsOf = (timeMs: number): TimeWindow[] => {
    const windows: TimeWindow[] = [];
    for (let start = floorTo(timeMs, slideMs); start + sizeMs > timeMs; start -= slideMs)
      windows.push([start, start + sizeMs]);
    return windows;
  };
  if (zoneName === undefined) {
    if (sizeMs % slideMs > 0) return windowsOf;
    const ofPane = memoizeLast((pane: number) => windowsOf(pane * slideMs));
    return (timeMs) => ofPane(Math.floor(timeMs / slideMs));
  }
  const zone = parseTimeZone(zoneName);
  const instantOf = (localMs: number): number => localMs - 1000 * utcOffsetOfLocalTime(zone, localMs);
  const ofQuarter = memoizeLast((quarterMs: number): TimeWindow[] => {
    const local = windowsOf(quarterMs + 1000 * utcOffsetSecondsAt(zone, quarterMs));
    return local.map(([start, end]) => [instantOf(start), instantOf(end)]);
  });
  return (timeMs) => ofQuarter(floorTo(timeMs, quarterHourMs));
}
