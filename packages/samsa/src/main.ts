#!/usr/bin/env node
/**
 * The entry point of the command line. It sets what must be set before any other Node API is used: the process title,
 * and the size of the thread pool, which is fixed at its first use. Everything else is loaded after that. V8's flags
 * are set later (engine-flags.ts).
 */
import { availableParallelism } from "node:os";
import { exitOnSignalsAsPid1 } from "@samsa/servers/process-one";

exitOnSignalsAsPid1();
process.title = "samsa";
// Half of the threads read, a quarter decompress, and the rest is reserved for writes and syncs
// (packages/env/src/real/thread-pool.ts). Eight is the smallest number that gives each group more than one.
process.env.UV_THREADPOOL_SIZE ??= String(Math.min(Math.max(8, 2 * availableParallelism()), 16));

const { runCommandLine } = await import("./command-line.ts");
await runCommandLine(process.argv.slice(2));
