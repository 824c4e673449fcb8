/** In ISO 8601, with milliseconds only if there are any. Producers may write a number that is no time. */
export function formatTimestamp(timeMs: number): string {
  return new Date(timeMs).toJSON()?.replace(".000Z", "Z") ?? String(timeMs);
}

/** As an interval of ISO 8601, or only the start if the end is unknown. */
export function formatWindow({ startMs, endMs }: { readonly startMs?: number; readonly endMs?: number }): string {
  return [startMs, endMs].flatMap((timeMs) => (timeMs === undefined ? [] : formatTimestamp(timeMs))).join("/");
}
