/** Formats amounts for users. Exact numbers are beside them or in their titles. */
const units = ["bytes", "KB", "MB", "GB", "TB", "PB"] as const;

/** `1.5 MB`; a kilobyte has 1,024 bytes, as in Kafka's settings. */
export function formatBytes(bytes: number): string {
  if (bytes === 1) return "1 byte";
  let amount = bytes;
  let unit = 0;
  while (Math.abs(amount) >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit++;
  }
  return `${unit === 0 ? formatCount(amount) : roundTo(amount)} ${units[unit]}`;
}

const spans = [
  { name: "day", ms: 86_400_000 },
  { name: "hour", ms: 3_600_000 },
  { name: "minute", ms: 60_000 },
  { name: "second", ms: 1000 },
] as const;

/** For example `7 days`, `3 minutes`, `40 ms`: the largest unit of which there is at least one. */
export function formatDuration(ms: number): string {
  const span = spans.find((each) => Math.abs(ms) >= each.ms);
  if (span === undefined) return `${Math.round(ms)} ms`;
  const amount = roundTo(ms / span.ms);
  return `${amount} ${span.name}${amount === "1" ? "" : "s"}`;
}

/** For example `1,234,567`, independent of the browser's locale. */
export function formatCount(count: number): string {
  return count.toLocaleString("en");
}

export function formatRecordCount(count: number): string {
  return `${formatCount(count)} record${count === 1 ? "" : "s"}`;
}

/** One decimal place for small amounts: 1.5, 12, 340. */
function roundTo(amount: number): string {
  return (Math.abs(amount) < 10 ? Math.round(amount * 10) / 10 : Math.round(amount)).toLocaleString("en");
}
