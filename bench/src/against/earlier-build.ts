/** Builds other commits. The results are kept, because an installation takes a minute. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

const root = join(import.meta.dirname, "..", "..", "..");
const git = (...args: string[]): Buffer => execFileSync("git", args, { cwd: root, maxBuffer: 2 ** 30 });

function commitIdOf(commit: string): string {
  return git("rev-parse", "--verify", "--end-of-options", `${commit}^{commit}`).toString().trim();
}

/** Without `paths` it extracts all files. */
export function extractCommit(commit: string, folder: string, ...paths: string[]): void {
  mkdirSync(folder, { recursive: true });
  execFileSync("tar", ["-x"], { cwd: folder, input: git("archive", commitIdOf(commit), ...paths) });
}

/** Bundles the commit as its package has it, and returns the path of its command. */
export function buildCommit(commit: string): string {
  const folder = join(homedir(), ".cache", "samsa-bench", commitIdOf(commit));
  const stamp = join(folder, ".built");
  if (!existsSync(stamp)) {
    extractCommit(commit, folder);
    execFileSync(process.execPath, ["tools/run.mjs", "packages/samsa/tools/bundle.ts"], {
      cwd: folder,
      env: { ...process.env, INIT_CWD: folder },
      stdio: ["ignore", process.stderr, "inherit"],
    });
    writeFileSync(stamp, "");
  }
  return join(folder, "dist/samsa.js");
}
