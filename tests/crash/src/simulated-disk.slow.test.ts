/**
 * The log room alone on a simulated disk: at least 500 seeds with torn writes, power failures that lose unsynced data,
 * failing reads, writes and syncs, and a full disk, checked against `disk-invariants.ts`. SAMSA_SEED repeats one seed,
 * SAMSA_SEEDS sets their number.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { runSeed } from "./disk-run.ts";

const seeds = seedsOf(500);

/** Faults that must have occurred after the default number of seeds. */
const faultsToMeet = [
  "crash-lost-write",
  "crash-torn-write",
  "crash-lost-name",
  "file-write-failed",
  "file-read-failed",
  "file-sync-failed",
  "file-no-space",
] as const;

function addTo(sums: Map<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, count] of Object.entries(counts)) sums.set(name, (sums.get(name) ?? 0) + count);
}

function table(sums: ReadonlyMap<string, number>): string {
  const rows = [...sums].filter(([, count]) => count > 0);
  return rows.map(([name, count]) => `  ${name.padEnd(36)} ${String(count).padStart(8)}`).join("\n");
}

test("the log keeps its durability guarantees under random disk faults", async (t) => {
  const faults = new Map<string, number>();
  const invariants = new Map<string, number>();
  const endings = new Map<string, number>();
  const failures: string[] = [];
  for (const seed of seeds) {
    try {
      const result = await runSeed(seed);
      addTo(faults, result.faults);
      addTo(invariants, result.invariants);
      addTo(endings, result.endings);
    } catch (error) {
      failures.push(`SAMSA_SEED=${seed}: ${error instanceof Error ? error.stack : error}`);
    }
  }
  t.diagnostic(`${seeds.length} seeds; processes ended:\n${table(endings)}`);
  t.diagnostic(`faults met:\n${table(faults)}`);
  t.diagnostic(`invariants looked at:\n${table(invariants)}`);
  assert.equal(
    failures.length,
    0,
    `${failures.length} of ${seeds.length} seeds fail:\n${failures.slice(0, 5).join("\n")}`,
  );
  if (seeds.length >= 500)
    for (const fault of faultsToMeet) assert((faults.get(fault) ?? 0) > 0, `never met: ${fault}`);
});
