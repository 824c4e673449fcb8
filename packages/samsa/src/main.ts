#!/usr/bin/env node
/**
 * The entry point of the command line. It sets what must be set before any other Node API is used: the process title,
 * and the size of the thread pool, which is fixed at its first use. Everything else is loaded after that. V8's flags
 * are set later (engine-flags.ts).
 */
import { exitOnSignalsAsPid1 } from "@samsa/servers/process-one";
import { threadPoolSize } from "./start/thread-pool-size.ts";

exitOnSignalsAsPid1();
process.title = "samsa";
process.env.UV_THREADPOOL_SIZE ??= String(threadPoolSize(process.argv.slice(2), process.env));

const { runCommandLine } = await import("./command-line.ts");
await runCommandLine(process.argv.slice(2));
