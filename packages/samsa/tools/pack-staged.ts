/** Packs the files of one package as npm publishes them. */
import { execFileSync, execSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { isWindows, shellQuote } from "@samsa/env/platform";
import { root } from "./bundling.mjs";

/** Returns npm's output. On Windows npm is a script, which needs a shell. */
export function runNpm(args: readonly string[], cwd: string): string {
  const options = { cwd, encoding: "utf8" } as const;
  if (!isWindows) return execFileSync("npm", args, options);
  return execSync(["npm", ...args.map(shellQuote)].join(" "), options);
}

/** `fill`: adds the files of the package other than its package.json and the licence. */
export function stageAndPackNpmPackage(published: object, destination: string, fill: (staged: string) => void): void {
  mkdirSync(destination, { recursive: true });
  const staged = mkdtempSync(join(tmpdir(), "samsa-pack-"));
  try {
    fill(staged);
    for (const name of ["LICENSE", "NOTICE"]) cpSync(join(root, name), join(staged, name));
    writeFileSync(join(staged, "package.json"), `${JSON.stringify(published, null, 2)}\n`);
    // With the default level, npm lists every file.
    const command = ["pack", "--loglevel=warn", "--pack-destination", resolve(destination)];
    process.stdout.write(runNpm(command, staged));
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}
