/** Splits a comma-separated list. Entries are trimmed, and empty ones are omitted. */
export function splitCommaList(text = ""): string[] {
  return text
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");
}
