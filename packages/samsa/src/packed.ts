#!/usr/bin/env node
/**
 * The entry point of the packed program. Most of the start time is V8 compiling the program, so the compiled code is
 * cached in a folder beside this file; the first run with each version of Node fills it. Without the cache, a start
 * takes a third longer. Node 20 and Deno have none.
 */
import module from "node:module";
import { join } from "node:path";

// The compile cache stays valid when the folder is moved. This is set in the environment, because the first releases of
// Node 24 do not support it as an option.
process.env.NODE_COMPILE_CACHE_PORTABLE ??= "1";
module.enableCompileCache?.(join(import.meta.dirname, "compiled"));
await import("./main.ts");
