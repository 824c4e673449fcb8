/** `npm test`: selects test files and runs them. CONTRIBUTING.md describes the tiers. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { basename, join, resolve, sep } from "node:path";
import { browserSuites } from "../tests/browser/src/suites.ts";
import { installFor, suiteSteps } from "../tests/interop/src/suite-steps.ts";
import { suites } from "../tests/interop/src/suites.ts";
import { withChecks } from "./check.ts";
import { report, runSteps, type Step } from "./steps.ts";
import { affectedTests, changedFiles } from "./tests/changed.ts";
import { testSteps, testTimeoutsMs } from "./tests/test-steps.ts";
import { filesOfTier, packageOf, root, stemOf, testFiles, tierOf } from "./tests/tiers.ts";
import { recordTimes } from "./tests/times.ts";

const usage = `npm test                       the checks and the quick tests
npm test -- PACKAGE|FOLDER…    its quick and slow tests
npm test -- [OPTION…] FILE…    these files, with options of node --test
npm test -- --changed [BASE]   the checks, and the quick and slow tests that the changes since BASE (main) can affect
npm test -- --slow             the checks, and all quick and slow tests
npm test -- --all              all tiers; installs other clients, databases and a browser`;

/** npm runs scripts in the root of the repository, wherever it was called. */
const cwd = process.env.INIT_CWD ?? process.cwd();
const args = process.argv.slice(2);

function refuse(reason: string): never {
  console.error(`${reason}\n\n${usage}`);
  process.exit(2);
}

function filesIn(name: string): string[] {
  const isIn = (file: string) =>
    basename(packageOf(file)) === name || join(root, file).startsWith(resolve(cwd, name) + sep);
  const files = testFiles.filter((file) => isIn(file) && ["quick", "slow"].includes(tierOf(file)));
  return files.length > 0 ? files : refuse(`"${name}" is not a package or folder with quick or slow tests.`);
}

/** A file can be named without its tier. Node would ignore a missing file among others. */
function resolveFile(argument: string): string {
  const path = resolve(cwd, argument);
  if (!argument.endsWith(".test.ts") || /[*{]/.test(argument) || existsSync(path)) return argument;
  const found = testFiles.find((file) => join(root, stemOf(file)) === stemOf(path));
  return found === undefined ? refuse(`${argument} does not exist.`) : join(root, found);
}

function runFiles(): never {
  const node = ["--test", `--test-timeout=${testTimeoutsMs.interop}`, ...args.map(resolveFile)];
  process.exit(spawnSync(process.execPath, node, { cwd, stdio: "inherit" }).status ?? 1);
}

function chooseSteps(): Step[] {
  const [first, second] = args;
  if (first === undefined) return withChecks(filesOfTier("quick"));
  if (first === "--changed") return withChecks(affectedTests(changedFiles(second ?? "main")));
  if ((first === "--slow" || first === "--all") && second === undefined) return withChecks(testFiles);
  return testSteps([...new Set(args.flatMap(filesIn))]);
}

if (args.includes("--help")) {
  console.log(usage);
  process.exit(0);
}
if (args.some((argument) => /\.m?[jt]s$/.test(argument))) runFiles();
const results = await runSteps(chooseSteps());
if (args[0] === "--all") {
  const steps = [...suites, ...browserSuites].filter(({ soak }) => !soak).flatMap((suite) => suiteSteps(suite));
  installFor(steps);
  results.push(...(await runSteps(steps, { concurrency: 1 })));
}
recordTimes(results);
report("npm test", results);
