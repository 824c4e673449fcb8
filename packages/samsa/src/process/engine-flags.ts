/**
 * Sets V8's flags for the long run, once a node is ready. They are not set earlier, because the same flags at the entry
 * point made a start a sixth longer (docs/internals/engine-flags.md).
 *
 * Invariant: V8 knows each of these flags. For an unknown flag it would only print a warning.
 */
import { setFlagsFromString } from "node:v8";

const neverMs = 2_000_000_000;
/** The flag exists since Node 26. */
const hasReducerDelay = Number.parseInt(process.versions.node, 10) >= 26;
const flags = [
  // The young generation is small: the main thread collects it in a millisecond, while helper threads would first have
  // to be scheduled.
  "--no-parallel-scavenge",
  // Requests outlive a collection while the disk stalls. V8 would allocate all later ones in the old generation.
  "--no-allocation-site-pretenuring",
  // A request passes through many small functions. If they are inlined into fewer pieces of code, a single request
  // after an idle period causes fewer cache misses.
  "--max-inlined-bytecode-size=1000",
  "--max-inlined-bytecode-size-cumulative=3000",
  // When the process is idle, V8 collects garbage to reduce its memory. It then discards the hidden classes of objects
  // that have no live instance, such as requests and responses, and with them all code optimized for these. The next
  // requests are slower for half a minute. The delay of three weeks disables this.
  ...(hasReducerDelay ? [`--memory-reducer-delay-ms=${neverMs}`] : []),
  `--gc-memory-reducer-start-delay-ms=${neverMs}`,
];

export function setV8FlagsForServer(): void {
  for (const flag of flags) setFlagsFromString(flag);
  // Small buffers share a slab, and one that outlives two scavenges keeps all of it. With the 64 KiB of Node 26, these
  // slabs would cause a full collection every few seconds.
  Buffer.poolSize = Math.min(Buffer.poolSize, 8 * 1024);
}
