/** Shows the progress of a reassignment until it is complete. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "@samsa/client";
import { readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { partitionName, replicaSizes, sizeOf, sizeOnBroker } from "./sizes.ts";
import { newReplicas, type PartitionChange } from "./throttle.ts";

const intervalMs = 500;
const barWidth = 30;
const clearToLineEnd = "\x1b[K";

/**
 * `isShown`: show a progress bar. Resolves with false if Ctrl-C has stopped the display; the reassignment continues.
 */
export async function watchReassignment(
  terminal: Terminal,
  admin: Admin,
  { changes, isShown }: { readonly changes: readonly PartitionChange[]; readonly isShown: boolean },
): Promise<boolean> {
  const interrupt = new AbortController();
  const ignoreInterrupts = terminal.onInterrupt(() => interrupt.abort());
  const names = new Set(changes.map(({ after }) => partitionName(after)));
  try {
    while (!interrupt.signal.aborted) {
      const inProgress = new Set(
        (await admin.partitions.reassignments()).map(partitionName).filter((name) => names.has(name)),
      );
      if (isShown) terminal.write(`\r${await progressOf(admin, changes, inProgress)}${clearToLineEnd}`);
      if (inProgress.size === 0) return true;
      await sleep(intervalMs, undefined, { signal: interrupt.signal }).catch(() => {});
    }
    return false;
  } finally {
    if (isShown) terminal.write("\n");
    ignoreInterrupts();
  }
}

async function progressOf(
  admin: Admin,
  changes: readonly PartitionChange[],
  inProgress: ReadonlySet<string>,
): Promise<string> {
  const sizes = await replicaSizes(admin);
  let bytes = 0;
  let copiedBytes = 0;
  for (const { before, after } of changes) {
    const size = sizeOf(sizes, after);
    for (const broker of newReplicas(before, after)) {
      bytes += size;
      copiedBytes += inProgress.has(partitionName(after)) ? sizeOnBroker(sizes, after, broker) : size;
    }
  }
  const done = changes.length - inProgress.size;
  const part = bytes === 0 ? done / changes.length : copiedBytes / bytes;
  const filled = Math.floor(part * barWidth);
  const bar = "#".repeat(filled) + "-".repeat(barWidth - filled);
  return `[${bar}] ${done} of ${changes.length} partitions, ${readableSize(copiedBytes)} of ${readableSize(bytes)}`;
}
