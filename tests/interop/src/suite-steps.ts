/** Selects suites, installs what they need, and runs them on their brokers. */
import { report, runSteps, type Step } from "../../../tools/steps.ts";
import { testArguments } from "../../../tools/tests/test-steps.ts";
import { stemOf, testFiles, testTimeoutsMs, tierOf } from "../../../tools/tests/tiers.ts";
import { recordTimes } from "../../../tools/tests/times.ts";
import { install, type Prerequisite } from "./install.ts";
import { isShortForm, type Suite } from "./suites/suite.ts";

export interface SuiteStep extends Step {
  readonly needs?: readonly Prerequisite[];
}

/** Some file names exist in several of these; the first folder has precedence. */
const folders = ["tests/interop/", "tests/crash/", "tests/simulation/", "packages/connect/", "packages/samsa/", ""];

export function fileOf({ name, file = name }: Suite): string {
  const matching = testFiles.filter((each) => `/${stemOf(each)}`.endsWith(`/${file}`));
  for (const folder of folders) {
    const [found, other] = matching.filter((each) => each.startsWith(folder));
    if (other !== undefined) throw new Error(`suite ${name} has several files: ${found}, ${other}`);
    if (found !== undefined) return found;
  }
  throw new Error(`suite ${name} has no test file ${file}`);
}

/** Returns a step for each broker of the suite. */
export function suiteSteps(suite: Suite, onlyBroker = process.env.SAMSA_INTEROP_BROKER): SuiteStep[] {
  const file = fileOf(suite);
  const runner = tierOf(file) === "browser" ? "browser" : "interop";
  const titles = suite.only === undefined ? [] : [`--test-name-pattern=${suite.only}`];
  return suite.brokers
    .filter((broker) => broker === (onlyBroker ?? broker))
    .map((broker) => ({
      name: `${runner} ${suite.name} on ${broker}`,
      // A failed test can leave a program running, which would keep its suite from ending.
      node: testArguments(suite.soak ? "soak" : runner, "--test-force-exit", ...titles, file),
      environment: { ...suite.environment, SAMSA_INTEROP_BROKER: broker },
      timeoutMs: suite.soak ? testTimeoutsMs.soak : 2 * testTimeoutsMs.interop,
      mayRepeat: !suite.soak,
      needs: broker === "apache-kafka" ? ["kafka", ...suite.needs] : suite.needs,
    }));
}

/** On Samsa, unless the suite tests a client against Apache Kafka only. */
export const onFirstBroker = (suite: Suite): SuiteStep[] => suiteSteps(suite, suite.brokers[0]);

export const isInFullRun = (suite: Suite): boolean => !suite.soak && !isShortForm(suite);

export function installFor(steps: readonly SuiteStep[]): void {
  for (const need of new Set(steps.flatMap(({ needs = [] }) => needs))) {
    try {
      install([need]);
    } catch (error) {
      console.log(`The installation of ${need} has failed, and is repeated once.\n${error}`);
      install([need]);
    }
  }
}

function suitesNamed(suites: readonly Suite[], name: string): Suite[] {
  if (name === "all") return suites.filter(isInFullRun);
  return suites.filter((suite) => (name === "core" || name === "soak" ? suite[name] : suite.name === name));
}

/** A name is that of a suite, `core`, `soak`, or `all` for everything but soaks and short forms. */
export async function runSuites(title: string, suites: readonly Suite[], names: readonly string[]): Promise<void> {
  const unknown = names.find((name) => suitesNamed(suites, name).length === 0);
  if (unknown !== undefined) {
    console.error(`there is no suite ${unknown}; there are all, core, ${suites.map(({ name }) => name).join(", ")}`);
    process.exit(2);
  }
  const isCore = names.join() === "core";
  const chosen = names.flatMap((name) => suitesNamed(suites, name));
  const steps = chosen.flatMap((suite) => suiteSteps(suite, isCore ? "samsa" : undefined));
  installFor(steps);
  const results = await runSteps(steps, isCore ? { concurrency: 2 } : { concurrency: 1, isVerbose: true });
  recordTimes(results);
  report(title, results);
}
