/** The peak memory of an engine. */
import type { Daemon } from "@samsa/interop-tests/processes";
import { memoryMbOf } from "../cpu.ts";

const memoryIntervalMs = 50;

/** Returns the most anonymous memory of the program during `work`. Mapped files of a store are only page cache. */
export async function peakMbDuring({ process: child }: Daemon, work: Promise<unknown>): Promise<number> {
  let peakMb = 0;
  const sampling = setInterval(() => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    peakMb = Math.max(peakMb, memoryMbOf(child.pid ?? 0, "RssAnon") || 0);
  }, memoryIntervalMs);
  await work.finally(() => clearInterval(sampling));
  return peakMb;
}
