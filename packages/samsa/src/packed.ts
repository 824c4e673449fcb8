#!/usr/bin/env node
/**
 * The entry point of the packed program. Most of the start time is V8 compiling the program, so the compiled code is
 * cached in a folder beside this file; the first run with each version of Node fills it. Without the cache, a start
 * takes a third longer. Deno has none.
 */
import module from "node:module";
import { join } from "node:path";

// A portable cache stays valid when the folder is moved.
module.enableCompileCache?.({ directory: join(import.meta.dirname, "compiled"), portable: true });
await import("./main.ts");
