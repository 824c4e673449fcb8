/** Creates a copy of a release whose tests run against a packed package. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { extractCommit } from "../../bench/src/against/earlier-build.ts";
import type { ReleaseSources } from "./release-sources.ts";
import { packageAlias, replacePacking, replaceProduct } from "./replace-product.ts";

export interface Release {
  readonly commit: string;
  readonly sources: ReleaseSources;
  /** The test files that will run, and the programs that they start. */
  readonly programs: readonly string[];
}

/** Returns the version of the package. */
export function prepareCopy({ commit, sources, programs }: Release, tarball: string, copy: string): string {
  extractCommit(commit, copy);
  linkDependencies(join(sources.root, "node_modules"), join(copy, "node_modules"));
  const installed = install(tarball, join(copy, "installed"));
  symlinkSync(installed, join(copy, "node_modules", packageAlias));
  replaceProduct(sources, programs, copy);
  replacePacking(tarball, copy);
  const { version } = JSON.parse(readFileSync(join(installed, "package.json"), "utf8"));
  // The launcher also fills dist/, through which programs in the copy import `samsa`.
  const command = ["tools/run.mjs", "packages/samsa/src/main.ts", "--version"];
  const printed = execFileSync(process.execPath, command, { cwd: copy, encoding: "utf8" });
  assert(printed.includes(version), `The tests would start ${printed.trim()} instead of ${version}.`);
  return version;
}

/** The links to the workspaces are relative, so their copies point into the copy of the release. */
function linkDependencies(from: string, to: string): void {
  mkdirSync(to);
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.name === "@samsa" || !entry.isDirectory())
      cpSync(source, target, { recursive: true, verbatimSymlinks: true });
    else if (entry.name !== ".cache") symlinkSync(source, target);
  }
}

/** The project is inside the copy, where the package finds its optional peer dependencies. */
function install(tarball: string, project: string): string {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}\n");
  const options = ["--prefix", project, "--no-audit", "--no-fund", "--loglevel=error"];
  execFileSync("npm", ["install", ...options, tarball], { cwd: project, stdio: ["ignore", "ignore", "inherit"] });
  return join(project, "node_modules/samsa");
}
