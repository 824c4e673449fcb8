/** The tumbling or hopping windows of a time. They are counted from 1970-01-01, in UTC or in a time zone. */
import { parseTimeZone, utcOffsetOfLocalTime, utcOffsetSecondsAt } from "../../values/time-patterns/time-zones.ts";

export type TimeWindow = readonly [startMs: number, endMs: number];

/** Days begin at a whole quarter of an hour in all of today's zones. */
const quarterHourMs = 900_000;

/** Throws if the zone does not exist. */
export function timeWindows(
  slideMs: number,
  sizeMs: number,
  zoneName: string | undefined,
): (timeMs: number) => TimeWindow[] {
  const windowsOf = (timeMs: number): TimeWindow[] => {
    const windows: TimeWindow[] = [];
    for (let start = Math.floor(timeMs / slideMs) * slideMs; start + sizeMs > timeMs; start -= slideMs)
      windows.push([start, start + sizeMs]);
    return windows;
  };
  if (zoneName === undefined) return windowsOf;
  const zone = parseTimeZone(zoneName);
  const instantOf = (localMs: number): number => localMs - 1000 * utcOffsetOfLocalTime(zone, localMs);
  let last = { quarterMs: Number.NaN, windows: [] as TimeWindow[] };
  return (timeMs) => {
    const quarterMs = Math.floor(timeMs / quarterHourMs) * quarterHourMs;
    if (quarterMs !== last.quarterMs) {
      const local = windowsOf(quarterMs + 1000 * utcOffsetSecondsAt(zone, quarterMs));
      last = { quarterMs, windows: local.map(([start, end]) => [instantOf(start), instantOf(end)]) };
    }
    return last.windows;
  };
}
