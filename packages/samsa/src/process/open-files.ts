/**
 * Calculates how many log files a node keeps open: as many as the process may, minus a reserve for connections. Each
 * partition that is written to needs one.
 */
import { readFileSync } from "node:fs";

/** Used if the platform does not report the limit; Linux, macOS and Windows allow this many to most processes. */
const openFilesMaxDefault = 4096;
/** Above this number, the kernel memory of open files costs more than closing the least recently used ones. */
const openFilesMaxHighest = 100_000;

/** Returns three quarters of the process's limit. */
export function openFilesMaxForNode(limits = ownLimits()): number {
  const limit = processOpenFilesLimit(limits);
  if (limit === undefined) return openFilesMaxDefault;
  return Math.max(1, Math.min(openFilesMaxHighest, Math.floor(limit * 0.75)));
}

/** Returns the limit on file descriptors of this process; undefined if the platform does not report it. */
export function processOpenFilesLimit(limits = ownLimits()): number | undefined {
  const limit = /^Max open files +(\d+)/m.exec(limits)?.[1];
  return limit === undefined ? undefined : Number(limit);
}

/** Node has already raised the soft limit to the hard limit. */
function ownLimits(): string {
  try {
    return readFileSync("/proc/self/limits", "utf8");
  } catch {
    return "";
  }
}
