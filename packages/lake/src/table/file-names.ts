/** The names of a table's files: they begin with the time, so that old files are recognized by their names. */
import type { Random } from "@samsa/env";

const timeDigits = 12;

/** Returns a name that nobody else uses. */
export function fileId(random: Random, nowMs: number): string {
  return `${Math.max(0, nowMs).toString(16).padStart(timeDigits, "0")}-${random.bytes(10).toString("hex")}`;
}

/**
 * A node of the first release would drop nested columns when it merges a file that it takes for its own. With this suffix
 * it takes the file for another engine's, and merges it only if it knows the types of all columns.
 */
export const dataFileSuffix = ".v2.parquet";

/** Returns when Samsa wrote the file; undefined if somebody else did. */
export function fileCreationMs(url: string): number | undefined {
  const time = /\/([0-9a-f]{12})-[0-9a-f]{20}(?:-\w+|\.v2)?\.(?:parquet|avro)$/.exec(url)?.[1];
  return time === undefined ? undefined : Number.parseInt(time, 16);
}
