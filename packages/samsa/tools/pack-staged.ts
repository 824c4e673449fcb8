/** Packs the files of one package as npm publishes them. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { root } from "./bundling.mjs";

const isWindows = process.platform === "win32";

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
    execFileSync(isWindows ? "npm.cmd" : "npm", command, { cwd: staged, stdio: "inherit", shell: isWindows });
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}
