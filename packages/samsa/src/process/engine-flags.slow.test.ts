/**
 * V8 accepts the flags that are set for the long run; it only prints a warning for an unknown flag. The flags for the
 * garbage collection of an idle node have an effect; the effect of the others is only visible in benchmarks.
 */
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";

/** Calls one function of a module in a new process, and returns what the process writes to standard error. */
function stderrOf(module: string, call: string): string {
  const name = JSON.stringify(import.meta.resolve(module));
  const program = `import * as module from ${name}; module.${call};`;
  const { status, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" });
  assert.equal(status, 0, stderr);
  return stderr;
}

test("V8 accepts all flags that setV8FlagsForServer sets", () => {
  assert.match(stderrOf("node:v8", `setFlagsFromString("--no-such-flag")`), /no-such-flag/, "it would be seen");
  assert.equal(stderrOf("./engine-flags.ts", "setV8FlagsForServer()"), "");
});

test("V8 accepts the flag that sets heap growth", () => {
  assert.equal(stderrOf("./heap-headroom.ts", "startHeapHeadroomTuning()"), "");
});

/**
 * Grows a heap and then stays idle, in a process whose V8 collects garbage soon to reduce its memory. Prints
 * "collected" when that happens, which shows in a flag of the garbage collection.
 */
const idleProgram = `
  const { PerformanceObserver, constants } = require("node:perf_hooks");
  const forMemory = (entry) => (entry.detail.flags & constants.NODE_PERFORMANCE_GC_FLAGS_ALL_EXTERNAL_MEMORY) !== 0;
  new PerformanceObserver((list) => {
    if (list.getEntries().some(forMemory)) console.log("collected");
  }).observe({ entryTypes: ["gc"] });
  globalThis.kept = Array.from({ length: 500_000 }, (_, index) => ({ index, list: [index] }));
  setInterval(() => {}, 10);
  console.log("idle");
`;

/**
 * The process is killed after the test, even if that times out, because a leftover process would keep the test run from
 * ending.
 */
function idleProcess(context: TestContext, before: string) {
  const flags = ["--memory-reducer-delay-ms=1", "--gc-memory-reducer-start-delay-ms=1", "--input-type=commonjs"];
  const child = spawn(process.execPath, [...flags, "-e", before + idleProgram], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  context.after(() => child.kill());
  const lines: string[] = [];
  const output = createInterface(child.stdout).on("line", (line) => lines.push(line));
  const waitForLine = async (line: string): Promise<void> => {
    while (!lines.includes(line)) await once(output, "line");
  };
  return { lines, waitForLine };
}

test("V8 runs no memory-reducing garbage collection in an idle node", { timeout: 60_000 }, async (context) => {
  const name = JSON.stringify(join(import.meta.dirname, "engine-flags.ts"));
  const node = idleProcess(context, `require(${name}).setV8FlagsForServer();`);
  await node.waitForLine("idle");
  // This process becomes idle later than the node: when V8 collects its garbage, it would have collected the node's.
  await idleProcess(context, "").waitForLine("collected");
  assert(!node.lines.includes("collected"));
});
