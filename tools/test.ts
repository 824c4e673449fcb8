/** `npm test`: selects test files and runs them. CONTRIBUTING.md describes the tiers. */
import { spawnSync } from "node:child_process";
import { browserSuites } from "../tests/browser/src/suites.ts";
import { installFor, suiteSteps } from "../tests/interop/src/suite-steps.ts";
import { suites } from "../tests/interop/src/suites.ts";
import { withChecks } from "./check.ts";
import { report, runSteps, type Step } from "./steps.ts";
import { argumentsForNode, filesIn, isFileName, UsageError } from "./tests/arguments.ts";
import { affectedTests, changedFiles } from "./tests/changed.ts";
import { testSteps, testTimeoutsMs } from "./tests/test-steps.ts";
import { filesOfTier, testFiles } from "./tests/tiers.ts";
import { recordTimes } from "./tests/times.ts";

const usage = `npm test                       the checks and the quick tests
npm test -- PACKAGE|FOLDER…    its quick and slow tests
npm test -- FILE… [OPTION…]    these files or packages, with options of node --test
npm test -- --changed [BASE]   the checks, and the quick and slow tests that the changes since BASE (main) can affect
npm test -- --slow             the checks, and all quick and slow tests
npm test -- --all              all tiers; installs other clients, databases and a browser`;

/** npm runs scripts in the root of the repository, wherever it was called. */
const cwd = process.env.INIT_CWD ?? process.cwd();
const args = process.argv.slice(2);

function runFiles(): never {
  const node = ["--test", `--test-timeout=${testTimeoutsMs.interop}`, ...argumentsForNode(args, cwd)];
  process.exit(spawnSync(process.execPath, node, { cwd, stdio: "inherit" }).status ?? 1);
}

function chooseSteps(): Step[] {
  const [first, second] = args;
  if (first === undefined) return withChecks(filesOfTier("quick"));
  if (first === "--changed" && args.length <= 2) return withChecks(affectedTests(changedFiles(second ?? "main")));
  if ((first === "--slow" || first === "--all") && second === undefined) return withChecks(testFiles);
  return testSteps([...new Set(args.flatMap((name) => filesIn(name, cwd)))]);
}

function stepsOrExit(): Step[] {
  try {
    return args.some((argument) => isFileName(argument) || argument.startsWith("--test-")) ? runFiles() : chooseSteps();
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
const results = await runSteps(stepsOrExit());
if (args[0] === "--all") {
  const steps = [...suites, ...browserSuites].filter(({ soak }) => !soak).flatMap((suite) => suiteSteps(suite));
  installFor(steps);
  results.push(...(await runSteps(steps, { concurrency: 1 })));
}
recordTimes(results);
report("npm test", results);
