/** Finds files by patterns. */
import { globSync } from "node:fs";

/** The paths have forward slashes, also on Windows. */
export function glob(patterns: string | readonly string[], options: { cwd: string; exclude?: string[] }): string[] {
  return globSync(patterns, options).map((path) => path.replaceAll("\\", "/"));
}
