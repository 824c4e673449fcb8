/**
 * Builds the package (build.mjs) and runs the program once, so that V8's compile cache is beside it (src/packed.ts), as
 * on a machine where it has run before.
 *
 *   node packages/samsa/tools/bundle.ts [--analyze]
 */
import { execFileSync, spawn } from "node:child_process";
import { globSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const outdir = join(import.meta.dirname, "..", "..", "..", "dist");
const program = join(outdir, "samsa.js");
/** Starting and stopping takes less than a second on an idle machine. */
const runMsMax = 60_000;

execFileSync(process.execPath, [join(import.meta.dirname, "build.mjs"), ...process.argv.slice(2)], {
  stdio: "inherit",
});
await runOnce();
const parts = globSync(["samsa.js", "*.cjs", "chunks/*.cjs"], { cwd: outdir });
const bytes = parts.reduce((sum, part) => sum + statSync(join(outdir, part)).size, 0);
console.log(`dist/samsa.js: ${(bytes / 1024).toFixed(0)} KB with its parts`);

/**
 * Starts and cleanly stops a node, so that V8's compile cache is written beside the program, even if the environment of
 * this process configures another cache.
 */
async function runOnce(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "samsa-pack-"));
  try {
    const listeners = "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
    const { NODE_COMPILE_CACHE: _, ...env } = process.env;
    const node = spawn(process.execPath, [program, "start", "--override", listeners], {
      cwd: directory,
      env,
      stdio: ["ignore", "pipe", "inherit"],
      timeout: runMsMax,
      killSignal: "SIGKILL",
    });
    let output = "";
    node.stdout.on("data", (chunk: Buffer) => {
      output += chunk.toString();
      if (output.includes("Samsa is ready")) node.kill("SIGTERM");
    });
    const end = await new Promise((resolve) => node.once("close", (code, signal) => resolve(signal ?? code)));
    if (end !== 0)
      throw new Error(`the packed program does not start and stop within ${runMsMax} ms: ${end}\n${output}`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
