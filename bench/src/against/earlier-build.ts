/** Builds other commits. The results are kept, because an installation takes a minute. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

const root = join(import.meta.dirname, "..", "..", "..");
const git = (...args: string[]): Buffer => execFileSync("git", args, { cwd: root, maxBuffer: 2 ** 30 });

export function commitIdOf(commit: string): string {
  return git("rev-parse", "--verify", "--end-of-options", `${commit}^{commit}`).toString().trim();
}

export function extractCommit(commit: string, folder: string): void {
  mkdirSync(folder, { recursive: true });
  execFileSync("tar", ["-x"], { cwd: folder, input: git("archive", commitIdOf(commit)) });
}

/** Runs a tool of the commit once, which also installs its dependencies. Returns the folder of the commit. */
function runOnce(commit: string, stamp: string, tool: string): string {
  const folder = join(homedir(), ".cache", "samsa-bench", commitIdOf(commit));
  if (existsSync(join(folder, stamp))) return folder;
  extractCommit(commit, folder);
  execFileSync(process.execPath, ["tools/run.mjs", tool], {
    cwd: folder,
    env: { ...process.env, INIT_CWD: folder },
    stdio: ["ignore", process.stderr, "inherit"],
  });
  writeFileSync(join(folder, stamp), "");
  return folder;
}

/** Bundles the commit as its package has it, and returns the path of its command. */
export function buildCommit(commit: string): string {
  return join(runOnce(commit, ".built", "packages/samsa/tools/bundle.ts"), "dist/samsa.js");
}

/** Returns a folder with the commit's sources, their dependencies, and the files of `npm run pack`. */
export function packCommit(commit: string): string {
  return runOnce(commit, ".packed", "packages/samsa/tools/pack.ts");
}
