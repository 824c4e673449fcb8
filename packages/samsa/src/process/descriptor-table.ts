/**
 * Grows the process's table of file descriptors before it is needed.
 *
 * Linux doubles the table (256, 512, …) when a descriptor does not fit. In a process with several threads this blocks
 * the thread that requested the descriptor: 6 to 19 ms were measured. On the event loop's thread, all requests wait
 * meanwhile. So at the start the thread pool once opens enough descriptors to grow the table, and closes them again:
 * the table never shrinks.
 */
import fs from "node:fs";
import { promisify } from "node:util";
import { processOpenFilesLimit } from "./open-files.ts";

/** Enough for hundreds of partitions and connections. */
const descriptorCount = 1024;
const openInPool = promisify(fs.open);

/** Never rejects: if the table cannot be grown, the node still works. */
export async function growDescriptorTable(): Promise<void> {
  // If the limit is low, all descriptors are left to the node. Other platforms have no such table, and no limit is
  // known there.
  if ((processOpenFilesLimit() ?? 0) <= descriptorCount) return;
  // One more than half: this does not fit into a table of half the size.
  const opening = Array.from({ length: descriptorCount / 2 + 1 }, () => openInPool("/dev/null", "r"));
  for (const opened of await Promise.allSettled(opening)) {
    if (opened.status === "fulfilled") fs.closeSync(opened.value);
  }
}
