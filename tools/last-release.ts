/** `npm run last-release`: runs the manual and the tests of a release against today's package. */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { commitIdOf, packCommit } from "../bench/src/against/earlier-build.ts";
import { glob } from "./glob.ts";
import { type Comparison, compare } from "./last-release/compare.ts";
import { prepareCopy } from "./last-release/prepare-copy.ts";
import { ReleaseSources } from "./last-release/release-sources.ts";
import { differencesFile, parseDifferences, reportOf } from "./last-release/report.ts";
import { type ReleaseStep, selectSteps } from "./last-release/select-steps.ts";
import { earlierReleases, previousRelease } from "./releases.ts";
import { printFailure, runStep, type StepResult } from "./steps.ts";
import { root } from "./tests/tiers.ts";

const usage = `npm run last-release -- [COMMIT]   runs the manual and the tests of a release against today's package
  COMMIT             a commit, or a release from 0.10 on; default: ${previousRelease.name}
  --package WHAT     tests this file of npm run pack, commit or release instead of the working tree
  --only PATTERN     runs the steps whose name matches, such as 'manual|sql'
  --continue         keeps the results that earlier runs had with the same package
  --list             only prints the steps, with their times and the interfaces that they use
  --left-out         only prints the other tests, with the internals that they use`;

function exitWithUsage(problem: unknown): never {
  console.error(`${problem instanceof Error ? problem.message : problem}\n\n${usage}`);
  process.exit(2);
}

function commitOf(name: string): string {
  try {
    return commitIdOf(earlierReleases.find((release) => release.name === name)?.commit ?? name);
  } catch {
    return exitWithUsage(`There is no release or commit ${name}.`);
  }
}

function readArguments() {
  const [flag, text] = [{ type: "boolean" }, { type: "string" }] as const;
  const options = { package: text, only: text, continue: flag, list: flag, "left-out": flag, help: flag };
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    if (positionals.length > 1) throw new Error("Name one commit.");
    return { ...values, only: new RegExp(values.only ?? ""), commit: commitOf(positionals[0] ?? previousRelease.name) };
  } catch (error) {
    return exitWithUsage(error);
  }
}

const tarballIn = (folder: string): string => join(folder, glob("samsa-[0-9]*.tgz", { cwd: folder })[0]!);

function tarballOf(name: string | undefined, directory: string): string {
  if (name === undefined) {
    execFileSync(process.execPath, ["packages/samsa/tools/pack.ts", directory], { cwd: root, stdio: "inherit" });
    return tarballIn(directory);
  }
  if (!name.endsWith(".tgz")) return tarballIn(packCommit(commitOf(name)));
  const file = resolve(process.env.INIT_CWD ?? ".", name);
  return existsSync(file) ? file : exitWithUsage(`There is no file ${file}.`);
}

const minutesOf = (steps: readonly ReleaseStep[]): number =>
  Math.ceil(steps.reduce((sum, step) => sum + step.expectedSeconds, 0) / 60);

function statusOf({ differing, failingInBoth, flaky }: Comparison): string {
  if (differing.length > 0) return "DIFFERS";
  if (failingInBoth.length > 0) return "fails in both";
  return flaky.length > 0 ? "repeated" : "ok";
}

const args = readArguments();
if (args.help) {
  console.log(usage);
  process.exit(0);
}
const { commit } = args;
const release = earlierReleases.find((each) => commit.startsWith(each.commit))?.name ?? commit.slice(0, 9);
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const differences = parseDifferences(read(differencesFile), read("CHANGELOG.md"));
const sources = await ReleaseSources.read(packCommit(commit));
const { selected, leftOut, installFor } = await selectSteps(sources);
const steps = (args["left-out"] ? leftOut : selected).filter(({ name }) => args.only.test(name));
if (steps.length === 0) exitWithUsage(`No step of ${release} matches ${args.only}.`);

if (args.list || args["left-out"]) {
  for (const { name, expectedSeconds, uses } of steps) {
    const used = [...(args["left-out"] ? uses.internals : uses.interfaces)].sort().join(", ");
    console.log(`${String(expectedSeconds).padStart(5)} s  ${name}  (${used || "no public interface"})`);
  }
  console.log(
    `${steps.length} of the ${selected.length + leftOut.length} steps of ${release}: ${minutesOf(steps)} min`,
  );
} else await runAll();

async function runAll(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "samsa-last-release-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const tested = { commit, sources, programs: steps.flatMap(({ uses }) => [...uses.programs]) };
  const [underTest, control] = [join(directory, "under-test"), join(directory, "control")];
  const tarball = tarballOf(args.package, directory);
  const checksum = hash("sha256", readFileSync(tarball));
  const version = prepareCopy(tested, tarball, underTest);
  console.log(`Running ${steps.length} steps of ${release} against Samsa ${version}, SHA-256 ${checksum}.`);

  const runRelease = (step: ReleaseStep): Promise<StepResult> => {
    if (!existsSync(control)) prepareCopy(tested, tarballIn(sources.root), control);
    return runStep({ ...step, cwd: control });
  };
  const resultsFile = join(sources.root, `results-${checksum}.json`);
  const readKept = (): Record<string, Comparison> =>
    existsSync(resultsFile) ? JSON.parse(readFileSync(resultsFile, "utf8")) : {};
  const kept = args.continue ? readKept() : {};
  const comparisons = new Map<string, Comparison>();
  const notInstalled: string[] = [];

  for (const [index, step] of steps.entries()) {
    const startedMs = performance.now();
    const comparison = kept[step.name] ?? (await compareStep(step, underTest, runRelease));
    if (comparison === undefined) {
      notInstalled.push(step.name);
      continue;
    }
    comparisons.set(step.name, comparison);
    writeFileSync(resultsFile, JSON.stringify({ ...readKept(), [step.name]: comparison }));
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1).padStart(6);
    const progress = `${index + 1} of ${steps.length}, ${minutesOf(steps.slice(index + 1))} min left`;
    console.log(`${statusOf(comparison).padEnd(13)} ${seconds} s  ${step.name}  (${progress})`);
  }
  const names = selected.map(({ name }) => name);
  const { text, hasPassed } = reportOf({ release, steps: names, comparisons, notInstalled }, differences);
  console.log(`\n${text}`);
  if (!hasPassed) process.exitCode = 1;
}

/** Returns undefined if a program that the step needs cannot be installed. */
async function compareStep(
  step: ReleaseStep,
  cwd: string,
  runRelease: (step: ReleaseStep) => Promise<StepResult>,
): Promise<Comparison | undefined> {
  try {
    installFor(step);
  } catch (error) {
    console.log(`An installation for ${step.name} has failed: ${error}`);
    return undefined;
  }
  let failure: StepResult | undefined;
  const runUnderTest = async (): Promise<StepResult> => {
    const result = await runStep({ ...step, cwd });
    if (result.status !== "ok") failure = result;
    return result;
  };
  const comparison = await compare(runUnderTest, () => runRelease(step));
  if (failure !== undefined) printFailure(failure);
  return comparison;
}
