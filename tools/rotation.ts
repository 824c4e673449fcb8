/** `npm run rotation`: runs all tests in turn, with new seeds. CONTRIBUTING.md describes it. */
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { installFor } from "../tests/interop/src/suite-steps.ts";
import { printFailure, report, runSteps, type StepResult } from "./steps.ts";
import { longestWithoutPassFirst, passesFile, readPasses, writePasses } from "./tests/passes.ts";
import { rotate } from "./tests/rotate.ts";
import { type RotatedStep, rotatedSteps } from "./tests/rotated-steps.ts";
import { root } from "./tests/tiers.ts";
import { printTimes, recordTimes, secondsOf } from "./tests/times.ts";

const usage = `npm run rotation -- MINUTES   runs the tests that have gone longest without passing, with new seeds
                    --soaks   includes the soaks
                    --two     runs two at a time, as CI does
                    --list    only prints the order, with the times`;

const args = process.argv.slice(2);
const others = args.filter((argument) => !["--soaks", "--two", "--list"].includes(argument));
const minutes = others.length === 1 ? Number(others[0]) : Number.NaN;
const steps = rotatedSteps({ hasSoaks: args.includes("--soaks") });
const passes = readPasses();

if (args.includes("--list")) {
  printTimes(longestWithoutPassFirst(steps, passes));
  process.exit(0);
}
if (!(minutes > 0)) {
  console.log(usage);
  process.exit(args.includes("--help") || args.includes("-h") ? 0 : 2);
}

const git = (...words: string[]): string => execFileSync("git", words, { cwd: root, encoding: "utf8" }).trim();
const readCommit = (): string => git("rev-parse", "--short=9", "HEAD");
const commit = readCommit();
const recordsOfRuns = [passesFile, "tools/tests/seconds.json"].map((file) => `:!${file}`);
const isUnchanged = (): boolean =>
  readCommit() === commit && git("status", "--porcelain", "--", ...recordsOfRuns) === "";

async function run(step: RotatedStep): Promise<StepResult> {
  try {
    installFor([step]);
  } catch (error) {
    return { step, status: "FAILED", seconds: 0, output: `An installation has failed: ${error}` };
  }
  const [result] = await runSteps([step]);
  return result!;
}

/** Writes each pass at once, so that an interrupted run keeps them. */
function onPassed({ name }: RotatedStep): void {
  passes.set(name, { commit, time: new Date().toISOString().replace(/\.\d+/, "") });
  if (isUnchanged()) writePasses(passes);
  else console.log(`This pass is not recorded, because the files differ from ${commit}.`);
}

function onFailed(result: StepResult, repeat: string): void {
  printFailure(result);
  console.log(`To repeat it at ${commit}: ${repeat}\n`);
}

const seed = randomInt(1000, 2 ** 30);
console.log(`Running tests of ${commit} for ${minutes} minutes, with SAMSA_FIRST_SEED=${seed}.`);
const { results, repeats } = await rotate({
  ...{ steps, passes, seed, secondsOf, run, onPassed, onFailed },
  concurrency: args.includes("--two") ? 2 : 1,
  secondsLeft: () => minutes * 60 - process.uptime(),
});
recordTimes(results);
report("npm run rotation", results);
const tooLong = steps.filter((step) => secondsOf(step) > minutes * 60);
console.log(
  `${results.length} of ${steps.length} steps have run. ${tooLong.length} need more than ${minutes} minutes.`,
);
if (repeats.length > 0) console.log(`To repeat a failure at ${commit}:\n${repeats.join("\n")}`);
