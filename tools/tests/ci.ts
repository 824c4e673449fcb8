/** The program of `.ci/run`. It runs the same tests for every commit. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { installFor, onFirstBroker, type SuiteStep } from "../../tests/interop/src/suite-steps.ts";
import { report, runSteps, type Step, type StepResult } from "../steps.ts";
import { allSuites } from "./changed.ts";
import { checkGuarantees } from "./guarantees.ts";
import { leftOutOfCi, titlesInCi } from "./shortened.ts";
import { npmTestStep, sharedSlowSteps, testArguments } from "./test-steps.ts";
import { filesOfTier, root, testTimeoutsMs } from "./tiers.ts";
import { printTimes, recordTimes, secondsOf, slowestFirst } from "./times.ts";

/** The timeouts of the suites assume this. */
const concurrency = 2;

const minutesMax = 45;
const npmTestMinutes = 4;

const usage = `.ci/run             npm test, most slow files, and the core suites
.ci/run --list      prints the slow files and the suites, with their times
.ci/run --install   only installs the programs that the suites need`;

const installation: Step = { name: "installations", node: [import.meta.filename, "--install"], timeoutMs: 60 * 60_000 };

const notRunWhole = new Set([...Object.values(leftOutOfCi).flat(), ...Object.keys(titlesInCi)]);

function shortenedStep([file, titles]: [string, RegExp]): Step {
  return { name: file, node: testArguments("slow", `--test-name-pattern=${titles}`, file) };
}

/** A step that hangs is killed before the default timeout of its test, so it is not repeated. */
export const ciSteps: readonly SuiteStep[] = slowestFirst([
  ...allSuites.filter(({ core }) => core).flatMap(onFirstBroker),
  ...Object.entries(titlesInCi).map(shortenedStep),
  ...sharedSlowSteps(filesOfTier("slow").filter((file) => !notRunWhole.has(file))),
]).map((step) => ({ ...step, mayRepeat: true, timeoutMs: testTimeoutsMs.slow }));

async function runNpmTest(): Promise<StepResult> {
  const [status] = await once(spawn("npm", ["test"], { cwd: root, stdio: "inherit" }), "exit");
  const output = "Its output is above.";
  return { step: npmTestStep, status: status === 0 ? "ok" : "FAILED", seconds: process.uptime(), output };
}

function printSteps(): void {
  printTimes(ciSteps);
  const minutes = ciSteps.reduce((sum, step) => sum + secondsOf(step), 0) / concurrency / 60;
  console.log(
    `Two at a time and with npm test, that is ${Math.ceil(minutes + npmTestMinutes)} of ${minutesMax} minutes.`,
  );
  console.log("Idle cores and shared processes shorten the run, and a slower machine lengthens it.");
}

async function main(option: string): Promise<void> {
  if (option === "--list") return printSteps();
  if (option === "--install") return installFor(ciSteps);
  if (option !== "") {
    console.log(usage);
    process.exit(["--help", "-h"].includes(option) ? 0 : 2);
  }
  // On a new machine the installations wait many minutes for the network, and most tests need none of them.
  let installed: StepResult[] = [];
  const installing = runSteps([installation], { concurrency: 1, isVerbose: true }).then((ended) => {
    installed = ended;
  });
  const quick = await runNpmTest();
  const isReady = ({ needs = [] }: SuiteStep): boolean => needs.length === 0 || installed.length > 0;
  const results = await runSteps(ciSteps, { concurrency, isReady });
  await installing;
  recordTimes(results);
  report(".ci/run", [quick, ...installed, ...results, checkGuarantees(results, ["slow", "interop", "browser"])]);
}

if (import.meta.main) await main(process.argv.slice(2).join(" "));
