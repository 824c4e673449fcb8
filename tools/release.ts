/**
 * Checks and packs a release, runs the previous release's tests against its package, and writes the checksums of its
 * files. It names the tests that have not passed since the previous release. It publishes nothing and creates no tag.
 *
 *   npm run release [-- DIRECTORY]
 */
import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { previousRelease, currentRelease as release, version } from "./releases.ts";
import { notPassedSince, readPasses } from "./tests/passes.ts";
import { rotatedSteps } from "./tests/rotated-steps.ts";

if (process.argv.length > 3 || process.argv[2]?.startsWith("-")) {
  console.error("npm run release [-- DIRECTORY]   checks and packs a release, by default into release/");
  process.exit(2);
}

const root = join(import.meta.dirname, "..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const destination = resolve(process.env.INIT_CWD ?? ".", process.argv[2] ?? join(root, "release"));

const headings: readonly string[] = read("CHANGELOG.md").match(/(?<=^## )\S+/gm) ?? [];
const errors = [
  execFileSync("git", ["status", "--porcelain"], { cwd: root }).length > 0 && "There are uncommitted changes.",
  !headings.includes(version) && !headings.includes(release) && `CHANGELOG.md has no section ${release}.`,
  !read("docs/upgrading.md").includes(`\n| ${release} |`) && `docs/upgrading.md has no row for ${release}.`,
  globSync("*.tgz", { cwd: destination }).length > 0 && `${destination} already has packages. Remove them first.`,
].filter((error) => error !== false);
if (errors.length > 0) {
  console.error(errors.join("\n"));
  process.exit(1);
}

function run(...args: string[]): void {
  if (spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" }).status !== 0) process.exit(1);
}

function describeUntested(): string {
  const { name: previous, commit } = previousRelease;
  const commits = execFileSync("git", ["rev-list", `${commit}..HEAD`], { cwd: root, encoding: "utf8" }).split("\n");
  const names = notPassedSince(rotatedSteps({ hasSoaks: true }), readPasses(), commits).map(({ name }) => `  ${name}`);
  if (names.length === 0) return `Every test has passed since ${previous}.`;
  return `${names.join("\n")}\nThese ${names.length} have not passed in npm run rotation since ${previous}.\n`;
}

const untested = describeUntested();
run("tools/check.ts");
// The packages reach the destination only if they pass.
const packed = mkdtempSync(join(tmpdir(), "samsa-release-"));
process.once("exit", () => rmSync(packed, { recursive: true, force: true }));
run("packages/samsa/tools/pack.ts", packed);
run("tools/last-release.ts", "--continue", "--package", join(packed, `samsa-${version}.tgz`));
cpSync(packed, destination, { recursive: true });
const sums = globSync("*.tgz", { cwd: destination })
  .sort()
  .map((name) => `${hash("sha256", readFileSync(join(destination, name)))}  ${name}\n`)
  .join("");
writeFileSync(join(destination, "SHA256SUMS"), sums);
console.log(untested);
console.log(`${sums}Samsa ${version} is in ${destination}. Nothing was published.`);
