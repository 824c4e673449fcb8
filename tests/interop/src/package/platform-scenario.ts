/** Runs clients/platforms/scenario.mjs with the packed packages. */
import assert from "node:assert/strict";
import { cpSync, globSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { runtimePath } from "../install.ts";
import { run } from "../processes.ts";
import { installMsMax } from "./packed-package.ts";

/** These start no other process. */
export const librarySteps: readonly string[] = ["client", "tls", "kafkajs", "log", "names", "streams"];
export const allSteps: readonly string[] = [...librarySteps, "threads", "sidecar", "command", "cluster"];

export const otherRuntimes: Readonly<Record<string, readonly string[]>> = {
  Bun: ["DO_NOT_TRACK=1", runtimePath("bun")],
  Deno: ["DENO_NO_UPDATE_CHECK=1", runtimePath("deno"), "run", "-A"],
};

/** Returns a new project with the scenario, and the packages that were packed into the folder. */
export async function installScenario(folder: string, ...npmOptions: string[]): Promise<string> {
  const cwd = mkdtempSync(join(folder, "project-"));
  writeFileSync(join(cwd, "package.json"), "{}");
  cpSync(join(import.meta.dirname, "../../clients/platforms/scenario.mjs"), join(cwd, "scenario.mjs"));
  const file = (pattern: string): string => globSync(join(folder, pattern))[0] ?? assert.fail(pattern);
  const packages = [file("samsa{,-[0-9]*}.tgz"), `kafkajs@file:${file("samsa-kafkajs-*.tgz")}`];
  await run("npm", ["install", "--no-audit", ...npmOptions, ...packages], { cwd, timeoutMs: installMsMax });
  return cwd;
}

/** `command` may begin with variables, as in a shell. Returns the output. */
export async function runWithFiles(cwd: string, command: readonly string[]): Promise<string> {
  // Under wine the standard streams must be files.
  const script = ': > input; timeout 600 env "$@" < input > output 2>&1; code=$?; cat output; exit $code';
  return (await run("sh", ["-c", script, "sh", ...command], { cwd, timeoutMs: 660_000 })).stdout.toString();
}

export async function runScenario(
  project: string,
  runtime: readonly string[],
  steps: readonly string[],
): Promise<void> {
  const port = `CLUSTER_PORT=${await firstPortOfCluster()}`;
  const output = await runWithFiles(project, [port, ...runtime, "scenario.mjs", ...steps]);
  assert.deepEqual(output.match(/(?<=^passed )\w+/gm), steps, output);
}
