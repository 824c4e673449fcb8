/**
 * `npm run release`: runs all tests at this commit in portions, and then packs the release. It publishes nothing and
 * creates no tag.
 *
 * Invariant: the folder of a commit has a file for each portion that has passed with exactly that commit's files, and
 * has packages only after all portions have passed.
 */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installFor } from "../../tests/interop/src/suite-steps.ts";
import { glob } from "../glob.ts";
import { read } from "../reference/write-files.ts";
import { currentRelease, version } from "../releases.ts";
import { report, runSteps, type StepResult } from "../steps.ts";
import { root } from "../tests/tiers.ts";
import { printTimes, recordTimes } from "../tests/times.ts";
import { extractLastManual } from "./last-manual.ts";
import { concurrency, minutesOf, portionsOf, releaseSteps } from "./portions.ts";

const usage = `npm run release             runs the portions that have not passed at this commit, and then packs the release
npm run release -- N…       runs only these portions
npm run release -- --list   prints the portions with their steps`;

const git = (...args: string[]): string => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();

const commit = git("rev-parse", "--short=9", "HEAD");
const folder = join(root, "release", commit);
const lastManual = join(folder, "last-manual");
const portions = portionsOf(releaseSteps(lastManual));
const numbers = portions.map((_, index) => `${index + 1}`);
const passFile = (number: string): string => join(folder, `portion-${number}.passed`);
const openPortions = (): string[] => numbers.filter((number) => !existsSync(passFile(number)));

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function requireCommittedFiles(): void {
  if (git("status", "--porcelain") !== "" || git("rev-parse", "--short=9", "HEAD") !== commit)
    refuse(`The files are not those of the commit ${commit}. A release is tested at one commit.`);
}

async function runPortion(number: string): Promise<StepResult[]> {
  const steps = portions[Number(number) - 1]!;
  const title = `Portion ${number} of ${portions.length} at ${commit}`;
  console.log(`${title} takes about ${minutesOf(steps)} minutes.`);
  rmSync(passFile(number), { force: true });
  for (const name of glob(["*.tgz", "SHA256SUMS"], { cwd: folder })) rmSync(join(folder, name));
  installFor(steps);
  const results = await runSteps(steps, { concurrency });
  const hasPassed = report(title, results);
  requireCommittedFiles();
  if (hasPassed) writeFileSync(passFile(number), "");
  return results;
}

function pack(): void {
  execFileSync(process.execPath, ["packages/samsa/tools/pack.ts", folder], { cwd: root, stdio: "inherit" });
  const sums = glob("*.tgz", { cwd: folder })
    .sort()
    .map((name) => `${hash("sha256", readFileSync(join(folder, name)))}  ${name}\n`)
    .join("");
  writeFileSync(join(folder, "SHA256SUMS"), sums);
  console.log(`${sums}Samsa ${version} is in ${folder}. Nothing was published.`);
}

const args = process.argv.slice(2);
if (args.join() === "--list") {
  for (const [index, steps] of portions.entries()) {
    const status = openPortions().includes(`${index + 1}`) ? "has not passed" : "has passed";
    console.log(`Portion ${index + 1} takes about ${minutesOf(steps)} minutes, and ${status} at ${commit}.`);
    printTimes(steps);
  }
  process.exit(0);
}
if (!args.every((argument) => numbers.includes(argument))) refuse(`There are ${numbers.length} portions.\n\n${usage}`);
requireCommittedFiles();
if (!read("CHANGELOG.md").includes(`\n## ${version}`)) refuse(`CHANGELOG.md has no section ${version}.`);
if (!read("docs/upgrading.md").includes(`\n| ${currentRelease} |`))
  refuse(`docs/upgrading.md has no row for ${currentRelease}.`);
const variable = Object.keys(process.env).find((name) => /^SAMSA_(?!INTEROP_CACHE$|RECORD_TIMES$)/.test(name));
if (variable !== undefined) refuse(`Unset ${variable}, because it can shorten or change the tests.`);

mkdirSync(folder, { recursive: true });
extractLastManual(lastManual);
const results: StepResult[] = [];
for (const number of args.length > 0 ? args : openPortions()) results.push(...(await runPortion(number)));
if (openPortions().length === 0) pack();
else console.log(`These portions have not passed at ${commit}: ${openPortions().join(", ")}.`);
// This changes a committed file, so no portion could pass afterwards.
recordTimes(results);
