/**
 * Checks and packs a release, runs the previous release's tests against its package, and writes the checksums of its
 * files. It refuses to start while a test step is due. It publishes nothing and creates no tag.
 *
 *   npm run release [-- DIRECTORY]
 */
import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { currentRelease as release, version } from "./releases.ts";
import type { Step } from "./steps.ts";
import { dueSteps } from "./tests/due-steps.ts";
import { rotatedSteps } from "./tests/rotated-steps.ts";
import { isSoak } from "./tests/times.ts";

if (process.argv.length > 3 || process.argv[2]?.startsWith("-")) {
  console.error("npm run release [-- DIRECTORY]   checks and packs a release, by default into release/");
  process.exit(2);
}

const root = join(import.meta.dirname, "..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const destination = resolve(process.env.INIT_CWD ?? ".", process.argv[2] ?? join(root, "release"));

// A release needs the suites on every broker.
delete process.env.SAMSA_INTEROP_BROKER;
const dueWithSoaks = dueSteps(rotatedSteps({ hasSoaks: true }));
const due = dueWithSoaks.filter((step) => !isSoak(step));
const dueSoaks = dueWithSoaks.filter(isSoak);
const listOf = (steps: readonly Step[]): string => steps.map(({ name }) => `  ${name}\n`).join("");

const headings: readonly string[] = read("CHANGELOG.md").match(/(?<=^## )\S+/gm) ?? [];
const errors = [
  due.length > 0 &&
    `${listOf(due)}The steps above have not passed since their code changed. Run them with: npm run rotation -- --due`,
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
if (dueSoaks.length > 0) console.log(`${listOf(dueSoaks)}The soaks above have not passed since their code changed.\n`);
console.log(`${sums}Samsa ${version} is in ${destination}. Nothing was published.`);
