/** All tests that a release needs, and their division into portions. */
import { isInFullRun, type SuiteStep, suiteSteps } from "../../tests/interop/src/suite-steps.ts";
import type { Step } from "../steps.ts";
import { allSuites } from "../tests/changed.ts";
import { npmTestStep, slowStep } from "../tests/test-steps.ts";
import { filesOfTier } from "../tests/tiers.ts";
import { secondsOf, slowestFirst } from "../tests/times.ts";

/** The timeouts of the suites assume this. */
export const concurrency = 2;
/** By the recorded times. A machine that is half as fast still runs a portion in an hour. */
export const portionMinutesMax = 30;

/** These steps follow the pages of a manual. */
const manualSteps = ["interop manual on samsa", "tests/interop/src/manual/programs.slow.test.ts"];

/** Returns every test on every broker, and the tests of the manual again for the pages in the folder `lastManual`. */
export function releaseSteps(lastManual: string): SuiteStep[] {
  const steps: SuiteStep[] = [
    ...filesOfTier("slow").map((file) => ({ ...slowStep(file), mayRepeat: true })),
    ...allSuites.filter(isInFullRun).flatMap((suite) => suite.brokers.flatMap((broker) => suiteSteps(suite, broker))),
  ];
  const ofLastManual = steps
    .filter(({ name }) => manualSteps.includes(name))
    .map((step) => ({
      ...step,
      name: `the last release's manual: ${step.name}`,
      environment: { ...step.environment, SAMSA_MANUAL: lastManual },
    }));
  return [npmTestStep, ...ofLastManual, ...steps];
}

export function minutesOf(steps: readonly Step[]): number {
  return Math.ceil(steps.reduce((sum, step) => sum + secondsOf(step), 0) / concurrency / 60);
}

/** Neighbours stay together, so that a portion installs few other systems. */
export function portionsOf<T extends Step>(steps: readonly T[]): T[][] {
  const portions: T[][] = [];
  for (const step of steps) {
    const last = portions.at(-1);
    if (last !== undefined && minutesOf([...last, step]) <= portionMinutesMax) last.push(step);
    else portions.push([step]);
  }
  return portions.map(slowestFirst);
}
