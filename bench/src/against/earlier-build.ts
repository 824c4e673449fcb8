/** Bundles another commit as its package has it. The result is kept, because its installation takes a minute. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

const root = join(import.meta.dirname, "..", "..", "..");

/** Returns the path of its command. */
export function buildCommit(commit: string): string {
  const git = (...args: string[]): Buffer => execFileSync("git", args, { cwd: root, maxBuffer: 2 ** 30 });
  const id = git("rev-parse", "--verify", "--end-of-options", `${commit}^{commit}`).toString().trim();
  const folder = join(homedir(), ".cache", "samsa-bench", id);
  const stamp = join(folder, ".built");
  if (!existsSync(stamp)) {
    mkdirSync(folder, { recursive: true });
    execFileSync("tar", ["-x"], { cwd: folder, input: git("archive", id) });
    const bundle = ["tools/run.mjs", "packages/samsa/tools/bundle.ts"];
    execFileSync(process.execPath, bundle, { cwd: folder, stdio: ["ignore", process.stderr, "inherit"] });
    writeFileSync(stamp, "");
  }
  return join(folder, "dist/samsa.js");
}
