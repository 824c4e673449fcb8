/** Formats sizes and durations for messages. */

const sizeUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
const unitBytes = 1024;

/** Formats a size, such as `1.5 KiB`; `-` if it is not known. */
export function readableSize(bytes: number): string {
  if (bytes < 0) return "-";
  let unit = 0;
  let size = bytes;
  for (; size >= unitBytes && unit < sizeUnits.length - 1; unit++) size /= unitBytes;
  return `${unit === 0 ? size : size.toFixed(1)} ${sizeUnits[unit]}`;
}

const timeUnits = [
  { name: "d", ms: 86_400_000 },
  { name: "h", ms: 3_600_000 },
  { name: "min", ms: 60_000 },
  { name: "s", ms: 1000 },
] as const;

/** Formats a duration in the largest unit that fits, such as `1.5 h`. */
export function readableDuration(durationMs: number): string {
  const unit = timeUnits.find(({ ms }) => durationMs >= ms);
  if (unit === undefined) return `${Math.round(durationMs)} ms`;
  return `${(durationMs / unit.ms).toFixed(1).replace(/\.0$/, "")} ${unit.name}`;
}
