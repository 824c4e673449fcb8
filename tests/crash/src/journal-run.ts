/**
 * Cuts the power of a log store with two directories at random events, while its partitions append, sync, truncate,
 * compact, move, and are deleted and created again. Some starts are interrupted too, some disks are full,
 * and some syncs fail.
 */
import assert from "node:assert/strict";
import { FileSystemError } from "@samsa/env";
import { createBufferPool, createSimulation, type Simulation } from "@samsa/env/simulated";
import { LogDirectoryError, LogStore } from "@samsa/log";
import { configOf, JournalPartition } from "./journal-partition.ts";

export const failuresPerSeed = 5;
const host = "disk";
const directories = ["/one", "/two"];
const eventsMax = 200_000;
const cleaner = {
  isEnabled: true,
  backoffMs: 5,
  dedupeBufferBytes: 1 << 16,
  loadFactor: 0.9,
  ioBytesPerSecondMax: 1e12,
};

function openStore(simulation: Simulation, journalFileBytesMax: number): Promise<LogStore> {
  return LogStore.open(simulation.world(host), {
    ...{ directories, clusterId: "vQ2leTyNSiq5v2Bf6-Ir4Q", nodeId: 1, configFor: configOf },
    pool: createBufferPool({ bytesMax: 1 << 22 }),
    limits: { journalFileBytesMax, cleaner },
  });
}

/** Rejects if an acknowledged record is lost, or if a removed one is back. */
export async function runJournal(seed: number): Promise<void> {
  const simulation = createSimulation({ seed });
  const disk = simulation.files(host);
  const integer = (end: number): number => simulation.world(host).random.integer(end);
  // Small files take turns every few rounds, and large files keep entries across many changes of a log.
  const fileBytesMax = [600, 4000, 1 << 20][integer(3)] as number;
  const partitions = [0, 1, 2].map((index) => new JournalPartition(index === 0 ? "compacted" : "plain", index));
  let store = await simulation.settle(openStore(simulation, fileBytesMax), { eventsMax });

  for (let failure = 0; failure < failuresPerSeed; failure++) {
    const errors: unknown[] = [];
    for (const partition of partitions)
      partition.run(simulation.world(host), store).catch((error) => errors.push(error));
    await simulation.run({ eventsMax: integer(1500) });
    const under = ["/one/.samsa_journal", "/"][integer(8)];
    const full = under && disk.fail({ operations: ["write"], code: "ENOSPC", probability: 0.2, under });
    const hasFailedSyncs = integer(4) === 0;
    const failing = hasFailedSyncs && disk.fail({ operations: ["sync"], probability: 0.3 });
    await simulation.run({ eventsMax: integer(300) });
    for (const fault of [full, failing]) if (fault) fault.remove();
    const isOfDisk = (error: unknown): boolean =>
      error instanceof FileSystemError || error instanceof LogDirectoryError;
    assert.deepEqual(under === "/" || hasFailedSyncs ? errors.filter((error) => !isOfDisk(error)) : errors, []);

    // After a kill, the page cache still has what the next power failure can take, and what a failed sync has dropped.
    const stops = [hasFailedSyncs || integer(4) === 0 ? "kill" : "power", ...(integer(2) === 0 ? ["power"] : [])];
    for (const [index, stop] of stops.entries()) {
      const [events, unsynced] = [integer(60), integer(3) === 0 ? ("lost" as const) : ("random" as const)];
      if (stop === "kill") simulation.kill(host);
      else simulation.crash(host, { unsynced });
      simulation.restart(host);
      const opening = openStore(simulation, fileBytesMax);
      if (index === stops.length - 1) store = await simulation.settle(opening, { eventsMax });
      else await simulation.run({ eventsMax: events });
    }
    for (const partition of partitions) await simulation.settle(partition.check(store), { eventsMax });
  }
}
