/** `npm test`: selects test files and runs them. docs/internals/testing.md describes the tiers. */
import { spawnSync } from "node:child_process";
import { installFor, onFirstBroker, type SuiteStep } from "../tests/interop/src/suite-steps.ts";
import { withChecks } from "./check.ts";
import { report, runSteps, type Step } from "./steps.ts";
import { argumentsForNode, filesIn, isFileName, UsageError } from "./tests/arguments.ts";
import { affectedSuites, affectedTests, changedFiles } from "./tests/changed.ts";
import { checkGuarantees } from "./tests/guarantees.ts";
import { seedProperties, testSteps } from "./tests/test-steps.ts";
import { filesOfTier, testFiles, testTimeoutsMs } from "./tests/tiers.ts";
import { printTimes, recordTimes } from "./tests/times.ts";

const usage = `npm test                       the checks and the quick tests
npm test -- PACKAGE|FOLDER…    its quick and slow tests
npm test -- FILE… [OPTION…]    these files or packages, with options of node --test
npm test -- --changed [BASE]   the checks, and the tests and suites that cover the changes since BASE (main)
                               --list only prints them; --no-suites leaves out the suites, which install programs
npm test -- --slow             the checks, and all quick and slow tests`;

/** npm runs scripts in the root of the repository, wherever it was called. */
const cwd = process.env.INIT_CWD ?? process.cwd();
const args = process.argv.slice(2);

function runFiles(): never {
  const selected = argumentsForNode(args, cwd);
  const node = ["--test", seedProperties, `--test-timeout=${testTimeoutsMs.interop}`, ...selected];
  const { status } = spawnSync(process.execPath, node, { cwd, stdio: "inherit" });
  process.exit(status ?? 1);
}

interface Selection {
  readonly steps: readonly Step[];
  readonly suites?: readonly SuiteStep[];
}

function selectChanged(): Selection {
  const [base = "main", surplus] = args.filter((each) => !["--changed", "--list", "--no-suites"].includes(each));
  if (surplus !== undefined || base.startsWith("-")) throw new UsageError(`${surplus ?? base} is not an option here.`);
  const changed = changedFiles(base);
  const files = affectedTests(changed);
  const suites = args.includes("--no-suites") ? [] : affectedSuites(changed).flatMap(onFirstBroker);
  if (args.includes("--list")) console.log(files.join("\n"));
  console.log(`Test files: ${files.length}, suites: ${suites.length}`);
  printTimes(suites);
  if (args.includes("--list")) process.exit(0);
  return { steps: withChecks(files), suites };
}

function select(): Selection {
  if (args.length === 0) return { steps: withChecks(filesOfTier("quick")) };
  if (args.includes("--changed")) return selectChanged();
  if (args.join() === "--slow") return { steps: withChecks(testFiles) };
  return { steps: testSteps([...new Set(args.flatMap((name) => filesIn(name, cwd)))]) };
}

function selectOrExit(): Selection {
  try {
    return args.some((argument) => isFileName(argument) || argument.startsWith("--test-")) ? runFiles() : select();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(`${error.message}\n\n${usage}`);
    process.exit(2);
  }
}

if (args.includes("--help") || args.includes("-h")) {
  console.log(usage);
  process.exit(0);
}
const { steps, suites = [] } = selectOrExit();
const hasQuickTier = ["", "--slow"].includes(args.join());
const results = await runSteps(steps);
if (hasQuickTier) results.push(checkGuarantees(results, ["quick"]));
// These failures should not wait for installations and suites.
if (results.every(({ status }) => status === "ok")) {
  installFor(suites);
  results.push(...(await runSteps(suites, { concurrency: 1 })));
} else if (suites.length > 0) console.log("The suites have not run, because a check or test has failed.");
recordTimes(results);
report("npm test", results);
