/** Shows the progress of a reassignment until it is complete. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "@samsa/client";
import { readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { Reassignment } from "./describe-load.ts";
import { fetchReplicaSizes, formatPartitionName, largestReplicaBytes, replicaBytesOnBroker } from "./sizes.ts";
import { addedReplicaIds, type PartitionReplicasChange } from "./throttle.ts";

const intervalMs = 500;
const barWidth = 30;
const clearToLineEnd = "\x1b[K";

/**
 * `isShown`: show a progress bar. `endsIfOffline`: stop waiting when a target is offline. Resolves with false if Ctrl-C
 * has stopped the display; the reassignment continues.
 */
export async function watchReassignment(
  terminal: Terminal,
  admin: Admin,
  {
    changes,
    isShown,
    endsIfOffline = false,
  }: {
    readonly changes: readonly PartitionReplicasChange[];
    readonly isShown: boolean;
    readonly endsIfOffline?: boolean;
  },
): Promise<boolean> {
  const interrupt = new AbortController();
  const ignoreInterrupts = terminal.onInterrupt(() => interrupt.abort());
  const names = new Set(changes.map(({ after }) => formatPartitionName(after)));
  let lastReason: string | undefined;
  try {
    while (!interrupt.signal.aborted) {
      const own = (await admin.partitions.reassignments()).filter((each) => names.has(formatPartitionName(each)));
      const inProgress = new Set(own.map(formatPartitionName));
      if (isShown) terminal.write(`\r${await progressOf(admin, changes, inProgress)}${clearToLineEnd}`);
      if (inProgress.size === 0) return true;
      const { brokers } = await admin.cluster.describe();
      const isOffline = (id: number) => !brokers.some((broker) => broker.id === id);
      if (endsIfOffline && own.some(({ adding }) => adding.some(isOffline))) return true;
      const reason = own.map((each) => reasonToWait(each, isOffline)).find((each) => each !== undefined);
      if (reason !== undefined && reason !== lastReason) terminal.writeMessage(reason);
      lastReason = reason;
      await sleep(intervalMs, undefined, { signal: interrupt.signal }).catch(() => {});
    }
    return false;
  } finally {
    if (isShown) terminal.write("\n");
    ignoreInterrupts();
  }
}

/** A reassignment needs a source and its new replicas, and all remaining ones if their number decreases. */
function reasonToWait({ replicas, adding, removing }: Reassignment, isOffline: (id: number) => boolean) {
  const sources = replicas.filter((id) => !adding.includes(id));
  const needed = adding.length < removing.length ? replicas.filter((id) => !removing.includes(id)) : adding;
  const offline = (sources.every(isOffline) ? sources : needed).find(isOffline);
  return offline === undefined ? undefined : `The reassignment waits for broker ${offline}, which is offline.`;
}

async function progressOf(
  admin: Admin,
  changes: readonly PartitionReplicasChange[],
  inProgress: ReadonlySet<string>,
): Promise<string> {
  const sizes = await fetchReplicaSizes(admin);
  let bytes = 0;
  let copiedBytes = 0;
  for (const { before, after } of changes) {
    const size = largestReplicaBytes(sizes, after);
    for (const broker of addedReplicaIds(before, after)) {
      bytes += size;
      copiedBytes += inProgress.has(formatPartitionName(after)) ? replicaBytesOnBroker(sizes, after, broker) : size;
    }
  }
  const done = changes.length - inProgress.size;
  const part = bytes === 0 ? done / changes.length : copiedBytes / bytes;
  const filled = Math.floor(part * barWidth);
  const bar = "#".repeat(filled) + "-".repeat(barWidth - filled);
  return `[${bar}] ${done} of ${changes.length} partitions, ${readableSize(copiedBytes)} of ${readableSize(bytes)}`;
}
