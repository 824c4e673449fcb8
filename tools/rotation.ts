/** `npm run rotation`: runs all tests in turn, with new seeds. docs/internals/testing.md describes it. */
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { installFor } from "../tests/interop/src/suite-steps.ts";
import { printFailure, report, runSteps, type StepResult } from "./steps.ts";
import { dueSteps } from "./tests/due-steps.ts";
import { longestWithoutPassFirst, passesFile, readPasses, savePasses } from "./tests/passes.ts";
import { rotate } from "./tests/rotate.ts";
import { type RotatedStep, rotatedSteps } from "./tests/rotated-steps.ts";
import { root } from "./tests/tiers.ts";
import { printTimes, recordTimes, secondsOf } from "./tests/times.ts";

const usage = `npm run rotation -- MINUTES   runs the tests that have gone longest without passing, with new seeds
                    --due     only those that a release still needs; without MINUTES, all of them
                    --soaks   includes the soaks
                    --two     runs two at a time, as CI does
                    --list    only prints the order, with the times
npm run rotation -- --save    copies the passes of all runs in this clone to ${passesFile}`;

const args = process.argv.slice(2);
if (args.join() === "--save") {
  delete process.env.SAMSA_INTEROP_BROKER;
  savePasses(rotatedSteps({ hasSoaks: true }));
  process.exit(0);
}

const isOnlyDue = args.includes("--due");
const others = args.filter((argument) => !["--due", "--soaks", "--two", "--list"].includes(argument));
const minutes = isOnlyDue && others.length === 0 ? Number.POSITIVE_INFINITY : Number(others.join());
const candidates = rotatedSteps({ hasSoaks: args.includes("--soaks") });
const steps = isOnlyDue ? dueSteps(candidates) : candidates;
const passes = readPasses();

if (args.includes("--list")) {
  printTimes(longestWithoutPassFirst(steps, passes));
  process.exit(0);
}
if (!(minutes > 0)) {
  console.log(usage);
  process.exit(args.includes("--help") || args.includes("-h") ? 0 : 2);
}

const commit = execFileSync("git", ["rev-parse", "--short=9", "HEAD"], { cwd: root, encoding: "utf8" }).trim();

async function run(step: RotatedStep): Promise<StepResult> {
  try {
    installFor([step]);
  } catch (error) {
    return { step, status: "FAILED", seconds: 0, output: `An installation has failed: ${error}` };
  }
  const [result] = await runSteps([step]);
  return result!;
}

function onFailed(result: StepResult, repeat: string): void {
  printFailure(result);
  console.log(`To repeat it at ${commit}: ${repeat}\n`);
}

const seed = randomInt(1000, 2 ** 30);
const limit = Number.isFinite(minutes) ? ` for ${minutes} minutes` : "";
console.log(`Running tests of ${commit}${limit}, with SAMSA_FIRST_SEED=${seed}.`);
const { results, repeats } = await rotate({
  ...{ steps, passes, seed, secondsOf, run, onFailed },
  concurrency: args.includes("--two") ? 2 : 1,
  secondsLeft: () => minutes * 60 - process.uptime(),
});
recordTimes(results);
report("npm run rotation", results);
console.log(`${results.length} of ${steps.length} steps have run.`);
const tooLong = steps.filter((step) => secondsOf(step) > minutes * 60);
if (tooLong.length > 0) console.log(`${tooLong.length} need more than ${minutes} minutes.`);
if (repeats.length > 0) console.log(`To repeat a failure at ${commit}:\n${repeats.join("\n")}`);
