/** Formats times for users, in the local time zone. */

/** The largest time that a `Date` can represent. Producers may write any number. */
const timeMax = 8_640_000_000_000_000;
const day = { month: "short", day: "numeric" } as const;
const clock = { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" } as const;
const short = new Intl.DateTimeFormat("en", { ...day, ...clock });
const withYear = new Intl.DateTimeFormat("en", { year: "numeric", ...day, ...clock });
const exact = new Intl.DateTimeFormat("en", { ...day, ...clock, fractionalSecondDigits: 3 });
const exactWithYear = new Intl.DateTimeFormat("en", { year: "numeric", ...day, ...clock, fractionalSecondDigits: 3 });

/** For example `Dec 20, 19:53:43`, with the year if it is not the current one. */
export function formatTime(time: number): string {
  return format(time, short, withYear);
}

/** Like `formatTime`, with milliseconds. */
export function formatTimeWithMillis(time: number): string {
  return format(time, exact, exactWithYear);
}

/** For example `Dec 20, 19:00:00 – Dec 20, 20:00:00`, or only the start if the end is unknown. */
export function formatWindow({ startMs, endMs }: { readonly startMs?: number; readonly endMs?: number }): string {
  const times = [startMs, endMs].filter((time) => time !== undefined);
  return times.map(times.some((time) => time % 1000 !== 0) ? formatTimeWithMillis : formatTime).join(" – ");
}

function format(time: number, thisYear: Intl.DateTimeFormat, other: Intl.DateTimeFormat): string {
  if (time === -1) return "no timestamp";
  if (Math.abs(time) > timeMax) return String(time);
  const isThisYear = new Date(time).getFullYear() === new Date().getFullYear();
  return (isThisYear ? thisYear : other).format(time);
}
