/** ISO-8601 durations of days to seconds, as java.time.Duration reads them. */

/** Returns undefined if the text is not a duration. */
export function parseDurationMs(text: string): number | undefined {
  const match =
    /^([+-]?)P(?=.)(?:([+-]?\d+)D)?(T(?=.)(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+(?:[.,]\d{0,9})?)S)?)?$/i.exec(
      text,
    );
  if (match === null) return undefined;
  const part = (index: number, seconds: number) => Number((match[index] ?? "0").replace(",", ".")) * seconds;
  const ms = 1000 * (part(2, 86400) + part(4, 3600) + part(5, 60) + part(6, 1));
  return match[1] === "-" ? 0 - ms : ms;
}
